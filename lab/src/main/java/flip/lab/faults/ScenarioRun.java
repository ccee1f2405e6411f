package flip.lab.faults;

import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * One run of a cell: calm, a fault, and calm again.
 *
 * @param phase time from the first calm to the fault
 * @param measured everything that was measured
 * @param evidence everything that was seen, if this run alone breaks a requirement
 */
record ScenarioRun(Duration phase, RunMetrics measured, Optional<String> evidence) {
    /**
     * Does the run, and leaves the testbed as it was. If that fails, it throws an exception with everything that was
     * seen.
     */
    static ScenarioRun of(Testbed testbed, FaultScenario scenario, Setup setup, int number, SplittableRandom random) {
        Injection fault = scenario.fault().apply(number);
        Duration phase = testbed.passPhase(random);
        long began = System.nanoTime();
        try {
            fault.begin().accept(testbed);
            fault.last().accept(testbed);
            long ended = System.nanoTime();
            fault.end().accept(testbed);
            testbed.awaitHome();
            long calm = System.nanoTime();
            RunMetrics measured = RunMetrics.of(testbed, scenario.noticed(), began, ended, calm);
            boolean broken = scenario.requirements(setup).stream().anyMatch(measured::breaks);
            return new ScenarioRun(
                    phase, measured, broken ? Optional.of(testbed.diagnostics(began)) : Optional.empty());
        } catch (RuntimeException e) {
            throw new IllegalStateException(e.getMessage() + "\n" + testbed.diagnostics(began), e);
        }
    }
}
