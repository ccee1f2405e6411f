package flip.agent.helper.watch;

import flip.agent.address.AddressSpec;
import flip.agent.helper.io.LineChannel;
import flip.agent.helper.io.Log;
import flip.agent.helper.net.AddressManager;
import flip.agent.helper.net.AnnouncementScheduler;
import flip.agent.helper.net.Announcer;
import flip.agent.helper.net.ArrivalCleaner;
import flip.agent.helper.net.VirtualAddress;
import flip.agent.kernel.AddressKey;
import flip.agent.kernel.Kernel;
import flip.agent.kernel.Rtnetlink;
import flip.agent.os.PercentEncoding;
import flip.membership.protocol.Moment;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The event loop of {@code ip_watch}, which looks after the addresses that this server holds. It tells the agent when
 * another host claims one of them or when one disappears from its interface, and announces them to the network again
 * when that is needed. While the agent hangs, it gives up an address that another server has taken over (see
 * {@link AddressYielder}). It speaks the line protocol of docs/reference/watch.md.
 *
 * <p>The watch runs on a single thread, either beside the driver in the helper process or in a process of its own. Each
 * of its parts says when it next has work to do, and the loop sleeps until the earliest of those moments, or until a
 * line from the agent, a notification from the kernel or a packet arrives. Its scheduled announcements go out only
 * while the agent has confirmed a lease, because a server that may have been replaced must not draw clients away from
 * its successor.
 *
 * <p>Throughout this package, the <em>name</em> of an address means its system and its datum, written as they are in a
 * line of the protocol.
 */
public final class Watch {
    private static final String VERSION = "1";

    /** The longest time between two checks of interfaces and addresses. */
    private static final Duration CHECK_PERIOD = Duration.ofMinutes(1);

    /** The longest time between two checks while an address has routes. */
    private static final Duration ROUTE_CHECK_PERIOD = Duration.ofMillis(2500);

    /** The time from a change to the next check. */
    private static final Duration CHECK_DELAY = Duration.ofMillis(100);

    /** A check looks at each address, and must not compete with a takeover of thousands. So many delay it by 1 ms. */
    private static final int ADDRESSES_PER_MILLISECOND = 5;

    /** The shortest time between two lines {@code addresses}. */
    private static final Duration ADDRESS_REPORT_PERIOD = Duration.ofSeconds(1);

    private static final long MAX_LEASE_MILLIS = 86_400_000;
    private static final int MAX_QUOTED_LENGTH = 80;

    private final Kernel kernel;
    private final Log log;
    private final LineChannel channel;
    private final Rtnetlink rtnetlink;
    private final NetworkCache network;
    private final Announcer announcer;
    private final AddressManager addressManager;
    private final ArrivalCleaner arrivals;
    private final AddressRemover remover;
    private final AddressYielder yielder;
    private final ConflictDetector conflicts;
    private final ExpectedAddresses expected;
    private final AnnouncementScheduler announcements;
    private final ContactPublisher publisher;
    private final ContactNotifier notifier;
    private final ContactTable contacts = new ContactTable();
    private final AddressSpec.Parser parser = new AddressSpec.Parser();
    private final Map<String, HeldAddress> held = new TreeMap<>();

    /** Names to announce at once, as soon as there is a lease. */
    private final Set<String> urgent = new TreeSet<>();

    /**
     * Names that were given up, and not watched since. An agent that wakes during the removal may run {@code alive}
     * just before the address goes, and must then be told that it is gone.
     */
    private final Set<String> yielded = new TreeSet<>();

    private Moment leaseEnd = Moment.NEVER;

    /** Whether the agent owes a {@code renew}. It answers {@code hello} with one, too. */
    private boolean awaitingLease = true;

    private Moment checkAt = Moment.FOREVER;
    private Moment addressReportAllowedAt = Moment.NEVER;
    private boolean linksChanged;

