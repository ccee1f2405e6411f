package flip.systems;

import static org.assertj.core.api.Assertions.assertThat;

import flip.systems.catalog.ClusterSpec;
import flip.systems.event.RunOutcome;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The recorder of failovers runs on the thread that renews the lease, so it must do no work for groups that stay where
 * they are. Its work is counted in allocated bytes, which the load of the machine does not change. Even a look-up of a
 * group allocates its name.
 */
class FailoverCostTest {
    private static final int FEW = 20;
    private static final int MANY = 1000;

    private interface Scenario extends BiConsumer<NodeCluster, List<FailoverJournal>> {}

    @Test
    void anIdleStepDoesNoWorkForEachGroupAlthoughOneIsBroken() {
        assertDoesNotGrow(true, (cluster, _) -> cluster.passes(Duration.ofSeconds(5)));
    }

    @Test
    void aFailoverDoesNoWorkForTheGroupsThatStay() {
        assertDoesNotGrow(false, (cluster, journals) -> {
            cluster.testNode("b").dies();
            cluster.until(() -> journals.stream().allMatch(it -> it.hasMeasured(1)));
        });
    }

    private static void assertDoesNotGrow(boolean isOneBroken, Scenario scenario) {
        work(FEW, isOneBroken, scenario); // The first run also loads classes.
        long few = work(FEW, isOneBroken, scenario);
        long many = work(MANY, isOneBroken, scenario);

        assertThat(many).isPositive().isLessThan(few + few / 4);
    }

    /** The server a has that many groups, and one that may be broken. A further group is on b, and can move to a. */
    private static long work(int groups, boolean isOneBroken, Scenario scenario) {
        String[] ids = IntStream.range(0, groups).mapToObj(it -> "d" + it).toArray(String[]::new);
        ClusterSpec file = Given.clusterSpec(
                List.of(Given.server("a", 2), Given.server("b", 1), Given.server("c")),
                Given.parallel(Given.spec(List.of("a"), ids), 64),
                Given.named(Given.spec(List.of("a"), "bad"), "broken"),
                Given.named(Given.spec(List.of("b", "a"), "x"), "moving"));
        NodeCluster cluster = new NodeCluster(file, _ -> file);
        if (isOneBroken) {
            cluster.testNode("a").runOutcomes.put("alive bad", new RunOutcome.Failed(Duration.ZERO, "exit code 1"));
        }
        cluster.allStart();
        cluster.passes(Duration.ofSeconds(15));
        List<FailoverJournal> journals = Stream.of("a", "c")
                .map(cluster::testNode)
                .map(FailoverJournal::new)
                .toList();
        cluster.passes(Duration.ofSeconds(5));
        journals.forEach(it -> it.allocatedBytes = 0);

        scenario.accept(cluster, journals);

        return journals.stream().mapToLong(it -> it.allocatedBytes).sum();
    }
}
