package flip.systems;

import static flip.systems.Given.documented;
import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.protocol.ClusterConfig;
import flip.systems.catalog.ClusterSpec;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A server that starts waits for {@code mature}, but not where nobody else could have its data. */
class MaturityTest {
    private static final Duration MATURE = Duration.ofSeconds(30);
    private static final List<String> ALL_UP = List.of("192.168.0.1 flip1", "192.168.0.2 flip");
    private static final List<String> FLIP_HAS_BOTH = List.of("192.168.0.1 flip", "192.168.0.2 flip");

    private final ClusterSpec clusterSpec = Given.withMature(documented(), MATURE);
    private final NodeCluster all = new NodeCluster(clusterSpec, MaturityTest::refuse);

    private static ClusterSpec refuse(String text) {
        throw new IllegalArgumentException(text);
    }

    @BeforeEach
    void aClusterForms() {
        all.allStart();
        assertThat(all.until(() -> all.table().equals(ALL_UP))).isGreaterThan(MATURE);
        all.passes(MATURE);
    }

    /** A person gave the last server an address that belongs to another one. */
    @Test
    void anAddressThatWasThereBeforeIsNeverOnTwoServers() {
        NodeCluster fresh = new NodeCluster(clusterSpec, MaturityTest::refuse);
        fresh.testNode("flip").held.add("192.168.0.1");
        for (String server : List.of("flip1", "flip2", "flip")) {
            fresh.testNode(server).starts(clusterSpec, MaturityTest::refuse);
            fresh.passes(MATURE.dividedBy(2));
        }

        fresh.until(() -> fresh.table().equals(ALL_UP));

        assertThat(fresh.mostHolders).containsEntry("192.168.0.1", 1);
    }

    @Test
    void afterAPowerCutEachServerServesAtOnce() {
        for (String server : List.of("flip", "flip1", "flip2")) {
            all.testNode(server).dies();
            all.testNode(server).held.clear();
        }

        all.allStart();

        assertThat(all.until(() -> all.table().equals(ALL_UP))).isLessThan(Duration.ofSeconds(2));
    }

    /** A busy host loads the classes of the agent slowly. */
    @Test
    void afterAPowerCutAPauseDuringTheStartHoldsNobodyBack() {
        for (String server : List.of("flip", "flip1", "flip2")) {
            all.testNode(server).dies();
            all.testNode(server).held.clear();
        }
        start("flip1");
        all.passes(Duration.ofMillis(100));
        all.testNode("flip1").pauses(Duration.ofSeconds(3));

        start("flip");
        start("flip2");

        assertThat(all.until(() -> all.table().equals(ALL_UP))).isLessThan(Duration.ofSeconds(2));
    }

    @Test
    void aPauseDuringTheWaitBeginsItAnew() {
        all.testNode("flip1").dies();
        all.testNode("flip1").held.clear();
        all.until(() -> all.table().equals(FLIP_HAS_BOTH));
        start("flip1");
        all.passes(MATURE.dividedBy(2));

        all.testNode("flip1").pauses(Duration.ofSeconds(3));

        assertThat(all.until(() -> all.table().equals(ALL_UP))).isGreaterThan(MATURE);
    }

    @Test
    void aPauseBeforeTheFirstViewTakesNothingFromAnUnappliedFile() {
        all.testNode("flip1").dies();
        all.testNode("flip1").held.clear();
        all.until(() -> all.table().equals(FLIP_HAS_BOTH));
        all.testNode("flip1").diskStalled = true;
        all.testNode("flip1").starts(editedFile(Duration.ofHours(1)), text -> clusterSpec);
        all.passes(Duration.ofMillis(100));

        all.testNode("flip1").pauses(Duration.ofSeconds(3));
        all.testNode("flip1").diskRecovers();

        assertThat(all.until(() -> all.table().equals(ALL_UP))).isBetween(MATURE, MATURE.plusSeconds(2));
    }

    @Test
    void aSlowServerDoesNotHoldUpTheOthers() {
        for (String server : List.of("flip", "flip1", "flip2")) {
            all.testNode(server).dies();
            all.testNode(server).held.clear();
        }

        start("flip");
        start("flip2");

        assertThat(all.until(() -> all.table().equals(FLIP_HAS_BOTH))).isLessThan(Duration.ofSeconds(4));
    }

    @Test
    void aServerWaitsWhileAnotherOneHasItsData() {
        all.testNode("flip1").dies();
        all.testNode("flip1").held.clear();
        all.until(() -> all.table().equals(FLIP_HAS_BOTH));

        start("flip1");

        assertThat(all.until(() -> all.table().equals(ALL_UP))).isGreaterThan(MATURE);
    }

    /** Returns a file with another {@code mature}. Its version is the same, so a start does not propose it. */
    private ClusterSpec editedFile(Duration mature) {
        ClusterConfig edited = Given.withMature(clusterSpec, mature).configuration();
        return new ClusterSpec(
                new ClusterConfig(
                        edited.version(),
                        edited.digest() + 1,
                        edited.quorum(),
                        edited.roster(),
                        edited.timing(),
                        "edited"),
                clusterSpec.systems());
    }

    private void start(String server) {
        all.testNode(server).starts(clusterSpec, MaturityTest::refuse);
    }
}
