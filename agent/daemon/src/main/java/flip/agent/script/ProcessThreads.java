package flip.agent.script;

import flip.agent.os.Threads;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Threads that look after processes: a pool that works, and a timer that only triggers. The end of one process may need
 * a search through all of the host. The timer must not wait for that search.
 */
public final class ProcessThreads {
    private final ExecutorService pool;
    private final ScheduledThreadPoolExecutor timer;

    /** Starts the threads of runs. The timer does not do that, because no kill may wait behind a burst of starts. */
    private final ScheduledThreadPoolExecutor starter = scheduler("flip-starter");

    public ProcessThreads(String name) {
        this(Threads.factory(name));
    }

    /**
     * Makes a pool with a timer of its own.
     *
     * @param factory makes the threads that work
     */
    ProcessThreads(ThreadFactory factory) {
        pool = Executors.newCachedThreadPool(factory);
        timer = scheduler("flip-timer");
        timer.setRemoveOnCancelPolicy(true);
        timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        timer.prestartAllCoreThreads(); // Later the host may be out of threads.
        starter.prestartAllCoreThreads();
    }

    /** Runs a task on another thread. Returns false if the host is out of threads. Then the task does not run. */
    boolean start(Runnable task) {
        try {
            pool.execute(task);
            return true;
        } catch (OutOfMemoryError | RejectedExecutionException e) {
            // The host is out of threads for now ("unable to create native thread"), or the agent is ending.
            return false;
        }
    }

    /**
     * Runs a task on another thread, without waiting for that thread. While hundreds of scripts start, making their
     * threads takes a second.
     *
     * @param onFailure runs instead if the host is out of threads
     */
    void startAsync(Runnable task, Runnable onFailure) {
        try {
            starter.execute(() -> {
                if (!start(task)) {
                    onFailure.run();
                }
            });
        } catch (RejectedExecutionException e) {
            onFailure.run();
        }
    }

    /** Runs a task on another thread, or on this one if the host is out of threads. */
    void startOrRun(Runnable task) {
        if (!start(task)) {
            task.run();
        }
    }

    /** Runs a task after a pause, unless it is cancelled before. While the agent ends, it runs now. */
    public Future<?> schedule(Duration pause, Runnable task) {
        try {
            return timer.schedule(() -> startOrRun(task), pause.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            task.run();
            return CompletableFuture.completedFuture(null);
        }
    }

    /** Runs a short task on the timer itself, after a pause. While the agent ends, it never runs. */
    Future<?> onTimer(Duration pause, Runnable task) {
        try {
            return timer.schedule(task, pause.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.completedFuture(null);
        }
    }

    /** Cancels all tasks that are due later. Callers that still need them run them themselves. */
    public void shutdown() {
        starter.shutdown();
        pool.shutdown();
        timer.shutdown();
    }

    /** A task that comes after the shutdown is not dropped: the caller must run or refuse it. */
    private static ScheduledThreadPoolExecutor scheduler(String name) {
        ScheduledThreadPoolExecutor scheduler = Threads.scheduler(name);
        scheduler.setRejectedExecutionHandler(new ThreadPoolExecutor.AbortPolicy());
        return scheduler;
    }
}
