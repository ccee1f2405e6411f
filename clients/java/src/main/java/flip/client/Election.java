package flip.client;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A candidate for a path, or a watcher of one. Of all candidates in a cluster, at most one for each path is selected.
 *
 * <p>An election lasts until it is closed. It waits for a missing agent, and joins again after a loss. All methods are
 * thread-safe. The client's threads do not keep the JVM alive.
 *
 * <p>A process can be paused right after {@link #isSelected}, and then act after its successor. Only a resource that
 * refuses lower {@linkplain #token tokens} is safe from that.
 */
public final class Election implements AutoCloseable {
    // Callbacks are not queued. A thread compares the state with what the listener has been told,
    // and calls it until both agree. So a slow listener gets no stale news, and costs no memory.

    private static final Pattern PATH = Pattern.compile("[!-~]{1,128}");

    /** Ends a deadlock, such as that of a listener in System.exit with a shutdown hook in close. */
    private static final Duration LISTENER_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(1);

    /** Keeps a listener that always fails from taking the lock in a tight loop. */
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private static final Supplier<Timestamp> SYSTEM_CLOCK = Timestamp::now;
    private static final Executor CALLBACKS = Executors.newCachedThreadPool(CallbackThread::new);

    /** Its monitor guards all mutable fields. It holds the monitor when it calls this class. */
    final Connection connection;

    /** The JSON fields of the request, without the ref. */
    final String request;

    private final ElectionListener listener;
    private final CountDownLatch listenerDone = new CountDownLatch(1);
    private final CountDownLatch left = new CountDownLatch(1);

    /** The token, while this candidate has the lock. */
    private @Nullable Long lock;

    /** Whether the present lock has ever had a permit. */
    private boolean led;

    private @Nullable Leader leader;
    private boolean leaderKnown;

    /** Whether the agent has named the leader, or a vacancy, since this election last joined. */
    private boolean leaderCurrent;

    private @Nullable WaitReason waitReason;
    private boolean closed;

    /** From the call of {@code selected} until {@code deselected} has returned. */
    private boolean working;

    /** The thread that is in {@code selected}, until it is interrupted. */
    private @Nullable Thread worker;

    /** From a failure of {@code selected} until the lock is gone. */
    private boolean resigning;

    private @Nullable Timestamp resignedAt;

    private boolean leaderPending;
    private boolean waitPending;
    private boolean dispatching;

    Election(Connection connection, String request, ElectionListener listener) {
        this.connection = connection;
        this.request = request;
        this.listener = listener;
    }

    /**
     * Enters a candidate. Does not block. The first callback may run before this method returns.
     *
     * @throws IllegalArgumentException unless the path has 1 to 128 visible ASCII characters
     */
    public static Election join(String path, ElectionOptions options, ElectionListener listener) {
        return join(path, options, listener, SYSTEM_CLOCK);
    }

    static Election join(String path, ElectionOptions options, ElectionListener listener, Supplier<Timestamp> clock) {
        String request = "\"op\":\"join\",\"path\":%s,\"id\":%s,\"value\":%s,\"ttl\":%s"
                .formatted(
                        quotePath(path),
                        JsonObject.quote(options.id),
                        JsonObject.quote(options.value),
                        options.ttl.toMillis() / 1000.0);
        return Connection.enter(options, clock, request, Objects.requireNonNull(listener, "listener"));
    }

    /**
     * Follows the leaders of a path, without being a candidate. Does not block.
     *
     * @throws IllegalArgumentException unless the path has 1 to 128 visible ASCII characters
     */
    public static Election watch(String path, ElectionOptions options, ElectionListener listener) {
        String request = "\"op\":\"watch\",\"path\":" + quotePath(path);
        return Connection.enter(options, SYSTEM_CLOCK, request, Objects.requireNonNull(listener, "listener"));
    }

    /** Returns whether this candidate leads. Reads the clocks, so it may know of a loss before the listener does. */
    public boolean isSelected() {
        return !remaining().isZero();
    }

    /** Returns the fencing token while this candidate leads. Each later leader has a higher one. */
    public OptionalLong token() {
        synchronized (connection) {
            return lock != null && isSelected() ? OptionalLong.of(lock) : OptionalLong.empty();
        }
    }

    /** Returns how long this candidate leads without a further permit: at most 1 s, and zero unless it is selected. */
    public Duration remaining() {
        synchronized (connection) {
            return mayWork() ? connection.remainingPermit() : Duration.ZERO;
        }
    }

    /**
     * Waits until this candidate leads. It stays a candidate after the timeout.
     *
     * @return whether it leads; false at the timeout, or if this election is closed
     */
    public boolean await(Duration timeout) throws InterruptedException {
        return awaitCondition(this::isSelected, timeout);
    }

    /**
     * Waits until the agent says who leads. The answer may lag, so only {@link #isSelected} allows work.
     *
     * @return the leader, which may be this candidate, or nothing if the path has none
     * @throws TimeoutException if there is no answer in time, or this election is closed; the message says why
     */
    public Optional<Leader> awaitLeader(Duration timeout) throws InterruptedException, TimeoutException {
        synchronized (connection) {
            // An agent that is cut off still names the last leader that it knew, but gives no permit.
            if (awaitCondition(() -> leaderCurrent && connection.isPermitted(), timeout)) {
                return Optional.ofNullable(leader);
            }
            throw new TimeoutException(closed ? "the election is closed" : connection.describeWait());
        }
    }

    /**
     * Ends this election. A {@code selected} that still runs is interrupted, even if it is the caller. A leader then
     * gets {@code deselected}, and frees its lock only when that has returned.
     *
     * <p>Waits up to 10 s for the listener, and 1 s for the agent. Does not wait in a callback, or on an interrupted
     * thread. What is left then happens in the background.
     */
    @Override
    public void close() {
        synchronized (connection) {
            closed = true;
            update();
        }
        if (Thread.currentThread() instanceof CallbackThread) {
            return;
        }
        try {
            if (listenerDone.await(LISTENER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                left.await(LEAVE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** A listener that is still stopping its work could not use a new lock. */
    boolean mayJoin(Timestamp now) {
        return !working && !closed && (resignedAt == null || resignedAt.hasElapsed(RETRY_DELAY, now));
    }

    boolean hasLed() {
        return led;
    }

    boolean isLeaving() {
        return listenerDone.getCount() == 0;
    }

    void onLock(long token) {
        lock = token;
        update();
    }

    void onLeader(@Nullable Leader next) {
        leaderPending |= !leaderKnown || !Objects.equals(leader, next);
        leaderKnown = true;
        leaderCurrent = true;
        leader = next;
        update();
    }

    void onWait(WaitReason reason) {
        waitPending |= reason != waitReason;
        waitReason = reason;
        update();
    }

    void onLoss() {
        lock = null;
        led = false;
        resigning = false;
        leaderCurrent = false;
        update();
    }

    void onLeft() {
        left.countDown();
    }

    /** Starts the callbacks that are due, and wakes the threads that wait. */
    void update() {
        if (lock != null && !led) {
            led = !connection.remainingPermit().isZero();
        }
        connection.notifyAll();
        if (worker != null && !mayWork()) {
            worker.interrupt();
            worker = null;
        }
        if (!dispatching && !isLeaving() && (closed || mayWork() != working || leaderPending || waitPending)) {
            dispatching = true;
            CALLBACKS.execute(this::dispatch);
        }
    }

    private boolean awaitCondition(BooleanSupplier condition, Duration timeout) throws InterruptedException {
        long start = System.nanoTime();
        long timeoutNanos = Math.max(0, TimeUnit.NANOSECONDS.convert(timeout));
        synchronized (connection) {
            while (!closed && !condition.getAsBoolean()) {
                long remainingNanos = timeoutNanos - (System.nanoTime() - start);
                if (remainingNanos <= 0) {
                    return false;
                }
                TimeUnit.NANOSECONDS.timedWait(connection, remainingNanos);
            }
            return !closed;
        }
    }

    private boolean mayWork() {
        return led && !closed && !resigning;
    }

    private void dispatch() {
        for (Runnable callback = nextCallback(); callback != null; callback = nextCallback()) {
            try {
                callback.run();
            } catch (Throwable e) {
                logFailure(e);
            }
        }
    }

    private @Nullable Runnable nextCallback() {
        synchronized (connection) {
            if (working && !mayWork()) {
                return this::deselect;
            }
            if (closed) {
                listenerDone.countDown();
                connection.leave(this);
            } else if (waitPending) {
                waitPending = false;
                WaitReason reason = Objects.requireNonNull(waitReason);
                return () -> listener.waiting(reason);
            } else if (leaderPending) {
                leaderPending = false;
                Leader present = leader;
                return present == null ? listener::vacant : () -> listener.changed(present);
            } else if (!working && isSelected()) {
                working = true;
                worker = Thread.currentThread();
                long token = Objects.requireNonNull(lock);
                return () -> select(token);
            }
            dispatching = false;
            return null;
        }
    }

    private void select(long token) {
        Throwable failure = null;
        try {
            listener.selected(token);
        } catch (Throwable e) {
            failure = e;
        }
        synchronized (connection) {
            boolean stoppedAsAsked = worker == null && failure instanceof InterruptedException;
            worker = null;
            Thread.interrupted(); // The interrupt was for selected, and must not cut deselected short.
            if (failure == null || stoppedAsAsked) {
                return;
            }
            resigning = lock != null;
        }
        logFailure(failure);
    }

    private void deselect() {
        try {
            listener.deselected();
        } finally {
            synchronized (connection) {
                working = false;
                // E1: leaving frees the lock at once, so not before the work has stopped.
                if (resigning && !closed) {
                    resignedAt = connection.now();
                    connection.leave(this);
                }
                connection.wakeUp();
            }
        }
    }

    private static void logFailure(Throwable failure) {
        System.getLogger("flip.client").log(Level.ERROR, "An election listener failed", failure);
    }

    private static String quotePath(String path) {
        String quoted = JsonObject.quote(Objects.requireNonNull(path, "path"));
        if (!PATH.matcher(path).matches()) {
            throw new IllegalArgumentException(
                    "the path must have 1 to 128 visible ASCII characters, but is " + quoted);
        }
        return quoted;
    }

    private static final class CallbackThread extends Thread {
        CallbackThread(Runnable task) {
            super(task, "flip-client-callback");
            setDaemon(true);
        }
    }
}
