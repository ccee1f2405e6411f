package flip.lab.sim;

import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedMap;
import flip.lab.check.Checks;
import flip.lab.check.GroundTruth;
import flip.lab.check.Hold;
import flip.lab.check.Holds;
import flip.lab.check.LeaseEnd;
import flip.lab.check.Violation;
import flip.membership.protocol.ConfigVersion;
import flip.membership.protocol.Fence;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.membership.witness.WitnessRequest;
import flip.systems.NodeExit;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.ClusterSpecReader;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.SystemSpec;
import flip.systems.event.Event;
import flip.systems.health.RouterQuery;
import flip.systems.reconciler.DriverLease;
import flip.systems.status.NodeStatus;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** All servers of one run, and the network between them. Scenarios act on this class. */
final class Cluster implements GroundTruth, SimEnvironment {
    /** Time until a process that begins anew is there again. */
    private static final long RESTART_NANOS = 100_000_000;

    private final Simulation simulation;
    private final CoreFactory maker;
    private final SimConfigCodec reader = new SimConfigCodec();
    private final Holds holds = new Holds();
    private final Checks checks = new Checks(this);
    private final Network network;
    private final SharedSegment segment;
    private final SimWitness witness;
    private final SimSwitch clientSwitch;
    private final ImmutableSortedMap<ServerId, SimHost> hosts;
    private final TreeMap<String, SystemSpec> systems = new TreeMap<>();

    private final SimConfigProposer proposer;
    private SimConfig simConfig;
    private Duration guard;
    private final Duration firstGuard;
    private Duration shortestGrant;
    private Duration longestBinding;
    private final Set<ServerId> off = new TreeSet<>();
    private final Set<ServerId> startedByHand = new TreeSet<>();
    private boolean servesLeavers = true;

    Cluster(Simulation simulation, CoreFactory maker, SimConfig simConfig) {
        this.simulation = simulation;
        this.maker = maker;
        this.simConfig = simConfig;
        proposer = new SimConfigProposer(simulation, reader, checks);
        guard = simConfig.timing().guard();
        firstGuard = guard;
        shortestGrant = simConfig.timing().longestBinding();
        longestBinding = shortestGrant;
        simConfig.systems().forEach(system -> systems.put(system.name(), system));
        String text = SimConfigCodec.write(simConfig);
        ScriptBehavior scriptBehavior = ScriptBehavior.good(guard.toNanos());
        ImmutableSortedMap.Builder<ServerId, SimHost> made = ImmutableSortedMap.naturalOrder();
        for (Server server : simConfig.servers()) {
            SimHost host = new SimHost(server.id(), simulation, this, checks, holds, scriptBehavior, text);
            host.disk().latency(Math.min(2_000_000, guard.toNanos() / 20));
            host.lateness(Math.min(1_000_000, guard.toNanos() / 500));
            made.put(server.id(), host);
        }
        hosts = made.buildOrThrow();
        network = new Network(simulation, hosts.keySet().asList(), this::arrived);
        segment = new SharedSegment(simulation, this, checks);
        witness = new SimWitness(this, simulation);
        clientSwitch = new SimSwitch(this, simulation);
    }

    private void arrived(ServerId to, Message message) {
        SimHost host = host(to);
        if (simulation.trace().isDetailed()) {
            simulation
                    .trace()
                    .detail(
                            simulation.nowNanos(),
                            to,
                            () -> "<- " + message.header().sender() + " " + message.body());
        }
        host.deliver(new Event.Received(message));
    }

    SimHost host(ServerId id) {
        SimHost found = hosts.get(id);
        if (found == null) {
            throw new IllegalArgumentException("no such server: " + id);
        }
        return found;
    }

    SimHost host(String id) {
        return host(new ServerId(id));
    }

    ImmutableList<SimHost> hosts() {
        return hosts.values().asList();
    }

    Network network() {
        return network;
    }

    SharedSegment segment() {
        return segment;
    }

    SimWitness witness() {
        return witness;
    }

    SimSwitch clientSwitch() {
        return clientSwitch;
    }

