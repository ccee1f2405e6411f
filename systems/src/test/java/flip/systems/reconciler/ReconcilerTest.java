package flip.systems.reconciler;

import static flip.systems.Given.at;
import static flip.systems.Given.clusterSpec;
import static flip.systems.Given.group;
import static flip.systems.Given.id;
import static flip.systems.Given.server;
import static flip.systems.Given.spec;
import static flip.systems.Given.stopping;
import static flip.systems.Given.view;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.ImmutableList;
import flip.membership.Notice;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.Moment;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.View;
import flip.systems.Given;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.SystemSpec;
import flip.systems.event.RunOutcome;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Handover, leases and configurations: reactions of server a with the data 1 and 2. */
class ReconcilerTest {
    private static final List<Server> SERVERS = List.of(server("a"), server("b"), server("c"));

    /** The plan gives 1 to a and 2 to b when all servers are up. */
    private static final ClusterSpec CATALOG = clusterSpec(SERVERS, spec(List.of("a", "b"), "1", "2"));

    private static final ClusterSpec STOPPING = clusterSpec(SERVERS, stopping(spec(List.of("a", "b"), "1", "2")));

    /** Makes a stage in which server a holds 1, and all have settled. */
    static ReconcilerFixture holding(ClusterSpec clusterSpec) {
        ReconcilerFixture stage = ReconcilerFixture.of("a");
        stage.says("b", 1);
        stage.says("c", 1);
        stage.installs(view(1, clusterSpec, "a", "b", "c"), clusterSpec);
        assertThat(stage.reconcile()).containsExactly("alive 1", "settle 1");
        assertThat(stage.acquires("1")).isEmpty();
        assertThat(stage.state("1")).isEqualTo(HoldingState.ALIVE);
        return stage;
    }

    @Test
    void afterACutTheWaitForAReleaseBeginsWithTheNewLease() {
        ReconcilerFixture stage = ReconcilerFixture.of("a");
        stage.says("c", 1);
        stage.leasedUntil(Moment.NEVER);
        stage.installs(view(1, CATALOG, "a", "b", "c"), CATALOG);
        Duration handover = Given.ip(CATALOG).handoverTimeout();
        for (int times = 0; times < 3; times++) {
            assertThat(stage.reconcile()).doesNotContain("alive 1");
            stage.passes(handover);
        }
        stage.reconcile();

        stage.leasedUntil(at(3_600_000));
        stage.reconcile();
        stage.passes(handover.minusMillis(1));
        assertThat(stage.reconcile()).isEmpty();
        stage.passes(Duration.ofMillis(1));
        assertThat(stage.reconcile()).containsExactly("alive 1");
    }

    @Test
    void theWaitForAReleaseBeginsWhenTheServerIsUp() {
        ReconcilerFixture stage = ReconcilerFixture.of("a");
        stage.says("c", 1);
        Duration handover = Given.ip(CATALOG).handoverTimeout();
        stage.installs(view(1, CATALOG, "a", "b", "c"), CATALOG);
        stage.reconcile();
        stage.passes(handover.minusMillis(1));
        stage.startsIncarnation(2);
        stage.reconcile();
        stage.passes(Duration.ofMillis(2));

        stage.startsIncarnation(1);
        assertThat(stage.reconcile()).doesNotContain("alive 1");
        stage.passes(handover.minusMillis(1));
        assertThat(stage.reconcile()).isEmpty();
        stage.passes(Duration.ofMillis(1));
        assertThat(stage.reconcile()).containsExactly("alive 1");
    }

    @Test
    void aDatumIsAcquiredAfterAllOthersReleasedIt() {
        ReconcilerFixture stage = ReconcilerFixture.of("a");
        stage.installs(view(1, CATALOG, "a", "b", "c"), CATALOG);

        assertThat(stage.reconcile()).containsExactly("settle 1");
        assertThat(stage.awaited).containsExactlyInAnyOrder(id("b"), id("c"));
        stage.says("b", 1);
        assertThat(stage.reconcile()).isEmpty();
        assertThat(stage.awaited).containsExactly(id("c"));
        stage.says("c", 1);
        assertThat(stage.reconcile()).containsExactly("alive 1");
        assertThat(stage.acquires("1")).isEmpty();
        assertThat(stage.awaited).isEmpty();
    }

