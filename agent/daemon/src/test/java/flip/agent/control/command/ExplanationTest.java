package flip.agent.control.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import flip.agent.api.Explanation;
import flip.agent.config.AgreedSpecReader;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.ServerConditions;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.ServerStates;
import flip.membership.protocol.ServiceRole;
import flip.membership.protocol.View;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.Order;
import flip.systems.forecast.AssumedViews;
import flip.systems.forecast.Forecaster;
import flip.systems.forecast.Observations;
import flip.systems.placement.DocumentDraft;
import flip.systems.placement.PlacementRules;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code flip why} says about a database on the servers a and b after a has failed. */
class ExplanationTest {
    private static final ServerId A = new ServerId("a");
    private static final ServerId B = new ServerId("b");
    private static final String ROLE_CHECK = "{\"command\": \"/bin/primary -q\", \"role\": true},";
    private static final HealthCondition PRIMARY = HealthCondition.FIT.withRole(ServiceRole.PRIMARY);
    private static final HealthCondition REPLICA = HealthCondition.FIT.withRole(ServiceRole.STANDBY);
    private static final HealthCondition FAILING =
            HealthCondition.of(Fitness.UNFIT, "not in sync").withFlags(List.of(HealthCondition.Flag.CHECK_FAILS));

    private final InstantCluster cluster;

    ExplanationTest(@TempDir Path folder) {
        cluster = new InstantCluster(folder);
    }

    @Test
    void aMoveIsOfferedWhenOnlyAnUnhealthyStandbyIsLeft() {
        ClusterSpec document = document("");
        View before = next(document, AssumedViews.allUp(document), HealthCondition.FIT, FAILING);

        Explanation explanation = explain(document, afterCrashOfA(document, before));

        assertThat(explanation.wouldMove())
                .contains("to an unhealthy server, whose data may be out of date, after `flip move db x SERVER`");
    }

    @Test
    void aPrimaryWhoseAgentIsGoneIsNotCalledAReplica() {
        ClusterSpec document = document(ROLE_CHECK);
        View before = next(document, AssumedViews.allUp(document), PRIMARY, REPLICA);

        Explanation explanation = explain(document, afterCrashOfA(document, before));

        assertThat(explanation.servers())
                .extracting(it -> it.server() + " " + it.role())
                .contains("a unknown", "b standby");
    }

    @Test
    void aFormerPrimaryThatCannotStreamIsCalledStale() {
        ClusterSpec document = document(ROLE_CHECK);
        View before = next(document, AssumedViews.allUp(document), PRIMARY, REPLICA);

        Explanation explanation =
                explain(document, next(document, before, FAILING.withRole(ServiceRole.STANDBY), PRIMARY));

        assertThat(explanation.servers())
                .filteredOn(it -> it.server().equals("a"))
                .singleElement()
                .satisfies(it -> assertThat(it.obstacle()).contains("not in sync", "stale", "rebuilt"));
    }

    @ParameterizedTest
    @CsvSource({
        "manual, FIT, after `flip undrain a` and then `flip failback db`",
        "manual, UNFIT, after `flip undrain a`",
        "immediate, FIT, after `flip undrain a`"
    })
    void anUndrainIsEnoughOnlyIfNoManualFailbackHoldsTheAddressBack(String failback, Fitness ofB, String condition) {
        ClusterSpec plain = document("", failback.equals("manual") ? "\"failback\": \"manual\"," : "");
        DocumentDraft draft = new DocumentDraft(plain, AssumedViews.allUp(plain))
                .add(Order.drain("a", new Order.Metadata("ann", 0, 0, "")));
        ClusterSpec drained = draft.build("a", "");

        View view = next(drained, draft.viewUnder(drained), HealthCondition.FIT, HealthCondition.of(ofB, ""));

        assertThat(explain(drained, view).wouldMove()).contains("to a " + condition);
    }

    private static ClusterSpec document(String roleCheck) {
        return document(roleCheck, "");
    }

    private static ClusterSpec document(String roleCheck, String settings) {
        return new AgreedSpecReader(A).read("""
                {"servers": {"a": {"ip": "127.0.0.1", "port": 1, "systems": ["db"]},
                             "b": {"ip": "127.0.0.1", "port": 2, "systems": ["db"]},
                             "c": {"ip": "127.0.0.1", "port": 3}},
                 "cluster": {"system": {"db": {"alive": "up", "down": "down", "data": [{"id": "x", "prefer": "a"}],
                   %s "health": [%s {"command": "/bin/ready -q"}]}}}}
                """.formatted(settings, roleCheck));
    }

    private static View next(ClusterSpec document, View before, HealthCondition ofA, HealthCondition ofB) {
        View facts = before.with(ImmutableSortedSet.of(), Map.of(A, reporting(ofA), B, reporting(ofB)));
        return facts.with(PlacementRules.place(document, before, document, facts));
    }

    private static ServerConditions reporting(HealthCondition health) {
        return new ServerConditions(
                ImmutableSortedMap.of("db", health), ImmutableSortedSet.of(), ImmutableSortedSet.of());
    }

    private static View afterCrashOfA(ClusterSpec document, View before) {
        Map<ServerId, ServerState> states = new TreeMap<>(before.serverStates());
        states.computeIfPresent(A, (id, was) -> new ServerState(was.incarnation(), ServerState.State.DOWN, true));
        Map<ServerId, ServerConditions> conditions = new TreeMap<>(before.conditions());
        conditions.remove(A);
        View facts = new View(
                before.clusterId(),
                before.generation(),
                before.epoch(),
                before.configVersion(),
                before.longestBinding(),
                before.quorum(),
                new ServerStates(states),
                before.exclusions(),
                ImmutableSortedMap.copyOf(conditions),
                before.recoveryHistory(),
                before.witness(),
                before.owners(),
                before.extensions());
        return facts.with(PlacementRules.place(document, before, document, facts));
    }

    private Explanation explain(ClusterSpec document, View view) {
        Forecaster forecaster = new Forecaster(document, view, Observations.flawless(document, view));
        return Explanation.of(forecaster, cluster.elections, "db", "x");
    }
}
