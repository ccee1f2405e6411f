package flip.systems.placement;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import flip.membership.protocol.Exclusion;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.ServerConditions;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.Document;
import flip.systems.catalog.Order;
import flip.systems.catalog.Order.Kind;
import flip.systems.placement.RandomCluster.Entry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The table "What moves when" of docs/reference/configuration.md, each row for a thousand random clusters. */
@Tag("slow")
class WhatMovesWhenTest {
    private static final int SEEDS = 1_000;

    private static void forAll(boolean mixed, Consumer<RandomCluster> property) {
        for (long seed = 0; seed < SEEDS; seed++) {
            try {
                property.accept(new RandomCluster(seed, mixed && seed % 4 != 0));
            } catch (AssertionError broken) {
                throw new AssertionError("seed " + seed + ": " + broken.getMessage(), broken);
            }
        }
    }

    private static Order order(Kind kind, String server) {
        return new Order(kind, server, "", "", new Order.Metadata("a test", 1, 0, ""));
    }

    private static Set<String> moved(Map<String, String> before, RandomCluster cluster) {
        return Maps.difference(before, cluster.owners()).entriesDiffering().keySet();
    }

    private static Set<String> on(String server, Map<String, String> owners) {
        return Maps.filterValues(owners, server::equals).keySet();
    }

    /** Checks that no other server should have had one of the taker's data of a system that has these owners. */
    private static void assertLeast(RandomCluster cluster, List<String> owners, String taker, int tooMany) {
        int has = Collections.frequency(owners, taker) - tooMany;
        for (String other : Sets.difference(cluster.servers.keySet(), cluster.down)) {
            int otherHas = Collections.frequency(owners, other);
            assertThat(has <= 1
                            || (otherHas > 0 && has * cluster.weight(other) <= (otherHas + 1) * cluster.weight(taker)))
                    .as("%s has too much beside %s in %s, %s", taker, other, owners, cluster.servers)
                    .isTrue();
        }
    }

    private static void assertDealtToTheLeast(RandomCluster cluster, Map<String, String> before) {
        Map<String, String> now = cluster.owners();
        cluster.data
                .values()
                .forEach(names -> names.stream()
                        .filter(it -> !Objects.equals(before.get(it), now.get(it)))
                        .forEach(it -> assertLeast(
                                cluster,
                                names.stream().map(now::get).toList(),
                                Objects.requireNonNull(now.get(it)),
                                0)));
    }

    private static void assertEven(RandomCluster cluster, int tooMany) {
        Map<String, String> now = cluster.owners();
        for (List<String> names : cluster.data.values()) {
            List<String> owners = names.stream().map(now::get).toList();
            Set.copyOf(owners).forEach(server -> assertLeast(cluster, owners, server, tooMany));
        }
    }

    private static void evenOut(RandomCluster cluster) {
        cluster.change(draft -> draft.add(order(Kind.FAILBACK, "")));
    }

    @Test
    void serversGoDownAndComeBack() {
        forAll(true, cluster -> {
            Map<String, String> first = cluster.owners();
            while (cluster.down.size() < cluster.servers.size() - 2) {
                Map<String, String> before = cluster.owners();
                String server = cluster.anyServer();
                cluster.down.add(server);
                assertThat(moved(before, cluster)).isEqualTo(on(server, before));
            }
            for (String server : List.copyOf(cluster.down)) {
                Map<String, String> before = cluster.owners();
                cluster.down.remove(server);
                assertThat(moved(before, cluster))
                        .isEqualTo(on(server, cluster.owners()))
                        .containsAll(on(server, first));
            }
            assertThat(cluster.owners()).isEqualTo(first);
        });
    }

    @Test
    void theDataOfALostServerGoToThoseWithTheLeast() {
        forAll(false, cluster -> {
            Map<String, String> before = cluster.owners();
            cluster.down.add(cluster.anyServer());
            assertDealtToTheLeast(cluster, before);
        });
    }

    @Test
    void twoLostServersLeaveNoServerMoreThanTwoDataTooMany() {
        forAll(false, cluster -> {
            cluster.down.add(cluster.anyServer());
            cluster.down.add(cluster.anyServer());
            assertEven(cluster, 2);
        });
    }

