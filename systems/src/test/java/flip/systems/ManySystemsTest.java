package flip.systems;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.Fitness;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.ClusterSpecReader;
import flip.systems.catalog.Step;
import flip.systems.catalog.SystemSpec;
import flip.systems.event.Event;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Hundreds of systems, all at home on a. */
@Tag("extras")
class ManySystemsTest {
    private static final int SYSTEMS = 300;
    private static final ClusterSpecReader NONE = text -> {
        throw new IllegalArgumentException(text);
    };

    private final ClusterSpec clusterSpec = Given.clusterSpec(
            Stream.of("a", "b", "c").map(Given::server).toList(),
            IntStream.range(0, SYSTEMS).mapToObj(it -> system("s" + it)).toArray(SystemSpec[]::new));
    private final NodeCluster all = new NodeCluster(clusterSpec, NONE);
    private final NodeCluster.TestNode home = all.testNode("a");

    private static SystemSpec system(String name) {
        SystemSpec it = Given.spec(SystemSpec.Kind.SHARD, List.of("a", "b"), List.of(Given.preferring(name, "a")));
        return new SystemSpec(
                name,
                it.kind(),
                it.groups(),
                it.servers(),
                it.steps(),
                it.policy(),
                it.conflict(),
                it.timeout(),
                it.retries(),
                it.retryDelay(),
                it.failureTimeout(),
                it.handoverTimeout(),
                it.parallel(),
                it.supervision());
    }

    private void turnUnfit() {
        home.step(new Event.Reported(clusterSpec.systems().keySet().stream()
                .map(it -> new Event.Checked(it, Fitness.UNFIT, "long ".repeat(100)))
                .collect(ImmutableList.toImmutableList())));
    }

    @Test
    void allThatTurnUnfitMoveAndARestartBringsNoneBack() {
        all.allStart();
        all.until(() -> home.held.size() == SYSTEMS);

        turnUnfit();
        all.passes(Duration.ofSeconds(1));
        assertThat(all.testNode("b").held.size()).isEqualTo(SYSTEMS);

        home.dies();
        all.until(() -> !all.testNode("b").node().view().isUp(home.id));
        all.testNode("b").runs.clear();
        home.starts(clusterSpec, NONE);
        turnUnfit();
        all.until(() -> all.testNode("b").node().plan().view().isUp(home.id));
        assertThat(all.testNode("b").runs).isEmpty();
    }

    @Test
    void allWhoseDataFailMove() {
        all.allStart();
        all.until(() -> home.held.size() == SYSTEMS);
        all.passes(Duration.ofSeconds(1));

        for (int failures = 0; failures < 2; failures++) {
            home.step(new Event.Reported(clusterSpec.systems().keySet().stream()
                    .map(it -> new Event.Failed(it, it, Step.SCRIPTS, "not there"))
                    .collect(ImmutableList.toImmutableList())));
            all.passes(Duration.ofSeconds(5));
        }

        assertThat(all.testNode("b").held.size()).isEqualTo(SYSTEMS);
    }
}
