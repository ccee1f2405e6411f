package flip.agent.helper.driver;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.net.InetAddresses;
import flip.agent.address.AddressSpec;
import flip.agent.helper.io.DriverLock;
import flip.agent.helper.io.Log;
import flip.agent.helper.net.AddressManager;
import flip.agent.helper.net.AnnouncementScheduler;
import flip.agent.helper.net.ConnectionKiller;
import flip.agent.helper.net.NoSuchInterfaceException;
import flip.agent.helper.net.VirtualAddress;
import flip.agent.kernel.AddressKey;
import flip.agent.kernel.InterfaceAddress;
import flip.agent.kernel.Kernel;
import flip.agent.kernel.Link;
import flip.agent.kernel.NetlinkMessage;
import flip.agent.kernel.NetlinkSocket;
import flip.agent.kernel.Rtnetlink;
import flip.membership.protocol.Moment;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The addresses that a driver holds, with their leases. Acquires and releases many in one step.
 *
 * <p>An address counts as held from before the kernel is asked to add it, because the answer may be lost. Only a list
 * of the kernel without the address ends that. Its kernel lease covers all of this time (I3).
 *
 * <p>An IPv4 address under a kernel lease may be <em>suspended</em>: it is removed, but keeps its TCP connections. The
 * kernel lease stays, and keeps them silent. If the address comes back soon, its clients have lost nothing.
 *
 * <p>An address may also <em>linger</em> after a planned move or a suspension, which {@link Lingering} describes. It
 * then still counts as held here, with the key of the interface where it was.
 *
 * <p>The caller must have the driver's lock. The agent uses this class, too, when the helper has died. Not thread-safe.
 */
public final class Holdings implements AutoCloseable {
    /** Longest time for which a suspended address keeps its connections. */
    private static final Duration MAX_SUSPENSION = Duration.ofSeconds(10);

    private final Kernel kernel;
    private final Log log;
    private final Rtnetlink rtnetlink;
    private final AddressManager addresses;
    private final PacketFilter filter;
    private final ConnectionKiller connections;
    private final AnnouncementScheduler announcements;
    private final Lingering lingering;
    private final AddressSpec.Parser parser = new AddressSpec.Parser();
    private final AddressTable held = new AddressTable();

    /** By system. A system that was never renewed has no entry, and no end. */
    private final Map<String, Moment> leaseEnds = new HashMap<>();

    /** Held addresses that somebody else removed. */
    private final Set<AddressKey> lost = new HashSet<>();

    private final AddressTable suspended = new AddressTable();

    /** End of each suspension, the earliest first. */
    private final Map<AddressKey, Moment> suspensionEnds = new LinkedHashMap<>();

    /** Leftovers whose connections through NAT may still be there. Only a release has the config that decides. */
    private final Set<InetAddress> removedLeftovers = new HashSet<>();

    // The fields below collect the work for finish().
    private final List<VirtualAddress> acquired = new ArrayList<>();
    private final Set<InetAddress> arrived = new HashSet<>();
    private final Set<AddressKey> removed = new HashSet<>();
    private final Set<InetAddress> stillConnected = new HashSet<>();
    private boolean dropping;

    public Holdings(Kernel kernel, Log log, DriverLock lock) throws IOException {
        this.kernel = kernel;
        this.log = log;
        filter = PacketFilter.open(kernel, log, lock);
        rtnetlink = new Rtnetlink(kernel);
        addresses = new AddressManager(kernel, log);
        connections = new ConnectionKiller(kernel, log);
        lingering = new Lingering(kernel, log, lock, rtnetlink, addresses);
        // Announcements bypass the packet filter, so the scheduler checks the lease.
        announcements = AnnouncementScheduler.forTakeover(kernel, log, it -> isLeased(it.system()));
    }

    /** Removes what a former driver has left under a kernel lease. Returns whether all of it is gone. */
    public boolean removeLeftovers() throws IOException {
        Set<AddressKey> leftovers = filter.leftovers();
        if (leftovers.isEmpty()) {
            return true;
        }
        Map<AddressKey, String> failures =
                addresses.removeLeftovers(Sets.union(leftovers, lingering.findLeftovers(addressesOf(leftovers))));
        removedLeftovers.addAll(addressesOf(leftovers));
        connections.endRemaining(addressesOf(leftovers));
        for (String reason : failures.values()) {
            log.warn("cannot clean up after the previous driver: " + reason);
        }
        return failures.isEmpty();
    }

