package flip.agent.fuzz;

import java.lang.management.ManagementFactory;
import java.time.Duration;

/** Limits for time and memory that an input may take. */
public final class Limits {
    /** Time for a small input, ample even on a slow host under a fuzzer. */
    private static final Duration MAX_LENGTH = Duration.ofSeconds(5);

    private static final int ATTEMPTS = 5;
    private static final long FREE_BYTES = 8L << 20;

    private static final com.sun.management.ThreadMXBean THREADS =
            (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();

    private Limits() {}

    /**
     * Runs a task. Fails if it takes more than some seconds of processor time, or more memory than this for each byte
     * of the input.
     */
    public static void hold(byte[] input, int bytesEach, Runnable what) {
        long limitBytes = FREE_BYTES + (long) bytesEach * input.length;
        Cost cost = costOf(what);
        // A first run loads the classes, which takes time and memory only once.
        for (int again = 1; again < ATTEMPTS && !cost.isWithin(limitBytes); again++) {
            cost = costOf(what);
        }
        if (!cost.isWithin(limitBytes)) {
            throw new AssertionError("%d bytes took %s, which may be %d bytes in %s"
                    .formatted(input.length, cost, limitBytes, MAX_LENGTH));
        }
    }

    /** Makes text of an object, as the log does. */
    public static void tell(Object something) {
        if (something.toString().isEmpty()) {
            throw new AssertionError("nothing to say of a " + something.getClass());
        }
    }

    private record Cost(Duration processor, long bytes) {
        private boolean isWithin(long limitBytes) {
            return processor.compareTo(MAX_LENGTH) <= 0 && bytes <= limitBytes;
        }
    }

    private static Cost costOf(Runnable what) {
        long cpu = THREADS.getCurrentThreadCpuTime();
        long allocated = THREADS.getCurrentThreadAllocatedBytes();

        what.run();

        return new Cost(
                Duration.ofNanos(THREADS.getCurrentThreadCpuTime() - cpu),
                THREADS.getCurrentThreadAllocatedBytes() - allocated);
    }
}