    /** Opens the sockets that {@link #run} closes. */
    public Watch(Kernel kernel, Log log, LineChannel channel) throws IOException {
        this(kernel, log, channel, new ArrivalCleaner(kernel, log), AddressRemover.likeIpDown(kernel, log));
    }

    Watch(Kernel kernel, Log log, LineChannel channel, ArrivalCleaner arrivals, AddressRemover remover)
            throws IOException {
        this.kernel = kernel;
        this.log = log;
        this.channel = channel;
        rtnetlink = new Rtnetlink(kernel);
        network = new NetworkCache(kernel, log, rtnetlink, new NetworkListener());
        announcer = new Announcer(kernel);
        addressManager = new AddressManager(kernel, log);
        this.arrivals = arrivals;
        this.remover = remover;
        yielder = new AddressYielder(channel);
        conflicts = new ConflictDetector(kernel, channel, rtnetlink, network, announcer, yielder);
        expected = new ExpectedAddresses(kernel, log, rtnetlink, network);
        announcements = AnnouncementScheduler.forRefresh(kernel, log, this::mayAnnounce);
        publisher = new ContactPublisher(kernel, log, channel, rtnetlink, contacts);
        notifier = new ContactNotifier(kernel, log, rtnetlink, network, announcer, contacts);
    }

    /** Serves the agent until the channel closes. Closes all sockets, after a failure too. */
    public void run() throws IOException {
        try (rtnetlink;
                network;
                announcer;
                addressManager;
                arrivals;
                conflicts;
                expected;
                announcements;
                publisher) {
            // Loads the code of a takeover. Nothing is sent on a loopback.
            handle("expect warm-up 127.0.0.1 {\"interface\": \"lo\"}");
            handle("unwatch warm-up 127.0.0.1");
            channel.send("hello", VERSION, announcer.prepare() ? "expect yield" : "");
            while (!channel.isClosed()) {
                step();
            }
        }
    }

    private void step() throws IOException {
        List<Integer> sockets = conflicts.descriptors();
        sockets.add(network.descriptor());
        Set<Integer> ready = channel.await(nextDue(), sockets);
        List<String> lines = channel.receive();
        if (channel.isClosed()) {
            return;
        }
        network.update(); // The cache is updated after the reading, so it is at least as new as each line.
        lines.forEach(this::handle);
        Moment now = kernel.now();
        conflicts.runDue(now, ready);
        giveUp(yielder.runDue(now));
        if (linksChanged) {
            linksChanged = false;
            channel.send("links");
        }
        if (!checkAt.isAfter(now)) {
            check(now);
        }
        expected.runDue(now);
        announceDue(kernel.now());
        publisher.runDue(now);
    }

    private Moment nextDue() {
        return Collections.min(List.of(
                checkAt,
                network.nextDue(),
                conflicts.nextDue(),
                yielder.nextDue(),
                expected.nextDue(),
                nextAnnouncement(),
                publisher.nextDue()));
    }

    private void handle(String line) {
        try {
            execute(kernel.now(), line);
        } catch (IOException | IllegalArgumentException e) {
            channel.send(
                    "refused",
                    line.substring(0, Math.min(line.length(), MAX_QUOTED_LENGTH)),
                    String.valueOf(e.getMessage()));
        }
    }

    private void execute(Moment now, String line) throws IOException {
        String[] words = line.split(" ", 4);
        switch (words[0]) {
            case "expect" -> expected.expect(now, name(words, 4), spec(words));
            case "watch" -> watch(now, name(words, 4), resolve(words));
            case "yield" -> {
                watch(now, name(words, 4), resolve(words));
                yielder.add(name(words, 4));
            }
            case "pong" -> yielder.onAnswer();
            case "ask" -> ask(now, name(words, 4), words);
            case "unwatch" -> unwatch(name(words, 3));
            case "defend" -> defend(name(words, 3));
            case "renew" -> renew(now, words);
            case "announce" -> held.values().forEach(it -> announcements.startPaced(now, it.address()));
            case "neighbours" ->
                publisher.shareNeighboursOn(
                        arguments(line).map(PercentEncoding::decode).toList());
            case "contacts" ->
                arguments(line).flatMap(it -> Contact.decode(it).stream()).forEach(it -> contacts.learn(now, it));
            case "echo" -> echo(now);
            default -> throw noSuchRequest();
        }
    }

