package flip.agent.helper.scripts;

import com.google.common.collect.Comparators;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * The end of the agent's lease, on two clocks that all processes of a host share. It therefore means the same to the
 * helper however long it was on its way, and a stall of either process neither shortens nor extends it.
 *
 * @param untilNanos the end on {@link System#nanoTime}
 * @param untilMillis the end as a time of day, because only that clock shows that the host has slept
 */
record SharedLease(long untilNanos, long untilMillis) {
    /** Keeps the rounding of the time of day from ending the lease early. */
    private static final long ROUNDING_MILLIS = 2;

    /** Makes the lease of which so much is left now. */
    static SharedLease of(Supplier<Duration> leaseLeft) {
        // The clocks are read first, or a stall in between would extend the lease.
        long nanos = System.nanoTime();
        long millis = System.currentTimeMillis();
        Duration left = leaseLeft.get();
        return new SharedLease(nanos + left.toNanos(), millis + left.toMillis() + ROUNDING_MILLIS);
    }

    static SharedLease none() {
        return of(() -> Duration.ZERO);
    }

    Duration left() {
        return Comparators.min(
                Duration.ofNanos(untilNanos - System.nanoTime()),
                Duration.ofMillis(untilMillis - System.currentTimeMillis()));
    }

    boolean isOver() {
        return !left().isPositive();
    }
}
