package flip.lab.faults.twin;

import java.time.Duration;

/** A step, the time from its start until its faults were repaired, and what each program did. */
record Outcome(Step step, Duration repairedAt, Observation keepalived, Observation flip) {}
