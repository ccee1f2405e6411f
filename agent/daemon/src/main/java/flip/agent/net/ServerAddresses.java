package flip.agent.net;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSetMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import flip.agent.os.HostNameResolver;
import flip.agent.os.IpAddress;
import flip.agent.os.Threads;
import flip.membership.protocol.Header;
import flip.membership.protocol.Message;
import flip.membership.protocol.Roster;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Network addresses of each server. A server in the roster in force is reached where the roster says. Others are
 * reached at their last known address ({@link UnlistedAddresses}). Names are looked up again and again on threads of
 * their own, because a name server that hangs must not stop the node.
 */
public final class ServerAddresses implements AutoCloseable {
    /** Most warnings about other addresses of one server. Somebody may send from thousands. */
    private static final int MAX_WARNINGS = 8;

    /** Time between two look-ups. A changed address is found within that time. */
    private static final Duration LOOKUP_PERIOD = Duration.ofSeconds(30);

    /** Time until the next attempt to listen on an address that the host lacks. */
    private static final Duration BIND_RETRY_DELAY = Duration.ofSeconds(1);

    /** Most look-ups at a time. Each takes a thread. */
    private static final int MAX_CONCURRENT = 16;

    private static final ThreadFactory THREADS = Threads.factory("flip-names");

    private static final Logger log = LoggerFactory.getLogger(ServerAddresses.class);

    /** Finds the address of a name, which may take long. */
    @FunctionalInterface
    public interface Resolver {
        InetAddress lookUp(String host, boolean preferIpv4) throws UnknownHostException;
    }

    private final Resolver resolver;
    private final Optional<String> bind;
    private final ListenFallback fallback;
    private volatile boolean ipv4;
    private volatile boolean listensOnAll;
    private volatile Roster roster;

    /** Address of each host in the roster, as far as it is known. */
    private final Map<String, InetAddress> found = new ConcurrentHashMap<>();

    /** Set when the address of a server may have changed since the last packet. */
    private final AtomicBoolean hasChanged = new AtomicBoolean(true);

    private final UnlistedAddresses unlistedAddresses = new UnlistedAddresses();
    private final NetworkPaths paths = new NetworkPaths(System::nanoTime);

    /**
     * Where servers were reached before a change of their {@code ip} or {@code port}. A server listens there until it
     * has that change, so it gets a copy of each message. Only on the event loop.
     */
    private final SetMultimap<ServerId, InetSocketAddress> former = HashMultimap.create();

    /** Where a newer file has the servers. They get copies there, until they are heard where the roster says. */
    private final SetMultimap<ServerId, InetSocketAddress> inNewerFile = HashMultimap.create();

    /** View that has put the last such change in force. */
    private View movedBy = View.NONE;

    /** When to try again to listen on all own addresses; empty if none is missing. */
    private OptionalLong bindRetryNanos = OptionalLong.empty();

    /** Other addresses from which servers spoke. Only on the event loop. */
    private final SetMultimap<ServerId, InetAddress> warnedSenders = HashMultimap.create();

    /** Names that are being looked up, or wait for that. */
    private final Set<String> inFlight = ConcurrentHashMap.newKeySet();

    /** Names that had no usable address at the last look-up. */
    private final Set<String> unresolved = ConcurrentHashMap.newKeySet();

    /** Starts the look-ups. It has no thread without names, unless the agent listens on all addresses. */
    private final ScheduledExecutorService scheduler = Threads.scheduler("flip-names");

    private Future<?> next = CompletableFuture.completedFuture(null);
    private final ThreadPoolExecutor lookups = pool();

