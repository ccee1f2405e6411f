package flip.systems.reconciler;

import static flip.systems.Given.clusterSpec;
import static flip.systems.Given.group;
import static flip.systems.Given.id;
import static flip.systems.Given.member;
import static flip.systems.Given.server;
import static flip.systems.Given.spec;
import static flip.systems.Given.view;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSortedMap;
import flip.membership.MemberStatus;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.View;
import flip.mutant.Rule;
import flip.systems.Given;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.SystemSpec;
import flip.systems.placement.PlacedGroup;
import flip.systems.placement.Plan;
import flip.systems.placement.PlanHistory;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule R11 on server a, for the datum 1, which every plan here gives to a. */
class ReleaseGateTest {
    private static final List<Server> SERVERS = List.of(server("a"), server("b"), server("c"), server("d"));

    /** Server d is an arbiter. */
    private static final ClusterSpec CATALOG = clusterSpec(SERVERS, spec(List.of("a", "b", "c"), "1", "2", "3"));

    private final PlanHistory history = new PlanHistory();
    private final Map<ServerId, MemberStatus> members = new TreeMap<>();

    private Set<ServerId> awaited(Plan plan) {
        PlacedGroup placed = plan.find(new DatumName("ip", "1")).orElseThrow();
        return new ReleaseGate(id("a"), history).awaited(placed, plan, ImmutableSortedMap.copyOf(members));
    }

    private Plan plan(View view, ClusterSpec clusterSpec) {
        Plan plan = new Plan(clusterSpec, view, id("a"));
        history.add(plan);
        return plan;
    }

    private Plan plan(long epoch, String... up) {
        return plan(view(epoch, CATALOG, up), CATALOG);
    }

    private void says(String server, long settled) {
        members.put(id(server), member(server, settled));
    }

    /** Each server first releases what somebody else may have put on its host. */
    @Test
    void ofADatumThatIsNewInTheConfigurationEverybodyMustSettleTheSameEpoch() {
        ClusterSpec without = clusterSpec(SERVERS, spec(List.of("a", "b", "c"), "2", "3"));
        plan(view(5, without, "a", "b", "c"), without);
        Plan plan = plan(6, "a", "b", "c");
        says("b", 5);
        says("c", 6);

        assertThat(awaited(plan)).containsExactly(id("b"));
    }

    @Test
    void everyOtherServerThatIsUpMustSettleFirst() {
        Plan plan = plan(5, "a", "b", "d");

        assertThat(awaited(plan)).containsExactly(id("b"), id("d"));

        says("b", -1);
        says("d", 5);
        assertThat(awaited(plan)).containsExactly(id("b"));

        says("b", 5);
        assertThat(awaited(plan)).isEmpty();
    }

    @Test
    void aServerThatSettledALaterEpochIsAwaitedUntilThatViewIsKnown() {
        Plan plan = plan(5, "a", "b");
        says("b", 6);

        assertThat(awaited(plan)).containsExactly(id("b"));
    }

    @Test
    void aServerThatSettledBeforeAndWasNeverAnOwnerIsNotAwaited() {
        plan(3, "a", "b", "c");
        plan(4, "a", "b", "c");
        Plan plan = plan(5, "a", "b");
        says("b", 3);

        assertThat(awaited(plan)).isEmpty();
    }

    @Test
    void aServerThatWasAnOwnerSinceItSettledIsAwaited() {
        plan(3, "a", "b", "c");
        // While a is down, the plan gives its datum 1 to b.
        plan(4, "b", "c");
        Plan plan = plan(5, "a", "b", "c");
        says("b", 3);
        says("c", 3);

        assertThat(awaited(plan)).containsExactly(id("b"));

        says("b", 4);
        assertThat(awaited(plan))
                .as("settled for the plan that gave it the datum")
                .isNotEmpty();

        says("b", 5);
        assertThat(awaited(plan)).isEmpty();
    }

    @Test
    void anUnknownViewMayHaveGivenTheDatumToAnyServer() {
        plan(3, "a", "b", "c");
        Plan plan = plan(5, "a", "b", "c");
        says("b", 3);
        says("c", 5);

        assertThat(awaited(plan)).containsExactly(id("b"));
    }

    @Test
    void theSettledEpochOfAnotherIncarnationDoesNotCount() {
        Plan plan = plan(5, "a", "b");

        members.put(id("b"), member(new Incarnation(Given.identity(id("b")), 2), 5));
        assertThat(awaited(plan)).containsExactly(id("b"));

        members.put(id("b"), member(new Incarnation(4711, 1), 5));
        assertThat(awaited(plan)).containsExactly(id("b"));
    }