    /** Gets ready to acquire. Returns why this host has no kernel leases, if it has none. */
    Optional<String> prepare() throws IOException {
        // A leftover that stays remains guarded. Nobody renews its lease, so it serves nobody.
        boolean isClean = removeLeftovers();
        if (isClean && filter.hasNftables()) {
            lingering.restoreLeftoverArp(); // The next step deletes the table that has the former values.
        }
        filter.prepare(!isClean);
        connections.prepare();
        warmUp();
        renew(Map.of()); // The first renewal starts a thread.
        return filter.whyNoLeases();
    }

    /**
     * Runs the code of a takeover and a release for an address on no interface. So the first real ones are fast, and
     * need no disk.
     */
    public void warmUp() {
        Request request = new Request("", "0.0.0.1", "{\"interface\":\"lo\"}");
        VirtualAddress nowhere = new VirtualAddress(parse(request), 0);
        acquire(List.of());
        held.put(nowhere);
        add(Map.of(nowhere.key(), nowhere));
        release(List.of(request, new Request("", "0.0.0.2", request.configJson())));
        forget(nowhere.key());
        finish();
    }

    AddressTable held() {
        return held;
    }

    AnnouncementScheduler announcements() {
        return announcements;
    }

    Lingering lingering() {
        return lingering;
    }

    // Leases.

    Moment leaseEnd(String system) {
        return leaseEnds.getOrDefault(system, Moment.FOREVER);
    }

    boolean isLeased(String system) {
        return leaseEnd(system).isAfter(kernel.now());
    }

    /**
     * Sets the ends of leases. Returns the systems whose kernel lease was not renewed. If the kernel is going to
     * silence their addresses, they keep their former lease, so that those are released. After a flush of the packet
     * filter, the addresses go on answering instead, and the reload of a firewall must not move them.
     */
    Map<String, PacketFilter.Refusal> renew(Map<String, Moment> ends) {
        Map<String, Moment> before = new HashMap<>(leaseEnds);
        leaseEnds.putAll(ends);
        Map<String, PacketFilter.Refusal> refusals = filter.renew(leaseEnds, Map.of());
        if (!refusals.isEmpty() && filter.isStuck()) {
            for (String system : refusals.keySet()) {
                leaseEnds.merge(system, before.getOrDefault(system, Moment.NEVER), Moment::earlier);
            }
        }
        // An address keeps its lifetime while kernel leases come and go, because a change may disturb its routes.
        if (filter.mayHaveLeases()) {
            addresses.renew(ends);
        }
        clearCopiesIfChanged();
        return refusals;
    }

    Moment leaseCheckDue() {
        return filter.checkDue();
    }

    /** Finds out again whether this host has kernel leases. Returns why it has none, if so. */
    Optional<String> checkKernelLeases() {
        filter.check(leaseEnds, () -> systemsOfLeased(held.all()));
        if (filter.whyNoLeases().isPresent()) {
            clearCopiesIfChanged();
        }
        return filter.whyNoLeases();
    }

    private void clearCopiesIfChanged() {
        if (!held.isEmpty() && filter.hasChanged()) {
            clearCopies(held.keys());
        }
    }

    Moment regroupDue() {
        return filter.regroupDue();
    }

    void regroupIfDue() {
        if (!filter.regroupDue().isAfter(kernel.now())) {
            filter.regroup();
        }
    }

    private void clearCopies(Set<AddressKey> keys) {
        if (!lingering.clearCopies(keys, filter.clearCopies(keys))) {
            filter.assumeChanged();
        }
    }

    /** Notes a refused renewal. Otherwise a system that never had a lease would be held without end. */
    void requireLease(String system) {
        leaseEnds.putIfAbsent(system, Moment.NEVER);
    }

    // Acquiring.

