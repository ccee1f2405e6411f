package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import flip.systems.catalog.DatumName;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Server a runs a worker that b can take over. The checkers fail a test if they overlap without an excuse. */
class SimScriptHelperTest {
    private static final DatumName WORKER = new DatumName("lock", "x");
    private static final long NEVER_NANOS = Duration.ofHours(1).toNanos();

    private final SimFixture sim = SimFixture.with(SimFixture.simConfig(3, 2, Swarm.timing(250, 2000, 375, 0, 0), "x"));
    private final SimHost a = sim.host("a");

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theAgentReleasesInTimeIfItsHelperHasFailed(boolean hangs) {
        a.failScriptHelper(hangs, NEVER_NANOS);
        sim.part("a", "bc", true);

        awaitTakeover();

        assertThat(holders()).containsExactly("b");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFailedHelperIsReplacedWithoutAStopAndItsSuccessorKnowsTheWorker(boolean hangs) {
        long runs = a.scripts().count();

        a.failScriptHelper(hangs, Duration.ofSeconds(1).toNanos());
        sim.run(6_000);
        assertThat(a.scripts().count()).isEqualTo(runs);

        a.pause(true);
        awaitTakeover();
        assertThat(holders()).containsExactly("b");
    }

    private void awaitTakeover() {
        sim.until(() -> holders().contains("b"));
    }

    private List<String> holders() {
        return sim.cluster().holds().of(WORKER).stream()
                .map(it -> it.server().value())
                .toList();
    }
}
