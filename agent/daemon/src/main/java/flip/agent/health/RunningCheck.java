package flip.agent.health;

import flip.agent.os.Latency;
import flip.agent.os.Threads;
import flip.agent.script.ScriptRunner;
import flip.systems.catalog.HealthCheck;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/**
 * One health check, which tries again and again. A try begins only when the one before has its result.
 *
 * <p>A check has a thread only during a try. So thousands of quick checks share a few threads, and one that hangs
 * delays no other.
 */
final class RunningCheck {
    /** Most tries whose threads have not ended. A try that has timed out may hang on a disk for ever. */
    private static final int MAX_OPEN = 8;

    private final Semaphore open = new Semaphore(MAX_OPEN);
    private final HealthCheck check;
    private final Supplier<Optional<String>> preparation;
    private final Supplier<Optional<String>> attempt;

    private volatile boolean stopped;
    private volatile Future<?> latest = CompletableFuture.completedFuture(true);

    /**
     * A check that has not begun. Both tasks return why they fail.
     *
     * @param preparation comes before each try, and does not count for its timeout
     */
    RunningCheck(HealthCheck check, Supplier<Optional<String>> preparation, Supplier<Optional<String>> attempt) {
        this.check = check;
        this.preparation = preparation;
        this.attempt = attempt;
    }

    /** What a try shows about the load of the service. */
    enum Load {
        NORMAL,
        /** The try took half of its timeout or more, or the service answered that it is busy. */
        HIGH,
        /** No answer came within the timeout. */
        TIMED_OUT
    }

    /** Takes the result of each try. It must not block. */
    interface Listener {
        /** See {@link flip.systems.event.Event.Probed}. */
        void tried(Optional<String> failure, Load load);
    }

    /** Begins the tries after a delay. */
    void start(Duration delay, Listener results) {
        schedule(System.nanoTime() + delay.toNanos(), results);
    }

    /** Ends the tries. Does not block. */
    void stop() {
        stopped = true;
        interrupt(latest);
    }

    private void schedule(long dueNanos, Listener results) {
        Future<?> _ = Threads.schedule(Duration.ofNanos(dueNanos - System.nanoTime()), () -> repeat(dueNanos, results));
    }

    private void repeat(long dueNanos, Listener results) {
        if (stopped) {
            return;
        }
        long startNanos = System.nanoTime();
        boolean isBlocked = open.availablePermits() == 0; // Such a try fails at once, because the earlier ones hang.
        Threads.reportIfFails(tryOnce().thenAccept(failure -> {
            try {
                if (!stopped) {
                    results.tried(failure, isBlocked ? Load.TIMED_OUT : load(failure, System.nanoTime() - startNanos));
                    Latency.CHECK.recordSince(startNanos);
                }
            } finally {
                schedule(nextDue(dueNanos, startNanos, failure.isPresent()), results);
            }
        }));
    }

    private Load load(Optional<String> failure, long tookNanos) {
        long timeoutNanos = check.timeout().toNanos();
        if (tookNanos >= timeoutNanos || failure.equals(Optional.of(ScriptRunner.STILL_HANGS))) {
            return Load.TIMED_OUT;
        }
        boolean isBusy = check.kind() == HealthCheck.Kind.HTTP && BuiltInCheck.isBusyStatus(failure);
        return isBusy || tookNanos >= timeoutNanos / 2 ? Load.HIGH : Load.NORMAL;
    }

    /**
     * A check that passes keeps its phase, so that a pause of this process does not bunch all checks. A failed try is
     * never repeated early: {@code fall} tries would then cover less time.
     */
    private long nextDue(long dueNanos, long startNanos, boolean failed) {
        long interval = check.interval().toNanos();
        return startNanos + interval - (failed ? 0 : (startNanos - dueNanos) % interval);
    }

    /** Begins a try. The result is why it has failed; empty if it has passed. */
    CompletableFuture<Optional<String>> tryOnce() {
        if (!open.tryAcquire()) {
            return CompletableFuture.completedFuture(Optional.of(MAX_OPEN + " earlier runs of this check still hang"));
        }
        Try next = new Try();
        latest = next.task;
        try {
            Threads.POOL.execute(next::runAndClose);
        } catch (OutOfMemoryError noThread) {
            open.release();
            next.fail("it cannot run: " + noThread.getMessage());
        }
        return next.result;
    }

    /** Interrupts a try from another thread, because the interrupt of a read waits for the disk. */
    private static void interrupt(Future<?> task) {
        if (!task.isDone()) {
            Threads.reportIfFails(Threads.supplyAsync(() -> task.cancel(true)));
        }
    }

    private final class Try {
        final CompletableFuture<Optional<String>> result = new CompletableFuture<>();
        final FutureTask<Boolean> task = new FutureTask<>(this::run, true);

        void runAndClose() {
            try {
                task.run();
            } finally {
                open.release();
            }
        }

        private void run() {
            try {
                result.complete(preparation.get().or(this::attemptInTime));
            } catch (RuntimeException | Error e) { // Without a result, the last one would stand for ever.
                Threads.report(e);
                fail("it cannot run: " + e);
            }
        }

        private Optional<String> attemptInTime() {
            // Plugins enforces the timeout itself, and starts no call beside one that hangs.
            if (check.kind() == HealthCheck.Kind.PLUGIN) {
                return attempt.get();
            }
            Future<?> timer = Threads.schedule(check.timeout(), this::timedOut);
            try {
                return attempt.get();
            } catch (RuntimeException | OutOfMemoryError e) { // The host may be out of threads.
                return Optional.of("it cannot run: " + e);
            } finally {
                timer.cancel(false);
            }
        }

        private void timedOut() {
            fail("no answer within " + check.timeout().toMillis() + " ms");
            interrupt(task);
        }

        void fail(String reason) {
            result.complete(Optional.of(reason));
        }
    }
}
