package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.check.DatumStep;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Step;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Server a runs a worker that b can take over. The checkers fail a test if they overlap without an excuse. */
class SimScriptHelperTest {
    private static final DatumName WORKER = new DatumName("lock", "x");
    private static final DatumStep SCRIPTS = new DatumStep(WORKER, Step.SCRIPTS);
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

    /** The helper repeats at once a {@code down} that was running when it saw the lease end. */
    @Test
    void theAgentStopsBlockingTheTakeoverAsSoonAsTheHelpersRetryHasSucceeded() {
        long runs = a.scripts().count();
        a.scripts().breakDown(SCRIPTS, false);
        sim.part("a", "bc", true);
        sim.until(() -> a.scripts().count() > runs);

        a.scripts().repair();
        sim.run(200);

        assertThat(holders()).isEmpty();
        assertThat(a.node().orElseThrow().blocksTakeover()).isFalse();
    }

    /** The second failure is followed by a pause that outlasts the guard, unless the end of the lease cuts it short. */
    @ParameterizedTest
    @ValueSource(longs = {200, 1_300})
    void aDownThatWorksAgainBeforeTheLeaseOfAKilledAgentEndsComesInTime(long failsForMillis) {
        a.scripts().breakDown(SCRIPTS, false);
        a.kill();
        sim.run(failsForMillis);

        a.scripts().repair();
        awaitTakeover();

        assertThat(holders()).containsExactly("b");
    }

    @Test
    void theHelperRetriesForAsLongAsThereIsNoAgent() {
        a.scripts().breakDown(SCRIPTS, false);
        a.kill();
        sim.run(100_000);
        assertThat(holders()).containsExactly("a", "b");

        a.scripts().repair();
        sim.run(31_000);

        assertThat(holders()).containsExactly("b");
    }

    @Test
    void theNextAgentDoesNotWaitForARetryThatHangs() {
        a.scripts().breakDown(SCRIPTS, false);
        a.kill();
        sim.run(200);
        long runs = a.scripts().count();
        a.scripts().breakDown(SCRIPTS, true);
        sim.until(() -> a.scripts().count() > runs);

        a.scripts().repair();
        a.start();
        sim.run(100);

        assertThat(holders()).isEmpty();
    }

    @Test
    void theNextAgentTakesTheRetriesOverAndBlocksTheTakeover() {
        a.scripts().breakDown(SCRIPTS, false);
        a.kill();
        sim.run(1_200);

        a.start();
        sim.run(20_000);
        assertThat(holders()).containsExactly("a");
        assertThat(a.node().orElseThrow().blocksTakeover()).isTrue();

        a.scripts().repair();
        sim.settle(sim.cluster().servers());
        assertThat(a.node().orElseThrow().blocksTakeover()).isFalse();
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
