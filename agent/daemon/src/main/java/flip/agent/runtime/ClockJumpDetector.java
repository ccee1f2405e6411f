package flip.agent.runtime;

import flip.agent.os.Threads;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * Thread that notices when the time of day jumps past the end of the lease while no event comes. The host may have
 * slept, and others may have taken over. The thread waits for a time of day, so the kernel wakes it with the jump.
 */
final class ClockJumpDetector implements AutoCloseable {
    /** Two readings differ by up to a millisecond, because the time of day is rounded. */
    private static final long NOISE_MILLIS = 2;

    private final AgentClock clock;
    private final Runnable jumped;
    private final Thread thread = Threads.create("flip-clock", this::watch);

    /** Time of day at which the lease ends. */
    private volatile long leaseEndMillis;

    /** Time of day that the thread waits for. */
    private volatile long wakeMillis = Long.MAX_VALUE;

    /** Only on the thread. */
    private long leadNanos;

    /**
     * Makes a detector that waits for {@link #start}.
     *
     * @param jumped called on that thread when the time of day may have run ahead
     */
    ClockJumpDetector(AgentClock clock, Runnable jumped) {
        this.clock = clock;
        this.jumped = jumped;
        leadNanos = clock.wallLeadNanos();
    }

    void start() {
        thread.start();
    }

    /**
     * Makes the thread compare the clocks at the end of the lease at the latest. The argument is the time until then.
     */
    void pollWithin(Duration left) {
        leaseEndMillis = System.currentTimeMillis() + left.toMillis();
        if (!left.isNegative() && leaseEndMillis + NOISE_MILLIS < wakeMillis) {
            LockSupport.unpark(thread);
        }
    }

    private void watch() {
        while (!thread.isInterrupted()) {
            poll();
        }
    }

    private void poll() {
        wakeMillis = Long.MAX_VALUE; // Reset before the read, so that no new lease is missed.
        long end = leaseEndMillis;
        boolean isAhead = end > System.currentTimeMillis();
        long before = leadNanos;
        leadNanos = clock.wallLeadNanos();
        if (leadNanos - before > NOISE_MILLIS * 1_000_000) {
            jumped.run();
        }
        if (isAhead) {
            wakeMillis = end;
            LockSupport.parkUntil(end);
        } else {
            LockSupport.park();
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
