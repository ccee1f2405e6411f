package flip.systems.reconciler;

import static flip.systems.Given.at;
import static flip.systems.Given.clusterSpec;
import static flip.systems.Given.excluding;
import static flip.systems.Given.id;
import static flip.systems.Given.server;
import static flip.systems.Given.spec;
import static flip.systems.Given.view;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import flip.membership.protocol.Exclusion;
import flip.membership.protocol.ServerConditions;
import flip.membership.protocol.View;
import flip.systems.Given;
import flip.systems.catalog.ClusterSpec;
import flip.systems.placement.PlacedGroup;
import flip.systems.placement.Plan;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** One missing interface may take thousands of addresses along, and a view has little room. */
class WantedExclusionsTest {
    private static final int MANY = 5000;

    private final ClusterSpec clusterSpec = clusterSpec(
            List.of(server("a"), server("b")),
            spec(
                    List.of("a", "b"),
                    IntStream.range(0, MANY).mapToObj(Integer::toString).toArray(String[]::new)));
    private final PendingGroups pendingGroups = new PendingGroups(id("a"));
    private final WantedExclusions wanted =
            new WantedExclusions(new DesiredState(id("a"), clusterSpec), new Holdings(), pendingGroups);

    private Plan plan(Exclusion... exclusions) {
        return new Plan(
                clusterSpec, Given.placed(clusterSpec, excluding(view(1, clusterSpec, "a", "b"), exclusions)), id("a"));
    }

    private void fail(PlacedGroup placed) {
        for (int attempt = 0; attempt <= placed.spec().retries(); attempt++) {
            pendingGroups.of(placed).failed(at(1), placed.spec().retries());
        }
    }

    @Test
    void aServerOnWhichManyGroupsFailAsksForNothingOfTheSystem() {
        plan().ours().forEach(this::fail);
        wanted.update(at(1), true);

        assertThat(wanted.latest()).isEmpty();
        View next = plan().view()
                .with(
                        ImmutableSortedSet.of(),
                        Map.of(
                                id("a"),
                                new ServerConditions(
                                        ImmutableSortedMap.of(), wanted.failed(), ImmutableSortedSet.of())));
        assertThat(new Plan(clusterSpec, Given.placed(clusterSpec, next), id("a")).ours())
                .isEmpty();
    }

    @Test
    void aServerOnWhichAFewGroupsFailKeepsTheOthers() {
        plan().ours().stream().limit(3).forEach(this::fail);
        wanted.update(at(1), true);

        Plan next = plan(wanted.latest().toArray(Exclusion[]::new));
        assertThat(next.ours()).hasSize(MANY / 2 - 3);
    }
}
