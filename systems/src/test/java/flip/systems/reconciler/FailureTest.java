package flip.systems.reconciler;

import static flip.systems.Given.at;
import static flip.systems.Given.clusterSpec;
import static flip.systems.Given.excluding;
import static flip.systems.Given.group;
import static flip.systems.Given.id;
import static flip.systems.Given.server;
import static flip.systems.Given.spec;
import static flip.systems.Given.view;
import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.Notice;
import flip.membership.protocol.Exclusion;
import flip.membership.protocol.Server;
import flip.systems.Given;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.Order;
import flip.systems.catalog.SystemSpec;
import flip.systems.placement.DocumentDraft;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Failing {@code alive} scripts on server a. */
class FailureTest {
    private static final List<Server> SERVERS = List.of(server("a"), server("b"), server("c"));
    private static final ClusterSpec CATALOG = clusterSpec(SERVERS, spec(List.of("a", "b"), "1", "2"));

    private static ReconcilerFixture acquiring(ClusterSpec clusterSpec) {
        ReconcilerFixture stage = ReconcilerFixture.of("a");
        stage.says("b", 1);
        stage.says("c", 1);
        stage.installs(view(1, clusterSpec, "a", "b", "c"), clusterSpec);
        stage.reconcile();
        return stage;
    }

    /** Has {@code alive} fail and {@code down} succeed, and expects the next {@code alive} after the wait. */
    private static void failsAndIsTriedAgain(ReconcilerFixture stage, Duration wait) {
        assertThat(stage.failsToAcquire("1")).containsExactly("down 1");
        assertThat(stage.notices).hasSize(1).allMatch(Notice::isWarning);
        assertThat(stage.releases("1")).isEmpty();
        assertThat(stage.state("1")).isEqualTo(HoldingState.FAILED);
        stage.passes(wait.minusMillis(1));
        assertThat(stage.reconcile()).isEmpty();
        stage.passes(Duration.ofMillis(1));
        assertThat(stage.reconcile()).containsExactly("alive 1");
    }

    @Test
    void aFailedAliveIsReleasedAndTriedAgainWithGrowingPauses() {
        ReconcilerFixture stage = acquiring(CATALOG);

        failsAndIsTriedAgain(stage, Duration.ofSeconds(1));
        failsAndIsTriedAgain(stage, Duration.ofSeconds(2));
        failsAndIsTriedAgain(stage, Duration.ofSeconds(4));
        assertThat(stage.acquires("1")).isEmpty();
        assertThat(stage.state("1")).isEqualTo(HoldingState.ALIVE);
    }

    /** Its retries would leave the datum on nobody. */
    @Test
    void aServerThatWorksGetsItsDatumBackAfterOneFailureElsewhere() {
        ReconcilerFixture stage = ReconcilerFixture.of("a");
        stage.says("b", 1);
        stage.says("c", 1);
        stage.installs(view(1, CATALOG, "b", "c"), CATALOG);
        stage.reconcile();
        stage.says("b", 2);
        stage.says("c", 2);
        stage.installs(view(2, CATALOG, "a", "b", "c"), CATALOG);
        assertThat(stage.reconcile()).contains("alive 1");

        assertThat(stage.failsToAcquire("1")).containsExactly("down 1", "exclude [1]");
    }

    /** The cluster would otherwise stay degraded, and alert about a datum that the operator has set aside. */
    @Test
    void aDisableEndsTheFailuresOfItsGroup() {
        ReconcilerFixture stage = ReconcilerFixture.of("a");
        stage.says("b", 2);
        stage.says("c", 2);
        stage.installs(view(1, CATALOG, "b", "c"), CATALOG);
        stage.installs(view(2, CATALOG, "a", "b", "c"), CATALOG);
        stage.reconcile();
        assertThat(stage.failsToAcquire("1")).contains("exclude [1]");
        stage.releases("1");
        ClusterSpec next = new DocumentDraft(CATALOG, view(2, CATALOG, "a", "b", "c"))
                .add(Order.disable("ip", "1", new Order.Metadata("root@a", 1, 0, "")))
                .build("root@a", "ip/1 is disabled");

        stage.installs(view(3, next, "a", "b", "c"), next);

        assertThat(stage.reconcile()).contains("exclude []");
        assertThat(stage.state("1")).isEqualTo(HoldingState.DOWN);
    }

