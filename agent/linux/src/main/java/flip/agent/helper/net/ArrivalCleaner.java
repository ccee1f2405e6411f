package flip.agent.helper.net;

import flip.agent.helper.io.Log;
import flip.agent.kernel.Conntrack;
import flip.agent.kernel.InterfaceAddress;
import flip.agent.kernel.Kernel;
import flip.agent.kernel.NeighbourEntry;
import flip.agent.kernel.Rtnetlink;
import flip.agent.kernel.SockDiag;
import flip.agent.os.Threads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Clears what the kernel remembers of the time when an address was on another host.
 *
 * <p>A UDP flow that began then has missed the NAT rules for local addresses, and each packet keeps it alive. TCP needs
 * no help: this host resets such a connection, and the client makes a new one.
 *
 * <p>The former owner's MAC would be used again when the address moves on, if this host misses that announcement.
 *
 * <p>The work is done on a thread of its own, so it delays no announcement. It spares what this host serves, so it may
 * be repeated. Thread-safe.
 */
public final class ArrivalCleaner implements AutoCloseable {
    /** Leaves the processor to the announcement, and collects addresses that come together. */
    private static final Duration FIRST_DELAY = Duration.ofMillis(20);

    /** Each address gets a second pass. A busy kernel begins to route an IPv6 address some time after it was added. */
    private static final Duration SECOND_DELAY = Duration.ofSeconds(1);

    private final Kernel kernel;
    private final Log log;
    private final ScheduledExecutorService worker = Threads.scheduler("flip-arrivals");
    private final Set<InetAddress> firstPass = new HashSet<>();
    private final Set<InetAddress> secondPass = new HashSet<>();

    public ArrivalCleaner(Kernel kernel, Log log) {
        this.kernel = kernel;
        this.log = log;
    }

    /** Schedules the work for addresses that were added to this host. Does not block. */
    public void clear(Collection<InetAddress> addresses) {
        schedule(firstPass, addresses, FIRST_DELAY);
        schedule(secondPass, addresses, SECOND_DELAY);
    }

    private synchronized void schedule(Set<InetAddress> pending, Collection<InetAddress> addresses, Duration delay) {
        try {
            if (pending.isEmpty() && !addresses.isEmpty()) {
                var _ = worker.schedule(() -> clearNow(drain(pending)), delay.toNanos(), TimeUnit.NANOSECONDS);
            }
            pending.addAll(addresses);
        } catch (OutOfMemoryError e) { // The host has no thread left.
            warn(e);
        }
    }

    private synchronized Set<InetAddress> drain(Set<InetAddress> pending) {
        Set<InetAddress> addresses = new HashSet<>(pending);
        pending.clear();
        return addresses;
    }

    private void clearNow(Set<InetAddress> addresses) {
        try (Rtnetlink rtnetlink = new Rtnetlink(kernel)) {
            clearFlows(rtnetlink, addresses);
            NeighbourEntry.deleteLearned(rtnetlink, addresses);
        } catch (IOException | RuntimeException e) {
            warn(e);
        }
    }

    private void clearFlows(Rtnetlink rtnetlink, Set<InetAddress> addresses) throws IOException {
        Conntrack conntrack = new Conntrack(kernel);
        if (conntrack.isInUse()) {
            conntrack.deleteUntranslated(new StaleFlows(rtnetlink, addresses));
        }
    }

    private void warn(Throwable cause) {
        log.warn("cannot clear the kernel's cached state for an address, so older UDP flows may get no answer ("
                + cause.getMessage()
                + ")");
    }

    @Override
    public void close() {
        worker.shutdownNow();
    }

    /**
     * The UDP flows to some addresses, except those from another host to a socket here. If such a flow were deleted, a
     * firewall would take the next answer for a new flow, and might drop or masquerade it.
     */
    private final class StaleFlows implements Conntrack.Filter {
        private final Rtnetlink rtnetlink;
        private final Set<InetAddress> arrived;

        // Read at the first flow that needs them. Most hosts have none.
        private final Set<InetAddress> local = new HashSet<>();
        private final Set<InetSocketAddress> bound = new HashSet<>();
        private final Set<Integer> wildcardPorts = new HashSet<>();

        StaleFlows(Rtnetlink rtnetlink, Set<InetAddress> arrived) {
            this.rtnetlink = rtnetlink;
            this.arrived = arrived;
        }

        @Override
        public boolean matches(Conntrack.Flow flow) throws IOException {
            InetSocketAddress destination = flow.destination();
            if (!flow.isUdp() || !arrived.contains(destination.getAddress())) {
                return false;
            }
            if (local.isEmpty()) {
                readHost();
            }
            // A socket alone proves nothing: Docker reserves a published port with one.
            boolean fromHere =
                    flow.hasSourceNat() || local.contains(flow.source().getAddress());
            return fromHere || !(bound.contains(destination) || wildcardPorts.contains(destination.getPort()));
        }

        private void readHost() throws IOException {
            for (InterfaceAddress each : rtnetlink.addresses()) {
                local.add(each.key().address());
            }
            try (SockDiag sockets = new SockDiag(kernel)) {
                bound.addAll(sockets.udpEndpoints());
            }
            for (InetSocketAddress each : bound) {
                if (each.getAddress().isAnyLocalAddress()) {
                    wildcardPorts.add(each.getPort());
                }
            }
        }
    }
}