    /** Acquires addresses, and returns a reply for each. {@link #finish} must follow. */
    List<Reply> acquire(List<Request> requests) {
        Reply[] replies = new Reply[requests.size()];
        Map<Integer, VirtualAddress> admitted = new LinkedHashMap<>();
        Set<AddressKey> fresh = new HashSet<>();
        for (int at = 0; at < replies.length; at++) {
            try {
                AddressSpec spec = parse(requests.get(at));
                if (!isLeased(spec.system())) {
                    replies[at] = Reply.unleased("the lease of " + spec.system() + " has ended");
                    continue;
                }
                VirtualAddress address = admit(spec);
                if (held.get(address.key()).isEmpty()) {
                    fresh.add(address.key());
                }
                held.put(address);
                admitted.put(at, address);
            } catch (IOException | IllegalArgumentException e) {
                replies[at] = Reply.failed(e);
            }
        }
        Map<AddressKey, VirtualAddress> batch = new LinkedHashMap<>();
        for (VirtualAddress address : admitted.values()) {
            // A later request may have moved the datum already.
            held.get(address.key()).ifPresent(it -> batch.put(it.key(), it));
        }
        Map<AddressKey, Reply> failures = guard(batch.values());
        batch.keySet().removeAll(failures.keySet());
        failures.putAll(add(batch));
        batch.keySet().removeAll(failures.keySet());
        acquired.addAll(batch.values());
        lost.removeAll(batch.keySet());
        batch.keySet().forEach(this::forgetSuspension);
        arrived.addAll(addressesOf(batch.keySet()));
        removedLeftovers.removeAll(arrived);
        fresh.removeAll(batch.keySet());
        forgetAbsent(fresh);
        admitted.forEach((at, address) -> replies[at] = failures.getOrDefault(address.key(), Reply.OK));
        return List.of(replies);
    }

    /** Finds the place of a datum, and releases a former one. Throws the reason against acquiring it. */
    private VirtualAddress admit(AddressSpec spec) throws IOException {
        VirtualAddress address = VirtualAddress.resolve(rtnetlink, spec);
        String system = spec.system();
        if (needsKernelLease(address) && !leaseEnds.containsKey(system)) {
            throw new IllegalArgumentException("kernel_lease of " + system + ": renew its lease first");
        }
        if (needsKernelLease(address) && address.index() == Link.LOOPBACK_IFINDEX) {
            throw new IllegalArgumentException("kernel_lease of "
                    + system
                    + ": no packet of another host passes the interface lo: choose another");
        }
        Optional<VirtualAddress> former = held.get(system, spec.datum());
        if (former.isPresent() && former.get().key().equals(address.key())) {
            return address;
        }
        Optional<VirtualAddress> other = held.get(address.key());
        if (other.isPresent()) {
            throw new IllegalArgumentException("%s on %s is held as %s %s"
                    .formatted(
                            InetAddresses.toAddrString(spec.address()),
                            spec.options().interfaceName(),
                            other.get().system(),
                            other.get().datum()));
        }
        if (former.isPresent()) {
            String failure =
                    remove(List.of(former.get()), false).get(former.get().key());
            finish();
            if (failure != null) {
                throw new IOException(failure);
            }
        }
        return address;
    }

    private boolean needsKernelLease(VirtualAddress address) {
        return address.spec().options().kernelLease() && filter.whyNoLeases().isEmpty();
    }

    /** Returns the system of each of these addresses that is configured with a kernel lease. */
    private static Map<AddressKey, String> systemsOfLeased(Collection<VirtualAddress> batch) {
        Map<AddressKey, String> systems = new LinkedHashMap<>();
        for (VirtualAddress address : batch) {
            if (address.spec().options().kernelLease()) {
                systems.put(address.key(), address.system());
            }
        }
        return systems;
    }

    /** Puts the addresses that need it under a kernel lease. Returns the failures. */
    private Map<AddressKey, Reply> guard(Collection<VirtualAddress> batch) {
        Map<AddressKey, String> systems = systemsOfLeased(batch);
        Map<String, PacketFilter.Refusal> refusals = systems.isEmpty() ? Map.of() : filter.renew(leaseEnds, systems);
        Map<AddressKey, Reply> failures = new HashMap<>();
        for (Map.Entry<AddressKey, String> each : systems.entrySet()) {
            PacketFilter.Refusal refusal = refusals.get(each.getValue());
            if (refusal != null) {
                failures.put(
                        each.getKey(),
                        refusal.expired() ? Reply.unleased(refusal.reason()) : Reply.failed(refusal.reason()));
            }
        }
        return failures;
    }

