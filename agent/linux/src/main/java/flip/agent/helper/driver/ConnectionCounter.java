package flip.agent.helper.driver;

import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.Multiset;
import flip.agent.helper.io.Log;
import flip.agent.kernel.Conntrack;
import flip.agent.kernel.Kernel;
import flip.agent.kernel.SockDiag;
import flip.membership.protocol.Moment;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Counts the connections of lingering addresses, again and again. A busy proxy has so many that a count can take longer
 * than a lease, so it runs on a worker thread, and the driver's thread only collects the result.
 */
final class ConnectionCounter {
    private static final Duration MIN_PAUSE = Duration.ofMillis(200);

    /** A slow count is followed by a pause of so many times its length, which leaves the processor to the proxy. */
    private static final int PAUSE_FACTOR = 10;

    private record Count(Map<InetAddress, Integer> connections, Moment nextAt) {}

    private final Kernel kernel;
    private final Log log;
    private final Executor worker;
    private final AtomicReference<String> lastWarning = new AtomicReference<>("");
    private CompletableFuture<Count> count = CompletableFuture.completedFuture(new Count(Map.of(), Moment.NEVER));

    /** Addresses of the latest count whose result is still to be taken. */
    private final Set<InetAddress> awaited = new HashSet<>();

    ConnectionCounter(Kernel kernel, Log log, Executor worker) {
        this.kernel = kernel;
        this.log = log;
        this.worker = worker;
    }

    /** Discards a count of this address that is under way, because it belongs to a lingering that has ended. */
    void forget(InetAddress address) {
        awaited.remove(address);
    }

    /** Returns the result of a count that has ended since the last call, and starts the next one if it is due. */
    @SuppressWarnings("MixedMutabilityReturnType")
    Map<InetAddress, Integer> poll(Set<InetAddress> addresses) {
        if (!count.isDone()) {
            return Map.of();
        }
        Count last = count.join();
        Map<InetAddress, Integer> result = new HashMap<>(last.connections());
        result.keySet().retainAll(awaited);
        awaited.clear();
        if (!addresses.isEmpty() && !last.nextAt().isAfter(kernel.now())) {
            Set<InetAddress> copy = Set.copyOf(addresses);
            try {
                count = CompletableFuture.supplyAsync(() -> count(copy), worker);
                awaited.addAll(copy);
            } catch (OutOfMemoryError e) { // The host has no thread left.
                warn(e);
            }
        }
        return result;
    }

    private Count count(Set<InetAddress> addresses) {
        Moment start = kernel.now();
        Map<InetAddress, Integer> connections = new HashMap<>();
        try (SockDiag sockets = new SockDiag(kernel)) {
            Multiset<InetAddress> local = sockets.countConnections(addresses);
            Multiset<InetAddress> translated = countTranslated();
            addresses.forEach(it -> connections.put(it, local.count(it) + translated.count(it)));
        } catch (IOException | RuntimeException e) {
            warn(e);
        }
        Moment end = kernel.now();
        return new Count(connections, end.plus(MIN_PAUSE).plus(end.since(start).multipliedBy(PAUSE_FACTOR)));
    }

    /** Without the module nf_conntrack_netlink this fails each time, and the local sockets must still count. */
    private Multiset<InetAddress> countTranslated() {
        try {
            return new Conntrack(kernel).countTranslatedConnections();
        } catch (IOException e) {
            warnOnce("cannot count the connections that NAT leads elsewhere, so the lingering does not wait for them: "
                    + e.getMessage());
            return ImmutableMultiset.of();
        }
    }

    private void warn(Throwable cause) {
        warnOnce("cannot count the connections of a lingering address, so it may linger until its time limit: "
                + cause.getMessage());
    }

    private void warnOnce(String warning) {
        if (!warning.equals(lastWarning.getAndSet(warning))) {
            log.warn(warning);
        }
    }
}
