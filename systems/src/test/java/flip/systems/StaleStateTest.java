package flip.systems;

import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.StaleState;
import flip.membership.protocol.PersistentState;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.ClusterSpecReader;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A server starts from an old copy of its state. */
class StaleStateTest {
    private static final Duration A_WHILE = Duration.ofSeconds(10);
    private static final ClusterSpecReader NONE = text -> {
        throw new IllegalArgumentException(text);
    };

    private final ClusterSpec file =
            Given.clusterSpec(Stream.of("a", "b", "c").map(Given::server).toList(), Given.spec(List.of("a", "b"), "x"));
    private final NodeCluster all = new NodeCluster(file, NONE);
    private final NodeCluster.TestNode restored = all.testNode("b");

    private void restart(Optional<PersistentState> disk) {
        restored.dies();
        restored.disk = disk;
        restored.starts(file, NONE);
        all.passes(A_WHILE);
    }

    private List<StaleState> seenBy(String server) {
        return all.testNode(server).node().staleStates();
    }

    @Test
    void bothSidesKnowWhyAndWhetherAQuorumCanLetItInAgain() {
        all.allStart();
        all.passes(A_WHILE);
        Optional<PersistentState> copy = restored.disk;
        for (int i = 0; i < 10; i++) { // Each start leaves out a random count of sequence numbers.
            restart(restored.disk);
            assertThat(seenBy("a")).isEmpty();
        }

        restart(copy);
        StaleState stale = new StaleState(Given.id("b"), Given.id("a"), true);
        assertThat(seenBy("a")).containsExactly(stale);
        assertThat(seenBy("b")).contains(stale);

        all.cut("c");
        all.passes(A_WHILE);
        assertThat(seenBy("b")).containsExactly(new StaleState(Given.id("b"), Given.id("a"), false));

        all.heal();
        restart(Optional.empty());
        assertThat(seenBy("a")).isEmpty();
        assertThat(all.testNode("a").node().view().isUp(Given.id("b"))).isTrue();
    }
}
