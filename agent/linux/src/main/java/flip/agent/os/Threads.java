package flip.agent.os;

import com.google.common.base.Throwables;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RunnableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The factory for flip's threads and executors, with a shared pool for work that may hang. Every thread is a daemon, so
 * that one which is stuck cannot keep the process from exiting.
 *
 * <p>An exception that escapes from a task is a bug, and must not go unnoticed. The JDK's executors would store it in a
 * future that nobody reads, and would silently stop running a periodic task. The executors made here
 * {@linkplain #report report} the exception instead, and a periodic task runs again at its next turn.
 */
public final class Threads {
    private static final ThreadFactory FACTORY = factory("flip-worker");

    /** Gives each task a thread. */
    public static final ExecutorService POOL = new ReportingPool(FACTORY);

    /** Only starts work, and never waits for it. */
    static final ScheduledExecutorService TIMER = scheduler("flip-worker");

    /** Exit code for an internal error, from sysexits.h. */
    private static final int EX_SOFTWARE = 70;

    private static volatile Consumer<Throwable> failureHandler =
            failure -> System.err.print(TextSanitizer.printableTrace(failure));

    private Threads() {}

    /** Returns a thread that is not started yet. */
    public static Thread create(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler((failed, failure) -> report(failure));
        return thread;
    }

    /** Returns a factory whose threads all have this name. */
    public static ThreadFactory factory(String name) {
        return task -> create(name, task);
    }

    /** Returns an executor with one thread of its own. After its shutdown it drops new tasks. */
    public static ScheduledThreadPoolExecutor scheduler(String name) {
        return new ReportingScheduler(factory(name));
    }

    /**
     * Sets who gets the bugs of this process. Until then they go to standard error.
     *
     * @param handler is called on the thread that has failed, and must not block
     */
    public static void setFailureHandler(Consumer<Throwable> handler) {
        failureHandler = handler;
    }

    /** Reports a bug after which this process goes on. */
    public static void report(Throwable failure) {
        try {
            failureHandler.accept(
                    failure instanceof CompletionException && failure.getCause() != null
                            ? failure.getCause()
                            : failure);
        } catch (LinkageError e) {
            haltForMissingCode(e);
        }
    }

    /** Reports the failure of a stage whose result nobody reads. A cancellation is no failure. */
    public static void reportIfFails(CompletableFuture<?> stage) {
        Future<?> _ = stage.whenComplete((result, failure) -> {
            if (failure != null && !(Throwables.getRootCause(failure) instanceof CancellationException)) {
                report(failure);
            }
        });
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

    /**
     * Calls a task on another thread, which is interrupted if it takes too long. Only the caller gets its exception.
     */
    public static <T> T callWithTimeout(Duration limit, Callable<T> task)
            throws ExecutionException, TimeoutException, InterruptedException {
        FutureTask<T> result = new FutureTask<>(task);
        POOL.execute(result);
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
            reportIfFails(process.onExit().thenRun(task));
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

    /** Wraps a task so that its unchecked exception is reported, before its future gets it. */
    private static <T> Callable<T> reporting(Callable<T> task) {
        return () -> {
            try {
                return task.call();
            } catch (RuntimeException | Error e) {
                report(e);
                throw e;
            }
        };
    }

    /** Wraps a periodic task so that an exception ends only one round. */
    private static Runnable surviving(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                report(e);
            }
        };
    }

    /** As {@link Executors#newCachedThreadPool}. The exception of {@code execute} reaches the thread's handler. */
    private static final class ReportingPool extends ThreadPoolExecutor {
        ReportingPool(ThreadFactory factory) {
            super(0, Integer.MAX_VALUE, 1, TimeUnit.MINUTES, new SynchronousQueue<>(), factory);
        }

        @Override
        protected <T> RunnableFuture<T> newTaskFor(Runnable task, T result) {
            return newTaskFor(Executors.callable(task, result));
        }

        @Override
        protected <T> RunnableFuture<T> newTaskFor(Callable<T> task) {
            return new FutureTask<>(reporting(task));
        }
    }

    /** The JDK passes {@code execute} and {@code submit} on to {@code schedule}. */
    private static final class ReportingScheduler extends ScheduledThreadPoolExecutor {
        ReportingScheduler(ThreadFactory factory) {
            super(1, factory, new DiscardPolicy());
            setRemoveOnCancelPolicy(true); // Each try of a check cancels a timeout, which may be long.
        }

        @Override
        public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
            return schedule(Executors.callable(task), delay, unit);
        }

        @Override
        public <T> ScheduledFuture<T> schedule(Callable<T> task, long delay, TimeUnit unit) {
            return super.schedule(reporting(task), delay, unit);
        }

        @Override
        public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, long delay, long period, TimeUnit unit) {
            return super.scheduleAtFixedRate(surviving(task), delay, period, unit);
        }

        @Override
        public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long delay, long pause, TimeUnit unit) {
            return super.scheduleWithFixedDelay(surviving(task), delay, pause, unit);
        }
    }
}
