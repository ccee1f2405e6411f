package flip.systems;

import static flip.systems.Given.documented;
import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.protocol.Fitness;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.ClusterSpecReader;
import flip.systems.event.Event;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A host that lacks the interface of a system. */
class UnfitHostTest {
    private static final ClusterSpecReader NONE = text -> {
        throw new IllegalArgumentException(text);
    };

    private final ClusterSpec clusterSpec = documented();
    private final NodeCluster all = new NodeCluster(clusterSpec, NONE);

    /** Otherwise the server that has the datum would give it up in vain. */
    @Test
    void aServerThatComesBackIsGivenNothingThatItCannotHold() {
        all.allStart();
        all.until(() -> all.table().equals(List.of("192.168.0.1 flip1", "192.168.0.2 flip")));
        all.testNode("flip1").dies();
        all.testNode("flip1").held.clear();
        List<String> both = List.of("192.168.0.1 flip", "192.168.0.2 flip");
        all.until(() -> all.table().equals(both));
        int runs = all.testNode("flip").runs.size();

        all.testNode("flip1").starts(clusterSpec, NONE);
        all.testNode("flip1").step(new Event.Checked("ip", Fitness.UNFIT, "no carrier"));
        all.passes(Duration.ofSeconds(30));

        assertThat(all.table()).isEqualTo(both);
        assertThat(all.testNode("flip").runs).hasSize(runs);

        all.testNode("flip1").step(new Event.Checked("ip", Fitness.FIT, ""));
        all.until(() -> all.table().contains("192.168.0.1 flip1"));
    }
}