    /** Its {@code down} may be missing as well. Then the datum would count as held for ever. */
    @Test
    void anAliveThatNeverStartedIsNotReleased() {
        ReconcilerFixture stage = acquiring(CATALOG);

        assertThat(stage.cannotStart("1")).isEmpty();
        assertThat(stage.state("1")).isEqualTo(HoldingState.FAILED);

        stage.passes(Duration.ofSeconds(1));
        assertThat(stage.reconcile()).containsExactly("alive 1");
    }

    @Test
    void anAliveWithoutALeaseIsNoFailureAndStartsWithTheNextLease() {
        ReconcilerFixture stage = acquiring(CATALOG);
        for (int again = 1; again <= 5; again++) {
            assertThat(stage.findsNoLease("1")).containsExactly("down 1");
            assertThat(stage.notices).hasSize(1).noneMatch(Notice::isWarning);
            assertThat(stage.releases("1")).isEmpty();
            assertThat(stage.state("1")).isEqualTo(HoldingState.DOWN);
            assertThat(stage.reconcile()).as("under the same lease").isEmpty();

            stage.leasedUntil(at(3_600_000 + again));
            assertThat(stage.reconcile()).containsExactly("alive 1");
        }

        failsAndIsTriedAgain(stage, Duration.ofSeconds(1));
    }

    @Test
    void anAliveStartsAtOnceIfTheNextLeaseHasBegun() {
        ReconcilerFixture stage = acquiring(CATALOG);
        stage.leasedUntil(at(3_600_001));
        assertThat(stage.findsNoLease("1")).containsExactly("down 1");

        assertThat(stage.releases("1")).containsExactly("alive 1");
    }

    @Test
    void aDelayAfterAFailureIsNotCutShortByALease() {
        ReconcilerFixture stage = acquiring(CATALOG);
        assertThat(stage.failsToAcquire("1")).containsExactly("down 1");
        stage.releases("1");
        stage.leasedUntil(at(3_600_001));

        assertThat(stage.reconcile()).isEmpty();
    }

    @Test
    void aGroupWithoutALeaseForAPartIsNotHeldByHalf() {
        ClusterSpec clusterSpec =
                clusterSpec(SERVERS, spec(SystemSpec.Kind.SHARD, List.of("a"), List.of(group("both", "1", "2"))));
        ReconcilerFixture stage = acquiring(clusterSpec);
        assertThat(stage.acquires("1")).containsExactly("alive 2");

        assertThat(stage.findsNoLease("2")).containsExactlyInAnyOrder("down 1", "down 2");
        stage.releases("1");
        assertThat(stage.releases("2")).isEmpty();
        stage.leasedUntil(at(3_600_001));
        assertThat(stage.reconcile()).containsExactly("alive 1");
    }

    private static final Exclusion OF_A = new Exclusion(id("a"), "ip", "1");
    private static final Exclusion OF_B = new Exclusion(id("b"), "ip", "1");

    /** Group 1 has failed on a, and the view gives it to b. */
    private static ReconcilerFixture excluded(ClusterSpec clusterSpec) {
        ReconcilerFixture stage = acquiring(clusterSpec);
        failsAndIsTriedAgain(stage, Duration.ofSeconds(1));
        failsAndIsTriedAgain(stage, Duration.ofSeconds(2));
        failsAndIsTriedAgain(stage, Duration.ofSeconds(4));
        assertThat(stage.failsToAcquire("1")).containsExactly("down 1", "exclude [1]");
        assertThat(stage.releases("1")).isEmpty();
        stage.installs(excluding(view(2, clusterSpec, "a", "b", "c"), OF_A), clusterSpec);
        assertThat(stage.reconcile()).containsExactly("settle 2");
        assertThat(stage.state("1")).isEqualTo(HoldingState.FAILED);
        return stage;
    }

