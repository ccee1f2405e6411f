package flip.systems;

import static flip.systems.Given.at;
import static flip.systems.Given.catalog;
import static flip.systems.Given.driven;
import static flip.systems.Given.server;
import static flip.systems.Given.spec;
import static flip.systems.Given.stopping;
import static flip.systems.Given.view;
import static flip.systems.ReconcilerTest.holding;
import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.Rules;
import flip.membership.protocol.Moment;
import flip.membership.protocol.Server;
import flip.systems.catalog.Catalog;
import flip.systems.catalog.SystemSpec;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * I3, I10: a release that began under a lease must end within the guard after that lease, like all
 * other releases then.
 */
class UrgentReleaseTest {
    private static final List<Server> SERVERS = List.of(server("a"), server("b"), server("c"));
    private static final SystemSpec FREEZING = spec(List.of("a", "b"), "1", "2");
    private static final Catalog FROZEN = catalog(SERVERS, FREEZING);
    private static final Catalog STOPPING = catalog(SERVERS, stopping(FREEZING));
    private static final Catalog DRIVEN = catalog(SERVERS, driven(stopping(FREEZING), "fake"));
    private static final Duration GUARD = Given.TIMING.guard();

    /**
     * Server a holds 1, and the view gives it to another server. The lease ends after one and a
     * half guards.
     */
    private static Stage releasing(Catalog catalog) {
        Stage stage = holding(catalog);
        stage.leasedUntil(stage.now().plus(GUARD).plus(GUARD.dividedBy(2)));
        stage.installs(view(2, catalog, "b", "c"), catalog);
        assertThat(stage.reconcile()).contains("down 1");
        return stage;
    }

    @Test
    void aDownThatFailedUnderALeaseIsTriedAgainWhenThatEnds() {
        Stage stage = releasing(STOPPING);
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
        Stage stage = releasing(STOPPING);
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
        Stage stage = releasing(DRIVEN);
        stage.leasedUntil(stage.now());

        assertThat(stage.reconcile()).containsExactly("hurry 1");
        assertThat(stage.lastLimit).isEqualTo(GUARD.dividedBy(2));
        assertThat(stage.reconcile()).as("once").isEmpty();
    }

    /** If the script were ended half-way, the next run would have to begin again. */
    @Test
    void aRunningScriptGoesOnAndIsRetriedAtOnceIfItFails() {
        Stage stage = releasing(STOPPING);
        stage.leasedUntil(stage.now());

        assertThat(stage.reconcile()).isEmpty();
        assertThat(stage.failsToRelease("1")).containsExactly("down 1");
        assertThat(stage.notices.get(0).sentence()).contains("tried again at once");

        assertThat(stage.failsToRelease("1")).isEmpty();
        assertThat(stage.notices.get(0).sentence()).contains("tried again in 2000 ms");
    }

    @Test
    void anUrgentReleaseIsNotMarkedAgain() {
        Stage stage = holding(DRIVEN);
        stage.leasedUntil(Moment.NEVER);
        assertThat(stage.reconcile()).containsExactly("down 1");

        stage.installs(view(2, DRIVEN, "b", "c"), DRIVEN);
        assertThat(stage.reconcile()).isEmpty();
    }

    @Test
    void underFreezeNoReleaseIsUrgent() {
        Stage stage = releasing(FROZEN);
        stage.failsToRelease("1");
        stage.leasedUntil(stage.now());

        assertThat(stage.reconcile()).isEmpty();
    }

    @Test
    void aStartSweepIsNotUrgent() {
        Stage stage = new Stage("a", Rules.ALL, STOPPING);
        assertThat(stage.reconcile()).contains("down 1");
        stage.installs(view(1, STOPPING, "b", "c"), STOPPING);

        assertThat(stage.reconcile()).isEmpty();
    }

    /** The run began under another configuration, by which its end was not urgent. */
    @Test
    void anAliveHasTheGraceOfTheConfigurationThatIsInForceWhenItIsEnded() {
        Stage stage = acquiring(FROZEN);
        Catalog stops = catalog(1, SERVERS, stopping(FREEZING));
        stage.installs(view(2, stops, "a", "b", "c"), stops);
        stage.reconcile();

        stage.leasedUntil(stage.now());

        assertThat(stage.reconcile()).containsExactly("cancel 1");
        assertThat(stage.lastLimit).isEqualTo(GUARD.dividedBy(4));
    }

    @Test
    void underFreezeAnAliveHasTheLongestGrace() {
        Stage stage = acquiring(FROZEN);
        stage.leasedUntil(stage.now());

        assertThat(stage.reconcile()).containsExactly("cancel 1");
        assertThat(stage.lastLimit).isEqualTo(ActiveRuns.MAX_GRACE);
    }

    private static Stage acquiring(Catalog catalog) {
        Stage stage = Stage.of("a");
        stage.says("b", 1);
        stage.says("c", 1);
        stage.leasedUntil(at(1000));
        stage.installs(view(1, catalog, "a", "b", "c"), catalog);
        assertThat(stage.reconcile()).contains("alive 1");
        return stage;
    }
}