    private static String name(String[] words, int count) {
        if (words.length != count) {
            throw noSuchRequest();
        }
        return words[1] + " " + words[2];
    }

    private AddressSpec spec(String[] words) {
        return parser.parse(PercentEncoding.decode(words[1]), PercentEncoding.decode(words[2]), words[3]);
    }

    private VirtualAddress resolve(String[] words) throws IOException {
        return VirtualAddress.resolve(rtnetlink, spec(words));
    }

    private static Stream<String> arguments(String line) {
        return Stream.of(line.split(" ")).skip(1);
    }

    private static IllegalArgumentException noSuchRequest() {
        return new IllegalArgumentException("no such request");
    }

    private void watch(Moment now, String name, VirtualAddress address) {
        expected.complete(now, name, address.index());
        unwatch(name);
        held.put(name, new HeldAddress(address, yielded.remove(name)));
        conflicts.watch(name, address);
        announcements.startAfterPause(now, address); // The takeover has its own announcements.
        notifier.start(name, address);
        publisher.add(name, address.spec());
        arrivals.clear(List.of(address.address())); // The driver does this for its addresses, but scripts do not.
        checkSoon(now);
    }

    private void ask(Moment now, String name, String[] words) {
        unwatch(name);
        try {
            conflicts.probe(now, name, resolve(words));
            checkBy(now.plus(CHECK_PERIOD));
        } catch (IOException | IllegalArgumentException e) {
            channel.send("free", name); // Nobody can be asked. `alive` says what is wrong.
        }
    }

    private void unwatch(String name) {
        expected.cancel(name);
        conflicts.remove(name);
        yielder.remove(name);
        notifier.stop(name);
        publisher.remove(name);
        urgent.remove(name);
        HeldAddress removed = held.remove(name);
        if (removed != null && !conflicts.watches(removed.address().spec())) {
            announcements.stop(List.of(removed.address()));
        }
    }

    private void defend(String name) {
        HeldAddress defended = held.get(name);
        if (defended != null && network.isUsable(defended.address().key())) {
            announcements.announceOnce(defended.address());
        }
    }

    private void renew(Moment now, String[] words) {
        if (words.length != 2 || !words[1].matches("\\d{1,9}") || Long.parseLong(words[1]) > MAX_LEASE_MILLIS) {
            throw noSuchRequest();
        }
        leaseEnd = now.plus(Duration.ofMillis(Long.parseLong(words[1])));
        awaitingLease = false;
        yielder.onRenewed(leaseEnd);
    }

    /**
     * Removes addresses, which are given by name with the MAC of their rival. After a failure, the next claim causes
     * another try.
     */
    private void giveUp(Map<String, String> rivals) {
        Map<String, VirtualAddress> leaving = new TreeMap<>();
        for (String name : rivals.keySet()) {
            VirtualAddress address = Objects.requireNonNull(held.get(name)).address();
            if (network.isPresent(address.key())) { // Otherwise a script of the user holds it in another way.
                leaving.put(name, address);
            }
        }
        if (leaving.isEmpty()) {
            return;
        }
        try {
            Map<AddressKey, String> failures = remover.remove(leaving.values());
            failures.values().forEach(log::warn);
            leaving.values().removeIf(it -> failures.containsKey(it.key()));
        } catch (IOException e) {
            log.warn("cannot remove the addresses that another host claims: " + e.getMessage());
            return;
        }
        leaving.forEach((name, address) -> {
            String mac = Objects.requireNonNull(rivals.get(name));
            unwatch(name);
            yielded.add(name);
            channel.send("yielded", name, mac);
        });
    }