    /** Nothing is taken from b to find out whether a can have it now. */
    @Test
    void afterAllRetriesAnotherServerHasTheGroupForAsLongAsItIsThere() {
        ReconcilerFixture stage = excluded(CATALOG);

        stage.passes(Duration.ofMinutes(30));
        assertThat(stage.reconcile()).isEmpty();
        assertThat(stage.state("1")).isEqualTo(HoldingState.FAILED);

        stage.says("c", 3);
        stage.installs(view(3, CATALOG, "a", "c"), CATALOG);
        assertThat(stage.reconcile()).containsExactly("alive 1", "alive 2", "settle 3", "exclude []");
    }

    @Test
    void aGroupThatFailedOnAllServersIsTriedAgainOnEach() {
        ReconcilerFixture stage = excluded(CATALOG);

        stage.installs(excluding(view(3, CATALOG, "a", "b", "c"), OF_A, OF_B), CATALOG);
        assertThat(stage.reconcile()).as("too early").doesNotContain("exclude []");

        stage.passes(Duration.ofSeconds(60));
        assertThat(stage.reconcile()).contains("exclude []");
    }

    @Test
    void aReplicatedGroupIsTriedAgainAfterTheFailureTimeout() {
        ReconcilerFixture stage =
                excluded(clusterSpec(SERVERS, spec(SystemSpec.Kind.REPLICATE, List.of("a", "b"), List.of(group("1")))));

        stage.passes(Duration.ofSeconds(60));

        assertThat(stage.reconcile()).containsExactly("exclude []");
    }

    @Test
    void aGroupThatIsConfiguredInAnotherWayIsTriedAgain() {
        ReconcilerFixture stage = excluded(CATALOG);
        ClusterSpec same = clusterSpec(1, SERVERS, spec(List.of("a", "b"), "1", "2", "3"));
        stage.installs(excluding(view(3, same, "a", "b", "c"), OF_A), same);
        assertThat(stage.reconcile()).as("only 3 is new").doesNotContain("exclude []");

        ClusterSpec mended = clusterSpec(2, SERVERS, Given.driven(spec(List.of("a", "b"), "1", "2", "3"), "new"));
        stage.installs(excluding(view(4, mended, "a", "b", "c"), OF_A), mended);

        assertThat(stage.reconcile()).contains("exclude []");
    }

    @Test
    void aGroupThatComesBackGetsAllItsRetriesAgain() {
        ReconcilerFixture stage = excluded(CATALOG);
        stage.passes(Duration.ofSeconds(60));
        stage.reconcile();
        stage.says("c", 3);
        stage.installs(view(3, CATALOG, "a", "c"), CATALOG);
        assertThat(stage.reconcile()).contains("alive 1");

        assertThat(stage.failsToAcquire("1"))
                .as("only lowered, to be tried again")
                .containsExactly("down 1");
    }

    @Test
    void retriesGoOnWhileNoOtherServerCanHaveTheGroup() {
        ReconcilerFixture stage = acquiring(CATALOG);
        failsAndIsTriedAgain(stage, Duration.ofSeconds(1));
        failsAndIsTriedAgain(stage, Duration.ofSeconds(2));
        failsAndIsTriedAgain(stage, Duration.ofSeconds(4));
        assertThat(stage.failsToAcquire("1")).containsExactly("down 1", "exclude [1]");
        stage.releases("1");

        stage.passes(Duration.ofSeconds(8));

        assertThat(stage.reconcile()).containsExactly("alive 1");
        assertThat(stage.acquires("1")).containsExactly("exclude []");
    }

