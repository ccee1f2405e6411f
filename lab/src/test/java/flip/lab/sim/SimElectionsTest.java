package flip.lab.sim;

import static flip.lab.sim.SimFixture.ids;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSortedSet;
import flip.lab.check.Hold;
import flip.lab.sim.SimElections.Datagram;
import flip.lab.sim.SimProgram.Entry;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import flip.membership.protocol.View;
import flip.systems.catalog.ClusterSpec;
import flip.systems.election.ElectionLimits;
import flip.systems.election.Packet;
import flip.systems.election.Update;
import flip.systems.event.Event;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Elections in scenarios made by hand. The checkers of E1 to E4 watch all of them, and {@link ElectionControlsTest}
 * runs them with mistakes. Server a coordinates, and holds the only datum.
 */
@Tag("slow")
class SimElectionsTest {
    private static final String PATH = "/db";
    private static final Duration TTL = Duration.ofSeconds(4);
    private static final Duration LONG_TTL = Duration.ofSeconds(20);
    private static final Timing TIMING = Swarm.timing(250, 1000, 250, 0, 3);
    private static final SimConfig FOUR = SimFixture.driven(SimFixture.simConfig(4, 4, TIMING, "x"));

    /** Time for a failover, for a permit, and for the elections after it. */
    private static final long SETTLE_MILLIS = 7_000;

    enum Failure {
        KILL,
        CRASH,
        PAUSE,
        FREEZE,
        ISOLATION
    }

    enum Crossing {
        REJOIN,
        RECONNECT,
        NEW_TERM
    }

    /** Cluster whose coordinator is ready to grant. */
    private static final class Stage {
        final SimFixture sim;
        final Cluster cluster;
        final SimElections elections;

        Stage() {
            this(FOUR, SimElections.MAX_GRANTS);
        }

        Stage(SimConfig simConfig, long maxGrantsPerEpoch) {
            sim = SimFixture.with(simConfig);
            cluster = sim.cluster();
            elections = new SimElections(cluster, maxGrantsPerEpoch);
            sim.run(2_000 + ElectionLimits.lockDelay(simConfig.maxTtl()).toMillis());
        }

        /** Starts a program with one candidate, and gives that the time to win. */
        Entry join(String host) {
            return join(host, TTL);
        }

        Entry join(String host, Duration ttl) {
            Entry entry = elections.startProgram(sim.host(host)).join(PATH, ttl);
            sim.run(100);
            return entry;
        }

        /** Enters a candidate that never gives its lock up by itself. */
        Entry joinForGood(String host) {
            Entry entry = join(host);
            entry.program().stubborn(true);
            return entry;
        }

        void fail(String id, Failure failure) {
            SimHost host = sim.host(id);
            switch (failure) {
                case KILL -> host.kill();
                case CRASH -> host.crash();
                case PAUSE -> host.pause(true);
                case FREEZE -> host.sleep(Sleep.PAUSED, true);
                case ISOLATION -> sim.part(id, "abcd", true);
            }
        }

        /** Kills these agents, and starts them at once. Their programs live on. */
        void restartAgents(String letters) {
            ids(letters).forEach(it -> cluster.host(it).kill());
            ids(letters).forEach(it -> cluster.host(it).start());
        }

        void settle(String connected) {
            sim.run(SETTLE_MILLIS);
            elections.requireLeaders(ids(connected));
        }

        /** Applies another configuration, and waits until all its servers are up. */
        void apply(SimConfig next) {
            cluster.offer(sim.host("a"), next);
            sim.run(1_000);
            sim.settle(cluster.servers());
            settle("abcd");
        }

        /** Puts another max_ttl in force. */
        void setMaxTtl(Duration maxTtl) {
            cluster.offer(sim.host("a"), cluster.simConfig().withMaxTtl(maxTtl));
            sim.until(() -> document().maxTtl().equals(maxTtl));
        }

        ClusterSpec document() {
            return cluster.document(view().configVersion());
        }

        void replay() {
            List.copyOf(elections.sent()).forEach(elections::deliver);
        }

        long millisUntil(BooleanSupplier condition) {
            Duration start = cluster.elapsed();
            sim.until(condition);
            return cluster.elapsed().minus(start).toMillis();
        }

