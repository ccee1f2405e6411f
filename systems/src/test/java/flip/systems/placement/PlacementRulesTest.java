package flip.systems.placement;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.Grade;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.Owners;
import flip.membership.protocol.ServerConditions;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.Given;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.FailbackPolicy;
import flip.systems.catalog.Order;
import flip.systems.catalog.Program;
import flip.systems.catalog.Supervision;
import flip.systems.catalog.SystemSpec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules of placement, on views that are made by hand. */
class PlacementRulesTest {
    private static final List<String> NAMES = List.of("a", "b", "c", "d");
    private static final List<ServerId> SERVERS = NAMES.stream().map(Given::id).toList();
    private static final List<Grade> GRADES = List.of(Grade.OK, new Grade(1), Grade.FAILED);

    private static ClusterSpec document(int servers, int groups, boolean releases, boolean isManual) {
        return Given.clusterSpec(
                NAMES.stream().map(Given::server).toList(),
                Given.spec(
                                NAMES.subList(0, servers),
                                IntStream.range(0, groups)
                                        .mapToObj(it -> "x" + it)
                                        .toArray(String[]::new))
                        .with(Supervision.of(
                                ImmutableList.of(),
                                releases,
                                isManual ? FailbackPolicy.MANUAL : FailbackPolicy.IMMEDIATE,
                                Program.NONE)));
    }

    /** Makes a view from the report of each server. One without a report is down. */
    private static View view(ClusterSpec document, List<Optional<HealthCondition>> reports) {
        Map<ServerId, ServerConditions> conditions = new TreeMap<>();
        Streams.forEachPair(
                SERVERS.stream(),
                reports.stream(),
                (server, report) -> report.ifPresent(it -> conditions.put(
                        server,
                        new ServerConditions(
                                ImmutableSortedMap.of("ip", it), ImmutableSortedSet.of(), ImmutableSortedSet.of()))));
        return Given.view(
                        1,
                        document,
                        conditions.keySet().stream().map(ServerId::value).toArray(String[]::new))
                .with(ImmutableSortedSet.of(), conditions);
    }

    /** Eleven states of each server, five previous owners, and four settings: 292,820 cases. */
    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    @Tag("extras")
    void allCasesOfFourServersKeepThePromises(boolean releases, boolean isManual) {
        ClusterSpec document = document(4, 1, releases, isManual);
        List<Optional<HealthCondition>> states =
                new ArrayList<>(List.of(Optional.empty(), Optional.of(HealthCondition.FIT.withReady(false))));
        GRADES.forEach(now -> GRADES.forEach(next -> states.add(Optional.of(HealthCondition.of(now, next, "")))));
        List<View> previous = new ArrayList<>(List.of(Given.view(1, document)));
        NAMES.forEach(it -> previous.add(Given.view(1, document, it)));

        for (List<Optional<HealthCondition>> reports : Lists.cartesianProduct(Collections.nCopies(4, states))) {
            View facts = view(document, reports);
            for (View before : previous) {
                View after = facts.with(PlacementRules.place(document, before, document, facts));
                brokenPromise(document, before, after).ifPresent(it -> {
                    throw new AssertionError(it + ": " + after + " after " + before);
                });
            }
        }
    }

    private static Optional<String> brokenPromise(ClusterSpec document, View before, View after) {
        SystemSpec spec = Given.ip(document);
        List<ServerId> from = new Placement(spec, before).owners(0);
        List<ServerId> to = new Placement(spec, after).owners(0);
        List<ServerId> able = SERVERS.stream()
                .filter(it -> after.isUp(it)
                        && !(spec.supervision().ownership().releasesWhenAllFail()
                                && after.health(it, "ip").now().isFailed()))
                .toList();
        if (!Given.placed(document, after).owners().equals(after.owners())) {
            return Optional.of("a second run moves the group");
        }
        if (to.size() != Math.min(1, able.size()) || !able.containsAll(to)) {
            return Optional.of("no able server has the group");
        }
        if (to.isEmpty()) {
            return Optional.empty();
        }
        HealthCondition owner = after.health(to.get(0), "ip");
        boolean isManual = spec.supervision().ownership().failback().isManual();
        if (able.stream().anyMatch(it -> after.health(it, "ip").worst().isBetterThan(owner.best()))) {
            return Optional.of("another server is surely better");
        }
        if (!isManual
                && able.subList(0, able.indexOf(to.get(0))).stream()
                        .map(it -> after.health(it, "ip"))
                        .takeWhile(it -> !it.isWaiting())
                        .anyMatch(HealthCondition.FIT::equals)) {
            return Optional.of("the group has not gone home");
        }
        if (from.equals(to) || Collections.disjoint(from, able)) {
            return Optional.empty();
        }
        boolean goesHome =
                !isManual && owner.equals(HealthCondition.FIT) && to.get(0).compareTo(from.get(0)) < 0;
        return goesHome
                        || owner.worst()
                                .isBetterThan(after.health(from.get(0), "ip").best())
                ? Optional.empty()
                : Optional.of("the move has no reason");
    }

