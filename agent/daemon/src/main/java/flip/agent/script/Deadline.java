package flip.agent.script;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/**
 * Moment at which a task runs, and which may be moved. Postponing it wakes no thread, because every heartbeat does
 * that, and a wake-up costs more than the work. Thread-safe.
 */
public final class Deadline {
    private final ProcessThreads threads;
    private final Runnable task;

    private long dueNanos;

    /** Timer that ends no later than the deadline, while {@link #isSet}. */
    private Future<?> timer = CompletableFuture.completedFuture(null);

    private long timerNanos;
    private boolean isSet;

    /** Deadline that is not set. The task runs on one of these threads. */
    public Deadline(ProcessThreads threads, Runnable task) {
        this.threads = threads;
        this.task = task;
    }

    /** Schedules the task once, for this moment of {@link System#nanoTime}. An earlier setting is replaced. */
    public synchronized void set(long nanos) {
        dueNanos = nanos;
        if (!isSet || nanos - timerNanos < 0) {
            startTimer();
        }
    }

    private void startTimer() {
        isSet = true;
        timerNanos = dueNanos;
        timer.cancel(false);
        timer = threads.onTimer(Duration.ofNanos(dueNanos - System.nanoTime()), this::timerEnded);
    }

    private void timerEnded() {
        synchronized (this) {
            if (!isSet) {
                return;
            }
            if (dueNanos - System.nanoTime() > 0) {
                startTimer();
                return;
            }
            isSet = false;
        }
        threads.startOrRun(task);
    }
}
