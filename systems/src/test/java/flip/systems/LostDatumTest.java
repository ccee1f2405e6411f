package flip.systems;

import static flip.systems.Given.at;
import static flip.systems.Given.catalog;
import static flip.systems.Given.driven;
import static flip.systems.Given.group;
import static flip.systems.Given.server;
import static flip.systems.Given.spec;
import static flip.systems.Given.view;
import static flip.systems.ReconcilerTest.holding;
import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.Notice;
import flip.membership.protocol.Server;
import flip.systems.NodeStatus.HoldingState;
import flip.systems.catalog.Catalog;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.Tool;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Data that a driver lost, and systems that change from scripts to a driver. */
class LostDatumTest {
    private static final List<Server> SERVERS = List.of(server("a"), server("b"), server("c"));
    private static final SystemSpec SCRIPTS = spec(List.of("a", "b"), "1", "2");
    private static final Catalog CATALOG = catalog(SERVERS, driven(SCRIPTS, "ip_driver"));

    private static List<String> loses(Stage stage, String datum) {
        stage.reconciler.reported(stage.now(), new Event.Lost("ip", datum, "somebody took it"));
        return stage.reconcile();
    }

    @Test
    void aRunNamesTheDriver() {
        Stage stage = holding(CATALOG);

        assertThat(stage.lastRun.tool()).isEqualTo(new Tool.Driver("ip_driver"));
        assertThat(stage.lastRun.script()).isEqualTo("ip_driver");
    }

    @Test
    void aLostDatumIsReportedReleasedAndAcquiredAgain() {
        Stage stage = holding(CATALOG);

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
        Stage stage = holding(CATALOG);
        stage.leasedUntil(at(0));

        assertThat(loses(stage, "1")).containsExactly("down 1");
        assertThat(stage.releases("1")).isEmpty();
        assertThat(stage.state("1")).isEqualTo(HoldingState.DOWN);
    }

    @Test
    void aDatumThatIsNotHeldCannotBeLost() {
        Stage stage = holding(CATALOG);
        assertThat(loses(stage, "2")).isEmpty();
        assertThat(loses(stage, "3")).isEmpty();

        stage.installs(view(2, CATALOG, "b", "c"), CATALOG);
        assertThat(stage.reconcile()).contains("down 1");
        assertThat(loses(stage, "1")).isEmpty();
        assertThat(stage.notices).isEmpty();
    }

    @Test
    void onlyTheLostDatumOfAGroupIsAcquiredAgain() {
        Catalog grouped =
                catalog(
                        SERVERS,
                        driven(
                                spec(
                                        SystemSpec.Kind.SHARD,
                                        List.of("a"),
                                        List.of(group("g", "1", "2"))),
                                "ip_driver"));
        Stage stage = Stage.of("a");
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
        Stage stage = holding(CATALOG);
        Catalog next = catalog(1, SERVERS, SCRIPTS);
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
        Tool.Scripts scripts = new Tool.Scripts("up", "down");
        Tool.Driver driver = new Tool.Driver("down");

        assertThat(scripts.releasesLike(new Tool.Scripts("other", "down"))).isTrue();
        assertThat(scripts.releasesLike(new Tool.Scripts("up", "other"))).isFalse();
        assertThat(scripts.releasesLike(driver)).isFalse();
        assertThat(driver.releasesLike(scripts)).isFalse();
        assertThat(driver.releasesLike(new Tool.Driver("down"))).isTrue();
        assertThat(driver.releasesLike(new Tool.Driver("other"))).isFalse();
    }
}