    /** Adds addresses to their interfaces. Returns the failures. */
    private Map<AddressKey, Reply> add(Map<AddressKey, VirtualAddress> batch) {
        Map<AddressKey, Reply> failures = new HashMap<>();
        if (batch.isEmpty()) {
            return failures;
        }
        try {
            clearCopies(batch.keySet());
            Map<AddressKey, String> refused = new HashMap<>(addresses.add(batch.values()));
            // An address that has lingered here is back with its connections.
            Map<AddressKey, VirtualAddress> added = Maps.filterKeys(batch, key -> !refused.containsKey(key));
            refused.putAll(lingering.removeFromLoopback(added.values()));
            lingering.end(added.keySet(), held);
            refused.forEach((key, reason) -> failures.put(key, Reply.failed(reason)));
        } catch (IOException e) {
            batch.keySet().forEach(key -> failures.put(key, Reply.failed(e)));
        }
        return failures;
    }

    /** Forgets those of these addresses that the kernel does not list. */
    private void forgetAbsent(Set<AddressKey> keys) {
        if (keys.isEmpty()) {
            return;
        }
        try {
            keys.removeAll(present());
            keys.forEach(this::forget);
        } catch (IOException e) {
            log.warn("cannot check what a failed alive left behind, so its addresses count as held: " + e.getMessage());
        }
    }

    // Lingering.

    /**
     * Gives addresses up, but keeps their connections. Returns a reply for each, which has this host's own IP on that
     * link. After a failure the address counts as held, in whatever state, until it is released.
     */
    List<Reply> linger(List<Request> requests) {
        Reply[] replies = new Reply[requests.size()];
        Map<Integer, VirtualAddress> admitted = new LinkedHashMap<>();
        try {
            Set<AddressKey> resumed = resume(requests);
            List<InterfaceAddress> present = rtnetlink.addresses();
            for (int at = 0; at < replies.length; at++) {
                try {
                    VirtualAddress address = findServed(requests.get(at), present, resumed);
                    InetAddress nextHop = lingering.nextHop(address, present, held.keys());
                    replies[at] = new Reply(Reply.Status.OK, InetAddresses.toAddrString(nextHop));
                    admitted.put(at, address);
                } catch (IOException e) {
                    replies[at] = Reply.failed(e);
                }
            }
            if (!admitted.isEmpty()) {
                announcements.stop(admitted.values());
                Map<AddressKey, String> failures = lingering.begin(List.copyOf(admitted.values()));
                admitted.forEach((at, it) -> Optional.ofNullable(failures.get(it.key()))
                        .ifPresent(reason -> replies[at] = Reply.failed(reason)));
            }
            return List.of(replies);
        } catch (IOException e) {
            return Collections.nCopies(replies.length, Reply.failed(e));
        }
    }

    /**
     * Makes those of the addresses that are suspended count as held again, and returns the ones that have got a kernel
     * lease. They stay silent until they are put on {@code lo}, and never return to their interface on the way there.
     */
    private Set<AddressKey> resume(List<Request> requests) {
        Map<AddressKey, VirtualAddress> resumed = new LinkedHashMap<>();
        for (Request request : requests) {
            suspended
                    .get(request.system(), request.datum())
                    .filter(it -> isLeased(it.system()) && held.get(it.key()).isEmpty())
                    .ifPresent(it -> resumed.put(it.key(), it));
        }
        resumed.values().forEach(held::put);
        resumed.keySet().forEach(this::forgetSuspension);
        return Sets.difference(resumed.keySet(), guard(resumed.values()).keySet());
    }

