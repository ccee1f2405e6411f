package flip.systems;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import flip.membership.Notice;
import flip.membership.protocol.Fitness;
import flip.systems.catalog.FailbackPolicy;
import flip.systems.catalog.Order;
import flip.systems.catalog.Program;
import flip.systems.catalog.Supervision;
import flip.systems.event.Event;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The network is away during a pause. The owner of x is a, that of y is b, and failback is manual. */
class GapInPauseTest {
    private final OperatedCluster cluster =
            new OperatedCluster(Given.stopping(Given.spec(OperatedCluster.IDS, "x", "y"))
                    .with(Supervision.of(ImmutableList.of(), false, FailbackPolicy.MANUAL, Program.NONE)));
    private final NodeCluster all = cluster.all;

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
    void aMoveThatWaitsForTheEndOfThePauseStartsNothing() {
        cluster.pause();
        cluster.change(
                draft -> draft.add(new Order(Order.Kind.MOVE, "c", "ip", "x", new Order.Metadata("ann", 2, 0, ""))));

        cut("a");
        heal();

        assertThat(all.table()).containsExactly("y b");
    }
}
