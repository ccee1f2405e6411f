package flip.systems.placement;

import static flip.systems.Given.clusterSpec;
import static flip.systems.Given.id;
import static flip.systems.Given.server;
import static flip.systems.Given.spec;
import static flip.systems.Given.view;
import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.protocol.Server;
import flip.membership.protocol.View;
import flip.systems.Given;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.SystemSpec;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Memory that the history needs, and its answers; {@code ReleaseGateTest} has more. */
class PlanHistoryTest {
    private static final List<Server> SERVERS = List.of(server("a"), server("b"), server("c"));
    private static final int DATA = 300;

    private final PlanHistory history = new PlanHistory();
    private Plan latest = new Plan(carrying(0, 0), View.NONE, id("a"));

    private static ClusterSpec carrying(long version, int from) {
        return clusterSpec(
                version,
                SERVERS,
                spec(
                        List.of("a", "b", "c"),
                        IntStream.range(from, from + DATA)
                                .mapToObj(Integer::toString)
                                .toArray(String[]::new)));
    }

    private void plan(ClusterSpec clusterSpec, long epoch, String... up) {
        latest = new Plan(clusterSpec, view(epoch, clusterSpec, up), id("a"));
        history.add(latest);
    }

    private boolean neverAssigned(String server, String datum, long from) {
        PlacedGroup placed = latest.find(new DatumName("ip", datum)).orElseThrow();
        return history.neverAssigned(id(server), placed, from);
    }

    /** Whole plans with 3,000 data did not fit an agent with 32 MB. */
    @Test
    void onlyTheLastOwnersOfADatumAreKept() throws Exception {
        ClusterSpec clusterSpec = carrying(0, 0);
        for (long epoch = 1; epoch <= 5 * PlanHistory.MAX_CHANGES; epoch++) {
            plan(clusterSpec, epoch, epoch % 2 == 0 ? new String[] {"a", "b"} : new String[] {"b", "c"});
        }

        Set<Object> kept = reached(history);

        assertThat(kept).noneMatch(Plan.class::isInstance).noneMatch(PlacedGroup.class::isInstance);
        // For each datum there are its name and its former owners.
        assertThat(kept.size()).isLessThan(DATA * (PlanHistory.MAX_CHANGES + 4) + SERVERS.size() + 9);
    }

    @Test
    void aDatumIsForgottenWithTheConfigurationThatHasIt() throws Exception {
        plan(carrying(0, 0), 1, "a", "b");
        int before = reached(history).size();

        plan(carrying(1, DATA), 2, "a", "b");
        plan(carrying(1, DATA), 3, "a", "b");
        assertThat(reached(history).size()).isEqualTo(before);

        plan(carrying(2, 0), 4, "a", "b");
        assertThat(neverAssigned("c", "1", 3))
                .as("somebody may have put it there")
                .isFalse();
        assertThat(neverAssigned("c", "1", 4)).isTrue();
    }

    @Test
    void anOwnerThatWasForgottenMayHaveBeenAnybody() {
        for (long epoch = 1; epoch <= PlanHistory.MAX_CHANGES + 1; epoch++) {
            plan(carrying(0, 0), epoch, epoch % 2 == 0 ? "a" : "b");
        }

        assertThat(neverAssigned("c", "1", 1)).isFalse();
        assertThat(neverAssigned("c", "1", 2)).isTrue();
    }

    /** A server releases what was there before flip only when the datum belongs to another one. */
    @Test
    void aDatumCountsFromTheFirstPlanThatGivesItToAServer() {
        plan(carrying(0, 0), 1);
        plan(carrying(0, 0), 2, "a");
        plan(carrying(0, 0), 3, "a");

        assertThat(neverAssigned("b", "1", 1)).isFalse();
        assertThat(neverAssigned("b", "1", 2)).isTrue();
    }

    @Test
    void aPlanReplacesTheOneOfTheSameEpoch() {
        plan(carrying(0, 0), 1, "b");
        assertThat(neverAssigned("b", "1", 1)).isFalse();

        plan(carrying(0, 0), 1, "c");
        assertThat(neverAssigned("b", "1", 1)).isTrue();
        assertThat(neverAssigned("c", "1", 1)).isFalse();
    }

    @Test
    void aDatumWaitsForTheOwnerOfItsIdInASystemThatWasRemoved() {
        SystemSpec old = Given.named(spec(List.of("b"), "1"), "old");
        plan(clusterSpec(SERVERS, spec(List.of("c"), "1"), old), 1, "a", "b", "c");

        plan(clusterSpec(SERVERS, spec(List.of("a"), "1")), 2, "a", "b", "c");

        assertThat(neverAssigned("b", "1", 1)).isFalse();
        assertThat(neverAssigned("b", "1", 2)).isTrue();
    }

    /** All objects that can be reached from this one through collections and flip's own classes, each once. */
    private static Set<Object> reached(Object from) throws IllegalAccessException {
        Set<Object> reached = Collections.newSetFromMap(new IdentityHashMap<>());
        Deque<Object> next = new ArrayDeque<>(List.of(from));
        while (!next.isEmpty()) {
            Object one = next.remove();
            if (one instanceof Enum<?> || one instanceof Number || !reached.add(one)) {
                continue;
            }
            if (one instanceof Map<?, ?> map) {
                next.addAll(map.keySet());
                next.addAll(map.values());
            } else if (one instanceof Collection<?> collection) {
                next.addAll(collection);
            } else if (one.getClass().getPackageName().startsWith("flip.")) {
                for (Field field : one.getClass().getDeclaredFields()) {
                    if (!Modifier.isStatic(field.getModifiers())) {
                        field.setAccessible(true);
                        Object value = field.get(one);
                        if (value != null) {
                            next.add(value);
                        }
                    }
                }
            }
        }
        return reached;
    }
}