    private void echo(Moment now) {
        channel.send("echo");
        if (conflicts.isDeafAnywhere()) {
            checkBy(now); // No notification says that a socket can be had again.
        }
    }

    private Moment nextAnnouncement() {
        if (awaitingLease) {
            return Moment.FOREVER;
        }
        return urgent.isEmpty() ? Moment.earlier(announcements.nextDue(), notifier.nextDue()) : Moment.NEVER;
    }

    /** Announces what is due. Without a lease that waits, and the agent is asked for one. */
    private void announceDue(Moment now) {
        if (nextAnnouncement().isAfter(now)) {
            return;
        }
        if (!leaseEnd.isAfter(now)) {
            channel.send("lease");
            awaitingLease = true;
            return;
        }
        for (String name : urgent) {
            VirtualAddress address = Objects.requireNonNull(held.get(name)).address();
            announcements.start(now, List.of(address));
            notifier.start(name, address);
        }
        urgent.clear();
        announcements.runDue(now);
        notifier.runDue(now);
    }

    /** A server that may have been replaced must not draw clients away from its successor. */
    private boolean mayAnnounce(VirtualAddress address) {
        return leaseEnd.isAfter(kernel.now()) && network.isUsable(address.key());
    }

    private void checkSoon(Moment now) {
        checkBy(now.plus(CHECK_DELAY.plusMillis(held.size() / ADDRESSES_PER_MILLISECOND)));
    }

    private void checkBy(Moment deadline) {
        checkAt = Moment.earlier(checkAt, deadline);
    }

    private void check(Moment now) {
        Map<String, Integer> indexes = conflicts.checkInterfaces();
        checkAt = held.isEmpty() && indexes.isEmpty() ? Moment.FOREVER : now.plus(CHECK_PERIOD);
        held.forEach((name, it) -> followInterface(name, it, indexes));
        if (network.isCurrent()) { // Without a list, nothing counts as gone.
            held.forEach((name, it) -> reportLoss(now, name, it));
            restoreRoutes(now);
        }
    }

    private void followInterface(String name, HeldAddress entry, Map<String, Integer> indexes) {
        VirtualAddress before = entry.address();
        int index = indexes.getOrDefault(before.spec().options().interfaceName(), before.index());
        if (index != before.index()) {
            announcements.stop(List.of(before));
            entry.moveTo(index);
            urgent.add(name);
        }
    }

    private void reportLoss(Moment now, String name, HeldAddress entry) {
        if (entry.detectLoss(now, network.isPresent(entry.address().key()))) {
            channel.send("gone", name);
        }
        checkBy(entry.goneAt());
    }

    private void restoreRoutes(Moment now) {
        List<VirtualAddress> routed = held.values().stream()
                .map(HeldAddress::address)
                .filter(it -> it.hasRoutes() && network.isPresent(it.key()))
                .toList();
        if (routed.isEmpty()) {
            return;
        }
        checkBy(now.plus(ROUTE_CHECK_PERIOD));
        try {
            addressManager.restoreRoutes(routed);
        } catch (IOException e) {
            log.warn("cannot put back routes and rules: " + e.getMessage());
        }
    }

    private final class NetworkListener implements NetworkCache.Listener {
        @Override
        public void onLinksChanged() {
            linksChanged = true;
            checkBy(kernel.now().plus(CHECK_DELAY));
        }

        @Override
        public void onAddressesChanged() {
            Moment now = kernel.now();
            if (!addressReportAllowedAt.isAfter(now)) {
                addressReportAllowedAt = now.plus(ADDRESS_REPORT_PERIOD);
                channel.send("addresses");
            }
            checkSoon(now);
        }

        @Override
        public void onAddressAssigned(AddressKey key) {
            expected.onAssigned(kernel.now(), key);
        }

        @Override
        public void onPathChanged(int index) {
            held.forEach((name, it) -> {
                if (it.address().index() == index || it.address().key().index() == index) {
                    urgent.add(name);
                }
            });
        }
    }
}
