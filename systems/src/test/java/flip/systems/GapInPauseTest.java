package flip.systems;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import flip.membership.Notice;
import flip.membership.protocol.Fitness;
import flip.systems.catalog.FailbackPolicy;
import flip.systems.catalog.Order;
import flip.systems.catalog.Program;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.Step;
import flip.systems.catalog.Supervision;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.Verb;
import flip.systems.event.Event;
import flip.systems.event.Run;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The network is away during a pause. The owner of x is a, that of y is b, and failback is manual. */
class GapInPauseTest {
    private static final ResourceAgent ADDRESS = new ResourceAgent.Driver("ip_driver");
    private static final ResourceAgent SCRIPTS = new ResourceAgent.Scripts("start", "stop");
    private static final ResourceAgent JOB = new ResourceAgent.Driver(ResourceAgent.JOBS);
    private static final SystemSpec SYSTEM = Given.stopping(Given.spec(OperatedCluster.IDS, "x", "y"))
            .with(Supervision.of(ImmutableList.of(), false, FailbackPolicy.MANUAL, Program.NONE));

    private OperatedCluster cluster = new OperatedCluster(SYSTEM);
    private NodeCluster all = cluster.all;

    /** Replaces the cluster by one with these steps instead of {@code ip_up} and {@code ip_down}. */
    private void operate(ResourceAgent... steps) {
        cluster = new OperatedCluster(Given.withSteps(SYSTEM, steps));
        all = cluster.all;
    }

    private void cut(String... servers) {
        List.of(servers).forEach(all::cut);
        all.passes(OperatedCluster.A_WHILE);
    }

    private void heal() {
        all.heal();
        all.passes(OperatedCluster.A_WHILE);
    }

    @Test
    void eachServerTakesItsDataBackAfterATotalPartition() {
        cluster.pause();
        cut("a", "b", "c");
        assertThat(all.table()).isEmpty();

        heal();

        assertThat(all.table()).containsExactly("x a", "y b");
    }

    @Test
    void aServerThatWasVotedDownTakesItsDataBackAndKeepsThem() {
        cluster.pause();
        cut("a");
        assertThat(all.table()).containsExactly("y b");

        heal();
        assertThat(all.table()).containsExactly("x a", "y b");

        cluster.resume();
        assertThat(cluster.runs("a")).containsExactly("down x", "alive x");
    }

    @Test
    void soDoesAServerWhoseServiceTheOperatorHasStopped() {
        cluster.pause();
        all.testNode("a").step(new Event.Checked("ip", Fitness.UNFIT, "the reason"));
        all.passes(OperatedCluster.A_WHILE);

        cut("a");
        heal();

        assertThat(all.table()).containsExactly("x a", "y b");
    }

    @Test
    void nothingIsTakenBackWhileALostServerHasNotBeenFenced() {
        OperatedCluster fenced = new OperatedCluster(Given.stopping(Given.spec(OperatedCluster.IDS, "x", "y"))
                .with(Supervision.of(
                        ImmutableList.of(), false, FailbackPolicy.MANUAL, new Program(ImmutableList.of("off")))));
        fenced.pause();
        fenced.all.cut("c");
        fenced.all.passes(OperatedCluster.A_WHILE);
        fenced.all.cut("a");
        fenced.all.passes(OperatedCluster.A_WHILE);

        fenced.all.heal();
        fenced.all.cut("c");
        fenced.all.passes(OperatedCluster.A_WHILE);
        assertThat(fenced.all.table()).isEmpty();

        fenced.all.heal();
        fenced.all.passes(OperatedCluster.A_WHILE);
        assertThat(fenced.all.table()).containsExactly("x a", "y b");
    }

    @Test
    void anAddressThatAnswersIsLeftWhereItIs() {
        cluster.pause();
        cut("a");
        all.testNode("c").held.add("x");

        heal();

        assertThat(cluster.runs("a")).containsExactly("down x");
        assertThat(all.testNode("a").notices)
                .extracting(Notice::sentence)
                .anyMatch(it -> it.contains("not taken back"));
    }

