package flip.agent.runtime;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Runs tasks in order on the calling thread, but only for a slice of time in each turn of the event loop. The rest
 * waits for the next turn. So the log lines of a thousand moves do not delay a heartbeat. Only on the event loop.
 */
final class TimeSlicedExecutor implements Executor {
    static final Duration SLICE = Duration.ofMillis(10);

    /** Most tasks that wait. In an endless flood, the slices grow instead. */
    static final int MAX_WAITING = 16_384;

    private final LongSupplier nanoTime;
    private final Executor nextTurn;
    private final Queue<Runnable> waiting = new ArrayDeque<>();

    private long usedNanos;
    private boolean isScheduled;

    /** {@code nextTurn} runs a task after the loop has read its sockets. */
    TimeSlicedExecutor(LongSupplier nanoTime, Executor nextTurn) {
        this.nanoTime = nanoTime;
        this.nextTurn = nextTurn;
    }

    @Override
    public void execute(Runnable task) {
        waiting.add(task);
        runSlice();
    }

    /** Runs all tasks that wait, however long that takes. */
    void drain() {
        while (!waiting.isEmpty()) {
            waiting.remove().run();
        }
    }

    private void runSlice() {
        if (!isScheduled && !waiting.isEmpty()) {
            isScheduled = true;
            nextTurn.execute(this::beginSlice);
        }
        while (!waiting.isEmpty() && (usedNanos < SLICE.toNanos() || waiting.size() > MAX_WAITING)) {
            long startNanos = nanoTime.getAsLong();
            waiting.remove().run();
            usedNanos += nanoTime.getAsLong() - startNanos;
        }
    }

    private void beginSlice() {
        isScheduled = false;
        usedNanos = 0;
        runSlice();
    }
}
