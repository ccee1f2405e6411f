package flip.agent.helper.net;

import flip.agent.helper.io.Log;
import flip.agent.kernel.Conntrack;
import flip.agent.kernel.Kernel;
import flip.agent.kernel.SockDiag;
import flip.agent.kernel.SocketDestroyer;
import flip.agent.os.Threads;
import flip.membership.protocol.Moment;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Ends the connections of addresses that leave this host. Failures are logged, and never stop a release.
 *
 * <p>A table of the kernel may be long, a disk may hang, and any user can make a reset hang. So each step runs on a
 * worker thread, and the caller waits 100 ms at most. A step that takes longer goes on, but spares each address that
 * has come back.
 */
public final class ConnectionKiller implements AutoCloseable {
    /** A busy host needs some of this time to run a step at all. */
    private static final Duration STEP_TIMEOUT = Duration.ofMillis(100);

    /** After this time an address goes, whatever connections are left. */
    private static final Duration RESET_BUDGET = Duration.ofMillis(10);

    /** So many connections are reset even on a host that is too busy for the budget. */
    private static final int MIN_RESETS = 100;

    /** The agent kills a driver 2 s after it has closed its input. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    /** Each step that hangs keeps a worker. */
    private static final int MAX_WORKERS = 32;

    private static final String NOT_RESET = "connections were not reset, so their clients must time out";
    private static final String NOT_ENDED = "connections of a released address were not ended: they may go on sending";
    private static final String NAT_NOT_ENDED =
            "connections through NAT were not ended: this host may still serve them";

    private final Kernel kernel;
    private final Log log;
    private final Duration stepTimeout;
    private final Conntrack conntrack;
    private final ArrivalCleaner arrivals;
    private final Set<InetAddress> released = ConcurrentHashMap.newKeySet();
    private final ExecutorService workers = new ThreadPoolExecutor(
            1, MAX_WORKERS, 10, TimeUnit.SECONDS, new SynchronousQueue<>(), Threads.factory("flip-connections"));

    public ConnectionKiller(Kernel kernel, Log log) {
        this(kernel, log, STEP_TIMEOUT);
    }

    ConnectionKiller(Kernel kernel, Log log, Duration stepTimeout) {
        this.kernel = kernel;
        this.log = log;
        this.stepTimeout = stepTimeout;
        this.conntrack = new Conntrack(kernel);
        this.arrivals = new ArrivalCleaner(kernel, log);
    }

    /** Starts a worker, and loads modules and programs, so that the first release waits for none of them. */
    public void prepare() {
        run("connections cannot be reset on this host", () -> {
            // No connection has the address 0.0.0.0.
            destroy(List.of(InetAddress.getByAddress(new byte[4])), Moment.NEVER);
            SocketDestroyer.warmUp(kernel);
            return true;
        });
    }

    /**
     * Resets the TCP connections of addresses that are about to be removed. Later, no reset would reach an IPv4 client.
     *
     * @return whether connections may be left for {@link #endRemaining}
     */
    public boolean reset(Set<InetAddress> addresses) {
        if (addresses.isEmpty()) {
            return false;
        }
        List<InetAddress> leaving = markReleased(addresses);
        Moment deadline = kernel.now().plus(RESET_BUDGET);
        Optional<Boolean> found = run(NOT_RESET, () -> destroy(leaving, deadline));
        if (found.isEmpty()) {
            log.warn("connections were not reset in time: their clients must time out. A process may hang on a socket");
        }
        return found.orElse(true);
    }

    /** Ends all TCP connections of addresses that were removed. Those of IPv6 would go on sending. */
    public void endRemaining(Set<InetAddress> addresses) {
        if (!addresses.isEmpty()) {
            List<InetAddress> removed = markReleased(addresses);
            run(NOT_ENDED, () -> destroy(removed, Moment.FOREVER));
        }
    }

    /**
     * Ends the connections that NAT leads from removed addresses to a container, or to another port. They have no
     * socket on the address. Before the removal, their next packet would begin them again.
     */
    public void endTranslated(Set<InetAddress> addresses) {
        Set<InetAddress> removed = new HashSet<>(markReleased(addresses));
        Conntrack.Filter filter = flow -> {
            InetAddress address = flow.destination().getAddress();
            return removed.contains(address) && released.contains(address);
        };
        try {
            if (!removed.isEmpty() && conntrack.isInUse()) {
                run(NAT_NOT_ENDED, () -> {
                    conntrack.deleteTranslated(filter);
                    return true;
                });
            }
        } catch (IOException e) {
            warn(NAT_NOT_ENDED, e);
        }
    }

    /** Notes that addresses were added, and hands them to the {@link ArrivalCleaner}. Does not block. */
    public void clearOnArrival(Set<InetAddress> addresses) {
        released.removeAll(addresses);
        arrivals.clear(addresses);
    }

    /** Gives late steps a second to finish, because they end with the process. */
    @Override
    public void close() {
        arrivals.close();
        workers.shutdown();
        try {
            if (!workers.awaitTermination(CLOSE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
                log.warn(NOT_ENDED);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        released.clear(); // In the agent, a late step outlives the lock.
    }

    private List<InetAddress> markReleased(Set<InetAddress> addresses) {
        released.addAll(addresses);
        return List.copyOf(addresses);
    }

    /**
     * Resets connections while they are listed, up to a deadline. Returns whether there were any: the kernel may then
     * have skipped others in its list.
     */
    private boolean destroy(List<InetAddress> addresses, Moment deadline) throws IOException {
        try (SockDiag sockets = new SockDiag(kernel);
                SocketDestroyer destroyer = new SocketDestroyer(kernel)) {
            sockets.connections(addresses, connection -> {
                if (released.contains(connection.local().getAddress())) {
                    destroyer.destroy(connection);
                }
                return destroyer.count() < MIN_RESETS || kernel.now().isBefore(deadline);
            });
            return destroyer.count() > 0;
        }
    }

    /** Runs a step on a worker. Returns nothing if it still runs. A failure is logged, and counts as true. */
    private Optional<Boolean> run(String consequence, Callable<Boolean> step) {
        Callable<Boolean> logged = () -> {
            try {
                return step.call();
            } catch (IOException e) {
                warn(consequence, e);
                return true;
            }
        };
        try {
            return Optional.of(workers.submit(logged).get(stepTimeout.toNanos(), TimeUnit.NANOSECONDS));
        } catch (TimeoutException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } catch (ExecutionException | RejectedExecutionException | OutOfMemoryError e) {
            warn(consequence, e); // The error means that the host has no thread left.
            return Optional.of(true);
        }
    }

    private void warn(String consequence, Throwable cause) {
        log.warn(consequence + " (" + cause.getMessage() + ")");
    }
}
