package flip.agent.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.api.Failover;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.systems.catalog.Order;
import flip.systems.event.Event;
import flip.systems.placement.MoveCause;
import flip.systems.status.NodeStatus;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the servers say about an outage during which the cluster had no quorum. The server a holds the address. */
@Tag("slow")
class DowntimeTest {
    private static final Duration FOR_GOOD = Duration.ofHours(1);

    @ParameterizedTest
    @CsvSource({"a, b, 30", "b, a, 30", "a, b, 300", "a, b, 2000"})
    void aPairWithoutItsWitnessCountsTheWholeOutage(String lost, String left, int sweepMillis) {
        TrackedCluster pair = TrackedCluster.pair();
        pair.isStoreOff = true;
        pair.runFor(5);

        pair.server(lost).downTime = Duration.ofMillis(sweepMillis);
        pair.server(lost).crashFor(Duration.ofSeconds(20));
        pair.runFor(26);

        assertBlamesTheQuorum(pair.server(left));
    }

    @ParameterizedTest
    @CsvSource({"30", "2000"})
    void aServerThatLostItsPowerWhileTheWitnessWasDownSaysThatItWentDown(int sweepMillis) {
        TrackedCluster pair = TrackedCluster.pair();
        pair.isStoreOff = true;
        pair.runFor(5);

        pair.server("a").downTime = Duration.ofMillis(sweepMillis);
        pair.server("a").crashFor(Duration.ofSeconds(20));
        pair.runFor(26);

        Failover own = pair.server("a").failovers.firstEntry().getValue();
        assertThat(own.cause()).isEqualTo(MoveCause.SERVER_DOWN);
        assertThat(own.reason()).isEqualTo("a went down");
        assertThat(own.gapMs()).isNull();
    }

    @ParameterizedTest
    @CsvSource({"a, c, b", "c, a, b", "b, a, c", "a, b, c", "b, c, a"})
    void theSurvivorOfThreeCountsTheWholeOutage(String returns, String staysDown, String survivor) {
        TrackedCluster cluster = new TrackedCluster(1);

        cluster.server(returns).downTime = Duration.ofMillis(300);
        cluster.server(returns).crashFor(Duration.ofSeconds(25));
        cluster.server(staysDown).crashFor(FOR_GOOD);
        cluster.runFor(30);

        assertBlamesTheQuorum(cluster.server(survivor));
    }

    /** Half of the voters keep their leases, although they cannot agree on a failover. */
    @Test
    void halfOfTheVotersBlameTheQuorumToo() {
        TrackedCluster cluster = TrackedCluster.racksWithoutArbiter();

        cluster.server("a1").crashFor(FOR_GOOD);
        cluster.server("a2").crashFor(Duration.ofSeconds(25));
        cluster.runFor(35);

        assertThat(cluster.server("b1").failovers.values())
                .filteredOn(it -> it.from().contains("a1"))
                .isNotEmpty()
                .allSatisfy(it -> assertThat(it.reason()).contains("quorum"));
    }

    @Test
    void aServerThatStartedDuringTheOutageGivesNoFigure() {
        TrackedCluster cluster = new TrackedCluster(1);

        cluster.server("a").crashFor(FOR_GOOD);
        cluster.server("b").crashFor(Duration.ofSeconds(25));
        cluster.runFor(30);

        assertThat(cluster.server("b").failovers.values()).allSatisfy(it -> {
            assertThat(it.gapText()).isEqualTo("this server could not measure the downtime");
            assertThat(it.advice()).doesNotContain("ping_timeout");
        });
    }

    @Test
    void aServerIsDownSinceItFellSilentAndNotSinceTheVote() {
        TrackedCluster cluster = new TrackedCluster(1);

        cluster.server("a").crashFor(FOR_GOOD);
        cluster.server("b").crashFor(Duration.ofSeconds(30));
        cluster.runFor(33);

        NodeStatus.ServerStatus seenBySurvivor = cluster.server("c").statusOf("a");
        assertThat(seenBySurvivor.state()).isEqualTo(NodeStatus.AgreedState.DOWN);
        assertThat(seenBySurvivor.since().toMillis()).isBetween(33_000L, 33_300L);
        assertThat(seenBySurvivor.sinceExact()).isTrue();
        assertThat(cluster.server("b").statusOf("a").sinceExact()).isFalse();
    }