    private VirtualAddress findServed(Request request, List<InterfaceAddress> present, Set<AddressKey> resumed)
            throws IOException {
        VirtualAddress address = held.get(request.system(), request.datum())
                .filter(it -> isLeased(it.system())
                        && (resumed.contains(it.key())
                                || present.stream().anyMatch(on -> on.key().equals(it.key()))))
                .orElseThrow(() -> new IOException("the address is not here any more"));
        if (!filter.isGuarded(address.key())) {
            throw new IOException("the address has no kernel lease");
        }
        return address;
    }

    /** Releases the lingering addresses if somebody has changed their firewall rules, and returns them. */
    List<VirtualAddress> endUnrestrictedLingering() {
        List<VirtualAddress> unrestricted = lingering.check();
        remove(unrestricted, false).values().forEach(log::warn);
        finish();
        return unrestricted;
    }

    // Releasing.

    /**
     * Releases addresses, also ones that this driver never held, and returns a reply for each. {@link #finish} must
     * follow.
     */
    public List<Reply> release(List<Request> requests) {
        for (Request request : requests) {
            suspended.get(request.system(), request.datum()).ifPresent(it -> endSuspension(it.key()));
        }
        return release(requests, false);
    }

    /**
     * Like {@link #release}, but an address under a kernel lease keeps its connections. That lease need not have ended:
     * the agent's own one ends earlier when the time of day jumps.
     */
    List<Reply> suspend(List<Request> requests) {
        return release(requests, true);
    }

    private List<Reply> release(List<Request> requests, boolean maySuspend) {
        Reply[] replies = new Reply[requests.size()];
        Arrays.fill(replies, Reply.OK);
        Map<Integer, VirtualAddress> found = new LinkedHashMap<>();
        Set<InetAddress> translated = new HashSet<>();
        Set<AddressKey> strays = null;
        for (int at = 0; at < replies.length; at++) {
            Request request = requests.get(at);
            try {
                Optional<VirtualAddress> address = held.get(request.system(), request.datum());
                if (address.isEmpty()) {
                    if (strays == null) {
                        strays = present();
                        strays.removeAll(held.keys());
                    }
                    AddressSpec spec = parse(request);
                    if (removedLeftovers.remove(spec.address())
                            && !spec.options().keepNat()) {
                        translated.add(spec.address());
                    }
                    address = findStray(spec, strays);
                }
                if (address.isPresent()) {
                    found.put(at, address.get());
                }
            } catch (IOException | IllegalArgumentException e) {
                replies[at] = Reply.failed(e);
            }
        }
        Map<AddressKey, String> failures = remove(found.values(), maySuspend);
        connections.endTranslated(translated);
        for (Map.Entry<Integer, VirtualAddress> each : found.entrySet()) {
            String failure = failures.get(each.getValue().key());
            if (failure != null) {
                replies[each.getKey()] = Reply.failed(failure);
            }
        }
        return List.of(replies);
    }

    /** Looks for an address among those that are on this host, but not held. */
    private Optional<VirtualAddress> findStray(AddressSpec spec, Set<AddressKey> strays) throws IOException {
        try {
            VirtualAddress address = VirtualAddress.resolve(rtnetlink, spec);
            return held.get(address.key()).isEmpty()
                            && (lingering.adopt(address, strays) || addresses.isOnHost(address, strays))
                    ? Optional.of(address)
                    : Optional.empty();
        } catch (NoSuchInterfaceException e) {
            for (AddressKey stray : strays) {
                if (stray.address().equals(spec.address())) { // The interface may have a new name.
                    throw new IOException(
                            "cannot look at the interface \"%s\" of system \"%s\", and %s is on %s: remove it there by hand"
                                    .formatted(
                                            spec.options().interfaceName(),
                                            spec.system(),
                                            InetAddresses.toAddrString(spec.address()),
                                            rtnetlink.nameOf(stray.index()).orElse("another one")),
                            e);
                }
            }
            return Optional.empty();
        }
    }

