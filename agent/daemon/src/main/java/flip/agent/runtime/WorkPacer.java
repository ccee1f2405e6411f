package flip.agent.runtime;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Runs the tasks of the event loop in order, and pauses them once the loop has been busy for long, so that it can renew
 * the lease.
 *
 * <p>With thousands of addresses, a new view causes several tasks that each take a few hundred milliseconds. Netty runs
 * all queued tasks before it reads its sockets again, and a renewal needs three turns of the loop: a read, the tick
 * that sends the ping, and the read of the answer. Without a pause, the lease would have to outlast all those tasks
 * together. Packets and the node's timer do not pass through here, so the release at the end of a lease begins on time
 * (I3).
 *
 * <p>Use this class only on the event loop.
 */
final class WorkPacer implements Executor {
    /** Work after which the loop pauses. */
    static final Duration MAX_WORK = Duration.ofMillis(100);

    /** Long enough for a ping and its answer on a local network. */
    static final Duration PAUSE = Duration.ofMillis(5);

    private final LongSupplier nanoTime;
    private final Executor afterPause;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private long workNanos;
    private long workEndNanos;
    private boolean isPaused;
    private boolean isClosed;

    /** {@code afterPause} runs a task on the loop after {@link #PAUSE}. */
    WorkPacer(LongSupplier nanoTime, Executor afterPause) {
        this.nanoTime = nanoTime;
        this.afterPause = afterPause;
        workEndNanos = nanoTime.getAsLong();
    }

    @Override
    public void execute(Runnable task) {
        waiting.add(task);
        runWaiting();
    }

    /** Counts the time since that moment as work. */
    void workedSince(long startNanos) {
        if (startNanos - workEndNanos >= PAUSE.toNanos()) {
            workNanos = 0;
        }
        workEndNanos = nanoTime.getAsLong();
        workNanos += workEndNanos - startNanos;
    }

    /** Makes no further pause, because a loop that shuts down cancels its timers. */
    void close() {
        isClosed = true;
    }

    /** Ends a pause, and runs the tasks that wait. */
    void resume() {
        isPaused = false;
        workNanos = 0;
        runWaiting();
    }

    private void runWaiting() {
        while (!waiting.isEmpty() && !isPaused) {
            if (!isClosed && workNanos >= MAX_WORK.toNanos() && nanoTime.getAsLong() - workEndNanos < PAUSE.toNanos()) {
                isPaused = true;
                afterPause.execute(this::resume);
            } else {
                waiting.remove().run();
            }
        }
    }
}