    /**
     * Starts with all servers whose address is known. The other names follow a little later.
     *
     * @param own address on which this server listens. Only addresses of the same family can be reached from it
     * @param bind the key {@code bind}
     * @param newerFile servers of the own file, if that has a higher version than the roster. They may have moved while
     *     this server was off
     * @param lastKnown addresses that names had in an earlier run. They count until a look-up succeeds
     */
    public ServerAddresses(
            Roster roster,
            InetAddress own,
            Optional<String> bind,
            Optional<Roster> newerFile,
            Map<String, InetAddress> lastKnown,
            Resolver resolver) {
        this.resolver = resolver;
        this.roster = roster;
        this.bind = bind;
        this.fallback = new ListenFallback(newerFile, System.nanoTime());
        for (Server server : newerFile.map(Roster::servers).orElse(ImmutableList.of())) {
            server.hosts().stream()
                    .flatMap(it -> ListenAddress.literal(it).or(() -> Optional.ofNullable(lastKnown.get(it))).stream())
                    .forEach(it -> inNewerFile.put(server.id(), new InetSocketAddress(it, server.port())));
        }
        this.ipv4 = own instanceof Inet4Address;
        this.listensOnAll = own.isAnyLocalAddress();
        found.putAll(Maps.filterValues(lastKnown, it -> !ipv4 || it instanceof Inet4Address));
        take(roster);
    }

    /** Looks up the address of one host, and waits for it. */
    public static InetAddress lookUp(String host, boolean preferIpv4) throws UnknownHostException {
        List<InetAddress> all = HostNameResolver.SYSTEM.lookUp(host);
        return all.stream()
                .filter(address -> address instanceof Inet4Address == preferIpv4)
                .findFirst()
                .orElse(all.get(0));
    }

    /** Takes the roster that a view has put in force. Only on the event loop. */
    public void use(Roster newRoster, View view) {
        if (!newRoster.equals(roster)) {
            for (Server server : roster.servers()) {
                if (newRoster.find(server.id()).isEmpty()) {
                    of(server.id()).stream().findFirst().ifPresent(at -> unlistedAddresses.removed(server.id(), at));
                    former.removeAll(server.id());
                } else if (isMoved(server, newRoster.find(server.id()).orElseThrow())) {
                    former.putAll(server.id(), of(server.id()));
                    movedBy = view;
                }
            }
            // A server with a new name keeps its address until the name is looked up.
            for (Server server : newRoster.servers()) {
                roster.find(server.id())
                        .flatMap(was -> resolved(was).stream().findFirst())
                        .ifPresent(address -> found.putIfAbsent(name(server), address));
            }
            roster = newRoster;
            inNewerFile.clear();
            unlistedAddresses.forget(newRoster);
            take(newRoster);
            hasChanged.set(true);
        }
    }

    private static boolean isMoved(Server was, Server now) {
        return was.port() != now.port() || !now.hosts().containsAll(was.hosts());
    }

    private void take(Roster from) {
        found.keySet()
                .retainAll(from.servers().stream()
                        .flatMap(it -> it.hosts().stream())
                        .toList());
        for (Server server : from.servers()) {
            if (isAddress(server)) {
                for (String host : server.hosts()) {
                    found.put(host, IpAddress.parse(host).orElseThrow().inetAddress());
                }
            }
        }
        if (listensOnAll || !from.servers().stream().allMatch(ServerAddresses::isAddress)) {
            scheduler.execute(this::lookUpAll);
        }
    }

    /** Notes the address from which a message came. Only on the event loop. */
    public void received(InetSocketAddress from, Message message) {
        ServerId sender = message.header().sender();
        Optional<Server> listed = roster.find(sender);
        if (listed.isPresent()) {
            if (message.body() instanceof Message.LastWill) {
                return; // A driver sends it from any address.
            }
            paths.received(sender, from.getAddress());
            fallback.heard(System.nanoTime());
            boolean isExpected = former.containsEntry(sender, from);
            // A copy of the server may have the former address by now, so that address is dropped as early as possible.
            if (former.containsKey(sender)
                    && (hasChange(message.header())
                            || (!isExpected && of(sender).contains(from)))) {
                former.removeAll(sender);
            }
            if (inNewerFile.containsKey(sender) && of(sender).contains(from)) {
                inNewerFile.removeAll(sender);
            }
            if (!isExpected
                    && !inNewerFile.containsEntry(sender, from)
                    && !resolved(listed.get()).contains(from.getAddress())
                    && IpAddress.isLiteral(name(listed.get()))) {
                warnOfOtherSender(listed.get(), from.getAddress());
            }
        } else {
            unlistedAddresses.received(from, message);
        }
    }

