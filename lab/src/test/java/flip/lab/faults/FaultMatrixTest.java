package flip.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs those cells of the matrix that no other test runs, once each. The machine may be busy, so no duration is
 * checked. Nothing may be on two servers, and in the end everything must be as it was.
 */
@NeedsNamespaces
class FaultMatrixTest {
    private static final Scale SCALE =
            new Scale(Timings.TOLERANT, Timings.TOLERANT, Scale.QUICK.lossLength(), Scale.WHOLE.noticed());

    @ParameterizedTest(name = "{0}, {1}")
    @CsvSource({
        "agent and driver killed, STOP_DRIVER",
        "agent and driver stopped, STOP_DRIVER",
    })
    void aServerOnWhichAllOfFlipFailsServesNothingBesideItsSuccessor(String name, Setup setup) {
        nothingIsOnTwoServersAndAllIsAsItWasInTheEnd(name, setup);
    }

    @ParameterizedTest(name = "{0}, {1}")
    @CsvSource({
        "server paused for 5000 ms, STOP_DRIVER",
        "clock stepped forwards, STOP_DRIVER",
        "clock stepped backwards, STOP_SCRIPTS",
        "disk stalled, STOP_DRIVER",
        "'link cut one way, 4 servers', STOP_DRIVER",
    })
    void nothingIsOnTwoServersAndAllIsAsItWasInTheEnd(String name, Setup setup) {
        FaultScenario scenario = FaultScenarios.all(SCALE).stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow();
        assertThat(scenario.timings()).isEqualTo(Timings.TOLERANT);
        assertThat(scenario.preparation().whyNot()).isEmpty();

        try (Testbed testbed = Testbed.open(scenario, setup)) {
            RunMetrics measured = ScenarioRun.of(testbed, scenario, setup, 1, new SplittableRandom(1))
                    .measured();

            if (scenario.allowed().apply(setup) == AllowedOverlap.NOTHING) {
                assertThat(measured.values().get(Metric.PLUMBED)).isZero();
            }
            assertThat(measured.values().get(Metric.ANSWERING)).isZero();
        }
    }
}
