package flip.systems;

import static flip.systems.Given.answering;
import static flip.systems.Given.at;
import static flip.systems.Given.catalog;
import static flip.systems.Given.group;
import static flip.systems.Given.server;
import static flip.systems.Given.spec;
import static flip.systems.Given.view;
import static flip.systems.ReconcilerTest.holding;
import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.Notice;
import flip.membership.Rules;
import flip.membership.protocol.Server;
import flip.systems.NodeStatus.HoldingState;
import flip.systems.catalog.Catalog;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.SystemSpec.Conflict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Another host claims data that server a holds. */
class ConflictResolverTest {
    private static final String RIVAL = "02:00:00:00:00:07";
    private static final List<Server> SERVERS = List.of(server("a"), server("b"), server("c"));
    private static final SystemSpec SPEC = spec(List.of("a", "b"), "1", "2");

    private static Catalog answeringBy(Conflict conflict) {
        return catalog(SERVERS, answering(SPEC, conflict));
    }

    private static Stage holdingWithoutLease(Conflict conflict) {
        Stage stage = holding(answeringBy(conflict));
        stage.leasedUntil(at(0));
        assertThat(stage.reconcile()).isEmpty();
        return stage;
    }

    @Test
    void aServerWithALeaseDefendsItsDatum() {
        Stage stage = holding(answeringBy(Conflict.YIELD));

        assertThat(stage.hears(RIVAL, "1")).containsExactly("defend 1");
        assertThat(stage.state("1")).isEqualTo(HoldingState.ALIVE);
        assertThat(stage.notices)
                .extracting(Notice::sentence)
                .containsExactly(
                        "ip/1 is claimed by another host, 02:00:00:00:00:07: it is announced again");
    }

    @Test
    void aServerWithoutALeaseReleasesADatumUntilItHasOneAgain() {
        Stage stage = holdingWithoutLease(Conflict.YIELD);

        assertThat(stage.hears(RIVAL, "1")).containsExactly("down 1");
        assertThat(stage.notices)
                .extracting(Notice::sentence)
                .containsExactly(
                        "ip/1 is claimed by another host, 02:00:00:00:00:07: there is no lease"
                                + " here, so it is released");
        assertThat(stage.releases("1")).isEmpty();
        assertThat(stage.state("1")).isEqualTo(HoldingState.DOWN);

        stage.leasedUntil(at(3_600_000));
        assertThat(stage.reconcile()).containsExactly("alive 1");
    }

    @Test
    void aFailedDownIsTriedAgainAlsoAfterAConflict() {
        Stage stage = holdingWithoutLease(Conflict.YIELD);
        stage.hears(RIVAL, "1");

        assertThat(stage.failsToRelease("1")).isEmpty();
        assertThat(stage.hears(RIVAL, "1")).isEmpty();
        stage.passes(Backoff.OF_DOWN.after(1));
        assertThat(stage.reconcile()).containsExactly("down 1");
    }

    @Test
    void underDefendTheDatumIsNeverReleased() {
        Stage stage = holdingWithoutLease(Conflict.DEFEND);

        assertThat(stage.hears(RIVAL, "1")).containsExactly("defend 1");
        assertThat(stage.state("1")).isEqualTo(HoldingState.ALIVE);
    }

    @Test
    void underReportTheConflictIsOnlyReported() {
        Stage stage = holdingWithoutLease(Conflict.REPORT);

        assertThat(stage.hears(RIVAL, "1")).isEmpty();
        assertThat(stage.state("1")).isEqualTo(HoldingState.ALIVE);
        assertThat(stage.notices)
                .extracting(Notice::sentence)
                .containsExactly(
                        "ip/1 is claimed by another host, 02:00:00:00:00:07: nothing is done"
                                + " about it");
    }

