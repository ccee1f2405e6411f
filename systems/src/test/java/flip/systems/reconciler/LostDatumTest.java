package flip.systems.reconciler;

import static flip.systems.Given.at;
import static flip.systems.Given.clusterSpec;
import static flip.systems.Given.driven;
import static flip.systems.Given.group;
import static flip.systems.Given.server;
import static flip.systems.Given.spec;
import static flip.systems.Given.view;
import static flip.systems.reconciler.ReconcilerTest.holding;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSortedSet;
import flip.membership.Notice;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.Server;
import flip.systems.catalog.Backoff;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.Step;
import flip.systems.catalog.SystemSpec;
import flip.systems.event.Event;
import flip.systems.event.RunOutcome;
import flip.systems.health.Routing;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Data that a driver lost, and systems that change from scripts to a driver. */
class LostDatumTest {
    private static final List<Server> SERVERS = List.of(server("a"), server("b"), server("c"));
    private static final SystemSpec SCRIPTS = spec(List.of("a", "b"), "1", "2");
    private static final ClusterSpec CATALOG = clusterSpec(SERVERS, driven(SCRIPTS, "ip_driver"));

    private static List<String> loses(ReconcilerFixture stage, String datum) {
        stage.reconciler.reported(stage.now(), new Event.Lost("ip", datum, Step.DRIVER, "somebody took it"));
        return stage.reconcile();
    }

    private static List<String> removes(ReconcilerFixture stage, String datum) {
        stage.reconciler.reported(stage.now(), new Event.Removed("ip", datum));
        return stage.reconcile();
    }

    @Test
    void aRemovedDatumWaitsForItsInterfaceAndIsReleasedIfThatTakesLong() {
        ReconcilerFixture stage = holding(CATALOG);
        stage.reconciler.reported(stage.now(), new Event.Checked("ip", Fitness.FALLING, "no address", Routing.MISSING));
        stage.reconciler.reported(stage.now(), new Event.InterfacesAwaited(ImmutableSortedSet.of("ip")));
        assertThat(removes(stage, "1")).noneMatch(it -> it.matches("(alive|down) 1"));

        stage.reconciler.reported(stage.now(), new Event.Checked("ip", Fitness.FIT, ""));
        assertThat(stage.reconcile()).as("the address is back").noneMatch(it -> it.matches("(alive|down) 1"));

        stage.reconciler.reported(stage.now(), new Event.Checked("ip", Fitness.FIT, "no address", Routing.MISSING));
        assertThat(stage.reconcile()).contains("down 1");
        assertThat(stage.releases("1")).isEmpty();

        stage.reconciler.reported(stage.now(), new Event.InterfacesAwaited(ImmutableSortedSet.of()));
        assertThat(stage.reconcile()).containsExactly("alive 1");
    }

    @Test
    void aRemovedDatumIsPutBackWithoutARelease() {
        for (ClusterSpec spec : List.of(CATALOG, clusterSpec(SERVERS, SCRIPTS))) {
            ReconcilerFixture stage = holding(spec);

            assertThat(removes(stage, "2")).isEmpty();
            assertThat(removes(stage, "1")).containsExactly("alive 1");
            assertThat(stage.acquires("1")).isEmpty();
            assertThat(stage.state("1")).isEqualTo(HoldingState.ALIVE);
        }
    }

    @Test
    void withoutALeaseARemovedDatumIsReleased() {
        ReconcilerFixture stage = holding(CATALOG);
        stage.leasedUntil(at(0));

        assertThat(removes(stage, "1")).containsExactly("down 1");
    }

    @Test
    void aRepairThatCannotStartEndsInARelease() {
        ReconcilerFixture stage = holding(CATALOG);
        removes(stage, "1");

        stage.reconciler.runEnded(stage.now(), stage.lastRun.id(), new RunOutcome.NotStarted("no driver"));

        assertThat(stage.reconcile()).contains("down 1");
    }

    @Test
    void aRunNamesTheDriver() {
        ReconcilerFixture stage = holding(CATALOG);

        assertThat(stage.lastRun.resourceAgent()).isEqualTo(new ResourceAgent.Driver("ip_driver"));
        assertThat(stage.lastRun.script()).isEqualTo("ip_driver");
    }