    @Test
    void withoutTheIncarnationTheSettledEpochOfAnotherMachineCounts() {
        Rule.RELEASE_OF_INCARNATION.verifyWithout(() -> {
            ReleaseGateTest mutated = new ReleaseGateTest();
            Plan plan = mutated.plan(5, "a", "b");

            mutated.members.put(id("b"), member(new Incarnation(4711, 1), 5));

            assertThat(mutated.awaited(plan)).isEmpty();
        });
    }

    @Test
    void aServerThatIsDownOrOutIsNotAwaited() {
        View view = view(5, CATALOG, "a");
        View out = Given.with(view, "c", new ServerState(new Incarnation(3, 1), ServerState.State.OUT, true));

        assertThat(awaited(plan(out, CATALOG))).isEmpty();
    }

    /** The new configuration removes b from the system, and gives its data to a. */
    @Test
    void aServerThatANewConfigurationRemovedFromTheSystemIsAwaited() {
        ClusterSpec before = clusterSpec(SERVERS, spec(List.of("b"), "1"));
        ClusterSpec after = clusterSpec(1, SERVERS, spec(List.of("a"), "1"));
        plan(view(4, before, "a", "b"), before);
        Plan plan = plan(view(5, after, "a", "b"), after);
        says("b", 4);

        assertThat(awaited(plan)).containsExactly(id("b"));
    }

    @Test
    void aDatumFromAnotherGroupOrSystemIsTheSameDatum() {
        ClusterSpec before = clusterSpec(
                SERVERS,
                Given.named(spec(SystemSpec.Kind.SHARD, List.of("b"), List.of(Given.group("pair", "1", "2"))), "old"));
        ClusterSpec after = clusterSpec(1, SERVERS, spec(List.of("a"), "1"));
        plan(view(4, before, "a", "b"), before);
        Plan plan = plan(view(5, after, "a", "b"), after);
        says("b", 4);

        assertThat(awaited(plan)).containsExactly(id("b"));
    }

    @Test
    void aReplicatedGroupWaitsForNoServer() {
        ClusterSpec clusterSpec =
                clusterSpec(SERVERS, spec(SystemSpec.Kind.REPLICATE, List.of("a", "b"), List.of(group("1"))));

        assertThat(awaited(plan(view(5, clusterSpec, "a", "b"), clusterSpec))).isEmpty();
    }

    @Test
    void aSingletonWaitsLikeAShardedGroup() {
        ClusterSpec clusterSpec =
                clusterSpec(SERVERS, spec(SystemSpec.Kind.SINGLETON, List.of("a", "b"), List.of(group("1"))));

        assertThat(awaited(plan(view(5, clusterSpec, "a", "b"), clusterSpec))).containsExactly(id("b"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void withoutTheExactEpochAnySettledEpochCounts(boolean inForce) {
        Rule.RELEASE_OF_EXACT_EPOCH.verify(inForce, () -> {
            ReleaseGateTest test = new ReleaseGateTest();
            test.plan(4, "b", "c");
            Plan plan = test.plan(5, "a", "b");

            test.says("b", -1);
            assertThat(test.awaited(plan)).containsExactly(id("b"));

            test.says("b", 4);
            assertThat(test.awaited(plan)).isEqualTo(inForce ? Set.of(id("b")) : Set.of());
        });
    }

    @Test
    void thePlansOfAnotherClusterSayNothing() {
        plan(3, "a", "b", "c");
        View view = view(4, CATALOG, "a", "b");
        Plan other = plan(
                new View(
                        view.clusterId() + 1,
                        1,
                        view.epoch(),
                        view.configVersion(),
                        view.longestBinding(),
                        view.quorum(),
                        view.serverStates(),
                        view.exclusions()),
                CATALOG);
        says("b", 3);

        assertThat(awaited(other)).containsExactly(id("b"));
    }

    @Test
    void thePreviousOwnerIsWhoeverHadItBeforeThePresentOne() {
        DatumName name = new DatumName("ip", "1");
        assertThat(history.previousOwners(name)).isEmpty();
        plan(3, "a", "b", "c");
        assertThat(history.previousOwners(name)).isEmpty();
        plan(4, "b", "c");
        assertThat(history.previousOwners(name)).containsExactly(id("a"));
        plan(5, "b", "c", "d");
        assertThat(history.previousOwners(name)).containsExactly(id("a"));
        plan(6, "a", "b", "c");
        assertThat(history.previousOwners(name)).containsExactly(id("b"));
    }
}
