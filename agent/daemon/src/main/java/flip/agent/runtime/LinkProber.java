package flip.agent.runtime;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedSet;
import flip.agent.config.value.Settings;
import flip.agent.host.ProbedInterface;
import flip.agent.host.Routers;
import flip.agent.net.LinkSocket;
import flip.agent.net.SealedEndpoint;
import flip.agent.os.Threads;
import flip.membership.protocol.Roster;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import flip.systems.event.Event;
import flip.systems.health.LinkProbe;
import flip.systems.health.RouterQuery;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends link probes on the interfaces of addresses, and tells the node whose probes arrive. It also asks the routers of
 * those interfaces when the node wants that.
 *
 * <p>Rounds run on the event loop, which has the keys. Sockets are opened and closed elsewhere: joining or leaving a
 * group may wait for seconds while the kernel changes an interface.
 */
final class LinkProber implements NodeAdapter, AutoCloseable {
    /** Datagrams that are opened in a round beyond one for each server. Bounds a flood. */
    private static final int MAX_EXTRA_DATAGRAMS = 64;

    /** A busy socket is read so often in a round. The usual buffer of the kernel then has room for 900 servers. */
    private static final int DRAINS_PER_ROUND = 5;

    private static final Logger log = LoggerFactory.getLogger(LinkProber.class);

    private record Binding(int interfaceIndex, InetAddress source, int port) {}

    private record Target(ProbedInterface link, List<LinkSocket> sockets) {}

    private final ServerId self;
    private final NodeInput node;
    private final SealedEndpoint endpoint;
    private final EventLoop loop;

    /** Interfaces whose router is being asked. */
    private final Set<String> querying = ConcurrentHashMap.newKeySet();

    // Guarded by this object.
    private Map<Binding, LinkSocket> sockets = new HashMap<>();
    private Set<Binding> failed = new HashSet<>();
    private boolean closed;

    // Only on the event loop.
    private List<Target> targets = List.of();
    private Roster roster;
    private Set<String> sentOn = Set.of();
    private boolean scheduled;

    LinkProber(Settings settings, NodeInput node, SealedEndpoint endpoint, EventLoop loop) {
        this.self = settings.self();
        this.roster = settings.clusterSpec().configuration().roster();
        this.node = node;
        this.endpoint = endpoint;
        this.loop = loop;
    }

    /** Takes the interfaces for the first round, before {@link #start}. May block. */
    synchronized void open(List<ProbedInterface> links) {
        targets = bind(links);
    }

    /** Probes on these interfaces from now on. May block, so not on the event loop. */
    synchronized void update(List<ProbedInterface> links) {
        if (!closed) {
            List<Target> next = bind(links);
            node.execute(() -> {
                targets = next;
                resume();
            });
        }
    }

    @Override
    public void start() {
        resume();
    }

    @Override
    public void use(ClusterSpec inForce) {
        roster = inForce.configuration().roster();
    }

    private void resume() {
        if (!scheduled && !targets.isEmpty()) {
            round();
        }
    }

    private List<Target> bind(List<ProbedInterface> links) {
        Map<Binding, LinkSocket> unused = sockets;
        Set<Binding> failedBefore = failed;
        sockets = new HashMap<>();
        failed = new HashSet<>();
        List<Target> bound = new ArrayList<>();
        for (ProbedInterface link : links) {
            List<LinkSocket> ofLink = new ArrayList<>();
            for (InetAddress source : link.sources()) {
                Binding binding = new Binding(link.device().getIndex(), source, link.port());
                try {
                    LinkSocket kept = unused.remove(binding);
                    LinkSocket socket = kept != null ? kept : new LinkSocket(link.device(), source, link.port());
                    sockets.put(binding, socket);
                    ofLink.add(socket);
                } catch (IOException e) {
                    failed.add(binding);
                    if (!failedBefore.contains(binding)) {
                        log.warn(
                                "cannot send link probes from {} on interface {}: {}",
                                source.getHostAddress(),
                                link.device().getName(),
                                e.getMessage());
                    }
                }
            }
            if (!ofLink.isEmpty()) {
                bound.add(new Target(link, ofLink));
            }
        }
        unused.values().forEach(LinkProber::closeSocket);
        return bound;
    }

