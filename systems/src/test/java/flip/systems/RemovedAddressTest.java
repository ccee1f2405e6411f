package flip.systems;

import static org.assertj.core.api.Assertions.assertThat;

import flip.systems.event.Event;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Something deletes the address x, which a user's scripts hold on a. */
class RemovedAddressTest {
    private final OperatedCluster cluster =
            new OperatedCluster(OperatedCluster.scripted(Given.spec(OperatedCluster.IDS, "x")));
    private final NodeCluster.TestNode owner = cluster.all.testNode("a");

    @Test
    void anAliveThatBringsItBackIsEnough() {
        owner.step(new Event.Removed("ip", "x"));
        cluster.all.passes(OperatedCluster.A_WHILE);

        assertThat(cluster.runs("a")).containsExactly("alive x");
    }

    @Test
    void anAliveThatRemembersItsRunGetsADownFirst() {
        owner.absent.add("x");

        owner.step(new Event.Removed("ip", "x"));
        cluster.all.until(() -> cluster.runs("a").contains("down x"));
        owner.absent.clear();
        cluster.all.passes(OperatedCluster.A_WHILE);

        assertThat(cluster.runs("a")).containsExactly("alive x", "down x", "alive x");
        assertThat(cluster.all.table()).containsExactly("x a");
    }

    @Test
    void itMovesIfItStaysMissing() {
        owner.absent.add("x");

        owner.step(new Event.Removed("ip", "x"));
        cluster.all.passes(OperatedCluster.A_WHILE);

        assertThat(cluster.all.table()).singleElement().isIn("x b", "x c");
    }

    /** The scripts may keep an address elsewhere, such as in the routing table of a provider. */
    @Test
    void anAddressThatWasNeverOnTheHostIsNotMissed() {
        OperatedCluster.IDS.forEach(id -> cluster.all.testNode(id).absent.add("x"));

        owner.step(new Event.Leave());
        cluster.all.passes(OperatedCluster.A_WHILE);

        assertThat(List.of(cluster.runs("b"), cluster.runs("c")))
                .containsExactlyInAnyOrder(List.of("alive x"), List.of());
    }
}
