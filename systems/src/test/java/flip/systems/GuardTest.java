package flip.systems;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import flip.membership.Notice;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.Moment;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.ClusterSpecReader;
import flip.systems.catalog.FailbackPolicy;
import flip.systems.catalog.Guard;
import flip.systems.catalog.Program;
import flip.systems.catalog.Supervision;
import flip.systems.catalog.SystemSpec;
import flip.systems.event.Event;
import flip.systems.event.RunOutcome;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The wait for a system's own guard (I25). The datum x of system ip prefers a, and then b. */
class GuardTest {
    private static final ClusterSpecReader NONE = text -> {
        throw new IllegalArgumentException(text);
    };
    private static final Duration GUARD = Duration.ofSeconds(20);
    private static final Duration A_WHILE = Duration.ofSeconds(5);

    /** A grant that was on its way at the crash binds its voter for one more ping interval. */
    private static final Duration SLACK = Given.TIMING.gossipInterval().plusMillis(100);

    private static final Supervision FENCED = Supervision.of(
            ImmutableList.of(), false, FailbackPolicy.IMMEDIATE, new Program(ImmutableList.of("power_off")));

    private ClusterSpec clusterSpec = Given.documented();
    private NodeCluster all = new NodeCluster(clusterSpec, NONE);

    private static SystemSpec system(String datum) {
        return Given.spec(SystemSpec.Kind.SHARD, List.of("a", "b", "c"), List.of(Given.preferring(datum, "a")));
    }

    private static SystemSpec guarded(Duration guard) {
        return Given.stopping(system("x")).with(new Guard(guard, false));
    }

    /** Starts five voters, of which d and e are arbiters. */
    private void start(SystemSpec... systems) {
        clusterSpec = Given.clusterSpec(
                List.of("a", "b", "c", "d", "e").stream().map(Given::server).toList(), systems);
        all = new NodeCluster(clusterSpec, NONE);
        all.allStart();
        all.passes(A_WHILE.multipliedBy(2));
    }

    /** Returns the moment at which the lease of the server would have ended. */
    private Moment crash(String server) {
        Moment leaseEnd = all.testNode(server).node().leaseUntil();
        all.testNode(server).dies();
        all.testNode(server).held.clear();
        all.passes(A_WHILE);
        return leaseEnd;
    }

    private Duration untilHeldSince(Moment since) {
        all.until(() -> !all.table().isEmpty());
        return all.now().since(since);
    }

    @Test
    void onlyTheSystemWithTheGuardWaits() {
        start(guarded(GUARD), Given.stopping(Given.named(system("y"), "other")));

        Moment leaseEnd = crash("a");
        assertThat(all.table()).singleElement().isIn("y b", "y c");
        all.until(() -> all.table().contains("x b"));

        assertThat(all.now().since(leaseEnd)).isBetween(GUARD, GUARD.plus(SLACK));
    }

    @Test
    void everyServerKnowsForWhomTheGroupWaits() {
        start(guarded(GUARD));

        crash("a");

        assertThat(List.of("b", "c", "d"))
                .allSatisfy(server -> assertThat(all.testNode(server).status().systems())
                        .hasEntrySatisfying(
                                "ip",
                                system -> assertThat(system.groups())
                                        .hasEntrySatisfying(
                                                "x",
                                                group -> assertThat(group.guardedFor())
                                                        .contains(Given.id("a")))));
    }

    @Test
    void theWaitAlsoBindsTheSuccessorOfTheSuccessor() {
        start(guarded(GUARD));
        Moment leaseEnd = crash("a");

        all.testNode("b").step(new Event.Leave());

        assertThat(untilHeldSince(leaseEnd)).isBetween(GUARD, GUARD.plus(SLACK));
        assertThat(all.table()).containsExactly("x c");
    }

    @Test
    void aSystemThatFreezesDoesNotWait() {
        start(system("x").with(new Guard(GUARD, false)));

        crash("a");

        assertThat(all.table()).containsExactly("x b");
    }

    @Test
    void aCleanStopDoesNotWait() {
        start(guarded(GUARD));

        all.testNode("a").step(new Event.Leave());
        all.passes(A_WHILE);

        assertThat(all.table()).containsExactly("x b");
    }

    @Test
    void theCrashOfAStandbyHoldsUpNoMove() {
        start(guarded(GUARD));
        crash("b");

        all.testNode("a").step(new Event.Checked("ip", Fitness.UNFIT, "the reason"));
        all.passes(A_WHILE);

        assertThat(all.table()).containsExactly("x c");
    }

    @Test
    void theWaitEndsWhenTheLostServerHasReleasedEverything() {
        start(guarded(GUARD));
        all.cut("a");
        all.passes(A_WHILE);
        assertThat(all.table()).isEmpty();

        all.heal();

        assertThat(untilHeldSince(all.now())).isLessThan(A_WHILE);
    }

    @Test
    void aServerWhoseDownFailsDoesNotEndTheWaitByComingBack() {
        start(guarded(GUARD));
        all.testNode("a").runOutcomes.put("down x", new RunOutcome.Failed(Duration.ZERO, "exit code 1"));
        all.cut("a");
        all.passes(A_WHILE);

        all.heal();
        all.passes(A_WHILE.multipliedBy(2));
        assertThat(all.table()).containsExactly("x a");

        all.passes(GUARD);
        assertThat(all.table()).containsExactly("x a");
        assertThat(all.testNode("b").node().view().isUp(Given.id("a"))).isTrue();
    }

    @Test
    void aFenceThatSucceedsEndsTheWait() {
        start(guarded(GUARD).with(FENCED));
        crash("a");

        NodeCluster.TestNode first = all.testNode("b");
        first.step(new Event.FenceEnded(first.node().dueFences().get(0), true));

        assertThat(untilHeldSince(all.now())).isLessThan(Duration.ofSeconds(1));
    }

    @Test
    void aFenceThatTimesOutDoesNotEndTheWait() {
        Duration guard = FENCED.fence().timeout().plus(GUARD);
        start(guarded(guard).with(FENCED));

        Moment leaseEnd = crash("a");
        all.passes(FENCED.fence().timeout());

        assertThat(untilHeldSince(leaseEnd)).isBetween(guard, guard.plus(SLACK));
    }

    @Test
    void anAgentThatStartsLongAfterALossDoesNotWaitAgain() {
        start(guarded(GUARD));
        crash("a");
        all.passes(GUARD);
        all.testNode("b").step(new Event.Leave());
        all.passes(A_WHILE);
        assertThat(all.table()).containsExactly("x c");

        all.testNode("b").starts(clusterSpec, NONE);

        assertThat(all.until(() -> all.table().equals(List.of("x b")))).isLessThan(GUARD.dividedBy(2));
        assertThat(all.testNode("c").notices).extracting(Notice::sentence).noneMatch(it -> it.contains("fencing"));
    }
}
