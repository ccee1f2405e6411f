package flip.agent.helper.net;

import static flip.agent.kernel.ErrnoException.EADDRNOTAVAIL;
import static flip.agent.kernel.ErrnoException.EEXIST;
import static flip.agent.kernel.ErrnoException.ENETDOWN;
import static flip.agent.kernel.ErrnoException.ENETUNREACH;
import static flip.agent.kernel.ErrnoException.ENODEV;
import static flip.agent.kernel.ErrnoException.ENOENT;
import static flip.agent.kernel.ErrnoException.EPERM;
import static flip.agent.kernel.ErrnoException.ESRCH;

import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import com.google.common.net.InetAddresses;
import flip.agent.address.AddressOptions;
import flip.agent.address.Route;
import flip.agent.address.Rule;
import flip.agent.address.Subnet;
import flip.agent.helper.io.Log;
import flip.agent.helper.net.AddressLifetimes.Lifetime;
import flip.agent.helper.net.AddressPlan.Assignment;
import flip.agent.kernel.AddressKey;
import flip.agent.kernel.AddressRequests;
import flip.agent.kernel.ErrnoException;
import flip.agent.kernel.InterfaceAddress;
import flip.agent.kernel.Kernel;
import flip.agent.kernel.NetlinkMessage;
import flip.agent.kernel.RouteRequests;
import flip.agent.kernel.Rtnetlink;
import flip.agent.os.Threads;
import flip.membership.protocol.Moment;
import java.io.IOException;
import java.net.Inet4Address;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;

/**
 * Adds and removes addresses, many at a time, with their routes, rules and virtual MACs.
 *
 * <p>The results have a sentence for each address that failed. An {@link IOException} means that the kernel's answer is
 * missing: any of the changes may have happened. Not thread-safe.
 */
public final class AddressManager implements AutoCloseable {
    private static final int MAX_REMOVAL_ATTEMPTS = 3;

    /** An index that the kernel refuses with ENODEV. */
    private static final int MISSING_INTERFACE = Integer.MAX_VALUE;

    private final Kernel kernel;
    private final Log log;
    private final Rtnetlink rtnetlink;
    private final VirtualMacLinks macLinks;
    private final AddressLifetimes lifetimes;

    /** Added addresses that have left their subnet to a fixed address. */
    private final Set<AddressKey> withoutSubnet = new HashSet<>();

    /**
     * A request about a route or rule, which {@code subject} names.
     *
     * @param fallback the request to send if the first one cannot reach its gateway
     */
    private record RouteChange(
            Assignment owner, String subject, NetlinkMessage request, Optional<NetlinkMessage> fallback) {
        RouteChange(Assignment owner, String subject, NetlinkMessage request) {
            this(owner, subject, request, Optional.empty());
        }
    }

    public AddressManager(Kernel kernel, Log log) {
        this(kernel, log, Threads.scheduler("flip-lifetimes"));
    }

    AddressManager(Kernel kernel, Log log, ExecutorService refresher) {
        this.kernel = kernel;
        this.log = log;
        this.rtnetlink = new Rtnetlink(kernel);
        this.macLinks = new VirtualMacLinks(kernel, rtnetlink);
        this.lifetimes = new AddressLifetimes(kernel, log, refresher);
    }

    /**
     * Notes the ends of kernel leases, by system. Addresses with {@code kernel_lease} that are added afterwards expire
     * some seconds after their lease. Does not block.
     */
    public void renew(Map<String, Moment> leaseEnds) {
        lifetimes.renew(leaseEnds);
    }

    /**
     * Puts each address on its interface, with one prefix. Repairs those that are there already.
     *
     * <p>A route whose gateway or interface is out of reach is only logged. The address would otherwise be on no
     * server. The agent sees such routes by itself, and prefers a server that can set them.
     */
    public Map<AddressKey, String> add(Collection<VirtualAddress> addresses) throws IOException {
        Map<AddressKey, String> failures = new HashMap<>();
        Set<AddressKey> formerUsers = macLinks.users();
        List<Assignment> added = assign(acquireLinks(addresses, failures), failures);
        if (!failures.isEmpty()) { // A failed repair must not take the link away.
            macLinks.release(Sets.difference(failures.keySet(), formerUsers));
        }
        List<RouteChange> routes = routeAdditions(added);
        int[] errors = request(routes);
        for (int i = 0; i < errors.length; i++) {
            if (errors[i] == 0 || errors[i] == EEXIST) {
                continue;
            }
            RouteChange route = routes.get(i);
            String problem = "cannot add " + route.subject() + " of " + describe(route.owner(), "to", errors[i]);
            if (errors[i] == ENETUNREACH || errors[i] == ENETDOWN || errors[i] == ENODEV) {
                log.warn(problem + "; the address is held without it");
            } else {
                failures.put(route.owner().address().key(), problem);
            }
        }
        return failures;
    }

