package flip.agent.os;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/**
 * Makes all threads of flip, and has a shared pool for work that may hang.
 *
 * <p>Every thread is a daemon, so none keeps the process from ending. An uncaught exception goes to the log.
 */
public final class Threads {
    private static final ThreadFactory FACTORY = factory("flip-worker");

    /** Gives each task a thread. */
    public static final ExecutorService POOL = Executors.newCachedThreadPool(FACTORY);

    /** Only starts work, and never waits for it. */
    static final ScheduledExecutorService TIMER = Executors.newSingleThreadScheduledExecutor(FACTORY);

    /** Exit code for an internal error, from sysexits.h. */
    private static final int EX_SOFTWARE = 70;

    private Threads() {}

    /** Returns a thread that is not started yet. */
    public static Thread create(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler(Threads::logFailure);
        return thread;
    }

    /** Returns a factory whose threads all have this name. */
    public static ThreadFactory factory(String name) {
        return task -> create(name, task);
    }

    /** Returns an executor with one thread of its own. After its shutdown it drops new tasks. */
    public static ScheduledThreadPoolExecutor scheduler(String name) {
        return new ScheduledThreadPoolExecutor(1, factory(name), new ThreadPoolExecutor.DiscardPolicy());
    }

    private static void logFailure(Thread thread, Throwable failure) {
        try {
            // Not a field: most commands never log, and should not wait for the log to start.
            LoggerFactory.getLogger(Threads.class).error("thread {} has failed", thread.getName(), failure);
        } catch (LinkageError e) {
            haltForMissingCode(e);
        }
    }

    /** Ends a process that cannot even load the code of its log. The service manager starts another. */
    public static void haltForMissingCode(LinkageError cause) {
        try {
            System.err.println("flip: cannot load its code, and ends. Was the jar overwritten? " + cause);
        } finally {
            Runtime.getRuntime().halt(EX_SOFTWARE);
        }
    }

    /** Runs a short task after a pause. */
    public static Future<?> schedule(Duration pause, Runnable task) {
        return TIMER.schedule(task, pause.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Calls a task on another thread, which is interrupted if it takes too long. */
    public static <T> T callWithTimeout(Duration limit, Callable<T> task)
            throws ExecutionException, TimeoutException, InterruptedException {
        Future<T> result = POOL.submit(task);
        try {
            return result.get(limit.toNanos(), TimeUnit.NANOSECONDS);
        } finally {
            result.cancel(true);
        }
    }

    /**
     * Runs a task on another thread when a child process has ended. {@link Process#onExit} is only the last resort: it
     * needs Java's common pool. That pool may have a single thread, and a plugin may block it.
     */
    public static void onExit(Process process, Runnable task) {
        try {
            POOL.execute(() -> {
                awaitExit(process);
                task.run();
            });
        } catch (OutOfMemoryError noThread) {
            Future<?> unused = process.onExit().thenRun(task);
        }
    }

    private static void awaitExit(Process process) {
        try {
            process.waitFor();
        } catch (InterruptedException e) {
            throw new AssertionError("interrupted while waiting for process " + process.pid(), e);
        }
    }

    /** Runs tasks in order. If so many wait already, the oldest is dropped. */
    public static Executor serialExecutor(int maxWaiting) {
        return new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(maxWaiting),
                FACTORY,
                new ThreadPoolExecutor.DiscardOldestPolicy());
    }

    /** Calls a task on another thread. The result fails if the host has no thread left. */
    public static <T> CompletableFuture<T> supplyAsync(Supplier<T> task) {
        try {
            return CompletableFuture.supplyAsync(task, POOL);
        } catch (OutOfMemoryError e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