    Checks checks() {
        return checks;
    }

    Simulation simulation() {
        return simulation;
    }

    /** Configuration with the highest version that was ever offered. */
    SimConfig simConfig() {
        return simConfig;
    }

    /** Longest sum of {@code ping_timeout} and {@code guard} of all configurations. */
    Duration longestBinding() {
        return longestBinding;
    }

    /** Longest time of a script that works. */
    Duration scriptTime() {
        return Duration.ofNanos(ScriptBehavior.good(firstGuard.toNanos()).aliveNanos());
    }

    /** Sets whether a process that left, or must begin anew, is started again soon. */
    void servesLeavers(boolean now) {
        servesLeavers = now;
    }

    /** Sets that for one server. */
    void restartsByItself(ServerId server, boolean now) {
        if (now) {
            startedByHand.remove(server);
        } else {
            startedByHand.add(server);
        }
    }

    /** An operator writes another configuration, and has it read on that host. */
    void offer(SimHost host, SimConfig changed) {
        note(host, changed);
        proposer.apply(host, SimConfigCodec.write(changed));
    }

    /** The same, or the operator gives a command there, and leaves the file as it is. */
    void offerEitherWay(SimHost host, SimConfig changed) {
        if (simulation.random("way").nextBoolean()) {
            offer(host, changed);
        } else {
            note(host, changed);
            proposer.command(host, SimConfigCodec.write(changed));
        }
    }

    private void note(SimHost host, SimConfig changed) {
        simulation.trace().log(simulation.nowNanos(), host.id(), () -> "is offered " + changed);
        simConfig = changed;
        Duration span = changed.timing().longestBinding();
        guard = guard.compareTo(changed.timing().guard()) < 0
                ? guard
                : changed.timing().guard();
        shortestGrant = shortestGrant.compareTo(span) < 0 ? shortestGrant : span;
        longestBinding = longestBinding.compareTo(span) > 0 ? longestBinding : span;
        changed.systems().forEach(system -> systems.put(system.name(), system));
    }

    SimConfigProposer proposer() {
        return proposer;
    }

    /** First host of that layout whose process runs. */
    Optional<SimHost> anyOf(SimConfig some) {
        return hosts().stream()
                .filter(host -> host.isRunning() && some.has(host.id()))
                .findFirst();
    }

    /** Runs the simulation for that time. */
    void run(Duration length) {
        simulation.runUntil(simulation.nowNanos() + length.toNanos());
    }

    /** Cuts or mends one direction between two servers. */
    void cut(ServerId from, ServerId to, boolean cut) {
        if (!from.equals(to)) {
            if (cut) {
                network.cut(from, to);
            } else {
                network.mend(from, to);
            }
        }
    }

    /** Cuts or mends both directions between two sets of servers. */
    void part(Collection<ServerId> some, Collection<ServerId> others, boolean cut) {
        for (ServerId one : some) {
            for (ServerId other : others) {
                cut(one, other, cut);
                cut(other, one, cut);
            }
        }
    }

    // Surroundings of a host.

    @Override
    public ClusterSpecReader reader() {
        return reader;
    }

    @Override
    public Core process(SimHost host, ClusterSpecReader reading, Moment now, RandomGenerator random) {
        proposer.started(host);
        return maker.create(
                host.id(),
                reading.read(reader.first(host.file()).configuration().text()),
                reading,
                host.disk().persistentState(),
                random,
                now);
    }

    @Override
    public void revised(SimHost host) {
        proposer.revised(host);
    }

    @Override
    public void send(ServerId from, ServerId to, Message message) {
        network.send(from, to, message);
    }

    @Override
    public void askWitness(ServerId server, WitnessRequest request) {
        Consumer<Event> process = host(server).toThisProcess();
        witness.ask(server, request, answer -> process.accept(new Event.WitnessAnswered(answer)));
    }

    @Override
    public void askRouter(ServerId server, RouterQuery query) {
        clientSwitch.askRouter(server, query);
    }