    @Test
    void theNewestConfigurationDecidesTheReaction() {
        Stage stage = holding(answeringBy(Conflict.YIELD));
        Catalog next = catalog(1, SERVERS, answering(SPEC, Conflict.DEFEND));
        stage.says("b", 2);
        stage.says("c", 2);
        stage.installs(view(2, next, "a", "b", "c"), next);
        stage.reconcile();
        stage.leasedUntil(at(0));

        assertThat(stage.hears(RIVAL, "1")).containsExactly("defend 1");
    }

    @Test
    void aGroupIsReleasedWhenARivalHasAPartOfIt() {
        Catalog grouped =
                catalog(
                        SERVERS,
                        spec(SystemSpec.Kind.SHARD, List.of("a"), List.of(group("g", "1", "2"))));
        Stage stage = Stage.of("a");
        stage.says("b", 1);
        stage.says("c", 1);
        stage.installs(view(1, grouped, "a", "b", "c"), grouped);
        stage.reconcile();
        stage.acquires("1");
        stage.acquires("2");
        stage.leasedUntil(at(0));

        assertThat(stage.hears(RIVAL, "2")).containsExactly("down 1", "down 2");
    }

    @Test
    void aReplicatedDatumHasNoRivals() {
        Catalog everywhere =
                catalog(
                        SERVERS,
                        spec(
                                SystemSpec.Kind.REPLICATE,
                                List.of("a", "b"),
                                List.of(Given.group("1"))));
        Stage stage = holding(everywhere);
        stage.leasedUntil(at(0));

        assertThat(stage.hears(RIVAL, "1")).isEmpty();
        assertThat(stage.reconciler.conflictResolver().count()).isZero();
    }

    @Test
    void aDatumThatIsNotHeldHasNoRivals() {
        Catalog catalog = answeringBy(Conflict.YIELD);
        Stage stage = holding(catalog);
        assertThat(stage.hears(RIVAL, "2")).isEmpty();
        assertThat(stage.hears(RIVAL, "nothing of ours")).isEmpty();

        stage.installs(view(2, catalog, "b", "c"), catalog);
        assertThat(stage.reconcile()).contains("down 1");
        assertThat(stage.hears(RIVAL, "1")).isEmpty();
        assertThat(stage.notices).isEmpty();
        assertThat(stage.reconciler.conflictResolver().count()).isZero();
    }

    @Test
    void repeatedConflictsAreCountedAndReportedOnceInAWhile() {
        Stage stage = holding(answeringBy(Conflict.YIELD));
        stage.hears(RIVAL, "1");
        assertThat(stage.notices).hasSize(1);

        for (int times = 0; times < 5; times++) {
            stage.passes(Duration.ofSeconds(1));
            assertThat(stage.hears("another " + times, "1")).containsExactly("defend 1");
            assertThat(stage.notices).isEmpty();
        }
        stage.passes(ConflictResolver.REPORT_PERIOD);
        stage.hears(RIVAL, "1");

        assertThat(stage.notices)
                .extracting(Notice::sentence)
                .containsExactly(
                        "ip/1 is claimed by another host, 02:00:00:00:00:07: it is announced"
                                + " again (and 5 more times since the last notice)");
        assertThat(stage.reconciler.conflictResolver().count()).isEqualTo(7);
    }

    @Test
    void claimsForManyDataAreAllAnsweredButFewAreReported() {
        List<Action> actions = new ArrayList<>();
        ConflictResolver resolver = new ConflictResolver(Rules.ALL, actions);

        for (int datum = 0; datum < 30; datum++) {
            resolver.resolve(at(0), new DatumName("ip", "d" + datum), Conflict.YIELD, RIVAL, true);
        }

        assertThat(actions).filteredOn(Action.Defend.class::isInstance).hasSize(30);
        assertThat(actions)
                .filteredOn(Action.Tell.class::isInstance)
                .hasSize(ConflictResolver.MAX_NOTICES);
        assertThat(resolver.rivals(at(0))).hasSize(30);
    }
}
