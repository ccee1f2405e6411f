package flip.systems;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.Moment;
import flip.membership.protocol.Server;
import flip.membership.protocol.Timing;
import flip.systems.NodeCluster.TestNode;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.Step;
import flip.systems.catalog.SystemSpec;
import flip.systems.event.Event;
import flip.systems.event.Run;
import flip.systems.event.RunOutcome;
import flip.systems.reconciler.HoldingState;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An owner that works serves until its successor is ready. The home of the address is a, and c only votes. */
class PlannedMoveTest {
    private static final Duration LEASE = Given.TIMING.pingTimeout();
    private static final Duration CALM = Duration.ofSeconds(20);

    /** The time of one message. */
    private static final Duration HANDOVER = Duration.ofMillis(1);

    private static final DatumName ADDRESS = new DatumName("ip", "x");

    private ClusterSpec file = file(Given.stopping(Given.spec(List.of("a", "b"), "x")));
    private NodeCluster all = new NodeCluster(file, text -> file);

    private static ClusterSpec file(SystemSpec spec) {
        return Given.clusterSpec(Stream.of("a", "b", "c").map(Given::server).toList(), spec);
    }

    private void start() {
        all.allStart();
        all.passes(CALM);
        assertThat(all.table()).containsExactly("x a");
    }

    private void startWithDriver() {
        file = file(Given.driven(Given.ip(file), "d"));
        all = new NodeCluster(file, text -> file);
        start();
    }

    private TestNode node(String name) {
        return all.testNode(name);
    }

    private void awaitOwner(String name) {
        all.until(() -> all.table().equals(List.of("x " + name)));
    }

    /** Time for which the address is on nobody, on its way to a server. */
    private Duration gapBefore(String name) {
        all.until(() -> all.table().isEmpty());
        return all.until(() -> all.table().equals(List.of("x " + name)));
    }

    private void crash(String name) {
        node(name).dies();
        node(name).held.clear();
    }

    private void restart(String name) {
        node(name).starts(file, text -> file);
    }

    @Test
    void theVoteOnAStopComesBeforeTheRelease() {
        start();

        node("a").step(new Event.Leave());

        assertThat(gapBefore("b")).isEqualTo(HANDOVER);
        all.until(() -> !node("a").nodeExits.isEmpty());
        assertThat(all.until(() -> !node("b").node().view().isUp(Given.id("a"))))
                .isLessThan(LEASE.dividedBy(5));
        assertThat(node("a").runs.get(node("a").runs.size() - 1).environment()).containsEntry("FLIP_REASON", "stopped");
    }

    @ParameterizedTest
    @ValueSource(strings = {"b", "b c"})
    void aStopWaitsForSlowDisksNoLongerThanALease(String stalled) {
        start();
        Splitter.on(' ').split(stalled).forEach(it -> node(it).diskStalled = true);

        node("a").step(new Event.Leave());

        assertThat(all.until(() -> all.table().isEmpty())).isBetween(LEASE, LEASE.plusMillis(10));
    }

    @Test
    void aServerThatStopsWithoutAQuorumReleasesWhenItsLeaseEnds() {
        start();
        all.cut("a");
        all.passes(Duration.ofMillis(400));
        Moment leaseEnd = node("a").node().leaseUntil();

        node("a").step(new Event.Leave());

        all.until(() -> node("a").node().stateOf(ADDRESS) == HoldingState.RELEASING);
        assertThat(all.now()).isEqualTo(leaseEnd);
    }

    @Test
    void anOwnerServesUntilTheServerThatReturnsHasWrittenItsPlan() {
        start();
        crash("a");
        awaitOwner("b");
        restart("a");
        all.until(() -> node("a").node().electionState(all.now()).incarnation().number() > 0);

        node("a").diskStalled = true;
        all.until(() -> node("b").node().view().isUp(Given.id("a")));
        all.passes(LEASE.dividedBy(3));

        assertThat(all.table()).containsExactly("x b");
        node("a").diskRecovers();
        assertThat(gapBefore("a")).isEqualTo(HANDOVER);
    }

    @Test
    void anAgentThatIsAboutToFailReleasesBeforeTheVote() {
        start();

        node("a").step(new Event.LeaveAtOnce());

        assertThat(node("a").node().stateOf(ADDRESS)).isEqualTo(HoldingState.RELEASING);
    }

    @Test
    void aFailedCheckReleasesAtOnce() {
        start();
        node("b").diskStalled = true;

        node("a").step(new Event.Checked("ip", Fitness.UNFIT, "no carrier"));

        assertThat(all.until(() -> all.table().isEmpty())).isLessThan(LEASE.dividedBy(5));
    }

    @Test
    void aServerAsksForItsDataOnlyWhenItsDriverHasStarted() {
        startWithDriver();
        crash("a");
        awaitOwner("b");

        restart("a");
        all.passes(Duration.ofSeconds(3));

        assertThat(all.table()).containsExactly("x b");
        node("a").step(new Event.DriverStarted("d"));
        assertThat(all.until(() -> all.table().contains("x a"))).isLessThan(LEASE.dividedBy(5));
    }

