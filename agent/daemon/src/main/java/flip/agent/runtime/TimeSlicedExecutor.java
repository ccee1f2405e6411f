package flip.agent.runtime;

import flip.agent.telemetry.Events;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Runs tasks in order on the calling thread, but only for a slice of time in each turn of the event loop. The rest
 * waits for the next turn. So the log lines of a thousand moves do not delay a heartbeat. What a task logs has the time
 * at which it was handed in. Only on the event loop.
 */
final class TimeSlicedExecutor implements Executor {
    static final Duration SLICE = Duration.ofMillis(10);

    /** Most tasks that wait. In an endless flood, the slices grow instead. */
    static final int MAX_WAITING = 16_384;

    /** With so many tasks waiting, minor ones let the others pass. */
    static final int CROWDED = 64;

    private final LongSupplier nanoTime;
    private final Executor nextTurn;
    private final Queue<Runnable> waiting = new ArrayDeque<>();

    private final Queue<Runnable> minor = new ArrayDeque<>();

    private long usedNanos;
    private boolean isScheduled;

    /** {@code nextTurn} runs a task after the loop has read its sockets. */
    TimeSlicedExecutor(LongSupplier nanoTime, Executor nextTurn) {
        this.nanoTime = nanoTime;
        this.nextTurn = nextTurn;
    }

    @Override
    public void execute(Runnable task) {
        waiting.add(Events.datedNow(task));
        runSlice();
    }

    /** Runs a task of which there may be thousands, and that must not hold up the others. */
    void executeMinor(Runnable task) {
        (minor.isEmpty() && waiting.size() < CROWDED ? waiting : minor).add(Events.datedNow(task));
        runSlice();
    }

    private int countWaiting() {
        return waiting.size() + minor.size();
    }

    private void runNext() {
        (waiting.isEmpty() ? minor : waiting).remove().run();
    }

    /** Runs all tasks that wait, however long that takes. */
    void drain() {
        while (countWaiting() > 0) {
            runNext();
        }
    }

    private void runSlice() {
        if (!isScheduled && countWaiting() > 0) {
            isScheduled = true;
            nextTurn.execute(this::beginSlice);
        }
        while (countWaiting() > 0 && (usedNanos < SLICE.toNanos() || countWaiting() > MAX_WAITING)) {
            long startNanos = nanoTime.getAsLong();
            runNext();
            usedNanos += nanoTime.getAsLong() - startNanos;
        }
    }

    private void beginSlice() {
        isScheduled = false;
        usedNanos = 0;
        runSlice();
    }
}
