package flip.lab.faults.twin;

import java.time.Duration;
import java.util.Optional;

/**
 * A step, the time from its start until its faults were repaired, and what each program did.
 *
 * @param storeWinner the server whose claim the store took last before the repair, if it took any in this step
 */
record Outcome(
        Step step, Duration repairedAt, Optional<String> storeWinner, Observation keepalived, Observation flip) {}