    /** Nobody answers, as for a datum that is no address, so the invariants must hold without the help of the probe. */
    @Override
    public void probeAddress(ServerId server, DatumName datum) {
        Consumer<Event> process = host(server).toThisProcess();
        simulation.after(
                RouterQuery.TIMEOUT.toNanos(),
                () -> process.accept(new Event.AddressProbed(datum.system(), datum.datum(), Optional.empty())));
    }

    @Override
    public void announce(ServerId where, DatumName datum) {
        segment.announce(where, datum);
    }

    @Override
    public DriverLease leaseOf(String system, Moment now, Moment quorumLease) {
        return DriverLease.of(
                system(system).map(SystemSpec::policy).orElse(SystemSpec.NoQuorumPolicy.FREEZE),
                simConfig.timing(),
                quorumLease,
                now);
    }

    @Override
    public void ended(SimHost host, NodeExit nodeExit) {
        if (nodeExit instanceof NodeExit.Halted halted) {
            throw new Violation("core", host.id() + " halts: " + halted.reason());
        }
        for (Hold hold : holds.byServer(host.id())) {
            throw new Violation("I10", host.id() + " has ended, and still holds " + hold);
        }
        if (nodeExit instanceof NodeExit.StartAnew anew) {
            host.loseDisk();
            host.disk().put(anew.with());
        }
        if (servesLeavers && !startedByHand.contains(host.id())) {
            simulation.after(
                    RESTART_NANOS + simulation.random("restart").nextLong(RESTART_NANOS), () -> startUnlessOff(host));
        }
    }

    @Override
    public void fenced(Fence fence) {
        SimHost target = host(fence.server());
        if (target.isRunning() && servesLeavers) {
            simulation.after(RESTART_NANOS, () -> startUnlessOff(target));
        }
        target.crash();
        checks.fenced(fence);
    }

    /** Starts the process of a host, unless that is turned off. */
    void startUnlessOff(SimHost host) {
        if (!off.contains(host.id())) {
            host.start();
        }
    }

    /** Turns a host off. Nothing starts it before it is turned on again. */
    void turnOff(ServerId server) {
        off.add(server);
        host(server).crash();
    }

    boolean isOff(ServerId server) {
        return off.contains(server);
    }

    void turnOn(ServerId server) {
        off.remove(server);
        host(server).start();
    }

    // The truth.

    @Override
    public Duration elapsed() {
        return Duration.ofNanos(simulation.nowNanos());
    }

    @Override
    public List<ServerId> servers() {
        return hosts.keySet().asList();
    }

    @Override
    public Optional<NodeStatus> status(ServerId server) {
        return host(server).status();
    }

    @Override
    public long identity(ServerId server) {
        return host(server).identity();
    }

    @Override
    public long incarnation(ServerId server) {
        return host(server).incarnation();
    }

    @Override
    public boolean hasSlept(ServerId server) {
        return host(server).hasSlept();
    }

    @Override
    public boolean isShutDown(ServerId server) {
        return host(server).isShutDown();
    }

    @Override
    public LeaseEnd leaseEnd(ServerId server) {
        return host(server).leaseEnd();
    }

    @Override
    public Duration guard() {
        return guard;
    }

    @Override
    public Duration ownGuard(String system) {
        return system(system).map(SystemSpec::ownGuard).orElse(Duration.ZERO);
    }

    /** The longest guard that any system has of its own. */
    Duration longestOwnGuard() {
        return systems.values().stream().map(SystemSpec::ownGuard).reduce(Duration.ZERO, Comparators::max);
    }

    @Override
    public Duration shortestGrant() {
        return shortestGrant;
    }

    @Override
    public Holds holds() {
        return holds;
    }

    @Override
    public Optional<SystemSpec> system(String name) {
        return Optional.ofNullable(systems.get(name));
    }

    @Override
    public ClusterSpec document(ConfigVersion version) {
        return reader.find(version);
    }

    @Override
    public boolean hasFailed(ServerId server, String system) {
        return host(server).scripts().hasFailed(system);
    }
}
