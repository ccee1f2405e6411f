package flip.agent.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.google.common.collect.ImmutableSortedSet;
import flip.agent.api.Failover;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.Moment;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Order;
import flip.systems.event.Event;
import flip.systems.failover.Stage;
import flip.systems.placement.MoveCause;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class FailoverTrackerTest {
    private static final long PING_MS = 200;

    private final TrackedCluster cluster = new TrackedCluster(1);
    private final TrackedCluster.Server owner = cluster.server("a");
    private final TrackedCluster.Server standby = cluster.server("b");
    private final TrackedCluster.Server arbiter = cluster.server("c");

    @ParameterizedTest
    @CsvSource({"1100, profile", "2000, profile", "4000, a longer ping_timeout"})
    void aServerThatHasPausedNamesTheTimingsThatWouldDo(int millis, String advice) {
        owner.pausedUntil = cluster.now().plus(Duration.ofMillis(millis));

        cluster.runFor(20);

        assertThat(owner.failovers.firstEntry().getValue().advice())
                .contains("a had stalled for", advice)
                .doesNotContain("connections");
    }

    @Test
    void aServerThatHasPausedWithLingerSaysWhereToSeeWhatBecameOfItsConnections() {
        TrackedCluster lingering = TrackedCluster.lingering();
        TrackedCluster.Server paused = lingering.server("a");
        paused.pausedUntil = lingering.now().plus(Duration.ofSeconds(3));

        lingering.runFor(20);

        assertThat(paused.failovers.firstEntry().getValue().advice())
                .contains("a had stalled for", "back in time to keep its open connections, `flip events` says");
    }

    @ParameterizedTest
    @CsvSource({"300, a did not answer", "900, a did not answer", "1200, a did not answer", "5000, a is down"})
    void aServerThatHasCrashedIsNotSaidToHaveLeft(int millis, String reason) {
        owner.crashFor(Duration.ofMillis(millis));

        cluster.runFor(3);

        Failover failover = standby.failovers.firstEntry().getValue();
        assertThat(failover.cause()).isEqualTo(MoveCause.SERVER_DOWN);
        assertThat(failover.summary()).isEqualTo("s/d0 moved from a to b, because " + reason);
    }

    @ParameterizedTest
    @CsvSource({"0", "500", "900"})
    void aCrashJustBeforeAPlannedMoveIsTheCauseAndBeginsTheGap(int millisBefore) {
        Moment crash = cluster.now();
        owner.crashFor(Duration.ofMinutes(1));
        cluster.runFor(Duration.ofMillis(millisBefore));

        cluster.order(Order.Kind.DRAIN, "a");
        cluster.runFor(3);

        assertThat(standby.only().cause()).isEqualTo(MoveCause.SERVER_DOWN);
        assertThat(standby.only().summary()).isEqualTo("s/d0 moved from a to b, because a did not answer");
        long outage = standby.acquiredAt.since(crash).toMillis();
        assertThat(standby.only().gapMs()).isBetween(outage, outage + PING_MS);
        assertThat(standby.only().advice()).contains("ping_timeout");
    }

    @ParameterizedTest
    @CsvSource({"2000, 30, make the unit stop faster", "30, 2000, make the unit start faster"})
    void aSlowUnitIsNotCalledAScript(int stopMillis, int startMillis, String advice) {
        TrackedCluster units = TrackedCluster.withUnit();
        units.server("a").downTime = Duration.ofMillis(stopMillis);
        units.server("b").aliveTime = Duration.ofMillis(startMillis);

        units.order(Order.Kind.DRAIN, "a");

        assertThat(units.server("b").only().advice()).contains(advice);
    }

    @Test
    void theWaitForTheGuardOfASystemIsNamedWhileItLastsAndAfterwards() {
        TrackedCluster guarded = new TrackedCluster(1, ", \"guard\": \"4 s\"");

        guarded.server("a").crashFor(Duration.ofMinutes(1));
        guarded.runFor(3);
        Failover open = guarded.server("b").only();
        guarded.runFor(3);

        assertThat(open.gapMs()).isNull();
        assertThat(guarded.server("b").only().gapMs()).isBetween(5000L, 5000 + 2 * PING_MS);
        assertThat(List.of(open, guarded.server("b").only(), guarded.server("c").only()))
                .allSatisfy(it -> assertThat(it.advice()).contains("The \"guard\" of system s is 4 s"));
    }

    @Test
    void theGapAfterACutIsNeverTooShort() {
        Moment cut = cutOffOwner();

        long outage = standby.acquiredAt.since(cut).toMillis();
        assertThat(standby.only().gapMs()).isBetween(outage, outage + PING_MS);
        assertThat(arbiter.only().gapMs()).isEqualTo(standby.only().gapMs());
        assertThat(standby.only().cause()).isEqualTo(MoveCause.SERVER_DOWN);
        assertThat(standby.only().steps())
                .extracting(Failover.Step::step)
                .containsExactlyInAnyOrderElementsOf(EnumSet.range(Stage.LAST_HEARD, Stage.ACQUIRED));
        assertThat(standby.only().advice()).contains("ping_timeout (1000 ms)");
        assertThat(arbiter.stalls).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"2, 0", "6, 1"})
    void onlyALongWaitForTheNextLeaderIsAStall(int seconds, int stalls) {
        TrackedCluster following = new TrackedCluster(1, ", \"follow\": \"/db\"");
        TrackedCluster.Server next = following.server("b");
        following.server("a").step(new Event.LocksChanged(ImmutableSortedSet.of("/db")));
        following.runFor(1);

        following.server("a").step(new Event.LocksChanged(ImmutableSortedSet.of()));
        following.runFor(seconds);
        next.step(new Event.LocksChanged(ImmutableSortedSet.of("/db")));
        following.runFor(1);

        assertThat(next.stalls).hasSize(stalls);
        assertThat(next.only().cause()).isEqualTo(MoveCause.LEADER_CHANGED);
        assertThat(next.only().gapMs()).isBetween(seconds * 1000L, seconds * 1000L + PING_MS);
        assertThat(next.only().advice()).contains("a leader of /db");
    }

    @Test
    void anOwnerThatWasCutOffClaimsNoGap() {
        cutOffOwner();

        owner.isCutOff = false;
        cluster.runFor(20);

        assertThat(owner.failovers.values())
                .extracting(Failover::cause)
                .containsExactly(MoveCause.SERVER_DOWN, MoveCause.FAILBACK);
        assertThat(owner.failovers.firstEntry().getValue().gapMs()).isNull();
        assertThat(owner.failovers.lastEntry().getValue().gapMs()).isBetween(55L, 70L);
    }

    @Test
    void aSlowReleaseIsPartOfTheGapButNoStall() {
        owner.downTime = Duration.ofSeconds(8);

        cluster.order(Order.Kind.DRAIN, "a");

        for (TrackedCluster.Server server : List.of(owner, standby, arbiter)) {
            assertThat(server.only().cause()).isEqualTo(MoveCause.ORDER);
            assertThat(server.only().gapMs()).isBetween(8025L, 8040 + PING_MS);
            assertThat(server.only().estimated()).isEqualTo(server != standby);
            assertThat(server.only().advice()).contains("`down`");
            assertThat(server.stalls).isEmpty();
        }
    }

    @Test
    void aSlowTakeoverStallsOnceAndThenEnds() {
        standby.aliveTime = Duration.ofSeconds(7);

        cutOffOwner();

        for (TrackedCluster.Server server : List.of(standby, arbiter)) {
            assertThat(server.stalls).hasSize(1);
            assertThat(server.only().gapMs()).isBetween(8250L, 9000L);
            assertThat(server.only().advice()).contains("`alive`");
        }
    }

    @Test
    void theTimeOnNobodyBelongsToOneFailover() {
        cluster.order(Order.Kind.DRAIN, "b");
        cutOffOwner();
        assertThat(arbiter.only().endedAt()).isNull();
        assertThat(arbiter.stalls).hasSize(1);

        cluster.undo(Order.Kind.DRAIN);

        assertThat(arbiter.only().summary()).isEqualTo("s/d0 moved from a to b, because a is down");
        assertThat(arbiter.only().gapMs()).isBetween(10_000L, 11_000L);
    }

    @Test
    void aFaultInAPauseCountsUntilTheResume() {
        cluster.order(Order.Kind.PAUSE, "");
        owner.step(new Event.Checked("s", Fitness.UNFIT, "no carrier"));
        cluster.runFor(10);
        assertThat(standby.failovers).isEmpty();

        cluster.undo(Order.Kind.PAUSE);

        assertThat(standby.only().gapMs())
                .as("clients have waited all the time")
                .isBetween(10_000L, 10_200L);
        assertThat(standby.only().upperBound()).isTrue();
    }

    @Test
    void aCrashInAPauseCountsUntilTheResume() {
        cluster.order(Order.Kind.PAUSE, "");
        cutOffOwner();

        cluster.undo(Order.Kind.PAUSE);

        assertThat(arbiter.only().gapMs()).isBetween(10_000L, 12_000L);
        assertThat(arbiter.only().upperBound()).isTrue();
        assertThat(arbiter.only().advice()).contains("flip resume");
    }

    @Test
    void allServersShowOneGapFromTheLastGoodTry() {
        TrackedCluster checked = new TrackedCluster(1, ", \"health\": [{\"tcp\": \"127.0.0.1:80\"}]");
        List<TrackedCluster.Server> all =
                Stream.of("a", "b", "c").map(checked::server).toList();
        for (boolean passes : List.of(true, true, true, false, false, false)) {
            all.get(0).tried(passes);
            all.get(1).tried(true);
            checked.runFor(1);
        }

        assertThat(all.get(1).only().gapMs()).isBetween(3060L, 3100L);
        assertThat(all).extracting(it -> it.only().gapText()).containsOnly("not served for up to 3.1 s");
        assertThat(all)
                .extracting(it -> it.only().gapMs())
                .containsOnly(all.get(1).only().gapMs());
        assertThat(all).allMatch(it -> it.only().advice().contains("`fall`"));
    }

    @Test
    void theFormerOwnerKeepsItsLastGoodTryIfTheNewOneHasMissedThat() {
        TrackedCluster checked = new TrackedCluster(1, ", \"health\": [{\"tcp\": \"127.0.0.1:80\"}]");
        checked.server("a").losesReports = true;

        for (boolean passes : List.of(true, true, true, false, false, false)) {
            checked.server("a").tried(passes);
            checked.server("b").tried(true);
            checked.runFor(1);
        }

        assertThat(checked.server("a").only().gapMs()).isBetween(3060L, 3100 + PING_MS);
        assertThat(checked.server("b").only().gapMs()).isNull();
    }

    @Test
    void withoutTheReportOfTheNewOwnerTheNextPingEndsTheGap() {
        standby.losesReports = true;

        cutOffOwner();

        assertThat(arbiter.only().gapMs())
                .isCloseTo(Objects.requireNonNull(standby.only().gapMs()), within(2 * PING_MS));
    }

    @Test
    void aReleaseForALostQuorumIsToldAtOnce() {
        cutOffOwner();

        assertThat(owner.released).containsExactly(new DatumName("s", "d0"));
        assertThat(standby.released).isEmpty();
    }

    @Test
    void aFailedCheckIsTheCause() {
        owner.step(new Event.Checked("s", Fitness.UNFIT, "no carrier"));
        cluster.runFor(10);

        assertThat(owner.only().cause()).isEqualTo(MoveCause.UNHEALTHY);
    }

    @Test
    void aGracefulStopLeavesNothingOpen() {
        owner.step(new Event.Leave());
        cluster.runFor(10);

        assertThat(standby.only().cause()).isEqualTo(MoveCause.SERVER_LEFT);
        assertThat(standby.only().gapMs()).isBetween(30L, 70L);
        assertThat(owner.failovers.values()).noneMatch(it -> it.endedAt() == null);
    }

    /** After 50 ms of its release, the owner asks for the same view as a server that is being stopped. */
    @ParameterizedTest
    @CsvSource({"5, 0", "200, 0", "200, 100"})
    void aKilledDriverIsTheCauseHoweverLongTheReleaseTakes(int releaseMillis, int unheardMillis) {
        TrackedCluster driven = TrackedCluster.driven();
        driven.server("a").downTime = Duration.ofMillis(releaseMillis);
        driven.server("b").ignores("a", Duration.ofMillis(unheardMillis));

        driven.server("a").step(new Event.DriverEnded("my_driver"));
        driven.runFor(2);

        for (String id : List.of("b", "a", "c")) {
            Failover failover = driven.server(id).only();
            assertThat(failover.cause()).as(id).isEqualTo(MoveCause.AGENT_FAILED);
            assertThat(failover.reason()).isEqualTo("the driver my_driver failed on a");
        }
    }

    @Test
    void aStopAfterTheRecoveryFromAKilledDriverIsPlanned() {
        TrackedCluster driven = TrackedCluster.driven();
        driven.server("a").step(new Event.DriverEnded("my_driver"));
        driven.runFor(20);

        driven.server("a").step(new Event.Leave());
        driven.runFor(2);

        assertThat(driven.server("b").failovers.values())
                .extracting(Failover::cause)
                .containsExactly(MoveCause.AGENT_FAILED, MoveCause.FAILBACK, MoveCause.SERVER_LEFT);
    }

    @Test
    @Tag("extras")
    void thousandsOfDataShareOneBoundedRecord() {
        TrackedCluster large = new TrackedCluster(2100);

        large.order(Order.Kind.DRAIN, "a");

        Failover failover = large.server("b").only();
        assertThat(failover.count()).isEqualTo(1050);
        assertThat(failover.data()).hasSize(Failover.MAX_DATA);
        assertThat(failover.endedAt())
                .isEqualTo(Instant.EPOCH
                        .plusNanos(large.server("b").acquiredAt.nanos())
                        .toString());
    }

    @Test
    void aLostQuorumIsAGapAlthoughNothingMoves() {
        standby.isCutOff = true;
        arbiter.isCutOff = true;
        cluster.runFor(10);
        arbiter.isCutOff = false;
        cluster.runFor(10);

        assertThat(owner.only().cause()).isEqualTo(MoveCause.LEASE_LOST);
        assertThat(owner.only().gapMs()).isBetween(9000L, 10_500L);
    }

    @Test
    void aGapInAPauseEndsWhenTheOwnerHasItsDataAgain() {
        TrackedCluster units = TrackedCluster.withUnit();
        units.order(Order.Kind.PAUSE, "");
        units.server("b").isCutOff = true;
        units.server("c").isCutOff = true;
        units.runFor(10);
        units.server("c").isCutOff = false;
        units.runFor(10);

        assertThat(units.server("a").only().gapMs()).isBetween(9000L, 10_500L);
    }

    @Test
    void aFailoverThatWaitsForAQuorumKeepsItsFirstSuspicion() {
        arbiter.isCutOff = true;
        cluster.runFor(10);
        Moment cut = cutOffOwner();
        arbiter.isCutOff = false;
        cluster.runFor(10);

        assertThat(standby.only().gapMs()).isGreaterThan(10_000L);
        assertThat(standby.only().advice()).contains("waited for a quorum");
        assertThat(standby.only().steps())
                .filteredOn(it -> it.step() == Stage.SUSPECTED)
                .extracting(it -> Instant.parse(it.time()))
                .singleElement()
                .matches(it -> it.isBefore(Instant.EPOCH.plusNanos(cut.nanos()).plusSeconds(2)));
        assertThat(arbiter.only().gapMs()).isNull();
    }

    @ParameterizedTest
    @CsvSource({"a, b", "b, a"})
    void aWaitForTheWitnessIsNamed(String lost, String left) {
        TrackedCluster pair = TrackedCluster.pair();
        pair.storeTime = Duration.ofSeconds(2);

        pair.server(lost).isCutOff = true;
        pair.runFor(10);

        assertThat(pair.server(left).only().advice()).contains("waited for the witness");
    }

    private Moment cutOffOwner() {
        Moment cut = cluster.now();
        owner.isCutOff = true;
        cluster.runFor(10);
        return cut;
    }

    @Test
    void theWaitForASlowSuccessorIsNoPartOfTheGap() {
        standby.writeTime = Duration.ofMillis(200);

        cluster.order(Order.Kind.DRAIN, "a");

        for (TrackedCluster.Server server : List.of(owner, standby, arbiter)) {
            assertThat(server.only().gapMs()).isBetween(55L, 70L);
        }
    }
}