    private void round() {
        // The step comes first: it renews the salt if this machine was copied.
        boolean running = node.dispatch(
                new Event.LinksProbed(targets.stream().map(this::receive).collect(ImmutableList.toImmutableList())));
        scheduled = running && !targets.isEmpty();
        if (scheduled) {
            sentOn = new HashSet<>();
            targets.forEach(this::send);
            Future<?> _ =
                    loop.schedule(() -> node.execute(this::round), LinkProbe.PERIOD.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private LinkProbe receive(Target target) {
        ProbedInterface link = target.link();
        String name = link.device().getName();
        List<Server> servers = List.copyOf(roster.servers());
        Set<String> payloads = new HashSet<>();
        boolean complete = true;
        for (LinkSocket socket : target.sockets()) {
            complete &= drain(socket);
            LinkSocket.Batch batch = socket.takeBatch();
            complete &= batch.complete();
            for (byte[] datagram : batch.datagrams()) {
                endpoint.openDatagram(datagram).ifPresent(it -> payloads.add(new String(it, StandardCharsets.UTF_8)));
            }
            for (int i = 1; batch.busy() && i < DRAINS_PER_ROUND; i++) {
                Future<?> _ = loop.schedule(
                        () -> node.execute(() -> drain(socket)),
                        i * LinkProbe.PERIOD.toNanos() / DRAINS_PER_ROUND,
                        TimeUnit.NANOSECONDS);
            }
        }
        List<ServerId> heard = servers.stream()
                .map(Server::id)
                .filter(it -> !it.equals(self) && payloads.contains(payload(it)))
                .toList();
        return new LinkProbe(
                name,
                link.segment(),
                link.systems(),
                sentOn.contains(name),
                ImmutableSortedSet.copyOf(heard),
                complete);
    }

    /** Returns whether the socket could be read. */
    private boolean drain(LinkSocket socket) {
        try {
            socket.drain(roster.servers().size() + MAX_EXTRA_DATAGRAMS, endpoint::mayOpen);
            return true;
        } catch (IOException e) {
            log.debug("link probes are not read: {}", e.toString());
            return false;
        }
    }

    private void send(Target target) {
        String name = target.link().device().getName();
        byte[] datagram = endpoint.sealedDatagram(payload(self).getBytes(StandardCharsets.UTF_8));
        for (LinkSocket socket : target.sockets()) {
            try {
                socket.send(datagram);
                sentOn.add(name);
            } catch (IOException e) {
                log.debug("a link probe on {} is not sent: {}", name, e.toString());
            }
        }
    }

    /** Starts a query, unless the last one on that interface is still running. Only on the event loop. */
    void askRouter(RouterQuery query) {
        for (Target target : targets) {
            if (target.link().device().getName().equals(query.interfaceName()) && querying.add(query.interfaceName())) {
                try {
                    Threads.POOL.execute(() -> runQuery(target.link(), query));
                } catch (OutOfMemoryError e) {
                    querying.remove(query.interfaceName()); // This host cannot start a thread now. The node asks again.
                }
            }
        }
    }

    private void runQuery(ProbedInterface link, RouterQuery query) {
        try {
            node.submit(new Event.RouterQueried(query.interfaceName(), Routers.ask(link, query)));
        } catch (IOException e) {
            log.debug("cannot ask the router on {}: {}", query.interfaceName(), e.toString());
        } finally {
            querying.remove(query.interfaceName());
        }
    }

    static String payload(ServerId sender) {
        return "link probe of " + sender.value();
    }

    @Override
    public synchronized void close() {
        closed = true;
        sockets.values().forEach(LinkProber::closeSocket);
    }

    private static void closeSocket(LinkSocket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            log.debug("a socket was not closed: {}", e.toString());
        }
    }
}