    @Test
    void aLostDatumIsReportedReleasedAndAcquiredAgain() {
        ReconcilerFixture stage = holding(CATALOG);

        assertThat(loses(stage, "1")).containsExactly("down 1");
        assertThat(stage.notices).hasSize(1).allMatch(Notice::isWarning);
        assertThat(stage.notices.get(0).toString()).contains("ip/1 is lost: somebody took it");
        assertThat(stage.state("1")).isEqualTo(HoldingState.RELEASING);
        assertThat(stage.failsToRelease("1")).isEmpty();
        stage.passes(Backoff.OF_DOWN.after(1));
        assertThat(stage.reconcile()).containsExactly("down 1");
        assertThat(stage.releases("1")).containsExactly("alive 1");
    }

    @Test
    void withoutALeaseALostDatumIsNotAcquiredAgain() {
        ReconcilerFixture stage = holding(CATALOG);
        stage.leasedUntil(at(0));

        assertThat(loses(stage, "1")).containsExactly("down 1");
        assertThat(stage.releases("1")).isEmpty();
        assertThat(stage.state("1")).isEqualTo(HoldingState.DOWN);
    }

    @Test
    void aDatumThatIsNotHeldCannotBeLost() {
        ReconcilerFixture stage = holding(CATALOG);
        assertThat(loses(stage, "2")).isEmpty();
        assertThat(loses(stage, "3")).isEmpty();

        stage.installs(view(2, CATALOG, "b", "c"), CATALOG);
        assertThat(stage.reconcile()).contains("down 1");
        assertThat(loses(stage, "1")).isEmpty();
        assertThat(stage.notices).isEmpty();
    }

    @Test
    void onlyTheLostDatumOfAGroupIsAcquiredAgain() {
        ClusterSpec grouped = clusterSpec(
                SERVERS, driven(spec(SystemSpec.Kind.SHARD, List.of("a"), List.of(group("g", "1", "2"))), "ip_driver"));
        ReconcilerFixture stage = ReconcilerFixture.of("a");
        stage.says("b", 1);
        stage.says("c", 1);
        stage.installs(view(1, grouped, "a", "b", "c"), grouped);
        stage.reconcile();
        stage.acquires("1");
        stage.acquires("2");

        assertThat(loses(stage, "1")).containsExactly("down 1");
        assertThat(stage.releases("1")).containsExactly("alive 1");
        assertThat(stage.state("2")).isEqualTo(HoldingState.ALIVE);
    }

    @Test
    void aDriverReleasesItsDatumBeforeScriptsAcquireIt() {
        ReconcilerFixture stage = holding(CATALOG);
        ClusterSpec next = clusterSpec(1, SERVERS, SCRIPTS);
        stage.says("b", 2);
        stage.says("c", 2);
        stage.installs(view(2, next, "a", "b", "c"), next);

        assertThat(stage.reconcile()).contains("down 1");
        assertThat(stage.lastRun.script()).isEqualTo("ip_driver");
        assertThat(stage.releases("1")).containsExactly("alive 1");
        assertThat(stage.lastRun.script()).isEqualTo("ip_up");
    }

    @Test
    void onlyTheSameToolReleasesADatum() {
        ResourceAgent.Scripts scripts = new ResourceAgent.Scripts("up", "down");
        ResourceAgent.Driver driver = new ResourceAgent.Driver("down");

        assertThat(scripts.releasesLike(new ResourceAgent.Scripts("other", "down")))
                .isTrue();
        assertThat(scripts.releasesLike(new ResourceAgent.Scripts("up", "other")))
                .isFalse();
        assertThat(scripts.releasesLike(driver)).isFalse();
        assertThat(driver.releasesLike(scripts)).isFalse();
        assertThat(driver.releasesLike(new ResourceAgent.Driver("down"))).isTrue();
        assertThat(driver.releasesLike(new ResourceAgent.Driver("other"))).isFalse();
    }
}
