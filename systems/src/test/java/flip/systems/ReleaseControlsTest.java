package flip.systems;

import static flip.systems.Given.clusterSpec;
import static flip.systems.Given.documented;
import static flip.systems.Given.stopping;
import static org.assertj.core.api.Assertions.assertThat;

import flip.mutant.Rule;
import flip.systems.catalog.ClusterSpec;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Controls of rule R11 that random simulation does not find. The same steps break I3 without the rule, and not with it.
 */
class ReleaseControlsTest {
    private static final String DATUM = "192.168.0.1";
    private static final List<String> ALL_UP = List.of("192.168.0.1 flip1", "192.168.0.2 flip");
    private static final List<String> FLIP_HAS_BOTH = List.of("192.168.0.1 flip", "192.168.0.2 flip");
    private static final ClusterSpec STOPPING =
            clusterSpec(documented().configuration().roster().servers(), stopping(Given.ip(documented())));

    private static ClusterSpec read(String text) {
        throw new IllegalArgumentException("nobody has any other configuration: " + text);
    }

    /** Makes a cluster in which flip has taken over a datum of its dead owner. */
    private static NodeCluster takenOver() {
        NodeCluster all = new NodeCluster(STOPPING, ReleaseControlsTest::read);
        all.allStart();
        all.until(() -> all.table().equals(ALL_UP));
        all.testNode("flip1").dies();
        all.testNode("flip1").held.clear();
        all.until(() -> all.table().equals(FLIP_HAS_BOTH));
        all.passes(Duration.ofSeconds(5));
        all.mostHolders.clear();
        return all;
    }

    /** Has the owner come back. */
    private static NodeCluster givenBack() {
        NodeCluster all = takenOver();
        all.testNode("flip1").starts(STOPPING, ReleaseControlsTest::read);
        all.until(() -> all.table().equals(ALL_UP));
        return all;
    }

    @Test
    void withoutTheExactEpochAnOldSettledCountsForALaterOwner() {
        Rule.RELEASE_OF_EXACT_EPOCH.verifyWithout(
                () -> assertThat(givenBack().mostHolders).as("I3").containsEntry(DATUM, 2));
        assertThat(givenBack().mostHolders).containsEntry(DATUM, 1);
    }

    /**
     * The holder is cut off just after its lease was extended. Another machine with its id starts and hears the others.
     * Then the owner comes back.
     */
    private static NodeCluster anotherMachineSpeaks() {
        NodeCluster all = takenOver();
        Duration nearlyWhole = Given.TIMING.pingTimeout().minus(Duration.ofMillis(100));
        all.until(() -> all.testNode("flip").status().leaseLeft().compareTo(nearlyWhole) > 0);
        all.cut("flip");
        all.build("flip'").starts(STOPPING, ReleaseControlsTest::read);
        all.passes(Given.TIMING.gossipInterval().minus(Duration.ofMillis(100)));
        all.testNode("flip1").starts(STOPPING, ReleaseControlsTest::read);
        all.until(() -> all.testNode("flip1").held.contains(DATUM));
        return all;
    }

    @Test
    void withoutTheIncarnationAnotherMachineWithTheIdCanRelease() {
        Rule.RELEASE_OF_INCARNATION.verifyWithout(
                () -> assertThat(anotherMachineSpeaks().mostHolders).as("I3").containsEntry(DATUM, 2));
        assertThat(anotherMachineSpeaks().mostHolders).containsEntry(DATUM, 1);
    }
}