    @Test
    void itIsNoNewsThatAServerWithoutDataHasSettledAgain() {
        ReconcilerFixture stage = ReconcilerFixture.of("c");
        stage.installs(view(1, CATALOG, "a", "b", "c"), CATALOG);
        assertThat(stage.reconcile()).containsExactly("settle 1");
        assertThat(stage.settledNews).as("nobody knows what it holds").isTrue();

        stage.installs(view(2, CATALOG, "a", "c"), CATALOG);
        assertThat(stage.reconcile()).containsExactly("settle 2");
        assertThat(stage.settledNews).isFalse();

        ClusterSpec grown = clusterSpec(1, SERVERS, spec(List.of("a", "b"), "1", "2", "3"));
        stage.installs(view(3, grown, "a", "c"), grown);
        assertThat(stage.reconcile()).containsExactly("settle 3");
        assertThat(stage.settledNews)
                .as("3 is new: its owner waits for everybody")
                .isTrue();
    }

    @Test
    void nothingIsAcquiredUnlessAllOfI4Holds() {
        View all = view(1, CATALOG, "a", "b", "c");
        ReconcilerFixture unleased = ready();
        unleased.leasedUntil(unleased.now());
        ReconcilerFixture proposedDown = ready();
        proposedDown.isProposedDown();
        ReconcilerFixture behind = ready();
        behind.knows(2);
        ReconcilerFixture anotherLife = ready();
        anotherLife.startsIncarnation(2);
        ReconcilerFixture relinquishing = ready();
        relinquishing.reconciler.releaseAll(1);

        for (ReconcilerFixture stage : List.of(unleased, proposedDown, behind, anotherLife, relinquishing)) {
            stage.installs(all, CATALOG);
            assertThat(stage.reconcile()).doesNotContain("alive 1");
            assertThat(stage.reconcile()).doesNotContain("alive 1");
        }
        ReconcilerFixture control = ready();
        control.installs(all, CATALOG);
        assertThat(control.reconcile()).contains("alive 1");
    }

    private static ReconcilerFixture ready() {
        ReconcilerFixture stage = ReconcilerFixture.of("a");
        stage.says("b", 1);
        stage.says("c", 1);
        return stage;
    }

    @Test
    void aServerSettlesAfterItReleasedADatumOfAnotherServer() {
        ReconcilerFixture stage = holding(CATALOG);

        // Without a, both data belong to b. Server a only sees the plan here, not that it is down
        // itself.
        ClusterSpec moved = clusterSpec(1, SERVERS, spec(List.of("b"), "1", "2"));
        stage.installs(view(2, moved, "a", "b", "c"), moved);
        assertThat(stage.reconcile()).as("before b is ready").isEmpty();
        stage.says("b", 2);

        assertThat(stage.reconcile()).containsExactly("down 1");
        assertThat(stage.reconcile()).isEmpty();
        assertThat(stage.failsToRelease("1")).isEmpty();
        stage.passes(Duration.ofSeconds(1));
        assertThat(stage.reconcile()).containsExactly("down 1");
        assertThat(stage.releases("1")).containsExactly("settle 2");
    }

    @Test
    void anUnwantedAliveIsEndedAndReleasedBeforeTheServerSettles() {
        ReconcilerFixture stage = ready();
        stage.installs(view(1, CATALOG, "a", "b", "c"), CATALOG);
        assertThat(stage.reconcile()).containsExactly("alive 1", "settle 1");
        ClusterSpec moved = clusterSpec(1, SERVERS, spec(List.of("b"), "1", "2"));
        stage.installs(view(2, moved, "a", "b", "c"), moved);

        assertThat(stage.reconcile()).containsExactly("cancel 1");
        assertThat(stage.state("1")).isEqualTo(HoldingState.RELEASING);
        assertThat(stage.reconcile()).as("its alive still runs").isEmpty();
        assertThat(stage.acquires("1")).as("it succeeded all the same").containsExactly("down 1");
        assertThat(stage.notices).noneMatch(Notice::isWarning);
        assertThat(stage.releases("1")).containsExactly("settle 2");
    }