    /**
     * Removes each address, with whatever prefix it is there. Success means that the kernel, asked afterwards, does not
     * list it any more.
     */
    public Map<AddressKey, String> remove(Collection<VirtualAddress> addresses) throws IOException {
        lifetimes.forget(addresses);
        List<InterfaceAddress> entries = new ArrayList<>();
        for (VirtualAddress address : addresses) {
            int prefix = withoutSubnet.remove(address.key())
                    ? Subnet.maxPrefix(address.address())
                    : address.spec().prefix();
            entries.add(new InterfaceAddress(address.key(), prefix, 0));
            if (address.mac().isPresent()) {
                entries.add(new InterfaceAddress(address.configuredKey(), prefix, 0));
            }
        }
        Map<AddressKey, String> failures = removeEntries(entries);
        for (VirtualAddress address : addresses) {
            String failure = failures.remove(address.configuredKey());
            if (failure != null) {
                failures.put(address.key(), failure);
            }
        }
        removeRoutes(addresses);
        return failures;
    }

    /** Removes addresses whose config is not known, like {@link #remove}. */
    public Map<AddressKey, String> removeLeftovers(Collection<AddressKey> keys) throws IOException {
        List<InterfaceAddress> entries = new ArrayList<>();
        for (AddressKey key : keys) {
            entries.add(new InterfaceAddress(key, Subnet.maxPrefix(key.address()), 0));
        }
        return removeEntries(entries);
    }

    /**
     * Returns whether {@link #remove} would find anything. The link of a virtual MAC may outlast its addresses.
     *
     * @param present all addresses of this host
     */
    public boolean isOnHost(VirtualAddress address, Set<AddressKey> present) throws IOException {
        return present.contains(address.configuredKey())
                || macLinks.exists(address.key().index());
    }

    /**
     * Puts back, and logs, the routes and rules that are gone. The kernel deletes routes while their interface is down.
     * If it refuses one now, the next {@link #add} says why.
     */
    public void restoreRoutes(Collection<VirtualAddress> addresses) throws IOException {
        List<VirtualAddress> routed =
                addresses.stream().filter(VirtualAddress::hasRoutes).toList();
        // Only with a virtual MAC do the routes depend on the other addresses.
        boolean anyMac = routed.stream().anyMatch(it -> it.mac().isPresent());
        List<RouteChange> routes = routeAdditions(AddressPlan.of(routed, anyMac ? rtnetlink.addresses() : List.of())
                .add());
        int[] errors = request(routes);
        for (int i = 0; i < errors.length; i++) {
            if (errors[i] == 0) {
                RouteChange route = routes.get(i);
                log.warn(route.subject()
                        + " of "
                        + InetAddresses.toAddrString(route.owner().address().address())
                        + " was gone, and is back");
            }
        }
    }

    @Override
    public void close() {
        lifetimes.close();
        rtnetlink.close();
    }

    /** Returns the addresses that have their link now, or need none. */
    private List<VirtualAddress> acquireLinks(Collection<VirtualAddress> addresses, Map<AddressKey, String> failures) {
        List<VirtualAddress> ready = new ArrayList<>();
        for (VirtualAddress address : addresses) {
            try {
                if (address.mac().isPresent()) {
                    macLinks.acquire(address, address.mac().get());
                }
                ready.add(address);
            } catch (IOException e) {
                failures.put(
                        address.key(),
                        "cannot add the MAC %s to %s: %s"
                                .formatted(
                                        address.mac().orElseThrow(),
                                        address.spec().options().interfaceName(),
                                        e.getMessage()));
            }
        }
        return ready;
    }