    /**
     * Drops packets, resets connections, and removes the addresses. Returns the failures. {@link #finish} must follow.
     */
    @SuppressWarnings("MixedMutabilityReturnType")
    Map<AddressKey, String> remove(Collection<VirtualAddress> leaving, boolean maySuspend) {
        if (leaving.isEmpty()) {
            return Map.of();
        }
        Set<AddressKey> keys = new LinkedHashSet<>();
        Set<AddressKey> leased = new HashSet<>();
        Set<AddressKey> ending = new HashSet<>();
        Set<InetAddress> translated = new HashSet<>();
        Moment now = kernel.now();
        for (VirtualAddress address : leaving) {
            keys.add(address.key());
            if (!address.spec().options().keepNat()) {
                translated.add(address.key().address());
            }
            if (leaseEnd(address.system()).isAfter(now)) {
                leased.add(address.key());
            }
            // Somebody may flush the packet filter. An IPv6 socket would then send from an address that is gone.
            boolean staysSilent = address.key().address() instanceof Inet4Address && filter.isGuarded(address.key());
            if (maySuspend && staysSilent && !lingering.contains(address)) {
                suspended.put(address);
                suspensionEnds.putIfAbsent(address.key(), now.plus(MAX_SUSPENSION));
            } else {
                forgetSuspension(address.key());
                ending.add(address.key());
            }
        }
        announcements.stop(leaving);
        // A change of the packet filter may wait for another one. Without a lease there is no time
        // for that.
        if (!leased.isEmpty()) {
            dropping = true;
            filter.dropIncoming(leased);
        }
        if (connections.reset(addressesOf(ending))) {
            stillConnected.addAll(addressesOf(ending));
        }
        Map<AddressKey, String> failures = new HashMap<>();
        try {
            failures.putAll(addresses.remove(leaving));
            failures.putAll(lingering.removeFromLoopback(leaving));
        } catch (IOException e) {
            keys.forEach(key -> failures.put(key, Reply.reason(e)));
        }
        // No kernel lease covers connections through NAT once their address is gone.
        connections.endTranslated(translated);
        keys.removeAll(failures.keySet());
        keys.forEach(this::forget);
        return failures;
    }

    /** Returns whether there are suspended connections that may still be turned into a lingering. */
    boolean mayLingerAfterSuspension() {
        return lingering.isWanted() && !suspended.isEmpty();
    }

    /** Moment at which the first suspension ends. */
    Moment suspensionDue() {
        return suspensionEnds.isEmpty()
                ? Moment.FOREVER
                : suspensionEnds.values().iterator().next();
    }

    /** Ends the connections of the addresses whose suspension ends by that moment. */
    void endSuspensions(Moment until) {
        if (suspensionEnds.isEmpty() || suspensionDue().isAfter(until)) {
            return;
        }
        List.copyOf(Maps.filterValues(suspensionEnds, end -> !end.isAfter(until))
                        .keySet())
                .forEach(this::endSuspension);
        finish();
    }

    private void endSuspension(AddressKey key) {
        forgetSuspension(key);
        stillConnected.add(key.address());
        removed.add(key);
    }

    private void forgetSuspension(AddressKey key) {
        suspended.remove(key);
        suspensionEnds.remove(key);
    }

    private void forget(AddressKey key) {
        lost.remove(key);
        held.remove(key);
        removed.add(key); // A leftover of a former driver is guarded without being held.
    }

    /** Does the rest of the latest step, for which no reply has to wait. */
    public void finish() {
        if (!acquired.isEmpty()) {
            announcements.start(kernel.now(), List.copyOf(acquired));
            acquired.clear();
        }
        if (!arrived.isEmpty()) {
            connections.clearOnArrival(drain(arrived));
        }
        if (!stillConnected.isEmpty()) { // The drop or the kernel lease still silences them.
            connections.endRemaining(drain(stillConnected));
        }
        if (dropping) {
            dropping = false;
            filter.liftDrop();
        }
        removed.removeAll(held.keys());
        lingering.end(removed, held);
        lingering.stopPassing(addressesOf(removed));
        filter.silence(Sets.intersection(removed, suspended.keys()));
        removed.removeAll(suspended.keys());
        if (!removed.isEmpty()) {
            filter.unguard(drain(removed));
        }
    }

    private static <T> Set<T> drain(Set<T> work) {
        Set<T> all = new HashSet<>(work);
        work.clear();
        return all;
    }

    // Changes by others.

