package flip.lab.sim;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedSet;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.SystemSpec;
import flip.systems.event.Event;
import flip.systems.health.LinkProbe;
import flip.systems.health.RouterQuery;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The switch of the clients' network, where the heartbeats have another one. It carries the link probes of the servers
 * that are attached to it, and their queries to its router.
 */
final class SimSwitch {
    /** What the port of a server forwards. It always keeps its carrier. */
    enum Port {
        WORKING,
        DEAD,
        ONLY_SENDS,
        ONLY_RECEIVES;

        boolean sends() {
            return this == WORKING || this == ONLY_SENDS;
        }

        boolean receives() {
            return this == WORKING || this == ONLY_RECEIVES;
        }
    }

    private static final String INTERFACE = "eth0";
    private static final String ROUTER = "10.0.0.254";

    /** Most time by which a round or an answer is late. */
    private static final long JITTER_NANOS = 10_000_000;

    private final Cluster cluster;
    private final Simulation simulation;
    private final RandomGenerator random;
    private final Set<ServerId> attached = new TreeSet<>();
    private final Map<ServerId, Port> ports = new TreeMap<>();
    private boolean hasRouter;
    private boolean passesProbes = true;

    SimSwitch(Cluster cluster, Simulation simulation) {
        this.cluster = cluster;
        this.simulation = simulation;
        random = simulation.random("switch");
    }

    /** Connects a server, whose agent sends link probes from now on. */
    void attach(ServerId server) {
        attached.add(server);
        probe(server);
    }

    void setPort(ServerId server, Port port) {
        ports.put(server, port);
    }

    /** Switches the router on or off. At first there is none. */
    void hasRouter(boolean it) {
        hasRouter = it;
    }

    /** Sets whether multicast passes. ARP always does. */
    void passesProbes(boolean it) {
        passesProbes = it;
    }

    private Port port(ServerId server) {
        return ports.getOrDefault(server, Port.WORKING);
    }

    private boolean isProbing(ServerId server) {
        return cluster.host(server).isRunning() && !cluster.host(server).isPaused();
    }

    private void probe(ServerId server) {
        if (isProbing(server)) {
            endRound(server);
        }
        simulation.after(LinkProbe.PERIOD.toNanos() + random.nextLong(JITTER_NANOS), () -> probe(server));
    }

    /** Tells an agent whose probes have arrived. A real agent also does that right at its start. */
    void endRound(ServerId server) {
        ImmutableSortedSet<ServerId> heard = attached.stream()
                .filter(it -> !it.equals(server) && isProbing(it))
                .filter(it -> passesProbes && port(it).sends() && port(server).receives())
                .collect(ImmutableSortedSet.toImmutableSortedSet(ServerId::compareTo));
        ImmutableSortedSet<String> systems = ImmutableSortedSet.copyOf(
                cluster.simConfig().systems().stream().map(SystemSpec::name).toList());
        cluster.host(server)
                .deliver(new Event.LinksProbed(
                        ImmutableList.of(new LinkProbe(INTERFACE, 1, systems, true, heard, true))));
    }

    void askRouter(ServerId server, RouterQuery query) {
        Consumer<Event> process = cluster.host(server).toThisProcess();
        Optional<String> answer = Optional.of(ROUTER).filter(it -> hasRouter && port(server) == Port.WORKING);
        simulation.after(
                random.nextLong(JITTER_NANOS) + (answer.isPresent() ? 1 : RouterQuery.TIMEOUT.toNanos()),
                () -> process.accept(new Event.RouterQueried(query.interfaceName(), answer)));
    }
}