    /** Returns the addresses that the kernel took. */
    @SuppressWarnings("MixedMutabilityReturnType")
    private List<Assignment> assign(List<VirtualAddress> addresses, Map<AddressKey, String> failures)
            throws IOException {
        if (addresses.isEmpty()) {
            return List.of();
        }
        List<InterfaceAddress> present = rtnetlink.addresses();
        AddressPlan plan = AddressPlan.of(addresses, present);
        lifetimes.forget(addresses);
        List<Lifetime> planned = new ArrayList<>();
        List<NetlinkMessage> requests = new ArrayList<>();
        Moment now = kernel.now();
        for (Assignment each : plan.add()) {
            Lifetime lifetime = lifetimes.plan(each, label(each.address()), addresses.size());
            planned.add(lifetime);
            requests.add(lifetime.request(now));
        }
        protectSubnets(planned, present);
        delete(plan.deleteFirst());
        int[] errors = rtnetlink.socket().request(requests);
        delete(plan.deleteLast());
        List<Assignment> added = new ArrayList<>();
        for (int i = 0; i < errors.length; i++) {
            Assignment each = plan.add().get(i);
            if (errors[i] == 0) {
                added.add(each);
                lifetimes.track(planned.get(i));
                if (each.prefix() != each.address().spec().prefix()) {
                    withoutSubnet.add(each.address().key());
                }
            } else {
                failures.put(each.address().key(), "cannot add " + describe(each, "to", errors[i]));
            }
        }
        return added;
    }

    /** Keeps the lifetimes of addresses from harming the other addresses of their subnets. */
    private void protectSubnets(List<Lifetime> planned, List<InterfaceAddress> present) throws IOException {
        Map<AddressKey, Lifetime> byKey = new HashMap<>();
        Set<Integer> promoted = new HashSet<>();
        for (Lifetime each : planned) {
            AddressKey key = each.address().key();
            byKey.put(key, each);
            if (each.expires()
                    && key.address() instanceof Inet4Address
                    && each.assignment().prefix() < Integer.SIZE
                    && promoted.add(key.index())) {
                promoteSecondaries(key.index());
            }
        }
        List<InterfaceAddress> obstacles = new ArrayList<>();
        for (InterfaceAddress entry : present) {
            Lifetime wanted = byKey.get(entry.key());
            if (wanted != null && !wanted.canUpdate(entry)) {
                obstacles.add(entry);
            }
        }
        delete(obstacles);
    }

    /**
     * Puts the real name of the interface before the label. Programs take that part for an interface, and the kernel
     * loads a module for a name that it does not know.
     */
    private Optional<String> label(VirtualAddress address) throws IOException {
        Optional<String> suffix = address.spec().options().label();
        if (suffix.isEmpty()) {
            return suffix;
        }
        String label = nameOf(address.key().index()) + ":" + suffix.get();
        return Optional.of(label.substring(0, Math.min(label.length(), AddressOptions.MAX_NAME_BYTES)));
    }

    /** Deletes before it lists, because the entries are usually right and a release is urgent. */
    private Map<AddressKey, String> removeEntries(List<InterfaceAddress> expected) throws IOException {
        Set<AddressKey> keys = new HashSet<>(Lists.transform(expected, InterfaceAddress::key));
        List<InterfaceAddress> left = expected;
        Map<AddressKey, Integer> errors = Map.of();
        for (int attempt = 0; attempt < MAX_REMOVAL_ATTEMPTS && !left.isEmpty(); attempt++) {
            errors = delete(left);
            left = rtnetlink.addresses().stream()
                    .filter(it -> keys.contains(it.key()))
                    .toList();
        }
        Map<AddressKey, String> failures = releaseLinks(keys);
        for (InterfaceAddress entry : left) {
            Integer errno = errors.get(entry.key());
            failures.put(
                    entry.key(),
                    "cannot remove %s from %s: %s"
                            .formatted(
                                    new Subnet(entry.key().address(), entry.prefix()),
                                    nameOf(entry.key().index()),
                                    errno == null
                                            ? "it is there again each time: somebody else puts it back"
                                            : explain(errno)));
        }
        return failures;
    }

    private Map<AddressKey, String> releaseLinks(Set<AddressKey> keys) throws IOException {
        Map<AddressKey, String> failures = new HashMap<>();
        try {
            macLinks.release(keys);
        } catch (IOException e) {
            for (AddressKey key : keys) {
                if (macLinks.exists(key.index())) {
                    failures.put(key, "cannot remove the link " + nameOf(key.index()) + ": " + e.getMessage());
                }
            }
        }
        return failures;
    }

    /** Returns the error number of each entry that is there, and was not deleted. */
    private Map<AddressKey, Integer> delete(List<InterfaceAddress> entries) throws IOException {
        Set<Integer> withSubnets = new HashSet<>();
        List<NetlinkMessage> requests = new ArrayList<>();
        for (InterfaceAddress entry : entries) {
            AddressKey key = entry.key();
            if (key.address() instanceof Inet4Address
                    && entry.prefix() < Integer.SIZE
                    && withSubnets.add(key.index())) {
                promoteSecondaries(key.index());
            }
            requests.add(AddressRequests.delete(key, entry.prefix()));
        }
        int[] errors = rtnetlink.socket().request(requests);
        Map<AddressKey, Integer> refused = new HashMap<>();
        for (int i = 0; i < errors.length; i++) {
            if (errors[i] != 0 && errors[i] != ENODEV && errors[i] != EADDRNOTAVAIL) {
                refused.put(entries.get(i).key(), errors[i]);
            }
        }
        return refused;
    }

