package flip.systems;

import static org.assertj.core.api.Assertions.assertThat;

import flip.systems.catalog.SystemSpec;
import flip.systems.event.RunOutcome;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The {@code down} of one datum may stop a service that the rest of its group still needs. */
class ShrinkingGroupTest {
    private final OperatedCluster cluster = new OperatedCluster(singleton("x", "y", "z"));

    private static SystemSpec singleton(String... data) {
        return OperatedCluster.scripted(
                Given.spec(SystemSpec.Kind.SINGLETON, OperatedCluster.IDS, List.of(Given.group("ip", data))));
    }

    @Test
    void aliveRunsAgainForTheRest() {
        cluster.configure(singleton("y", "z"));

        assertThat(cluster.runs("a")).containsExactly("down x", "alive y", "alive z");
    }

    @Test
    void aliveWaitsForTheLastDown() {
        cluster.all.testNode("a").runOutcomes.put("down y", new RunOutcome.Failed(Duration.ZERO, "busy"));
        cluster.configure(singleton("z"));
        assertThat(cluster.runs("a")).doesNotContain("alive z");

        cluster.all.testNode("a").runOutcomes.clear();
        cluster.all.until(() -> cluster.runs("a").contains("alive z"));

        assertThat(cluster.runs("a")).endsWith("down y", "alive z");
    }

    @Test
    void theSameFollowsTheDownOfAnAddedDatumThatHasFailed() {
        cluster.all.testNode("a").runOutcomes.put("alive zz", new RunOutcome.Failed(Duration.ZERO, "a typo"));

        cluster.configure(singleton("x", "y", "z", "zz"));

        assertThat(cluster.runs("a")).containsExactly("alive zz", "down zz", "alive x", "alive y", "alive z");
    }

    @Test
    void aPauseDefersBoth() {
        cluster.pause();
        cluster.configure(singleton("x", "y"));
        assertThat(cluster.runs("a")).isEmpty();

        cluster.resume();

        assertThat(cluster.runs("a")).containsExactly("down z", "alive x", "alive y");
    }

    @Test
    void otherGroupsAreLeftAlone() {
        OperatedCluster sharded = new OperatedCluster(OperatedCluster.scripted(Given.spec(List.of("a"), "x", "y")));

        sharded.configure(OperatedCluster.scripted(Given.spec(List.of("a"), "x")));

        assertThat(sharded.runs("a")).containsExactly("down y");
    }
}