    private boolean hasChange(Header header) {
        return header.epoch() >= movedBy.epoch()
                && header.configVersion().version() >= movedBy.configVersion().version();
    }

    /** Warns, once for each address, when somebody else may speak as a server. */
    private void warnOfOtherSender(Server server, InetAddress from) {
        InetAddress own = IpAddress.parse(name(server)).orElseThrow().inetAddress();
        if (!own.equals(from)
                && warnedSenders.get(server.id()).size() < MAX_WARNINGS
                && warnedSenders.put(server.id(), from)) {
            log.warn(
                    "{} speaks as server {}, whose address is {}. Behind NAT that is normal. Otherwise look whether a second machine runs under this id",
                    from.getHostAddress(),
                    server.id(),
                    own.getHostAddress());
        }
    }

    /** Notes a message of this server. Only on the event loop. */
    public void sent(Message message) {
        unlistedAddresses.sent(message);
    }

    /** Finds the addresses of a server, those that are heard first. Only on the event loop. */
    public List<InetSocketAddress> of(ServerId server) {
        Optional<Server> listed = roster.find(server);
        if (listed.isEmpty()) {
            return unlistedAddresses.of(server).stream().toList();
        }
        return resolved(listed.get()).stream()
                .sorted(Comparator.comparing(address -> paths.isBehind(server, address)))
                .map(address -> new InetSocketAddress(address, listed.get().port()))
                .toList();
    }

    /** Paths on which a server is no longer heard. Only on the event loop. */
    public List<NetworkPaths.LostPath> lostPaths() {
        return paths.lost();
    }

    /** Servers whose last datagram was sealed with another key, and is not older than this. Only on the event loop. */
    public List<ServerId> withOtherKey(SealedEndpoint endpoint, Duration maxAge) {
        Set<InetSocketAddress> senders = endpoint.withOtherKey(maxAge);
        return senders.isEmpty()
                ? List.of()
                : roster.ids().stream()
                        .filter(it -> !Collections.disjoint(senders, of(it)))
                        .toList();
    }

    /** Sends to a server. Without an address, the payload is lost. Only on the event loop. */
    public void send(SealedEndpoint endpoint, ServerId self, ServerId to, byte[] payload) {
        if (bindRetryNanos.isEmpty() && endpoint.isAddressLost()) {
            retryLater();
        }
        boolean isRetryDue = bindRetryNanos.isPresent() && System.nanoTime() - bindRetryNanos.getAsLong() >= 0;
        if (hasChanged.getAndSet(false)
                || isRetryDue
                || (fallback.isDue(System.nanoTime()) && roster.find(self).isPresent())) {
            configure(endpoint, self);
        }
        List<InetSocketAddress> addresses = of(to);
        endpoint.send(addresses, payload, roster.find(to).isPresent());
        if (former.containsKey(to) || inNewerFile.containsKey(to)) {
            endpoint.send(
                    Sets.union(former.get(to), inNewerFile.get(to)).stream()
                            .filter(it -> !addresses.contains(it))
                            .toList(),
                    payload,
                    false);
        }
        unlistedAddresses.sentTo(to);
    }

    private void retryLater() {
        bindRetryNanos = OptionalLong.of(System.nanoTime() + BIND_RETRY_DELAY.toNanos());
    }

    /** Moves the port to where the roster has this server. Returns whether it is there for good. */
    private boolean listen(SealedEndpoint endpoint, Server self) {
        InetSocketAddress at = ListenAddress.select(bind, self, endpoint.address());
        Optional<InetAddress> missing = ListenAddress.literal(name(self))
                .filter(it -> bind.isEmpty() && at.getAddress().isAnyLocalAddress());
        boolean isThere = endpoint.listenAt(at, missing.orElse(at.getAddress()));
        ipv4 = endpoint.address() instanceof Inet4Address;
        listensOnAll = endpoint.address().isAnyLocalAddress();
        return isThere && missing.isEmpty();
    }