    /** Keeps the other addresses of a subnet. Otherwise the kernel removes them with the first one. */
    private void promoteSecondaries(int index) throws IOException {
        Optional<String> name = rtnetlink.nameOf(index);
        if (name.isEmpty()) {
            return;
        }
        try {
            new InterfaceSettings(kernel, "ipv4", name.get()).raise("promote_secondaries", 1);
        } catch (IOException e) {
            log.warn(
                    "other addresses may leave %1$s with one of their subnet: set net.ipv4.conf.%1$s.promote_secondaries to 1"
                            .formatted(name.get()));
        }
    }

    /** The address's own interface comes first, because several may reach the gateway. */
    private RouteChange routeAddition(Assignment owner, Route route) throws IOException {
        VirtualAddress address = owner.address();
        Optional<String> other =
                route.device().filter(it -> !it.equals(address.spec().options().interfaceName()));
        int index = other.isPresent() ? rtnetlink.indexOf(other.get()).orElse(MISSING_INTERFACE) : owner.routeIndex();
        return new RouteChange(
                owner,
                subject("route", route.text()),
                RouteRequests.add(route, address.address(), index),
                route.device().isPresent()
                        ? Optional.empty()
                        : Optional.of(RouteRequests.add(route, address.address(), RouteRequests.ANY_INTERFACE)));
    }

    private List<RouteChange> routeAdditions(List<Assignment> assignments) throws IOException {
        List<RouteChange> changes = new ArrayList<>();
        for (Assignment each : assignments) {
            VirtualAddress address = each.address();
            for (Route route : address.spec().options().routes()) {
                changes.add(routeAddition(each, route));
            }
            for (Rule rule : address.spec().options().rules()) {
                changes.add(new RouteChange(
                        each, subject("rule", rule.text()), RouteRequests.add(rule, address.address())));
            }
        }
        return changes;
    }

    /** The kernel has removed the routes of the main table already, and those of deleted links. */
    private void removeRoutes(Collection<VirtualAddress> addresses) throws IOException {
        List<RouteChange> changes = new ArrayList<>();
        for (VirtualAddress address : addresses) {
            Assignment owner = new Assignment(address, address.spec().prefix());
            for (Route route : address.spec().options().routes()) {
                changes.add(new RouteChange(
                        owner,
                        subject("route", route.text()),
                        RouteRequests.delete(route, address.address(), RouteRequests.ANY_INTERFACE)));
            }
            for (Rule rule : address.spec().options().rules()) {
                changes.add(new RouteChange(
                        owner, subject("rule", rule.text()), RouteRequests.delete(rule, address.address())));
            }
        }
        int[] errors = request(changes);
        for (int i = 0; i < errors.length; i++) {
            if (errors[i] != 0 && errors[i] != ESRCH && errors[i] != ENOENT && errors[i] != ENODEV) {
                log.warn("cannot remove "
                        + changes.get(i).subject()
                        + " of "
                        + describe(changes.get(i).owner(), "from", errors[i]));
            }
        }
    }

    private int[] request(List<RouteChange> changes) throws IOException {
        int[] errors = rtnetlink.socket().request(Lists.transform(changes, RouteChange::request));
        for (int i = 0; i < errors.length; i++) {
            Optional<NetlinkMessage> fallback = changes.get(i).fallback();
            if (errors[i] == ENETUNREACH && fallback.isPresent()) {
                errors[i] = rtnetlink.socket().request(List.of(fallback.get()))[0];
            }
        }
        return errors;
    }

    private String nameOf(int index) throws IOException {
        return rtnetlink.nameOf(index).orElse("if" + index);
    }

    private static String subject(String kind, String text) {
        return "the " + kind + " \"" + text + "\"";
    }

    /** Returns a text such as "10.0.0.50/24 to eth0: No such device". */
    private static String describe(Assignment assignment, String preposition, int errno) {
        VirtualAddress address = assignment.address();
        return "%s %s %s: %s"
                .formatted(
                        new Subnet(address.address(), assignment.prefix()),
                        preposition,
                        address.spec().options().interfaceName(),
                        explain(errno));
    }

    static String explain(int errno) {
        return ErrnoException.describe(errno)
                + (errno == EPERM ? "; run the agent as root or give it CAP_NET_ADMIN" : "");
    }
}
