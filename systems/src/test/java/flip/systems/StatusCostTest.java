package flip.systems;

import static org.assertj.core.api.Assertions.assertThat;

import flip.systems.catalog.ClusterSpec;
import flip.systems.status.NodeStatus;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The agent reads its status each second, so that must not visit each group while nothing changes. */
class StatusCostTest {
    private final ClusterSpec file = Given.clusterSpec(
            List.of(Given.server("a", 1), Given.server("b", 1), Given.server("c")),
            Given.spec(List.of("a", "b"), "x", "y"));
    private final NodeCluster cluster = new NodeCluster(file, _ -> file);

    @Test
    void theGroupsOfAnIdleClusterAreDescribedOnceAndAgainAsSoonAsAnOwnerIsSilent() {
        cluster.allStart();
        cluster.passes(Duration.ofSeconds(15));
        NodeStatus first = status();

        cluster.passes(Duration.ofSeconds(5));
        assertThat(status().systems()).isSameAs(first.systems());

        cluster.testNode("b").dies();
        cluster.until(() -> !status().systems().equals(first.systems()));
        assertThat(status().view()).as("the view, before the vote").isEqualTo(first.view());
    }

    private NodeStatus status() {
        Node node = cluster.testNode("c").node();
        return node.status(node.lastStep());
    }
}
