package flip.lab.e2e.failover;

import static flip.lab.e2e.fixture.ClusterExtension.ALL_UP;
import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.ClusterExtension.FLIP_HAS_BOTH;
import static flip.lab.e2e.fixture.ClusterExtension.NOBODY_HAS_ANY;
import static flip.lab.e2e.fixture.ClusterExtension.SECOND;
import static flip.lab.e2e.fixture.ClusterExtension.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.e2e.Daemon;
import flip.lab.e2e.Host;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The documented cluster when machines live but do not hear each other. */
@NeedsNamespaces
class PartitionTest {
    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    void underFreezeNothingMovesInATotalPartition() {
        fixture.allUp(Timings.TOLERANT, "freeze");

        fixture.segment().partition(fixture.lab().hosts().servers());
        fixture.assertNothingMoves();
        fixture.awaitAnswer(FIRST, "flip1");
        fixture.awaitAnswer(SECOND, "flip");

        fixture.segment().heal();
        fixture.assertNothingMoves();
    }

    @Test
    void underStopEverythingIsGivenUpWhenNobodyHearsAnybodyAndComesBack() {
        fixture.useSharedCluster();

        long cut = System.nanoTime();
        fixture.segment().partition(fixture.lab().hosts().servers());
        fixture.awaitTable(NOBODY_HAS_ANY);
        fixture.assertNothingMoves();

        fixture.segment().heal();
        fixture.awaitTable(ALL_UP);
        fixture.awaitAnswer(FIRST, "flip1");
        fixture.awaitAnswer(SECOND, "flip");
        fixture.assertNeverOnTwoSince(cut);
    }

    @Test
    void underFreezeAnIsolatedOwnerKeepsItsAddressUntilTheHeal() {
        fixture.allUp(Timings.TOLERANT, "freeze");

        isolate("flip1");
        assertThat(fixture.lab()
                        .timeline()
                        .await(timeline -> timeline.holders(FIRST).equals(Set.of("flip", "flip1")), TIMEOUT))
                .as("the others take the address and the owner keeps it")
                .isTrue();
        fixture.assertNothingMoves();

        fixture.segment().heal();
        fixture.awaitTable(ALL_UP);
        fixture.awaitAnswer(FIRST, "flip1");
    }

    @Test
    void underStopAnIsolatedOwnerLetsGoBeforeAnotherTakes() {
        assertReplacedUnderStopAndBack(() -> isolate("flip1"));
    }

    @Test
    void anOwnerThatIsOnlyHeardIsReplaced() {
        assertReplacedUnderStopAndBack(() -> fixture.segment().onlyHeard(fixture.host("flip1"), others("flip1")));
    }

    @Test
    void anOwnerThatOnlyHearsIsReplaced() {
        assertReplacedUnderStopAndBack(() -> fixture.segment().onlyHearing(fixture.host("flip1"), others("flip1")));
    }

    @Test
    void whileTwoHearEachOtherOnlyThroughTheArbiterNothingMoves() {
        fixture.useSharedCluster();

        fixture.segment().cut(List.of(fixture.host("flip")), List.of(fixture.host("flip1")));
        fixture.assertNothingMoves();

        fixture.segment().heal();
        fixture.assertNothingMoves();
    }

    @Test
    void aPausedOwnerIsReplacedAndLetsGoWhenItGoesOn() {
        fixture.useSharedCluster();

        fixture.agents().agent("flip1").signal(Daemon.STOP);
        assertThat(fixture.lab()
                        .timeline()
                        .await(timeline -> timeline.holders(FIRST).contains("flip"), TIMEOUT))
                .as("a server that does not answer is replaced")
                .isTrue();

        fixture.agents().agent("flip1").signal(Daemon.CONTINUE);
        fixture.awaitTable(ALL_UP);
        fixture.awaitAnswer(FIRST, "flip1");
    }

    /** For every kind of cut, the owner releases first, the successor answers, and afterwards all is as before. */
    private void assertReplacedUnderStopAndBack(Runnable cut) {
        fixture.useSharedCluster();

        long since = System.nanoTime();
        cut.run();
        fixture.awaitTable(FLIP_HAS_BOTH);
        fixture.awaitAnswer(FIRST, "flip");
        fixture.assertNothingMoves();

        fixture.segment().heal();
        fixture.awaitTable(ALL_UP);
        fixture.awaitAnswer(FIRST, "flip1");
        fixture.assertNeverOnTwoSince(since);
    }

    private void isolate(String name) {
        fixture.segment().cut(List.of(fixture.host(name)), others(name));
    }

    private List<Host> others(String name) {
        return fixture.lab().hosts().others(fixture.host(name));
    }
}
