package flip.agent.helper.net;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import flip.agent.helper.io.Log;
import flip.agent.helper.net.AddressPlan.Assignment;
import flip.agent.kernel.AddressKey;
import flip.agent.kernel.AddressRequests;
import flip.agent.kernel.ErrnoException;
import flip.agent.kernel.InterfaceAddress;
import flip.agent.kernel.Kernel;
import flip.agent.kernel.NetlinkMessage;
import flip.agent.kernel.Rtnetlink;
import flip.membership.protocol.Moment;
import java.io.IOException;
import java.net.Inet6Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Lets addresses under a kernel lease expire some seconds after that lease ({@code valid_lft}). Otherwise the address
 * of a killed driver would answer again as soon as somebody flushes the packet filter.
 *
 * <p>An address lives for its lease and a grace period. It is refreshed when renewals have used up half of that period.
 * A refresh needs the kernel's RTNL lock, which others may hold for seconds. So a worker thread sends it, and
 * {@link #renew} never waits.
 *
 * <p>The request that refreshes an address also creates it. So the worker leaves out addresses that the kernel does not
 * list, and {@link #forget} must precede each removal (I3).
 */
final class AddressLifetimes implements AutoCloseable {
    private static final Duration MIN_GRACE = Duration.ofSeconds(8);

    /** For each refresh the kernel walks through all addresses. So many are refreshed less often. */
    private static final Duration GRACE_PER_ADDRESS = Duration.ofMillis(40);

    /** A release may have to wait for one batch. */
    private static final int BATCH_SIZE = 16;

    private final Kernel kernel;
    private final Log log;
    private final ExecutorService worker;
    private final Map<String, Moment> leaseEnds = new ConcurrentHashMap<>();
    private final Map<AddressKey, Lifetime> tracked = new ConcurrentHashMap<>();

    /**
     * For each system, the end of its lease at which its first address is due. A missing entry has to be found anew.
     */
    private final Map<String, Moment> dueAtEnd = new ConcurrentHashMap<>();

    private final AtomicBoolean queued = new AtomicBoolean();

    /** Held while a batch is chosen and sent. Fair, so that a release comes before the next batch. */
    private final Lock sending = new ReentrantLock(true);

    /**
     * An address as the kernel is told of it.
     *
     * @param expiry {@link Moment#FOREVER} without a kernel lease
     */
    record Lifetime(Assignment assignment, Optional<String> label, Moment expiry, Duration grace) {
        VirtualAddress address() {
            return assignment.address();
        }

        boolean expires() {
            return expiry.isBefore(Moment.FOREVER);
        }

        /** Returns the end of a lease that has used up half of the grace period. */
        Moment dueAtEnd() {
            return new Moment(expiry.nanos() - grace.toNanos() / 2);
        }

        NetlinkMessage request(Moment now) {
            int seconds =
                    expires() ? (int) Math.max(1, expiry.since(now).toSeconds()) : AddressRequests.INFINITY_LIFE_TIME;
            return AddressRequests.add(
                    address().key(), assignment.prefix(), address().spec().options(), label, seconds);
        }

        /**
         * Returns whether the request may replace this entry. When an IPv6 address gains or loses its lifetime, the
         * kernel changes the route to its subnet. The host's own address may share that route.
         */
        boolean canUpdate(InterfaceAddress entry) {
            boolean hasIpv6Subnet = entry.key().address() instanceof Inet6Address && entry.prefix() < 128;
            return !hasIpv6Subnet || entry.isPermanent() != expires();
        }
    }

    AddressLifetimes(Kernel kernel, Log log, ExecutorService worker) {
        this.kernel = kernel;
        this.log = log;
        this.worker = worker;
    }

    /** Returns the lifetime that an address should get now, when so many are about to be added. */
    Lifetime plan(Assignment assignment, Optional<String> label, int adding) {
        VirtualAddress address = assignment.address();
        Duration grace = grace(tracked.size() + adding);
        boolean expires = address.spec().options().kernelLease() && leaseEnds.containsKey(address.system());
        return new Lifetime(assignment, label, expires ? leaseEnd(address).plus(grace) : Moment.FOREVER, grace);
    }

    /** Begins to refresh an address that the kernel has taken, if it expires. */
    void track(Lifetime lifetime) {
        if (lifetime.expires()) {
            tracked.put(lifetime.address().key(), lifetime);
            dueAtEnd.computeIfPresent(
                    lifetime.address().system(), (_, end) -> Moment.earlier(end, lifetime.dueAtEnd()));
        }
    }

    /** Stops refreshing addresses. Waits for a refresh that is on its way to the kernel. */
    void forget(Collection<VirtualAddress> addresses) {
        sending.lock();
        try {
            boolean wasAnyTracked = false;
            for (VirtualAddress address : addresses) {
                wasAnyTracked |= tracked.remove(address.key()) != null;
            }
            if (wasAnyTracked) {
                dueAtEnd.clear();
            }
        } finally {
            sending.unlock();
        }
    }

    /** Notes the ends of leases, by system, and starts a refresh if one is due. Does not block. */
    void renew(Map<String, Moment> ends) {
        // The first renewal starts the thread. Later, the host may have none left.
        boolean first = leaseEnds.isEmpty();
        boolean mayBeDue = false;
        for (Map.Entry<String, Moment> each : ends.entrySet()) {
            Moment before = leaseEnds.put(each.getKey(), each.getValue());
            // A shorter lease may leave an address with too long a life. Otherwise most renewals need no search.
            mayBeDue |= before == null
                    || each.getValue().isBefore(before.minus(Duration.ofSeconds(1)))
                    || !each.getValue().isBefore(dueAtEnd.getOrDefault(each.getKey(), Moment.NEVER));
        }
        boolean isDue = mayBeDue && !due(2).isEmpty();
        if (isDue) {
            // The refresh may fail, or shorten a lifetime during the search, so the next renewal has to look again.
            dueAtEnd.clear();
        } else if (mayBeDue) {
            findDueEnds();
        }
        if ((first || isDue) && !queued.getAndSet(true)) {
            try {
                worker.execute(this::refresh);
            } catch (OutOfMemoryError e) {
                queued.set(false);
                warn("no thread can be started");
            }
        }
    }

    private void findDueEnds() {
        Map<String, Moment> found = new HashMap<>(Maps.transformValues(leaseEnds, _ -> Moment.FOREVER));
        for (Lifetime each : tracked.values()) {
            found.merge(each.address().system(), each.dueAtEnd(), Moment::earlier);
        }
        dueAtEnd.putAll(found);
    }

    /**
     * Returns the leased addresses that have used up one part in {@code divisor} of their grace period. Adds those that
     * would live too long, as after a lease was shortened.
     */
    private List<Lifetime> due(int divisor) {
        List<Lifetime> due = new ArrayList<>();
        Moment now = kernel.now();
        long maxMargin = grace(tracked.size()).toNanos() * 5 / 4;
        for (Lifetime each : tracked.values()) {
            Moment leaseEnd = leaseEnd(each.address());
            long margin = each.expiry().nanos() - leaseEnd.nanos();
            long grace = each.grace().toNanos();
            if (leaseEnd.isAfter(now) && (margin <= grace - grace / divisor || margin > maxMargin)) {
                due.add(each);
            }
        }
        return due;
    }

    private void refresh() {
        queued.set(false);
        // Takes along what is due soon, so that addresses of different ages share their refreshes.
        List<Lifetime> due = due(4);
        if (due.isEmpty()) {
            return;
        }
        due.sort(Comparator.comparing(Lifetime::expiry));
        try (Rtnetlink rtnetlink = new Rtnetlink(kernel)) {
            Set<AddressKey> intact = intact(rtnetlink.addresses());
            due.removeIf(it -> !intact.contains(it.address().key()));
            for (List<Lifetime> batch : Lists.partition(due, BATCH_SIZE)) {
                send(rtnetlink, batch);
            }
        } catch (IOException | RuntimeException e) {
            warn(String.valueOf(e.getMessage()));
        }
    }

    private Set<AddressKey> intact(List<InterfaceAddress> present) {
        Set<AddressKey> keys = new HashSet<>();
        for (InterfaceAddress entry : present) {
            Lifetime lifetime = tracked.get(entry.key());
            if (lifetime != null
                    && entry.prefix() == lifetime.assignment().prefix()
                    && !entry.isDuplicate()
                    && lifetime.canUpdate(entry)) {
                keys.add(entry.key());
            }
        }
        return keys;
    }

    private void send(Rtnetlink rtnetlink, List<Lifetime> batch) throws IOException {
        sending.lock();
        try {
            Moment now = kernel.now();
            List<Lifetime> renewed = new ArrayList<>();
            for (Lifetime chosen : batch) {
                Lifetime current = tracked.get(chosen.address().key());
                if (current != null && leaseEnd(current.address()).isAfter(now)) {
                    renewed.add(plan(current.assignment(), current.label(), 0));
                }
            }
            int[] errors = rtnetlink.socket().request(Lists.transform(renewed, it -> it.request(now)));
            for (int i = 0; i < errors.length; i++) {
                if (errors[i] == 0) {
                    track(renewed.get(i));
                } else {
                    warn(renewed.get(i).address().datum() + ": " + ErrnoException.describe(errors[i]));
                }
            }
        } finally {
            sending.unlock();
        }
    }

    private Moment leaseEnd(VirtualAddress address) {
        return leaseEnds.getOrDefault(address.system(), Moment.NEVER);
    }

    private static Duration grace(int addresses) {
        return Duration.ofNanos(Math.max(MIN_GRACE.toNanos(), GRACE_PER_ADDRESS.toNanos() * addresses));
    }

    private void warn(String reason) {
        log.warn("cannot extend the lifetime of an address; the next renewal tries again: " + reason);
    }

    @Override
    public void close() {
        worker.shutdownNow();
    }
}
