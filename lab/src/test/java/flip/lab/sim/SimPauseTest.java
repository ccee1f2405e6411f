package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.check.Hold;
import flip.membership.protocol.ServerId;
import flip.systems.Node;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Order;
import flip.systems.event.Event;
import flip.systems.placement.DocumentDraft;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The network is away during {@code flip pause}, under all the invariants. The server c is an arbiter. */
class SimPauseTest {
    private static final DatumName DATUM = new DatumName("lock", "x");
    private static final Order PAUSE = Order.pause(new Order.Metadata("operator", 0, 0, ""));

    /** The gaps end before the lease does, around that moment, around the vote, and long after it. */
    private static final List<Long> GAPS_MILLIS =
            List.of(500L, 700L, 800L, 900L, 1000L, 1100L, 1200L, 1300L, 1400L, 2000L, 20_000L);

    private static SimFixture paused(boolean isDriven) {
        SimConfig config = SimFixture.simConfig(3, 2, Swarm.timing(250, 1000, 375, 0, 3), "x");
        SimFixture sim = SimFixture.with(isDriven ? SimFixture.driven(config) : config);
        change(sim, draft -> draft.add(PAUSE));
        return sim;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theOwnerHasItsAddressAgainAfterEachGap(boolean isTotal) {
        SimFixture sim = paused(true);

        for (long gapMillis : GAPS_MILLIS) {
            gap(sim, gapMillis, isTotal);

            assertThat(holders(sim)).as("after a gap of %d ms", gapMillis).containsExactly("a");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theUsersAliveRunsOnlyAfterThePause(boolean isTotal) {
        for (long gapMillis : GAPS_MILLIS) {
            SimFixture sim = paused(false);
            int before = sim.lines().size();

            gap(sim, gapMillis, isTotal);
            assertThat(sim.lines().stream().skip(before))
                    .as("after a gap of %d ms", gapMillis)
                    .noneMatch(it -> it.contains("runs ALIVE"));

            change(sim, draft -> draft.removeIf(PAUSE::equals));
            assertThat(holders(sim)).as("after a gap of %d ms", gapMillis).containsExactly("a");
        }
    }

    private static void gap(SimFixture sim, long millis, boolean isTotal) {
        sim.part("a", "bc", true);
        sim.part("b", "c", isTotal);
        sim.run(millis);
        sim.part("a", "bc", false);
        sim.part("b", "c", false);
        sim.run(5_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSuccessorKeepsWhatItGotBetweenTwoPauses(boolean isDriven) {
        SimFixture sim = paused(isDriven);
        sim.part("a", "bc", true);
        sim.run(5_000);
        change(sim, draft -> draft.removeIf(PAUSE::equals));
        change(sim, draft -> draft.add(PAUSE));

        sim.part("a", "bc", false);
        sim.run(30_000);

        assertThat(holders(sim)).containsExactly("b");
    }

    private static void change(SimFixture sim, UnaryOperator<DocumentDraft> change) {
        Node node = sim.host("b").node().orElseThrow();
        ClusterSpec inForce = node.plan().clusterSpec();
        String next = change.apply(new DocumentDraft(inForce, node.view()))
                .build("the test", "an order")
                .configuration()
                .text();
        sim.cluster()
                .checks()
                .orders()
                .drafted(
                        sim.cluster().reader().read(next).configuration().configVersion(),
                        inForce.configuration().configVersion());
        sim.host("b").deliver(new Event.Propose(inForce.configuration().version(), next));
        sim.run(3_000);
    }

    private static List<String> holders(SimFixture sim) {
        return sim.cluster().holds().of(DATUM).stream()
                .map(Hold::server)
                .map(ServerId::value)
                .toList();
    }
}
