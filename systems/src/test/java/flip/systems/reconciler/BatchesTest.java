package flip.systems.reconciler;

import static org.assertj.core.api.Assertions.assertThat;

import flip.systems.Given;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.SystemSpec;
import java.util.List;
import org.junit.jupiter.api.Test;

class BatchesTest {
    private final ReconcilerFixture stage = ReconcilerFixture.of("a");

    private List<String> givenAGroupOfFive(String driver) {
        SystemSpec spec =
                Given.spec(SystemSpec.Kind.SHARD, List.of("a"), List.of(Given.group("g", "1", "2", "3", "4", "5")));
        ClusterSpec cluster = Given.clusterSpec(
                List.of(Given.server("a"), Given.server("b")), Given.driven(Given.parallel(spec, 3), driver));
        stage.says("b", 1);
        stage.installs(Given.view(1, cluster, "a", "b"), cluster);
        return runs(stage.reconcile());
    }

    private static List<String> runs(List<String> actions) {
        return actions.stream()
                .filter(it -> it.matches("(alive|down|cancel) .*"))
                .toList();
    }

    @Test
    void theAddressesOfAGroupAreAcquiredTogetherUpToTheLimit() {
        assertThat(givenAGroupOfFive("ip_driver")).containsExactly("alive 1", "alive 2", "alive 3");

        assertThat(runs(stage.acquires("3"))).isEmpty();
        assertThat(runs(stage.acquires("1"))).isEmpty();
        assertThat(runs(stage.acquires("2"))).containsExactly("alive 4", "alive 5");
    }

    @Test
    void aDriverOfTheUserGetsOneDatumAfterTheOther() {
        assertThat(givenAGroupOfFive("cloud")).containsExactly("alive 1");
        assertThat(runs(stage.acquires("1"))).containsExactly("alive 2");
    }

    @Test
    void oneFailureEndsTheBatchAndReleasesTheGroup() {
        givenAGroupOfFive("ip_driver");
        stage.acquires("1");

        assertThat(runs(stage.failsToAcquire("2")))
                .contains("down 1", "cancel 3")
                .noneMatch(it -> it.startsWith("alive"));
        assertThat(runs(stage.acquires("3"))).containsExactly("down 3");
    }

    @Test
    void theEndOfTheLeaseEndsTheBatch() {
        givenAGroupOfFive("ip_driver");
        stage.acquires("1");

        stage.leasedUntil(stage.now());

        assertThat(runs(stage.reconcile())).containsExactlyInAnyOrder("down 1", "cancel 2", "cancel 3");
    }
}