    @Test
    void dataOfADeadServerAreAcquiredAfterTheOthersSettled() {
        ReconcilerFixture stage = holding(CATALOG);
        stage.installs(view(2, CATALOG, "a", "c"), CATALOG);

        // Server c was never an owner, and b is down. So no server has to settle first.
        assertThat(stage.reconcile()).containsExactly("alive 2", "settle 2");
    }

    @Test
    void underStopEverythingIsReleasedWhenTheLeaseEnds() {
        ReconcilerFixture stage = holding(STOPPING);
        stage.leasedUntil(at(1000));
        stage.passes(Duration.ofMillis(999));
        assertThat(stage.reconcile()).isEmpty();

        stage.passes(Duration.ofMillis(1));
        assertThat(stage.reconcile()).containsExactly("down 1");
        assertThat(stage.releases("1")).isEmpty();
        assertThat(stage.reconcile()).isEmpty();

        stage.leasedUntil(at(3000));
        assertThat(stage.reconcile()).containsExactly("alive 1");
    }

    /** I3: all releases must fit the guard, so none waits for another. */
    @Test
    void underStopTheEndOfALeaseIgnoresTheLimitOfParallelRuns() {
        ClusterSpec clusterSpec = clusterSpec(SERVERS, Given.parallel(stopping(spec(List.of("a"), "1", "2", "3")), 1));
        ReconcilerFixture stage = ready();
        stage.installs(view(1, clusterSpec, "a", "b", "c"), clusterSpec);
        assertThat(stage.reconcile()).containsExactly("alive 1", "settle 1");
        assertThat(stage.acquires("1")).containsExactly("alive 2");
        assertThat(stage.acquires("2")).containsExactly("alive 3");
        assertThat(stage.acquires("3")).isEmpty();

        stage.leasedUntil(stage.now());

        assertThat(stage.reconcile()).containsExactly("down 1", "down 2", "down 3");
    }

    @Test
    void underFreezeTheEndOfALeaseEndsOnlyRunningAlives() {
        ClusterSpec clusterSpec = clusterSpec(
                SERVERS, spec(SystemSpec.Kind.SHARD, List.of("a"), List.of(group("1"), group("pair", "2", "3"))));
        ReconcilerFixture stage = ready();
        stage.installs(view(1, clusterSpec, "a", "b", "c"), clusterSpec);
        assertThat(stage.reconcile()).containsExactly("alive 1", "alive 2", "settle 1");
        stage.acquires("1");
        assertThat(stage.acquires("2")).containsExactly("alive 3");

        stage.leasedUntil(stage.now());

        assertThat(stage.reconcile()).containsExactly("cancel 3", "down 2");
        assertThat(stage.isCancelled("3")).containsExactly("down 3");
        assertThat(stage.state("1")).isEqualTo(HoldingState.ALIVE);
        stage.releases("2");
        assertThat(stage.releases("3")).isEmpty();

        stage.leasedUntil(at(5000));
        assertThat(stage.reconcile()).containsExactly("alive 2");
    }

    @Test
    void underFreezeTheWaitForAReleaseEnds() {
        ReconcilerFixture stage = ReconcilerFixture.of("a");
        stage.says("c", 1);
        stage.installs(view(1, CATALOG, "a", "b", "c"), CATALOG);
        stage.reconcile();
        stage.passes(Duration.ofSeconds(20));
        stage.installs(view(2, CATALOG, "a", "b"), CATALOG);
        stage.reconcile();

        assertThat(stage.reconciler.wakeAt()).as("since it first waited").isEqualTo(at(30_000));
        stage.passes(Duration.ofMillis(9_999));
        assertThat(stage.reconcile()).isEmpty();
        stage.passes(Duration.ofMillis(1));
        assertThat(stage.reconcile()).containsExactly("alive 1");
        assertThat(stage.notices).hasSize(1).allMatch(Notice::isWarning);
        assertThat(stage.notices.get(0).sentence()).contains("ip/1", "[b]");
    }

    @Test
    void underStopTheWaitForAReleaseNeverEnds() {
        ReconcilerFixture stage = ReconcilerFixture.of("a");
        stage.says("c", 1);
        stage.installs(view(1, STOPPING, "a", "b", "c"), STOPPING);
        stage.reconcile();
        stage.passes(Duration.ofMinutes(50));

        assertThat(stage.reconcile()).isEmpty();
        stage.says("b", 1);
        assertThat(stage.reconcile()).containsExactly("alive 1");
    }

