package flip.agent.health;

import flip.agent.os.Latency;
import flip.agent.os.Threads;
import flip.systems.catalog.HealthCheck;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** One health check, which tries again and again on a thread of its own. */
final class RunningCheck {
    /** Most tries that have not ended. A try may hang for ever, on a disk. */
    private static final int MAX_OPEN = 8;

    private final Semaphore open = new Semaphore(MAX_OPEN);
    private final HealthCheck check;
    private final Supplier<Optional<String>> preparation;
    private final Supplier<Optional<String>> attempt;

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

    /** Begins the tries. They end when the result is cancelled. */
    Future<?> begin(Consumer<Optional<String>> results) {
        return Threads.POOL.submit(() -> repeat(results));
    }

    private void repeat(Consumer<Optional<String>> results) {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                long startNanos = System.nanoTime();
                long nextNanos = startNanos + check.interval().toNanos();
                results.accept(failure());
                Latency.CHECK.recordSince(startNanos);
                TimeUnit.NANOSECONDS.sleep(nextNanos - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Tries once. */
    Optional<String> failure() throws InterruptedException {
        try {
            Optional<String> unprepared = preparation.get();
            if (unprepared.isPresent()) {
                return unprepared;
            }
            // Plugins enforces the timeout itself, and starts no call beside one that hangs.
            return check.kind() == HealthCheck.Kind.PLUGIN
                    ? attempt.get()
                    : Threads.callWithTimeout(check.timeout(), this::tryOnce);
        } catch (TimeoutException e) {
            return Optional.of("no answer within " + check.timeout().toMillis() + " ms");
        } catch (ExecutionException | OutOfMemoryError e) { // Also when the host is out of threads.
            return Optional.of("it cannot run: " + e.getMessage());
        } catch (RuntimeException | Error e) { // Without further tries, the last result would stand for ever.
            Threads.report(e);
            return Optional.of("it cannot run: " + e);
        }
    }

    private Optional<String> tryOnce() {
        if (!open.tryAcquire()) {
            return Optional.of(MAX_OPEN + " earlier tries still hang");
        }
        try {
            return attempt.get();
        } finally {
            open.release();
        }
    }
}