    @Test
    void aFigureThatAnOlderVersionReportsTooShortIsNotAdopted() {
        TrackedCluster cluster = new TrackedCluster(1);
        cluster.server("b").aliveTime = Duration.ofSeconds(7);
        cluster.server("b").editReport = report -> report instanceof Message.Acquired it
                ? new Message.Acquired(it.system(), it.group(), Duration.ofMillis(1420))
                : report;

        cluster.server("a").crashFor(FOR_GOOD);
        cluster.runFor(10);

        assertThat(cluster.server("c").only().gapMs()).isBetween(8000L, 9000L);
    }

    @Test
    void aMoveRightAfterAnOutageDoesNotCountItAgain() {
        TrackedCluster cluster = new TrackedCluster(1);
        cluster.server("b").aliveTime = Duration.ofMillis(9500);
        cluster.order(Order.Kind.DRAIN, "a");
        cluster.server("b").failovers.clear();

        cluster.undo(Order.Kind.DRAIN);

        assertThat(cluster.server("b").only().gapText()).startsWith("no owner for about");
    }

    /** For two seconds after it gets the view, b does not yet name the address as one that it lacks. */
    @Test
    void aSuccessorThatGotTheViewLateIsNotTakenToHaveHeldTheAddress() {
        TrackedCluster cluster = new TrackedCluster(1);
        cluster.server("b").aliveTime = Duration.ofSeconds(8);
        cluster.server("b").pausedUntil = cluster.now().plus(Duration.ofMillis(700));
        cluster.server("a").step(new Event.Checked("s", Fitness.UNFIT, "no carrier"));
        cluster.runFor(Duration.ofMillis(100));
        Moment released = cluster.now();
        cluster.runFor(3);

        cluster.server("a").step(new Event.Checked("s", Fitness.FIT, ""));
        cluster.runFor(10);

        long outage = cluster.server("a").acquiredAt.since(released).toMillis();
        assertThat(cluster.server("c").failovers.lastEntry().getValue().gapMs()).isGreaterThanOrEqualTo(outage);
    }

    /** The arbiter misses a view, and first hears from b that it lacks nothing, which is true only of that view. */
    @Test
    void aSuccessorThatHasLostTheAddressAgainIsNotTakenToHaveAcquiredIt() {
        TrackedCluster cluster = new TrackedCluster(1);
        cluster.server("b").aliveTime = Duration.ofSeconds(8);
        cluster.server("a").step(new Event.Checked("s", Fitness.UNFIT, "no carrier"));
        cluster.runFor(3);

        cluster.server("c").ignores("a", Duration.ofMillis(500));
        cluster.server("a").step(new Event.Checked("s", Fitness.FIT, ""));
        cluster.runFor(Duration.ofMillis(6));
        cluster.server("b").step(new Event.Checked("s", Fitness.UNFIT, "no carrier")); // So b writes to c at once.
        cluster.runFor(10);

        assertThat(cluster.server("c").failovers.values())
                .filteredOn(it -> it.to().contains("b"))
                .extracting(Failover::gapMs)
                .containsOnlyNulls();
    }

    @Test
    void theTimeForWhichAnAddressIsDisabledIsNoDowntime() {
        TrackedCluster cluster = new TrackedCluster(1);

        cluster.disable();
        cluster.undo(Order.Kind.DISABLE);

        assertThat(cluster.server("a").failovers).isEmpty();
        assertThat(cluster.server("c").failovers).isEmpty();
    }

    @Test
    void aServerThatHasRebootedMeasuresTheFailback() {
        TrackedCluster cluster = new TrackedCluster(1);

        cluster.server("a").crashFor(Duration.ofSeconds(10));
        cluster.runFor(20);

        assertThat(cluster.server("a").failovers.lastEntry().getValue().gapText())
                .matches("no owner for about \\d\\d ms");
    }

    private static void assertBlamesTheQuorum(TrackedCluster.Server server) {
        Failover failover = server.failovers.firstEntry().getValue();
        // An owner that survives keeps serving until its lease ends, up to a second after the crash.
        assertThat(failover.gapMs()).isBetween(19_300L, 30_000L);
        assertThat(failover.gapText()).contains("up to");
        assertThat(failover.reason()).contains("quorum");
        assertThat(failover.advice()).contains("quorum").doesNotContain("ping_timeout");
    }
}