    /**
     * Returns whether notifications of the kernel are a reason to {@link #audit}, which may wait for a lock of the
     * kernel.
     */
    boolean needsAudit(NetlinkSocket.Notifications notifications) {
        Set<Integer> changedInterfaces = new HashSet<>();
        try {
            for (NetlinkMessage message : notifications.messages()) {
                Link.decode(message).ifPresent(link -> changedInterfaces.add(link.index()));
                Rtnetlink.reconfiguredInterface(message).ifPresent(changedInterfaces::add);
                Optional<InterfaceAddress> address = InterfaceAddress.decode(message);
                if (address.isEmpty()) {
                    continue;
                }
                AddressKey key = address.get().key();
                if (held.get(key).isPresent()) {
                    if (message.type() == Rtnetlink.RTM_DELADDR || address.get().isDuplicate() || lost.contains(key)) {
                        return true;
                    }
                } else if (!address.get().isDeprecated()) {
                    changedInterfaces.add(key.index());
                }
            }
        } catch (IOException e) {
            return true; // A damaged notification counts as a lost one.
        }
        return notifications.overrun()
                || (!changedInterfaces.isEmpty()
                        && held.all().stream()
                                .anyMatch(it -> (changedInterfaces.contains(it.index())
                                                || changedInterfaces.contains(
                                                        it.key().index()))
                                        && dependsOnHostNetwork(it)));
    }

    /** Compares the held addresses with the kernel's list. Returns those that are newly gone, or duplicates. */
    List<VirtualAddress> audit() throws IOException {
        Set<AddressKey> working = new HashSet<>();
        for (InterfaceAddress each : rtnetlink.addresses()) {
            if (!each.isDuplicate()) {
                working.add(each.key());
            }
        }
        List<VirtualAddress> gone = new ArrayList<>();
        List<VirtualAddress> back = new ArrayList<>();
        List<VirtualAddress> networkDependent = new ArrayList<>();
        for (VirtualAddress address : held.all()) {
            if (lingering.contains(address)) {
                continue; // It must stay off its interface.
            }
            if (!working.contains(address.key())) {
                if (lost.add(address.key())) {
                    gone.add(address);
                }
                continue;
            }
            if (lost.remove(address.key())) {
                back.add(address);
            }
            if (dependsOnHostNetwork(address) && isLeased(address.system())) {
                networkDependent.add(address);
            }
        }
        announcements.stop(gone);
        announcements.start(kernel.now(), back);
        repair(networkDependent);
        return gone;
    }

    /**
     * After a restart of the host's network, routes are gone, and an address may have taken the subnet from the host's
     * own. The link of a virtual MAC may be down, or udev may have overwritten its {@code rp_filter}. When a link comes
     * up, the kernel restores the route to an IPv6 subnet only for an address without a lifetime.
     */
    private static boolean dependsOnHostNetwork(VirtualAddress address) {
        AddressSpec spec = address.spec();
        return address.mac().isPresent()
                || (spec.address() instanceof Inet4Address
                        ? spec.prefix() < 32 || address.hasRoutes()
                        : spec.prefix() < 128);
    }

    private void repair(List<VirtualAddress> networkDependent) {
        if (networkDependent.isEmpty()) {
            return;
        }
        try {
            addresses.add(networkDependent).values().forEach(log::warn);
        } catch (IOException e) {
            log.warn("cannot put routes back: " + e.getMessage());
        }
    }

    private AddressSpec parse(Request request) {
        return parser.parse(request.system(), request.datum(), request.configJson());
    }

    private Set<AddressKey> present() throws IOException {
        Set<AddressKey> keys = new HashSet<>();
        for (InterfaceAddress each : rtnetlink.addresses()) {
            keys.add(each.key());
        }
        return keys;
    }

    private static Set<InetAddress> addressesOf(Set<AddressKey> keys) {
        Set<InetAddress> all = new HashSet<>();
        for (AddressKey key : keys) {
            all.add(key.address());
        }
        return all;
    }

    /** Closes the sockets. Addresses that are still held stay under their kernel lease. */
    @Override
    public void close() {
        endSuspensions(Moment.FOREVER);
        finish();
        lingering.close();
        filter.close();
        announcements.close();
        connections.close();
        addresses.close();
        rtnetlink.close();
    }
}