    /** Lets a server come back that waits for its failback, as {@code LocalFitness} says it. */
    private static void comeBackWaiting(RandomCluster cluster, String server) {
        cluster.down.remove(server);
        HealthCondition waiting = HealthCondition.FIT.withReady(false);
        cluster.conditions.put(
                new ServerId(server),
                new ServerConditions(
                        ImmutableSortedMap.copyOf(Maps.toMap(cluster.data.keySet(), it -> waiting)),
                        ImmutableSortedSet.of(),
                        ImmutableSortedSet.of()));
    }

    @Test
    void aServerThatWaitsGetsItsOwnOnlyWithTheFailback() {
        forAll(true, cluster -> {
            Map<String, String> first = cluster.owners();
            String server = cluster.anyServer();
            cluster.down.add(server);
            Map<String, String> without = cluster.owners();

            comeBackWaiting(cluster, server);
            assertThat(cluster.owners()).isEqualTo(without);

            String holder = cluster.anyServer();
            cluster.down.add(holder);
            assertThat(moved(without, cluster)).isEqualTo(on(holder, without));

            cluster.down.clear();
            cluster.conditions.clear();
            assertThat(cluster.owners()).isEqualTo(first);
        });
    }

    @Test
    void aFailingAliveMovesItsDatumAloneAndOnce() {
        forAll(true, cluster -> {
            Map<String, String> before = cluster.owners();
            String system = cluster.any(List.copyOf(cluster.data.keySet()));
            String datum = cluster.any(Objects.requireNonNull(cluster.data.get(system)));
            ServerId failed = new ServerId(Objects.requireNonNull(before.get(datum)));

            cluster.exclusions.add(new Exclusion(failed, system, datum));
            assertThat(moved(before, cluster)).containsExactly(datum);

            Map<String, String> after = cluster.owners();
            cluster.any(List.copyOf(cluster.data.values())).add("a new one");
            cluster.apply();
            assertThat(moved(after, cluster)).isEmpty();
        });
    }

    @Test
    void aDatumIsAddedOrRemovedAlsoWhileAServerIsDown() {
        forAll(true, cluster -> {
            cluster.down.addAll(cluster.any(List.of(Set.of(), Set.of(cluster.anyServer()))));
            Map<String, String> before = cluster.owners();
            List<String> names = cluster.any(List.copyOf(cluster.data.values()));

            names.add("a new one");
            cluster.apply();
            assertThat(moved(before, cluster)).isEmpty();

            names.remove(0);
            cluster.apply();
            assertThat(moved(before, cluster)).isEmpty();
            assertThat(cluster.owners()).hasSameSizeAs(before);
        });
    }

    @Test
    void aNewDatumGoesToAServerWithTheLeast() {
        forAll(false, cluster -> {
            Map<String, String> before = cluster.owners();
            cluster.any(List.copyOf(cluster.data.values())).add("a new one");
            cluster.apply();
            assertDealtToTheLeast(cluster, before);
        });
    }

    @Test
    void dataMoveOnlyToANewServer() {
        forAll(true, cluster -> {
            Map<String, String> before = cluster.owners();
            cluster.servers.put("new", new Entry(cluster.random.nextInt(1, 4), 9));
            cluster.apply();
            assertThat(moved(before, cluster)).isEqualTo(on("new", cluster.owners()));
        });
    }

    @Test
    void aNewServerGetsItsFairShare() {
        forAll(false, cluster -> {
            cluster.servers.put("new", new Entry(cluster.random.nextInt(1, 4), 9));
            cluster.apply();
            assertEven(cluster, 0);
        });
    }

    @Test
    void aServerIsDrainedAndThenRemoved() {
        forAll(true, cluster -> {
            Map<String, String> first = cluster.owners();
            String server = cluster.anyServer();

            cluster.change(draft -> draft.add(order(Kind.DRAIN, server)));
            assertThat(moved(first, cluster)).isEqualTo(on(server, first));

            Map<String, String> drained = cluster.owners();
            cluster.servers.remove(server);
            cluster.apply();
            assertThat(cluster.owners()).isEqualTo(drained);
            assertThat(cluster.document().revision().orders()).isEmpty();
        });
    }