    @Test
    void whatAnotherServerHasHadIsNotTakenBack() {
        cluster.pause();
        cut("a");
        cluster.resume();
        cluster.pause();
        all.testNode("c").held.clear();
        all.testNode("b").held.remove("x");

        heal();
        cluster.change(
                draft -> draft.add(new Order(Order.Kind.MOVE, "a", "ip", "x", new Order.Metadata("ann", 2, 0, ""))));

        assertThat(cluster.runs("a")).containsExactly("down x");
    }

    @Test
    void anAddressThatTheOperatorHasRemovedStaysAway() {
        cluster.pause();
        all.testNode("a").step(new Event.Removed("ip", "x"));

        cut("a");
        heal();

        assertThat(cluster.runs("a")).containsExactly("down x");
    }

    @Test
    void aServiceOfTheUsersScriptsWaitsForTheEndOfThePause() {
        operate(SCRIPTS);
        cluster.pause();

        cut("a");
        heal();
        assertThat(cluster.runs("a")).containsExactly("down x");

        cluster.resume();
        assertThat(all.table()).containsExactly("x a", "y b");
    }

    @Test
    void soDoesTheAddressInFrontOfSuchAService() {
        operate(ADDRESS, SCRIPTS);
        cluster.pause();

        cut("a");
        heal();

        assertThat(cluster.runs("a")).containsExactly("down x", "down x");
    }

    @Test
    void theAddressOfSuchAServiceThatStillRunsIsTakenBack() {
        operate(ADDRESS, SCRIPTS);
        cluster.pause();

        all.testNode("a").step(new Event.Lost("ip", "x", Step.DRIVER, "its driver has ended"));
        all.passes(OperatedCluster.A_WHILE);

        assertThat(cluster.runs("a")).containsExactly("down x", "alive x");
        assertThat(all.testNode("a").runs).extracting(Run::step).containsOnly(Step.DRIVER);
    }

    @Test
    void theAddressOfAFinishedJobIsTakenBackWithoutIt() {
        operate(ADDRESS, JOB);
        all.testNode("a").step(new Event.Finished("ip", "x"));
        cluster.pause();

        cut("a");
        heal();

        assertThat(all.testNode("a").runs)
                .filteredOn(it -> it.verb() == Verb.ALIVE)
                .extracting(Run::step)
                .containsExactly(Step.DRIVER);
    }

    @Test
    void aJobThatWasRunningIsTakenBack() {
        operate(ADDRESS, JOB);
        cluster.pause();

        cut("a");
        heal();

        assertThat(cluster.runs("a")).containsExactly("down x", "down x", "alive x", "alive x");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aJobThatHadFinishedStaysSo(boolean isBeforePause) {
        operate(JOB);
        Runnable finish = () -> all.testNode("a").step(new Event.Finished("ip", "x"));
        (isBeforePause ? List.of(finish, cluster::pause) : List.of(cluster::pause, finish)).forEach(Runnable::run);

        cut("a");
        heal();
        assertThat(cluster.runs("a")).containsExactly("down x");

        cluster.resume();
        cluster.pause();
        cut("a");
        heal();
        assertThat(cluster.runs("a")).containsExactly("down x", "alive x", "down x", "alive x");
    }

    /** An agent that wakes from a stall sees the end of its lease before it reads what its driver has reported. */
    @Test
    void aJobWhoseStopIsReportedAfterTheEndOfTheLeaseStaysStopped() {
        operate(JOB);
        cluster.pause();

        all.testNode("a").pauses(OperatedCluster.A_WHILE);
        all.testNode("a").step(new Event.Failed("ip", "x", Step.JOB, "the job ended by signal 15"));
        all.passes(OperatedCluster.A_WHILE);

        assertThat(cluster.runs("a")).containsExactly("down x");
    }

    @Test
    void aMoveThatWaitsForTheEndOfThePauseStartsNothing() {
        cluster.pause();
        cluster.change(
                draft -> draft.add(new Order(Order.Kind.MOVE, "c", "ip", "x", new Order.Metadata("ann", 2, 0, ""))));

        cut("a");
        heal();

        assertThat(all.table()).containsExactly("y b");
    }
}