    /** Tells the endpoint the addresses of this server, and which of them reaches whom. */
    private void configure(SealedEndpoint endpoint, ServerId self) {
        Optional<Server> listed = roster.find(self);
        Optional<Server> place = listed.map(it -> fallback.select(it, System.nanoTime()));
        boolean isComplete = place.isEmpty() || listen(endpoint, place.get());
        List<InetAddress> own = listed.map(this::resolved).orElse(List.of());
        Set<InetSocketAddress> servers = new HashSet<>();
        Map<InetSocketAddress, InetAddress> sources = new HashMap<>();
        ImmutableSetMultimap.Builder<ServerId, InetAddress> expected = ImmutableSetMultimap.builder();
        for (Server server : roster.servers()) {
            List<InetAddress> theirs = resolved(server);
            theirs.forEach(to -> servers.add(new InetSocketAddress(to, server.port())));
            if (!own.isEmpty() && !theirs.isEmpty()) {
                theirs.forEach(to ->
                        sources.put(new InetSocketAddress(to, server.port()), NetworkPaths.source(own, theirs, to)));
                own.forEach(to -> expected.put(server.id(), NetworkPaths.source(theirs, own, to)));
            }
        }
        paths.expect(expected.build());
        if (!own.isEmpty()) {
            boolean isMultihomed = own.size() > 1;
            // Behind NAT, the host never gets its only address.
            isComplete &= endpoint.useAddresses(
                            (listensOnAll || isMultihomed) && place.equals(listed) ? own : List.of(), sources)
                    || !isMultihomed;
        }
        isComplete &= endpoint.listenOnTcp();
        bindRetryNanos = OptionalLong.empty();
        if (!isComplete) {
            retryLater();
        }
        endpoint.keepOnly(servers);
    }

    private List<InetAddress> resolved(Server server) {
        return server.hosts().stream()
                .flatMap(host -> Stream.ofNullable(found.get(host)))
                .toList();
    }

    /** The host that may need a look-up. A server with several has only addresses. */
    private static String name(Server server) {
        return server.hosts().get(0);
    }

    @Override
    public void close() {
        scheduler.shutdownNow();
        lookups.shutdownNow();
    }

    /** Looks up each name by itself, so that one that hangs does not hold up the others. */
    private void lookUpAll() {
        next.cancel(false);
        next = scheduler.schedule(this::lookUpAll, LOOKUP_PERIOD.toMillis(), TimeUnit.MILLISECONDS);
        hasChanged.set(true); // The host may have got the address of this server meanwhile.
        for (Server server : roster.servers()) {
            if (!isAddress(server) && inFlight.add(name(server))) {
                begin(server);
            }
        }
    }

    private void begin(Server server) {
        try {
            lookups.execute(() -> lookUp(server));
        } catch (OutOfMemoryError | RejectedExecutionException e) {
            // The host is out of threads, or the agent is ending. The next period tries again.
            inFlight.remove(name(server));
        }
    }

    private void lookUp(Server server) {
        try {
            InetAddress address = resolver.lookUp(name(server), ipv4);
            if (!ipv4 || address instanceof Inet4Address) {
                found.put(name(server), address);
                hasChanged.set(true);
                unresolved.remove(name(server));
            } else if (unresolved.add(name(server))) {
                // The name server may have told another version of IP when this agent started.
                log.warn(
                        "the name {} of server {} has only an IPv6 address, but this agent listens"
                                + " on IPv4: restart it, or set `bind`",
                        name(server),
                        server.id());
            }
        } catch (UnknownHostException e) {
            if (unresolved.add(name(server))) {
                log.warn(
                        "the name {} of server {} has no address{}: correct its `ip`, or the entry in the name server",
                        name(server),
                        server.id(),
                        found.containsKey(name(server)) ? ", so its last one is used" : "");
            }
        } finally {
            inFlight.remove(name(server));
        }
    }

    private static boolean isAddress(Server server) {
        // An address with a zone is looked up like a name: its interface may come and go.
        return IpAddress.parse(name(server)).filter(it -> it.zone().isEmpty()).isPresent();
    }

    private static ThreadPoolExecutor pool() {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                MAX_CONCURRENT, MAX_CONCURRENT, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), THREADS);
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }
}