    @Test
    void theShardsOfACrashedServerPassOverOneThatBeginsToFail() {
        ClusterSpec document = document(3, 6, false, false);
        View facts = view(
                document,
                List.of(
                        Optional.empty(),
                        Optional.of(HealthCondition.of(Fitness.FALLING, "")),
                        Optional.of(HealthCondition.FIT)));

        View after =
                facts.with(PlacementRules.place(document, Given.view(1, document, "a", "b", "c"), document, facts));

        assertThat(Placement.of(Given.ip(document), after).values())
                .map(it -> it.get(0).value())
                .containsExactly("c", "b", "c", "c", "b", "c");
    }

    @Test
    void aFailbackTakesNothingThatBelongsToAServerThatIsWaiting() {
        ClusterSpec document = document(3, 6, false, false);
        View onlyC = Given.view(1, document, "c");
        Optional<HealthCondition> ready = Optional.of(HealthCondition.FIT);
        Optional<HealthCondition> waiting = Optional.of(HealthCondition.FIT.withReady(false));

        assertThat(owners(document, onlyC, List.of(ready, waiting, ready)))
                .containsExactly("a", "c", "c", "a", "c", "c");
        assertThat(owners(document, onlyC, List.of(ready, Optional.empty(), ready)))
                .as("a takes its share of a server that is down")
                .containsOnly("a", "c")
                .filteredOn("a"::equals)
                .hasSize(3);
        assertThat(owners(document, onlyC, List.of(ready, waiting, Optional.empty())))
                .as("groups that have to move go to the server that is ready")
                .containsOnly("a");
    }

    private static List<String> owners(ClusterSpec document, View before, List<Optional<HealthCondition>> reports) {
        View facts = view(document, reports);
        View after = facts.with(PlacementRules.place(document, before, document, facts));
        return Placement.of(Given.ip(document), after).values().stream()
                .map(it -> it.get(0).value())
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"a, b", "b, c", "c, a"})
    void underManualFailbackADrillGoesToTheNextServerAndBack(String owner, String standIn) {
        ClusterSpec document = document(3, 1, false, true);
        View allUp = Given.view(2, document, "a", "b", "c");
        View before = allUp.with(PlacementRules.place(document, Given.view(1, document, owner), document, allUp));
        SystemSpec spec = Given.ip(document);
        assertThat(Candidates.toStandIn(spec, before, spec.groups().get(0)))
                .flatMap(Move::to)
                .containsExactly(Given.id(standIn));

        ClusterSpec drilling = new DocumentDraft(document, before)
                .add(new Order(Order.Kind.DRILL, standIn, "ip", "x0", new Order.Metadata("test", 1, 0, "")))
                .build("test", "a drill");
        View during = allUp.with(PlacementRules.place(document, before, drilling, allUp));
        DocumentDraft end = new DocumentDraft(drilling, during).removeIf(order -> true);

        assertThat(end.moves(end.build("test", "its end")))
                .extracting(it -> it.from() + " " + it.to())
                .containsExactly("[" + standIn + "] [" + owner + "]");
    }

    @Test
    void neitherACrashNorAFailedCheckListsThousandsOfGroups() {
        ClusterSpec document = document(3, 5000, false, true);
        View allUp = Given.view(1, document, "a", "b", "c");
        View failing = view(
                document,
                Stream.of(Fitness.UNFIT, Fitness.FIT, Fitness.FIT)
                        .map(it -> Optional.of(HealthCondition.of(it, "")))
                        .toList());

        assertThat(PlacementRules.place(document, allUp, document, Given.view(2, document, "b", "c")))
                .isEqualTo(Owners.DEFAULT);
        assertThat(PlacementRules.place(document, allUp, document, failing)
                        .systems()
                        .values())
                .containsExactly(new Owners.Overrides(ImmutableSortedSet.of(0), ImmutableSortedMap.of()));
    }
}
