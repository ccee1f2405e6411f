package flip.systems;

import static flip.systems.Given.clusterSpec;
import static flip.systems.Given.documented;
import static flip.systems.Given.spec;
import static org.assertj.core.api.Assertions.assertThat;

import flip.systems.catalog.ClusterSpec;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Start sweep after a crash during a change of the configuration. */
class SweepAfterChangeTest {
    private static final ClusterSpec WITHOUT_FLIP1 = clusterSpec(
            1, documented().configuration().roster().servers(), spec(List.of("flip"), "192.168.0.1", "192.168.0.2"));

    private static ClusterSpec read(String text) {
        return text.equals("configuration 1") ? WITHOUT_FLIP1 : documented();
    }

    @Test
    void dataOfTheFormerConfigurationAreReleasedBeforeOthersAcquireThem() {
        NodeCluster all = new NodeCluster(documented(), SweepAfterChangeTest::read);
        NodeCluster.TestNode flip1 = all.testNode("flip1");
        all.allStart();
        all.until(() -> all.table().contains("192.168.0.1 flip1"));
        all.passes(Duration.ofSeconds(5));

        flip1.proposes("configuration 1");
        all.until(() -> flip1.disk.orElseThrow().knownView().configVersion().version() == 1);
        assertThat(all.table()).contains("192.168.0.1 flip1");
        flip1.dies();
        flip1.starts(WITHOUT_FLIP1, SweepAfterChangeTest::read);
        all.passes(Duration.ofSeconds(30));

        assertThat(all.mostHolders.values()).containsOnly(1);
        assertThat(all.table()).containsExactly("192.168.0.1 flip", "192.168.0.2 flip");
    }
}