        SimElector elector(String host) {
            return elections.elector(sim.host(host)).orElseThrow();
        }

        View view() {
            return cluster.checks().chosenViews().highest().orElseThrow();
        }

        List<ServerId> holders() {
            return cluster.holds().all().stream().map(Hold::server).toList();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aLeaderOutlivesTheCoordinator(Failure failure) {
        Stage stage = new Stage();
        Entry leader = stage.join("c");
        stage.join("b");
        long token = leader.token();
        stage.sim.run(TTL.toMillis());

        stage.fail("a", failure);
        stage.settle("bcd");

        assertThat(stage.view().isUp(new ServerId("a"))).isFalse();
        assertThat(leader.isSelectedWith(token)).isTrue();
    }

    @Test
    void aLastWillDoesNotCutThePermitOfAPausedLeaderShort() {
        Stage stage = new Stage();
        Entry leader = stage.join("a");
        Entry next = stage.join("b");

        leader.program().pause(true);
        stage.fail("a", Failure.KILL);
        stage.sim.until(() -> stage.holders().equals(ids("b")));

        assertThat(leader.isSelected())
                .as("the address did not wait for the permit")
                .isTrue();
        stage.settle("bcd");
        assertThat(next.isSelected()).isTrue();
    }

    @Test
    void aDrainDoesNotCutThePermitOfAPausedLeaderShort() {
        Stage stage = new Stage();
        Entry leader = stage.joinForGood("a");
        Entry next = stage.join("b");

        leader.program().pause(true);
        new DegradedPhase(stage.cluster).requireProgress(stage.sim.host("a"), DegradedPhase.Trigger.DRAIN);
        stage.settle("abcd");

        assertThat(next.isSelected()).isTrue();
    }

    @Test
    void aPauseOfHalfTheTtlKeepsTheToken() {
        Stage stage = new Stage();
        Entry leader = stage.join("b");
        stage.join("c");
        long token = leader.token();

        leader.program().pause(true);
        stage.sim.run(TTL.toMillis() / 2);
        leader.program().pause(false);
        stage.settle("abcd");

        assertThat(leader.isSelectedWith(token)).isTrue();
    }

    @Test
    void afterAPauseBeyondTheTtlBufferedLinesSelectNobodyAndWaitersRejoin() {
        Stage stage = new Stage();
        Entry leader = stage.join("b");
        Entry waiter = stage.join("b");
        Entry next = stage.join("c");

        // Both programs pause with a permit on its way.
        stage.elector("b").holdAnswers(true);
        stage.sim.run(300);
        List.of(leader, waiter).forEach(it -> it.program().pause(true));
        stage.elector("b").holdAnswers(false);
        stage.sim.run(TTL.toMillis());
        stage.settle("abcd");
        assertThat(next.isSelected()).isTrue();

        // They get new permits before they hear of the new leader.
        stage.elections.drop(packet -> true);
        List.of(leader, waiter).forEach(it -> it.program().pause(false));
        stage.sim.run(1_000);
        stage.elections.drop(packet -> false);
        List.of(leader, next).forEach(Entry::leave);
        stage.settle("abcd");

        assertThat(waiter.isSelected()).isTrue();
    }

    @Test
    void anOldAnswerOfTheNodeGivesNoNewPermit() {
        Stage stage = new Stage();
        Entry leader = stage.joinForGood("b");
        stage.join("c");
        stage.elector("b").holdAnswers(true);
        stage.fail("b", Failure.ISOLATION);
        stage.settle("acd");

        stage.elector("b").holdAnswers(false);
        stage.sim.run(100);

        assertThat(leader.token()).isPositive();
        assertThat(leader.isSelected()).isFalse();
    }

    @Test
    void aLockEndsWithTheIncarnationOfItsServer() {
        Stage stage = new Stage();
        Entry leader = stage.joinForGood("b");
        Entry next = stage.join("c");
        stage.fail("b", Failure.ISOLATION);
        stage.settle("acd");

        // It gets permits on a new connection before it hears that its lock is lost.
        stage.elections.drop(packet -> true);
        stage.cluster.network().mendAll();
        stage.sim.run(SETTLE_MILLIS);
        stage.elections.drop(packet -> false);
        stage.settle("abcd");

        assertThat(leader.token()).isZero();
        assertThat(leader.knows(Optional.of(next))).isTrue();
    }

    @Test
    void aConnectionThatNeverWasRefusedEndsWithItsIncarnationToo() {
        Stage stage = new Stage();
        Entry leader = stage.joinForGood("b");
        stage.join("c");
        stage.elector("b").holdAnswers(true);
        stage.fail("b", Failure.ISOLATION);
        stage.settle("acd");
        stage.cluster.network().mendAll();
        stage.sim.run(SETTLE_MILLIS);

        stage.elector("b").holdAnswers(false);
        stage.settle("abcd");

        assertThat(leader.token()).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void aGrantThatCrossesAChangeMakesNoSecondLeader(Crossing crossing) {
        Stage stage = new Stage();
        stage.elections.startProgram(stage.sim.host("b")).watch(PATH);
        stage.elections.drop(
                it -> it.to().value().equals("b") && it.updates().stream().anyMatch(Update.Grant.class::isInstance));
        Entry first = stage.join("b");
        Entry second = stage.join("c");

        switch (crossing) {
            case REJOIN -> {
                first.leave();
                first.program().join(PATH, TTL);
            }
            case RECONNECT -> first.program().disconnect("for the test");
            case NEW_TERM -> stage.fail("d", Failure.CRASH);
        }
        stage.sim.run(SETTLE_MILLIS);
        stage.elections.drop(packet -> false);
        stage.replay();
        stage.settle("abc");

        Entry winner = crossing == Crossing.NEW_TERM ? first : second;
        assertThat(winner.token() / ElectionLimits.TOKENS_PER_EPOCH)
                .isEqualTo(stage.view().epoch());
        assertThat(stage.cluster.checks().oneLeader().count()).isOne();
    }

    @Test
    void aReplayedReportDoesNotStandInForAMissingOne() {
        Stage stage = new Stage();
        Predicate<Packet> ofLeader = it -> it.from().value().equals("b");
        List<Datagram> emptyReport = stage.elections.sent().stream()
                .filter(it -> ofLeader.test(it.packet()))
                .toList();
        Entry leader = stage.join("b");
        stage.join("c");

        stage.elections.drop(ofLeader.and(it -> !it.updates().isEmpty()));
        stage.fail("d", Failure.CRASH);
        stage.sim.run(SETTLE_MILLIS);
        emptyReport.forEach(stage.elections::deliver);
        stage.settle("abc");

        assertThat(leader.isSelected()).isTrue();
    }

    /** A removed server stays in the view. Otherwise the terms before and after it would be the same. */
    @Test
    void noTermReturnsWhenAServerIsAddedAndRemoved() {
        SimConfig all = SimFixture.withNonVoter(SimFixture.simConfig(4, 3, TIMING, "x"));
        Stage stage = new Stage(all, SimElections.MAX_GRANTS);
        SimConfig without = all.with(all.servers().subList(0, 3), all.systems());
        SimConfig with = without.with(all.servers(), all.systems());
        stage.apply(without);
        Predicate<Packet> ofLeader = it -> it.from().value().equals("b");
        List<Datagram> emptyReport = stage.elections.sent().stream()
                .filter(it -> ofLeader.test(it.packet()))
                .toList();
        Entry leader = stage.join("b");
        stage.join("c");
        stage.apply(with);

        stage.elections.drop(ofLeader);
        stage.apply(with.with(without.servers(), all.systems()));
        emptyReport.forEach(stage.elections::deliver);
        stage.settle("abc");

        assertThat(leader.isSelected()).isTrue();
    }

    @Test
    void electionsGoOnOverACutLinkToTheCoordinator() {
        Stage stage = new Stage();
        stage.sim.part("a", "b", true);

        assertElectionsGoOn(stage);
    }

    @Test
    void electionsGoOnWhileTheDiskOfTheCoordinatorHangs() {
        Stage stage = new Stage(SimFixture.simConfig(5, 5, TIMING, "x"), SimElections.MAX_GRANTS);
        stage.sim.host("a").disk().stall(Duration.ofHours(1).toNanos());
        stage.fail("e", Failure.CRASH); // The coordinator cannot write the view of this term.

        assertElectionsGoOn(stage);
    }

    private static void assertElectionsGoOn(Stage stage) {
        stage.settle("abcd");
        Entry first = stage.join("b");
        Entry second = stage.join("c");
        assertThat(first.isSelected()).isTrue();

        first.leave();

        assertThat(stage.millisUntil(second::isSelected)).isLessThanOrEqualTo(100);
        assertThat(ids("ab")).allMatch(stage.view()::isUp);
    }

    @Test
    void tokensGrowAcrossARestartOfEverythingAndARecovery() {
        Stage stage = new Stage();
        Entry candidate = stage.join("b");
        long first = candidate.token();

        stage.cluster.hosts().forEach(SimHost::crash);
        stage.cluster.hosts().forEach(SimHost::start);
        stage.sim.until(candidate::isSelected);
        long second = candidate.token();
        ids("acd").forEach(stage.cluster::turnOff);
        stage.sim.run(SETTLE_MILLIS);
        stage.sim.host("b").deliver(new Event.Recover(ImmutableSortedSet.copyOf(ids("acd")), 0));
        stage.sim.run(115_000);
        assertThat(candidate.token())
                .as("the lost servers may have given the longest permit")
                .isZero();
        stage.sim.until(candidate::isSelected);

        assertThat(second).isStrictlyBetween(first, candidate.token());
    }

    @Test
    void tokensGrowWhenTheCountRunsOut() {
        int maxGrants = 3;
        Stage stage = new Stage(FOUR, maxGrants);
        SimProgram program = stage.elections.startProgram(stage.sim.host("b"));
        List<Long> tokens = new ArrayList<>();

        while (tokens.size() < 5 * maxGrants) {
            Entry entry = program.join(PATH, TTL);
            stage.sim.until(entry::isSelected);
            tokens.add(entry.token());
            entry.leave();
        }

        assertThat(tokens)
                .isSorted()
                .doesNotHaveDuplicates()
                .allMatch(it -> it % ElectionLimits.TOKENS_PER_EPOCH <= maxGrants);
    }

    @Test
    void aDatumFollowsTheLeaderAndThenViewsStop() {
        Stage stage = new Stage(SimConfigs.following(FOUR, PATH), SimElections.MAX_GRANTS);
        assertThat(stage.holders()).isEmpty();
        Entry leader = stage.join("c");
        stage.join("d");
        stage.settle("abcd");
        assertThat(stage.holders()).isEqualTo(ids("c"));

        leader.program().kill();
        stage.settle("abcd");
        stage.cluster.checks().stability().expectStable(ids("abcd"));
        stage.settle("abcd");

        assertThat(stage.holders()).isEqualTo(ids("d"));
    }

    // Locks that outlast a connection or an agent.

    @Test
    void aClosedConnectionIsNoExit() {
        Stage stage = new Stage();
        Entry leader = stage.join("b");
        stage.join("c");
        long token = leader.token();

        leader.program().disconnect("for the test");
        stage.settle("abcd");

        assertThat(leader.isSelectedWith(token)).isTrue();
    }

    @Test
    void theChildOfAKilledLeaderKeepsItsPermit() {
        Stage stage = new Stage();
        SimProgram parent = stage.elections.startProgram(stage.sim.host("b"));
        parent.forks();
        Entry leader = parent.join(PATH, TTL);
        stage.sim.until(leader::isSelected);
        Entry next = stage.join("c");

        parent.kill();
        stage.settle("abcd");

        assertThat(next.isSelected()).isTrue();
    }

    @Test
    void aLockIsGrantedOnlyWhenItsRecordCanOutliveTheCoordinator() {
        Stage stage = new Stage();
        stage.elections.drop(it -> it.updates().stream().anyMatch(Update.Store.class::isInstance));
        stage.join("a");
        Entry next = stage.join("b");

        stage.fail("a", Failure.KILL);
        stage.elections.drop(packet -> false);
        stage.settle("bcd");

        assertThat(next.isSelected()).isTrue();
    }

    @Test
    void aServerThatIsNoReplicaVouchesForNothing() {
        Stage stage =
                new Stage(SimFixture.withNonVoter(SimFixture.simConfig(4, 3, TIMING, "x")), SimElections.MAX_GRANTS);
        stage.elections.drop(it -> it.to().value().equals("d"));
        Entry leader = stage.join("a");
        Entry next = stage.join("b");
        leader.program().pause(true);

        stage.restartAgents("abc");
        stage.elections.drop(packet -> false);
        stage.sim.until(next::isSelected);

        assertThat(leader.isSelected()).isFalse();
    }

    @Test
    void aResumeThatIsNotGrantedKeepsTheReservation() {
        Stage stage = new Stage();
        Entry leader = stage.join("b", ElectionLimits.DEFAULT_TTL);
        stage.join("c");
        long token = leader.token();
        stage.elections.drop(it -> it.updates().stream().anyMatch(Update.Grant.class::isInstance));
        stage.restartAgents("b");
        stage.sim.run(1_500);

        leader.program().pause(true);
        leader.program().disconnect("for the test");
        stage.fail("a", Failure.KILL);
        stage.elections.drop(packet -> false);
        stage.sim.run(2_000);
        leader.program().pause(false);
        stage.settle("bcd");

        assertThat(leader.isSelectedWith(token)).isTrue();
    }

    @Test
    void aResumedLockOutlastsThePermitOfTheEarlierConnection() {
        Stage stage = new Stage();
        Entry leader = stage.join("b", ElectionLimits.DEFAULT_TTL);
        Entry next = stage.join("c");
        stage.restartAgents("b");
        stage.sim.until(() -> stage.elections.elector(stage.sim.host("b")).isPresent());
        stage.sim.until(() -> stage.elector("b").status().coordinator().isPresent());
        stage.elector("b").holdAnswers(true);
        stage.sim.until(() -> !leader.isResuming());

        leader.program().pause(true);
        leader.program().disconnect("for the test");
        stage.elector("b").holdAnswers(false);
        stage.sim.until(next::isSelected);

        assertThat(leader.isSelected()).isFalse();
    }

    @Test
    void aPausedLeaderOutlastsARestartOfAllAgents() {
        Stage stage = new Stage();
        Entry leader = stage.join("b");
        Entry next = stage.join("c");

        leader.program().pause(true);
        stage.restartAgents("abcd");

        assertThat(stage.millisUntil(next::isSelected)).isBetween(10_000L, 13_000L);
    }

    @Test
    void aLoweringDoesNotCutTheWaitForALongerPermitShort() {
        Stage stage = new Stage();
        Entry leader = stage.join("b", ElectionLimits.DEFAULT_TTL);
        Entry next = stage.join("c", ElectionLimits.MIN_TTL);
        leader.program().pause(true);

        stage.setMaxTtl(ElectionLimits.MIN_TTL);
        stage.sim.run(1_500);
        stage.restartAgents("abcd");
        stage.sim.until(next::isSelected);

        stage.sim.until(() -> stage.document().longestPermit().equals(ElectionLimits.MIN_TTL));
        next.program().kill();
        stage.restartAgents("abcd");
        assertThat(stage.millisUntil(stage.join("c", ElectionLimits.MIN_TTL)::isSelected))
                .isLessThan(5_000);
    }

    @Test
    void aLoweringRightAfterARestartWaitsForPermitsThatNobodyKnowsOf() {
        Stage stage = new Stage(FOUR.withMaxTtl(LONG_TTL), SimElections.MAX_GRANTS);
        Entry leader = stage.join("b", LONG_TTL);
        Entry next = stage.join("c", ElectionLimits.MIN_TTL);
        leader.program().pause(true);
        stage.restartAgents("abcd");
        stage.sim.run(3_000);

        stage.setMaxTtl(ElectionLimits.MIN_TTL);
        stage.sim.run(1_500);
        stage.restartAgents("abcd");
        stage.sim.until(next::isSelected);

        assertThat(leader.isSelected()).isFalse();
    }

    @Test
    void aServerThatHasMissedALoweringGetsNoLongerLock() {
        Stage stage = new Stage();
        SimProgram late = stage.elections.startProgram(stage.sim.host("b"));
        late.stubborn(true);
        stage.elector("b").holdAnswers(true);
        stage.setMaxTtl(ElectionLimits.MIN_TTL);
        stage.sim.until(() -> stage.document().longestPermit().equals(ElectionLimits.MIN_TTL));

        Entry entry = late.join(PATH, ElectionLimits.DEFAULT_TTL);
        stage.sim.run(200);
        stage.elector("b").holdAnswers(false);
        stage.sim.run(300);
        late.pause(true);
        stage.restartAgents("abcd");
        stage.sim.until(stage.join("c", ElectionLimits.MIN_TTL)::isSelected);

        assertThat(entry.token()).isZero();
    }

    @Test
    void aCheckOfThePermitsCountsOnlyForItsOwnDocument() {
        Stage stage = new Stage();
        View checked = stage.view();
        Entry leader = stage.join("b", ElectionLimits.DEFAULT_TTL);
        Entry next = stage.join("c", ElectionLimits.MIN_TTL);
        leader.program().pause(true);
        stage.setMaxTtl(ElectionLimits.MIN_TTL);
        stage.sim.run(500);

        stage.elections.forgetFormerPermits(stage.sim.host("a"), checked);
        stage.sim.run(500);
        stage.restartAgents("abcd");
        stage.sim.until(next::isSelected);

        assertThat(leader.isSelected()).isFalse();
    }

    @Test
    void aRecoveryOutwaitsAMaxTtlThatOnlyTheLostServersKnew() {
        Stage stage = new Stage();
        Entry next = stage.join("d");
        stage.sim.host("d").kill();
        stage.sim.run(SETTLE_MILLIS);
        stage.setMaxTtl(ElectionLimits.MAX_TTL);
        stage.sim.run(500);
        Entry leader = stage.join("b", ElectionLimits.MAX_TTL);
        stage.sim.until(leader::isSelected);
        leader.program().pause(true);
        ids("abc").forEach(it -> stage.cluster.host(it).kill());
        stage.sim.host("d").start();
        stage.sim.run(SETTLE_MILLIS);

        stage.sim.host("d").deliver(new Event.Recover(ImmutableSortedSet.copyOf(ids("abc")), 0));
        stage.sim.run(115_000);
        stage.sim.until(next::isSelected);

        stage.sim.run(2_000);
        next.program().kill();
        stage.restartAgents("d");
        assertThat(stage.millisUntil(stage.join("d")::isSelected))
                .as("only the first wait is long")
                .isLessThan(15_000);
    }

    /** Each of these hides the ttl of the leader on d from a cluster whose agents have all restarted. */
    enum Loss {
        MISSING,
        DISK,
        REMOVED
    }

    @ParameterizedTest
    @EnumSource
    void aLeaderThatNobodyKnowsOfIsOutwaited(Loss loss) {
        SimConfig all =
                SimFixture.withNonVoter(SimFixture.simConfig(4, 3, TIMING, "x")).withMaxTtl(LONG_TTL);
        Stage stage = new Stage(all, SimElections.MAX_GRANTS);
        Entry leader = stage.join("d", LONG_TTL);
        Entry next = stage.join("c", ElectionLimits.MIN_TTL);
        leader.program().pause(true);
        stage.sim.host("d").kill();
        switch (loss) {
            case MISSING -> {}
            case DISK -> {
                stage.sim.host("d").loseDisk();
                stage.sim.host("d").start();
            }
            case REMOVED ->
                stage.cluster.offer(stage.sim.host("a"), all.with(all.servers().subList(0, 3), all.systems()));
        }
        stage.sim.run(SETTLE_MILLIS);

        stage.restartAgents(loss == Loss.DISK ? "abcd" : "abc");

        assertThat(stage.millisUntil(next::isSelected)).isLessThan(LONG_TTL.toMillis() + 4_000);
        assertThat(leader.isSelected()).isFalse();
    }

    @Test
    void aFormerLeaderCannotResumeInAClusterThatHasForgottenItsSuccessor() {
        Stage stage = new Stage();
        Entry former = stage.joinForGood("b");
        Entry next = stage.join("c", ElectionLimits.DEFAULT_TTL);
        former.program().pause(true);
        stage.sim.until(next::isSelected);

        next.program().pause(true);
        stage.restartAgents("abcd");
        former.program().pause(false);
        stage.sim.run(4_000);

        assertThat(former.isSelected()).isFalse();
        assertThat(next.isSelected()).isTrue();
    }

    @Test
    void aLeaderResumesBeforeItsServerIsMatureAndTheDataDoNot() {
        Timing slow = Swarm.timing(250, 1000, 250, 8000, 3);
        Stage stage = new Stage(SimFixture.driven(SimFixture.simConfig(4, 4, slow, "x")), SimElections.MAX_GRANTS);
        Entry leader = stage.join("a");
        stage.join("c");
        long token = leader.token();

        stage.restartAgents("a");
        stage.sim.until(() -> stage.holders().equals(ids("b")));

        assertThat(stage.millisUntil(() -> !stage.holders().equals(ids("b")))).isGreaterThan(7_000);
        stage.settle("abcd");
        assertThat(stage.holders()).isEqualTo(ids("a"));
        assertThat(leader.isSelectedWith(token)).isTrue();
    }

    @Test
    void aDrainedLeaderThatDoesNotStopGetsNoPermitAfterItsGrace() {
        Stage stage = new Stage();
        SimProgram program = stage.elections.startProgram(stage.sim.host("a"));
        program.stubborn(true);
        Entry leader = program.join(PATH, TTL, Duration.ofSeconds(1));
        stage.sim.until(leader::isSelected);
        Entry next = stage.join("b");

        new DegradedPhase(stage.cluster).requireProgress(stage.sim.host("a"), DegradedPhase.Trigger.DRAIN);
        stage.settle("abcd");

        assertThat(next.isSelected()).isTrue();
    }

    @Test
    void aLeaderWhoseServerLacksTheSystemMakesRoom() {
        SimConfig three = SimFixture.driven(SimFixture.simConfig(4, 3, TIMING, "x"));
        Stage stage = new Stage(SimConfigs.following(three, PATH), SimElections.MAX_GRANTS);
        assertThat(stage.join("d").isSelected()).isTrue();

        stage.join("c");
        stage.settle("abcd");

        assertThat(stage.holders()).isEqualTo(ids("c"));
    }

    // The bounds, in virtual time.

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void eachFaultEndsAsTheTtlPromises(long seed) {
        assertThat(Seed.run(seed, Swarm.ALL.withTtlContract()).violation()).isEmpty();
    }

    @Test
    void aLeaderThatLeavesIsReplacedWithin100Millis() {
        assertThat(millisToReplace(Entry::leave)).isLessThanOrEqualTo(100);
    }

    @Test
    void aKilledLeaderIsReplacedWithin100Millis() {
        assertThat(millisToReplace(it -> it.program().kill())).isLessThanOrEqualTo(100);
    }

    @Test
    void aPausedLeaderIsReplacedWithin500MillisOfItsTtl() {
        assertThat(millisToReplace(it -> it.program().pause(true))).isLessThanOrEqualTo(TTL.toMillis() + 500);
    }

    private static long millisToReplace(Consumer<Entry> fault) {
        Stage stage = new Stage();
        Entry leader = stage.join("b");
        Entry next = stage.join("c");
        stage.sim.run(51); // The worst moment is just after the leader's second ping.
        assertThat(leader.isSelected()).isTrue();

        fault.accept(leader);
        return stage.millisUntil(next::isSelected);
    }

    @ParameterizedTest
    @EnumSource
    void theLeaderOfALostServerIsReplacedATtlAfterItsAddress(Failure failure) {
        Stage stage = new Stage();
        Entry leader = stage.join("a");
        Entry next = stage.join("c");
        assertThat(leader.isSelected()).isTrue();
        assertThat(stage.holders()).isEqualTo(ids("a"));

        stage.fail("a", failure);
        stage.sim.until(() -> stage.holders().containsAll(ids("b")));

        assertThat(stage.millisUntil(next::isSelected)).isLessThanOrEqualTo(TTL.toMillis() * 102 / 100 + 500);
    }
}