    private static List<String> allButTwoOrThree(RandomCluster cluster) {
        List<String> rack = new ArrayList<>(cluster.servers.keySet());
        int left = rack.size() == 6 ? 3 : 2;
        for (int each = 0; each < left; each++) {
            rack.remove(cluster.any(rack));
        }
        return rack;
    }

    private static void drain(RandomCluster cluster, List<String> rack) {
        cluster.change(draft -> draft.addAll(Lists.transform(rack, it -> order(Kind.DRAIN, it))));
    }

    @Test
    void theDataOfADrainedRackGoToThoseWithTheLeast() {
        forAll(false, cluster -> {
            Map<String, String> first = cluster.owners();
            List<String> rack = allButTwoOrThree(cluster);

            drain(cluster, rack);

            cluster.down.addAll(rack); // They are no alternative for a datum.
            assertDealtToTheLeast(cluster, first);
        });
    }

    @Test
    void aDrainedRackLosesOnlyItsOwnDataAndLeavesNoTrace() {
        forAll(true, cluster -> {
            cluster.apply();
            Map<String, String> first = cluster.owners();
            ClusterSpec before = cluster.document();
            List<String> rack = allButTwoOrThree(cluster);

            drain(cluster, rack);
            assertThat(moved(first, cluster))
                    .isEqualTo(Maps.filterValues(first, rack::contains).keySet());

            Map<String, String> drained = cluster.owners();
            cluster.apply();
            assertThat(cluster.owners()).isEqualTo(drained);

            cluster.change(draft -> draft.removeIf(it -> true));
            assertThat(cluster.owners()).isEqualTo(first);
            assertThat(cluster.document().systems()).isEqualTo(before.systems());
        });
    }

    /** A drain takes such steps, and its preview does not. */
    @Test
    void aRackThatIsDrainedInStepsEndsAsIfDrainedAtOnce() {
        for (long seed = 0; seed < SEEDS / 10; seed++) {
            RandomCluster atOnce = new RandomCluster(seed, false);
            RandomCluster inSteps = new RandomCluster(seed, false);
            List<String> rack = allButTwoOrThree(atOnce);
            Order.Metadata note = new Order.Metadata("a test", 1, 0, "");

            drain(atOnce, rack);
            for (String datum :
                    Maps.filterValues(inSteps.owners(), rack::contains).keySet()) {
                String system = datum.substring(0, datum.indexOf('-'));
                inSteps.change(draft ->
                        draft.addAll(Lists.transform(rack, it -> new Order(Kind.DRAIN_STEP, it, system, datum, note))));
            }

            assertThat(inSteps.owners()).as("seed %d", seed).isEqualTo(atOnce.owners());
        }
    }

    @Test
    void theDataOfARemovedServerGoToThoseWithTheLeast() {
        forAll(false, cluster -> {
            Map<String, String> before = cluster.owners();
            String server = cluster.anyServer();
            cluster.servers.remove(server);
            cluster.apply();
            assertThat(moved(before, cluster)).isEqualTo(on(server, before));
            assertDealtToTheLeast(cluster, before);
        });
    }

    @Test
    void aPreferenceMovesItsDatumAlone() {
        forAll(false, cluster -> {
            Map<String, String> expected = cluster.owners();
            String datum = cluster.any(List.copyOf(expected.keySet()));
            cluster.preferred.put(datum, cluster.anyServer());
            expected.putAll(cluster.preferred);
            cluster.apply();
            assertThat(cluster.owners()).isEqualTo(expected);
        });
    }

    @Test
    void aWeightMovesDataOnlyToItsServerOrOnlyFromIt() {
        forAll(false, cluster -> {
            String server = cluster.anyServer();
            Entry was = Objects.requireNonNull(cluster.servers.get(server));
            Map<String, String> light = cluster.owners();

            cluster.servers.put(server, new Entry(was.weight() + 2, was.priority()));
            cluster.apply();
            Map<String, String> heavy = cluster.owners();
            assertThat(on(server, heavy)).containsAll(moved(light, cluster));
            assertEven(cluster, 0);

            cluster.servers.put(server, was);
            cluster.apply();
            assertThat(on(server, heavy)).containsAll(moved(heavy, cluster));
            assertEven(cluster, 0);
        });
    }

