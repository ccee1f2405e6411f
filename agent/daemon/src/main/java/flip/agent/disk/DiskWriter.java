package flip.agent.disk;

import com.google.common.collect.Comparators;
import com.google.common.util.concurrent.Uninterruptibles;
import flip.agent.os.Latency;
import flip.agent.os.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The writer of the node's persistent state. It works on a thread of its own, {@code flip-disk}, because the node has
 * to go on renewing its lease however long an fsync takes.
 *
 * <p>The node submits numbered states, and is told a number once that state is durable. Only then does it send the
 * votes that depend on it. Each state is complete and supersedes all earlier ones, so when several are submitted during
 * one write, only the newest is written next. A slow disk therefore builds up no queue.
 *
 * <p>A failed write is repeated, with growing delays, until it succeeds. Nothing is reported as durable in the
 * meantime, so the server stops voting rather than give an answer that it could forget in a crash. This class is
 * thread-safe.
 */
public final class DiskWriter implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(DiskWriter.class);

    /** Longest wait of {@link #close()} for the last write. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    /** Puts a payload on the disk, and returns when it is durable. */
    @FunctionalInterface
    interface Store {
        void store(byte[] payload) throws IOException;
    }

    /**
     * Pauses and time limits.
     *
     * @param initialBackoff before the first retry; each further pause is twice as long
     * @param maxBackoff between two retries, so that a repaired disk is soon used again
     * @param stallTimeout after which a write that has not ended is reported as trouble
     */
    record Timeouts(Duration initialBackoff, Duration maxBackoff, Duration stallTimeout) {
        static final Timeouts DEFAULT =
                new Timeouts(Duration.ofMillis(100), Duration.ofSeconds(5), Duration.ofSeconds(1));
    }

    private final Store store;
    private final String where;
    private final Executor executor;
    private final LongConsumer onDurable;
    private final Consumer<Throwable> onFatalError;
    private final Timeouts timeouts;

    /** The thread is a daemon, because a disk that never answers must not keep the process from ending. */
    private final ScheduledThreadPoolExecutor thread = Threads.scheduler("flip-disk");

    // All fields below are guarded by this.
    private long newest = Long.MIN_VALUE;

    /** Newest submission, while it is not on the disk. */
    private Optional<byte[]> unwritten = Optional.empty();

    /** Reason of the last failed attempt; empty after a success. */
    private Optional<String> failure = Optional.empty();

    private long failingSince;
    private boolean writing;
    private long writingSince;
    private boolean closing;

    /**
     * Starts the thread, which waits for submissions.
     *
     * @param executor runs {@code onDurable}: the event loop
     * @param onDurable gets a number as soon as everything up to it is durable
     * @param onFatalError gets an exception that is a fault in flip, not in the disk. Nothing is written after it, so
     *     the process must stop
     */
    public DiskWriter(StateFile file, Executor executor, LongConsumer onDurable, Consumer<Throwable> onFatalError) {
        this(file::store, file.path().toString(), executor, onDurable, onFatalError, Timeouts.DEFAULT);
    }

    DiskWriter(
            Store store,
            String where,
            Executor executor,
            LongConsumer onDurable,
            Consumer<Throwable> onFatalError,
            Timeouts timeouts) {
        this.store = store;
        this.where = where;
        this.executor = executor;
        this.onDurable = onDurable;
        this.onFatalError = onFatalError;
        this.timeouts = timeouts;
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        thread.prestartCoreThread(); // Later the host may be out of threads.
    }

    /**
     * Hands over a state to write, in place of one that still waits. Numbers must grow. After {@link #close} nothing is
     * taken any more.
     */
    public synchronized void submit(long number, byte[] payload) {
        if (number <= newest) {
            throw new AssertionError("state " + number + " was submitted after state " + newest);
        }
        if (closing) {
            return;
        }
        if (unwritten.isEmpty()) { // Otherwise a write is under way, or planned.
            writeAfter(Duration.ZERO);
        }
        newest = number;
        unwritten = Optional.of(payload.clone());
    }

    /** Reason why the disk does not take the latest state; empty when all is well. */
    public synchronized Optional<String> problem() {
        if (failure.isPresent()) {
            return failure;
        }
        Duration soFar = Duration.ofNanos(System.nanoTime() - writingSince);
        if (writing && soFar.compareTo(timeouts.stallTimeout()) >= 0) {
            return Optional.of(
                    "the disk does not answer: writing " + where + " has taken " + seconds(soFar) + " so far");
        }
        return Optional.empty();
    }

    @Override
    public void close() {
        close(CLOSE_TIMEOUT);
    }

    /**
     * Takes no more submissions, and waits until the last one is written. After the limit the last write is abandoned,
     * and never reported as durable. Returns true if nothing was abandoned.
     */
    public boolean close(Duration limit) {
        synchronized (this) {
            closing = true;
            if (unwritten.isEmpty()) {
                thread.shutdown();
            }
        }
        var _ = Uninterruptibles.awaitTerminationUninterruptibly(thread, limit);
        synchronized (this) {
            thread.shutdown();
            return unwritten.isEmpty();
        }
    }

    private void writeAfter(Duration pause) {
        Future<?> _ = thread.schedule(() -> write(pause), pause.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void write(Duration waited) {
        try {
            writeNewest();
        } catch (IOException e) {
            failed(e);
            Duration pause = waited.isZero() ? timeouts.initialBackoff() : waited.multipliedBy(2);
            writeAfter(Comparators.min(pause, timeouts.maxBackoff()));
        } catch (RuntimeException | Error e) {
            thread.shutdown();
            onFatalError.accept(e);
        }
    }

    private void writeNewest() throws IOException {
        long number;
        byte[] payload;
        synchronized (this) {
            number = newest;
            payload = unwritten.orElseThrow();
            writing = true;
            writingSince = System.nanoTime();
        }
        long startNanos = System.nanoTime();
        store.store(payload);
        Latency.FSYNC.recordSince(startNanos);
        if (written(number)) {
            report(number);
        }
    }

    private synchronized void failed(IOException e) {
        writing = false;
        if (failure.isEmpty()) {
            failingSince = System.nanoTime();
            log.error("{}; flip keeps trying, and this server does not vote until the write succeeds", text(e));
        }
        failure = Optional.of(text(e));
    }

    /** Notes a success. Returns whether it is still to be reported. */
    private synchronized boolean written(long number) {
        writing = false;
        unwritten = unwritten.filter(payload -> number != newest);
        if (failure.isPresent()) {
            Duration lasted = Duration.ofNanos(System.nanoTime() - failingSince);
            log.info("{} can be written again, after {} of failures", where, seconds(lasted));
            failure = Optional.empty();
        }
        boolean abandoned = thread.isShutdown();
        if (unwritten.isPresent()) {
            writeAfter(Duration.ZERO);
        } else if (closing) {
            thread.shutdown();
        }
        return !abandoned;
    }

    private void report(long number) {
        try {
            executor.execute(() -> onDurable.accept(number));
        } catch (RejectedExecutionException e) {
            log.info("{} was written after the agent had stopped", where);
        }
    }

    private static String text(IOException e) {
        return e instanceof DataDirException ? String.valueOf(e.getMessage()) : e.toString();
    }

    private static String seconds(Duration duration) {
        return duration.toMillis() / 1000.0 + " s";
    }
}