    @Test
    void connectionsOutliveABreakOfTheWholeNetwork() {
        startWithDriver();

        Stream.of("a", "b", "c").forEach(all::cut);
        all.until(() -> all.table().isEmpty());
        all.heal();
        awaitOwner("a");

        assertThat(node("a").node().isSuspended(ADDRESS)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void connectionsEndBeforeAnAddressComesBackFromAnotherServer(boolean isVotedDown) {
        startWithDriver();
        (isVotedDown ? Stream.of("a") : Stream.of("a", "b", "c")).forEach(all::cut);
        all.until(() -> all.table().isEmpty());
        assertThat(node("a").node().isSuspended(ADDRESS)).isTrue();

        if (isVotedDown) {
            awaitOwner("b");
        } else {
            node("a").step(new Event.Checked("ip", Fitness.UNFIT, "no carrier"));
        }
        all.heal();
        all.until(() -> !node("a").node().plan().owners(ADDRESS).contains(Given.id("a")));

        assertThat(node("a").node().isSuspended(ADDRESS)).isFalse();
    }

    @Test
    void anOwnerThatLosesAStepEndsItsWaitAndReleasesInOrder() {
        file = file(Given.withSteps(
                Given.ip(file), new ResourceAgent.Driver("d"), new ResourceAgent.Scripts("up", "down")));
        all = new NodeCluster(file, text -> file);
        start();
        node("b").diskStalled = true;
        node("a").step(new Event.Leave());
        all.passes(LEASE.dividedBy(3));
        node("a").runs.clear();

        node("a").step(new Event.Lost("ip", "x", Step.DRIVER, "gone"));
        all.passes(LEASE.dividedBy(10));

        assertThat(node("a").runs).extracting(Run::step).containsExactly(Step.SCRIPTS, Step.DRIVER);
    }

    @Test
    void aFailedCheckEndsTheWaitOfAServerThatStops() {
        start();
        node("b").diskStalled = true;
        node("a").step(new Event.Leave());
        all.passes(Duration.ofMillis(10));

        node("a").step(new Event.Checked("ip", Fitness.UNFIT, "no carrier"));

        assertThat(all.until(() -> all.table().isEmpty())).isLessThan(LEASE.dividedBy(10));
    }

    /** In a large cluster, two servers without a vote seldom ping each other. */
    @Test
    void anOwnerWaitsForASuccessorThatItHasNotPinged() {
        List<Server> servers = Stream.of("a", "b", "c", "d", "e")
                .map(it -> new Server(Given.id(it), "10.0.0.1", 2200, Server.LAST, it.compareTo("b") > 0))
                .toList();
        ClusterSpec usual = Given.clusterSpec(servers, Given.ip(file));
        ClusterConfig it = usual.configuration();
        Timing timing =
                new Timing(it.timing().gossipInterval(), LEASE, it.timing().guard(), Duration.ZERO, 0);
        file = new ClusterSpec(
                new ClusterConfig(it.version(), it.digest(), it.quorum(), it.roster(), timing, it.text()),
                usual.systems());
        all = new NodeCluster(file, text -> file);
        start();
        node("b").diskStalled = true;

        node("a").step(new Event.Leave());

        assertThat(all.until(() -> all.table().isEmpty())).isGreaterThan(LEASE.dividedBy(2));
    }

    @Test
    void aServerWhoseDriverHasEndedAsksForItsDataOnlyWhenTheNextOneRuns() {
        startWithDriver();
        node("a").step(new Event.DriverStarted("d"));
        node("a").step(new Event.DriverReady("d"));
        all.passes(LEASE);

        node("a").step(new Event.DriverEnded("d"));
        all.passes(Duration.ofSeconds(3));

        assertThat(all.table()).containsExactly("x b");
        node("a").step(new Event.DriverStarted("d"));
        assertThat(all.until(() -> all.table().contains("x a"))).isLessThan(LEASE.dividedBy(5));
    }

    /** The lease of a driver ends a little before that of its agent. */
    @Test
    void connectionsOutliveABreakThatTheDriverNoticesFirst() {
        startWithDriver();

        node("a").step(new Event.Lost("ip", "x", Step.DRIVER, "its lease has ended"));

        assertThat(node("a").node().isSuspended(ADDRESS)).isTrue();
    }

    @Test
    void connectionsEndIfTheAddressWasGivenAwayWhileItsReleaseFailed() {
        startWithDriver();
        node("a").runOutcomes.put("down x", new RunOutcome.Failed(Duration.ofMillis(1), "busy"));
        node("a").step(new Event.Checked("ip", Fitness.UNFIT, "no carrier"));
        all.passes(LEASE);
        node("a").step(new Event.Checked("ip", Fitness.FIT, ""));
        all.until(() -> node("a").node().plan().owners(ADDRESS).contains(Given.id("a")));

        node("a").runOutcomes.clear();
        all.passes(CALM);

        assertThat(all.table()).containsExactly("x a");
        assertThat(node("a").node().isSuspended(ADDRESS)).isFalse();
    }
}