    @Test
    void aGroupIsAcquiredInOrderAndCompletelyOrNotAtAll() {
        ClusterSpec clusterSpec =
                clusterSpec(SERVERS, spec(SystemSpec.Kind.SHARD, List.of("a"), List.of(group("all", "1", "2", "3"))));
        ReconcilerFixture stage = ReconcilerFixture.of("a");
        stage.says("b", 1);
        stage.says("c", 1);
        stage.installs(view(1, clusterSpec, "a", "b", "c"), clusterSpec);

        assertThat(stage.reconcile()).containsExactly("alive 1", "settle 1");
        assertThat(stage.acquires("1")).containsExactly("alive 2");
        assertThat(stage.failsToAcquire("2")).containsExactly("down 1", "down 2");
        assertThat(stage.releases("1")).isEmpty();
        stage.passes(Duration.ofSeconds(1));
        assertThat(stage.reconcile()).as("2 is still on its way down").isEmpty();
        assertThat(stage.releases("2")).containsExactly("alive 1");
        assertThat(stage.acquires("1")).containsExactly("alive 2");
        assertThat(stage.acquires("2")).containsExactly("alive 3");
        assertThat(stage.acquires("3")).isEmpty();
    }

    @Test
    void noMoreAlivesRunAtATimeThanConfigured() {
        ClusterSpec clusterSpec = clusterSpec(SERVERS, Given.parallel(spec(List.of("a"), "1", "2", "3"), 2));
        ReconcilerFixture stage = ReconcilerFixture.of("a");
        stage.says("b", 1);
        stage.says("c", 1);
        stage.installs(view(1, clusterSpec, "a", "b", "c"), clusterSpec);

        assertThat(stage.reconcile()).containsExactly("alive 1", "alive 2", "settle 1");
        assertThat(stage.acquires("2")).containsExactly("alive 3");
    }

    @Test
    void aHangingAliveKeepsNoOtherDatumUp() {
        ClusterSpec clusterSpec = clusterSpec(SERVERS, Given.parallel(spec(List.of("a", "b"), "1", "2", "3", "4"), 1));
        ReconcilerFixture stage = ReconcilerFixture.of("a");
        stage.says("b", 1);
        stage.says("c", 1);
        stage.installs(view(1, clusterSpec, "a", "b", "c"), clusterSpec);
        stage.reconcile();
        assertThat(stage.acquires("1")).containsExactly("alive 3");

        ClusterSpec moved = clusterSpec(1, SERVERS, Given.parallel(spec(List.of("b", "a"), "0", "1", "3"), 1));
        stage.installs(view(2, moved, "a", "b", "c"), moved);

        stage.says("b", 2);

        // The new plan gives 0 and 3 to a: 3 still hangs, and 1 moves away.
        assertThat(stage.reconcile()).containsExactly("down 1");
        assertThat(stage.releases("1")).containsExactly("settle 2");
    }

    @Test
    void aPendingGroupThatANewConfigurationLacksIsForgotten() {
        ReconcilerFixture stage = acquiring(CATALOG);
        failsAndIsTriedAgain(stage, Duration.ofSeconds(1));
        failsAndIsTriedAgain(stage, Duration.ofSeconds(2));
        failsAndIsTriedAgain(stage, Duration.ofSeconds(4));
        stage.failsToAcquire("1");
        ClusterSpec without = clusterSpec(1, SERVERS, spec(List.of("a", "b"), "2"));

        stage.installs(view(2, without, "a", "b", "c"), without);

        assertThat(stage.reconcile()).contains("exclude []");
    }

    /** Seed 2302520: each request undid the one before it, every 4 ms. */
    @Test
    void aLateExclusionIsNotAskedForAgainOnceTheGroupWasGivenBack() {
        ReconcilerFixture stage = excluded(CATALOG);
        stage.passes(Duration.ofSeconds(60));
        stage.installs(view(3, CATALOG, "a", "b", "c"), CATALOG);
        assertThat(stage.reconcile()).contains("exclude []");

        stage.installs(excluding(view(4, CATALOG, "a", "b", "c"), OF_A), CATALOG);

        assertThat(stage.reconcile()).doesNotContain("exclude [1]");
    }
}
