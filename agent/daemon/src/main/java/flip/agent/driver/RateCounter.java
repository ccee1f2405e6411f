package flip.agent.driver;

import java.time.Duration;

/** Counts events in periods of equal length. */
final class RateCounter {
    private final long periodNanos;
    private long begunNanos;
    private int count;

    RateCounter(Duration period) {
        periodNanos = period.toNanos();
    }

    /** Counts one event. Returns the number of events in this period. */
    synchronized int happens(long nanoTime) {
        if (count == 0 || nanoTime - begunNanos >= periodNanos) {
            begunNanos = nanoTime;
            count = 0;
        }
        count += count < Integer.MAX_VALUE ? 1 : 0;
        return count;
    }
}
