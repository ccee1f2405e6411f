package flip.client;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * A reading of the monotonic clock and the wall clock. The first stands still while the host sleeps, and the second can
 * be set back.
 */
record Timestamp(long monotonicNanos, long wallMillis) {
    static Timestamp now() {
        return new Timestamp(System.nanoTime(), System.currentTimeMillis());
    }

    /** Returns what is left of a period that began here, by the clock that is further on. Never negative. */
    Duration remaining(Duration period, Timestamp now) {
        long elapsed = Math.max(
                now.monotonicNanos - monotonicNanos, TimeUnit.MILLISECONDS.toNanos(now.wallMillis - wallMillis));
        return Duration.ofNanos(Math.max(0, period.toNanos() - elapsed));
    }

    boolean hasElapsed(Duration period, Timestamp now) {
        return remaining(period, now).isZero();
    }
}
