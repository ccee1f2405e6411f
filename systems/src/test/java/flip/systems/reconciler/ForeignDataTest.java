package flip.systems.reconciler;

import static flip.systems.Given.clusterSpec;
import static flip.systems.Given.server;
import static flip.systems.Given.spec;
import static flip.systems.Given.view;
import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.protocol.Server;
import flip.systems.catalog.Backoff;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DatumName;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Data that flip did not acquire, such as an address that an administrator set. */
class ForeignDataTest {
    private static final List<Server> SERVERS = List.of(server("a"), server("b"), server("c"));
    private static final ClusterSpec CATALOG = clusterSpec(SERVERS, spec(List.of("a", "b"), "1", "2"));

    @Test
    void aNewServerReleasesOnlyWhatOthersGet() {
        ReconcilerFixture stage = ReconcilerFixture.onForeignHost("a", CATALOG);
        assertThat(stage.reconcile()).containsExactly("release");
        stage.startsIncarnation(1);

        stage.installs(view(1, CATALOG), CATALOG);
        assertThat(stage.reconcile()).as("nobody gets anything yet").doesNotContain("down 1");

        stage.installs(view(2, CATALOG, "a", "b", "c"), CATALOG);
        assertThat(stage.reconcile()).as("1 is for a, 2 for b").containsExactly("down 2");
        assertThat(stage.releases("2")).containsExactly("settle 2");
    }

    @Test
    void aServerThatWasHereBeforeReleasesOnlyWhatItHolds() {
        ReconcilerFixture stage = ReconcilerFixture.of("a");

        stage.installs(view(2, CATALOG, "a", "b", "c"), CATALOG);

        assertThat(stage.reconcile()).containsExactly("settle 2");
    }

    /** Another agent on this host may have acquired it meanwhile. */
    @Test
    void aDatumThatGetsAnOwnerAgainIsLeftAlone() {
        ReconcilerFixture stage = ReconcilerFixture.of("a");
        stage.installs(view(1, CATALOG), CATALOG);
        stage.reconcile();

        stage.installs(view(2, CATALOG, "a", "b", "c"), CATALOG);

        assertThat(stage.reconcile()).containsExactly("settle 2");
    }

    @Test
    void nobodyWaitsForAForeignDatumThatCannotBeReleased() {
        ReconcilerFixture stage = ReconcilerFixture.onForeignHost("a", CATALOG);
        stage.reconcile();
        stage.startsIncarnation(1);
        stage.installs(view(2, CATALOG, "a", "b", "c"), CATALOG);
        stage.reconcile();

        assertThat(stage.failsToRelease("2")).containsExactly("settle 2", "exclude [2]");
        stage.passes(Backoff.OF_DOWN.after(1));
        assertThat(stage.reconcile()).as("it is tried again").containsExactly("down 2");
    }

    @Test
    void aDatumThatIsNewInTheConfigurationIsReleasedWhereOthersGetIt() {
        ReconcilerFixture stage = ReconcilerFixture.of("a");
        stage.installs(view(1, CATALOG, "a", "b", "c"), CATALOG);
        stage.reconcile();
        ClusterSpec more = clusterSpec(1, SERVERS, spec(List.of("a", "b"), "1", "2", "3", "4"));

        stage.installs(view(2, more, "a", "b", "c"), more);

        assertThat(stage.reconcile()).as("4 is for b").containsExactly("down 4");
    }

    @Test
    void aDatumOfAnotherServerThatIsFoundHereIsReleased() {
        ReconcilerFixture stage = ReconcilerFixture.of("a");
        stage.installs(view(2, CATALOG, "a", "b", "c"), CATALOG);
        stage.reconcile();

        stage.reconciler.found(new DatumName("ip", "1"));
        assertThat(stage.reconcile()).as("1 is for a").isEmpty();

        stage.reconciler.found(new DatumName("ip", "2"));
        assertThat(stage.reconcile()).containsExactly("down 2");
        assertThat(stage.releases("2")).isEmpty();
    }
}
