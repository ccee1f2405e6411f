package flip.systems.reconciler;

import static flip.systems.Given.at;
import static flip.systems.Given.clusterSpec;
import static flip.systems.Given.driven;
import static flip.systems.Given.server;
import static flip.systems.Given.spec;
import static flip.systems.Given.stopping;
import static flip.systems.Given.view;
import static flip.systems.reconciler.ReconcilerTest.holding;
import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.protocol.Moment;
import flip.membership.protocol.Server;
import flip.systems.Given;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.SystemSpec;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * I3, I10: a release that began under a lease must end within the guard after that lease, like all other releases then.
 */
class UrgentReleaseTest {
    private static final List<Server> SERVERS = List.of(server("a"), server("b"), server("c"));
    private static final SystemSpec FREEZING = spec(List.of("a", "b"), "1", "2");
    private static final ClusterSpec FROZEN = clusterSpec(SERVERS, FREEZING);
    private static final ClusterSpec STOPPING = clusterSpec(SERVERS, stopping(FREEZING));
    private static final ClusterSpec DRIVEN = clusterSpec(SERVERS, driven(stopping(FREEZING), "fake"));
    private static final Duration GUARD = Given.TIMING.guard();

    /** Server a holds 1, and the view gives it to another server. The lease ends after one and a half guards. */
    private static ReconcilerFixture releasing(ClusterSpec clusterSpec) {
        ReconcilerFixture stage = holding(clusterSpec);
        stage.leasedUntil(stage.now().plus(GUARD).plus(GUARD.dividedBy(2)));
        stage.installs(view(2, clusterSpec, "b", "c"), clusterSpec);
        assertThat(stage.reconcile()).contains("down 1");
        return stage;
    }

    /** I30: the helper may end an {@code alive} half-way, before the agent has noticed the end of the lease. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDownThatFailsBlocksOnlyIfItsAliveHadBegun(boolean hasBegun) {
        ReconcilerFixture stage = ReconcilerFixture.of("a");
        stage.installs(view(1, STOPPING, "a", "b", "c"), STOPPING);
        stage.says("b", 1);
        stage.says("c", 1);
        assertThat(stage.reconcile()).contains("alive 1");

        assertThat(hasBegun ? stage.losesLeaseWhileAcquiring("1") : stage.findsNoLease("1"))
                .contains("down 1");
        stage.failsToRelease("1");

        assertThat(stage.reconciler.unreleased().isEmpty()).isEqualTo(!hasBegun);
    }

    @Test
    void aDownThatFailedUnderALeaseIsTriedAgainWhenThatEnds() {
        ReconcilerFixture stage = releasing(STOPPING);
        assertThat(stage.failsToRelease("1")).isEmpty();
        stage.passes(GUARD);
        assertThat(stage.reconcile()).isEmpty();

        stage.passes(GUARD.dividedBy(2));
        assertThat(stage.reconcile()).containsExactly("down 1");

        assertThat(stage.failsToRelease("1")).isEmpty();
        stage.passes(Duration.ofMillis(1999));
        assertThat(stage.reconcile()).as("from then on it waits as ever").isEmpty();
        stage.passes(Duration.ofMillis(1));
        assertThat(stage.reconcile()).containsExactly("down 1");
    }

    @Test
    void everyEndOfALeaseMakesReleasesUrgentAgain() {
        ReconcilerFixture stage = releasing(STOPPING);
        stage.failsToRelease("1");
        stage.leasedUntil(stage.now());
        assertThat(stage.reconcile()).containsExactly("down 1");
        stage.failsToRelease("1");
        stage.leasedUntil(stage.now().plus(Duration.ofMillis(100)));
        assertThat(stage.reconcile()).isEmpty();

        stage.passes(Duration.ofMillis(100));
        assertThat(stage.reconcile()).containsExactly("down 1");
    }

    @Test
    void aDriverMustAnswerWithinHalfOfTheGuardAfterTheLease() {
        ReconcilerFixture stage = releasing(DRIVEN);
        stage.leasedUntil(stage.now());

        assertThat(stage.reconcile()).containsExactly("hurry 1");
        assertThat(stage.lastLimit).isEqualTo(GUARD.dividedBy(2));
        assertThat(stage.reconcile()).as("once").isEmpty();
    }

    /** If the script were ended half-way, the next run would have to begin again. */
    @Test
    void aRunningScriptGoesOnAndIsRetriedAtOnceIfItFails() {
        ReconcilerFixture stage = releasing(STOPPING);
        stage.leasedUntil(stage.now());

        assertThat(stage.reconcile()).isEmpty();
        assertThat(stage.failsToRelease("1")).containsExactly("down 1");
        assertThat(stage.notices.get(0).sentence()).contains("flip tries again at once");

        assertThat(stage.failsToRelease("1")).isEmpty();
        assertThat(stage.notices.get(0).sentence()).contains("flip tries again in 2000 ms");
    }

    @Test
    void anUrgentReleaseIsNotMarkedAgain() {
        ReconcilerFixture stage = holding(DRIVEN);
        stage.leasedUntil(Moment.NEVER);
        assertThat(stage.reconcile()).containsExactly("down 1");

        stage.installs(view(2, DRIVEN, "b", "c"), DRIVEN);
        assertThat(stage.reconcile()).isEmpty();
    }

    @Test
    void underFreezeNoReleaseIsUrgent() {
        ReconcilerFixture stage = releasing(FROZEN);
        stage.failsToRelease("1");
        stage.leasedUntil(stage.now());

        assertThat(stage.reconcile()).isEmpty();
    }

    @Test
    void aStartSweepIsNotUrgent() {
        ReconcilerFixture stage = new ReconcilerFixture("a", STOPPING);
        assertThat(stage.reconcile()).contains("down 1");
        stage.installs(view(1, STOPPING, "b", "c"), STOPPING);

        assertThat(stage.reconcile()).isEmpty();
    }

    /** The run began under another configuration, by which its end was not urgent. */
    @Test
    void anAliveHasTheGraceOfTheConfigurationThatIsInForceWhenItIsEnded() {
        ReconcilerFixture stage = acquiring(FROZEN);
        ClusterSpec stops = clusterSpec(1, SERVERS, stopping(FREEZING));
        stage.installs(view(2, stops, "a", "b", "c"), stops);
        stage.reconcile();

        stage.leasedUntil(stage.now());

        assertThat(stage.reconcile()).containsExactly("cancel 1");
        assertThat(stage.lastLimit).isEqualTo(GUARD.dividedBy(4));
    }

    @Test
    void underFreezeAnAliveHasTheLongestGrace() {
        ReconcilerFixture stage = acquiring(FROZEN);
        stage.leasedUntil(stage.now());

        assertThat(stage.reconcile()).containsExactly("cancel 1");
        assertThat(stage.lastLimit).isEqualTo(ActiveRuns.MAX_GRACE);
    }

    private static ReconcilerFixture acquiring(ClusterSpec clusterSpec) {
        ReconcilerFixture stage = ReconcilerFixture.of("a");
        stage.says("b", 1);
        stage.says("c", 1);
        stage.leasedUntil(at(1000));
        stage.installs(view(1, clusterSpec, "a", "b", "c"), clusterSpec);
        assertThat(stage.reconcile()).contains("alive 1");
        return stage;
    }
}