    @Test
    void aReleasedIncarnationAcquiresNothingAnyMore() {
        ReconcilerFixture stage = holding(CATALOG);

        stage.reconciler.releaseAll(1);
        assertThat(stage.reconcile()).containsExactly("down 1");
        assertThat(stage.releases("1")).containsExactly("release");
        assertThat(stage.reconcile()).as("the view still has this life up").isEmpty();

        stage.startsIncarnation(2);
        View view = view(2, CATALOG, "a", "b", "c");
        long identity = Given.identity(stage.self);
        stage.says("b", 2);
        stage.says("c", 2);
        stage.installs(
                Given.with(view, "a", new ServerState(new Incarnation(identity, 2), ServerState.State.UP, true)),
                CATALOG);
        assertThat(stage.reconcile()).containsExactly("alive 1", "settle 2");
    }

    @Test
    void aNewIncarnationSettlesAgain() {
        ReconcilerFixture stage = holding(CATALOG);
        stage.reconciler.releaseAll(1);
        stage.reconcile();
        stage.releases("1");

        stage.startsIncarnation(2);

        assertThat(stage.reconcile()).containsExactly("settle 1");
        assertThat(stage.reconcile()).isEmpty();
    }

    @Test
    void aServerThatIsDownInTheViewReleasesEverything() {
        ReconcilerFixture stage = holding(CATALOG);

        stage.installs(view(2, CATALOG, "b", "c"), CATALOG);

        assertThat(stage.reconcile()).containsExactly("down 1");
        assertThat(stage.releases("1")).containsExactly("settle 2");
    }

    @Test
    void anOlderViewIsNeverInstalled() {
        ReconcilerFixture stage = ReconcilerFixture.of("a");
        stage.installs(view(5, CATALOG, "a"), CATALOG);

        assertThatThrownBy(() -> stage.installs(view(4, CATALOG, "a")))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("I2");
    }

    @Test
    void aRunThatIsNotActiveCannotEnd() {
        ReconcilerFixture stage = ReconcilerFixture.of("a");

        assertThatThrownBy(() -> stage.reconciler.runEnded(stage.now(), 4711, new RunOutcome.Succeeded(Duration.ZERO)))
                .isInstanceOf(AssertionError.class);
    }

    @Test
    void aQuietServerChecksNothing() {
        ReconcilerFixture stage = holding(CATALOG);

        assertThat(stage.reconciler.wakeAt()).isEqualTo(Moment.FOREVER);
        assertThat(stage.reconcile()).isEmpty();
        assertThat(stage.reconciler.isAnythingHeld()).isTrue();
    }

    @Test
    void everyChangeOfOwnersIsReported() {
        ReconcilerFixture stage = ReconcilerFixture.of("a");
        stage.installs(view(1, CATALOG, "a", "b", "c"), CATALOG);
        stage.reconcile();
        assertThat(stage.notices)
                .containsExactly(
                        new Notice.Assigned(
                                "ip",
                                ImmutableList.of("1"),
                                ImmutableList.of("1"),
                                ImmutableList.of(),
                                ImmutableList.of(new ServerId("a")),
                                ""),
                        new Notice.Assigned(
                                "ip",
                                ImmutableList.of("2"),
                                ImmutableList.of("2"),
                                ImmutableList.of(),
                                ImmutableList.of(new ServerId("b")),
                                ""));

        stage.installs(view(2, CATALOG, "b", "c"), CATALOG);
        stage.reconcile();
        assertThat(stage.notices)
                .containsExactly(new Notice.Assigned(
                        "ip",
                        ImmutableList.of("1"),
                        ImmutableList.of("1"),
                        ImmutableList.of(new ServerId("a")),
                        ImmutableList.of(new ServerId("b")),
                        "a is down"));

        ClusterSpec empty = clusterSpec(1, SERVERS);
        stage.installs(view(3, empty, "a", "b", "c"), empty);
        stage.reconcile();
        assertThat(stage.notices)
                .as("what an operator has removed is no problem")
                .isEmpty();
    }
}
