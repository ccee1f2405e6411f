package flip.agent.driver;

import java.time.Duration;

/** Delay before the next process of a resident program. It grows while no process lasts. */
final class RestartBackoff {
    /** A process that was ready for longer has not failed. */
    private static final Duration RESET_AFTER = Duration.ofSeconds(10);

    private static final Duration INITIAL_DELAY = Duration.ofMillis(100);
    private static final int MAX_DOUBLINGS = 8;

    /** Longest delay while data may wait for their release. */
    private static final Duration MAX_URGENT_DELAY = Duration.ofMillis(200);

    private int failures;

    /** Notes that a process has ended after being ready for so long, or that none could be started. */
    void ended(Duration ready) {
        failures = ready.compareTo(RESET_AFTER) > 0 ? 0 : failures + 1;
    }

    /** Drops the delay, because the next process is needed at once. */
    void reset() {
        failures = 0;
    }

    /** Returns whether the process before the last one failed as well. */
    boolean isRepeated() {
        return failures > 0;
    }

    Duration delay(boolean isUrgent) {
        Duration delay =
                failures == 0 ? Duration.ZERO : INITIAL_DELAY.multipliedBy(1L << Math.min(failures - 1, MAX_DOUBLINGS));
        return isUrgent && delay.compareTo(MAX_URGENT_DELAY) > 0 ? MAX_URGENT_DELAY : delay;
    }
}