    @Test
    void aBetterPriorityMovesDataOnlyToItsServer() {
        forAll(true, cluster -> {
            Map<String, String> before = cluster.owners();
            String server = cluster.anyServer();
            cluster.servers.put(server, new Entry(cluster.weight(server), 0));
            cluster.apply();
            assertThat(on(server, cluster.owners())).containsAll(moved(before, cluster));
        });
    }

    @Test
    void aNewClusterIsEvenWithinEachSystem() {
        forAll(false, cluster -> assertEven(cluster, 0));
    }

    @Test
    void aNewClusterHasNothingToFailBack() {
        forAll(true, cluster -> {
            Map<String, String> first = cluster.owners();
            evenOut(cluster);
            assertThat(cluster.owners()).isEqualTo(first);
        });
    }

    @Test
    void theTotalsDecideWhereSystemsOfOneDatumGo() {
        forAll(false, cluster -> {
            cluster.servers.replaceAll((id, entry) -> new Entry(1, 0));
            cluster.data
                    .values()
                    .forEach(names -> names.subList(1, names.size()).clear());
            cluster.startAnew();
            assertTotalsDifferByOneAtMost(cluster);

            cluster.servers.put("new", new Entry(1, 9));
            cluster.apply();
            assertTotalsDifferByOneAtMost(cluster);
        });
    }

    private static void assertTotalsDifferByOneAtMost(RandomCluster cluster) {
        Collection<String> owners = cluster.owners().values();
        IntSummaryStatistics totals = cluster.servers.keySet().stream()
                .mapToInt(it -> Collections.frequency(owners, it))
                .summaryStatistics();
        assertThat(totals.getMax() - totals.getMin()).as("%s", owners).isLessThanOrEqualTo(1);
    }

    @Test
    void twoDataOfOneSystemStayApartWhicheverTwoServersAreLost() {
        forAll(false, cluster -> {
            cluster.data.keySet().removeIf(system -> system.compareTo("t2") > 0);
            cluster.data.put("t0", new ArrayList<>(List.of("first", "second")));
            cluster.startAnew();
            for (Set<String> lost : Sets.combinations(cluster.servers.keySet(), 2)) {
                for (String server : lost) {
                    cluster.down.add(server);
                    Map<String, String> owners = cluster.owners();
                    assertThat(owners.get("first"))
                            .as("without %s", cluster.down)
                            .isNotEqualTo(owners.get("second"));
                }
                cluster.down.clear();
                cluster.startAnew();
            }
        });
    }

    /** Older versions, and removals, leave systems uneven. Preferences that are dropped again do the same. */
    @Test
    void onlyAFailbackEvensOutAnUnevenClusterAndMovesNoMoreThanItMust() {
        forAll(false, cluster -> {
            cluster.owners().keySet().forEach(datum -> cluster.preferred.put(datum, cluster.anyServer()));
            cluster.apply();
            Map<String, String> uneven = cluster.owners();
            cluster.preferred.clear();
            cluster.apply();
            assertThat(cluster.owners()).isEqualTo(uneven);

            evenOut(cluster);

            assertEven(cluster, 0);
            Map<String, String> even = cluster.owners();
            for (List<String> names : cluster.data.values()) {
                List<String> moved = names.stream()
                        .filter(it -> !Objects.equals(uneven.get(it), even.get(it)))
                        .toList();
                assertThat(Sets.intersection(
                                Set.copyOf(moved.stream().map(uneven::get).toList()),
                                Set.copyOf(moved.stream().map(even::get).toList())))
                        .as("servers that both give and take")
                        .isEmpty();
            }
            evenOut(cluster);
            assertThat(cluster.owners()).isEqualTo(even);
        });
    }

    @Test
    void everyServerReadsTheSameDocument() {
        forAll(true, cluster -> {
            cluster.change(draft -> draft.add(order(Kind.DRAIN, cluster.anyServer())));
            assertThat(Document.read(cluster.document().configuration().text(), part -> cluster.file()))
                    .isEqualTo(cluster.document());
        });
    }
}
