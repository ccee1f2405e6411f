package flip.lab.sim;

import com.google.common.collect.ImmutableSet;
import flip.lab.check.Hold;
import flip.lab.check.Violation;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.Datum;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.SystemSpec;
import flip.systems.election.ElectionLimits;
import flip.systems.election.Packet;
import flip.systems.election.PacketCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Elections of one cluster: an elector beside each node, their packets, and the programs. They have their own random
 * numbers, and add nothing to the hash of the trace. So a seed has the same hash with and without elections, unless
 * these ask something of a node (E4).
 */
final class SimElections implements SimHost.Listener {
    /** Grants in one epoch, as in production. No run comes near that number. */
    static final long MAX_GRANTS = ElectionLimits.TOKENS_PER_EPOCH - 1;

    private static final long MAX_USUAL_DELAY_NANOS = 200_000;

    /** A ping and its permit pass four pipes, and must not take as long as a permit lasts. */
    private static final long MAX_SLOW_DELAY_NANOS = 80_000_000;

    /** A coordinator that still needs a view asks again within this time. */
    private static final Duration VIEW_REQUEST_INTERVAL = Duration.ofSeconds(6);

    /** Packet that was sent, and that an attacker may replay. */
    record Datagram(ServerId to, Packet packet) {}

    private final Cluster cluster;
    private final Simulation simulation;
    private final RandomGenerator random;
    private final long maxGrantsPerEpoch;
    private final Map<ServerId, SimElector> electors = new TreeMap<>();
    private final List<SimProgram> programs = new ArrayList<>();
    private final List<Datagram> sent = new ArrayList<>();
    private final Map<ServerId, Duration> requestsViewsUntil = new TreeMap<>();

    /** The newest token of each path beside which an older one was resumed. */
    private final Map<String, Long> staleResumes = new TreeMap<>();

    /** Moment of the last fault of a candidate of each path. */
    private final Map<String, Long> disturbedAt = new TreeMap<>();

    private boolean hasEarlyStart;
    private boolean hasForgottenPermits;
    private BooleanSupplier mayForgetPermits = () -> true;
    private Predicate<Packet> dropped = packet -> false;
    private double slowShare;

    SimElections(Cluster cluster, long maxGrantsPerEpoch) {
        this.cluster = cluster;
        this.maxGrantsPerEpoch = maxGrantsPerEpoch;
        simulation = cluster.simulation();
        random = simulation.random("elections");
        cluster.hosts().forEach(host -> host.listen(this));
    }

    /** Starts a program on that host. It starts again after each crash of the host. */
    SimProgram startProgram(SimHost host) {
        SimProgram program = new SimProgram(host.id() + "." + (programs.size() + 1), host, this, cluster);
        programs.add(program);
        return program;
    }

    /** The candidates of all programs. */
    List<SimProgram.Entry> candidates() {
        return programs.stream()
                .filter(it -> !it.hasExited())
                .flatMap(it -> it.entries().stream())
                .filter(SimProgram.Entry::isCandidate)
                .toList();
    }

    void disturb(String path) {
        disturbedAt.put(path, simulation.nowNanos());
    }

    long disturbedAtNanos(String path) {
        return disturbedAt.getOrDefault(path, Disturbances.NEVER);
    }

    /** Elector of that host; empty while no agent runs. */
    Optional<SimElector> elector(SimHost host) {
        return Optional.ofNullable(electors.get(host.id()));
    }

    @Override
    public void stepped(SimHost host) {
        electors.computeIfAbsent(host.id(), id -> new SimElector(this, host, simulation, maxGrantsPerEpoch))
                .nodeStepped();
    }

    @Override
    public void stopped(SimHost host) {
        elector(host).ifPresent(SimElector::end);
        electors.remove(host.id());
    }

    @Override
    public void crashed(SimHost host) {
        programs.stream().filter(it -> it.host().equals(host)).forEach(SimProgram::restart);
    }

    /** Proposes a document without the former bound, as the agent does. */
    void forgetFormerPermits(SimHost host, View checked) {
        if (mayForgetPermits.getAsBoolean()) {
            hasForgottenPermits = true;
            cluster.proposer().forgetFormerPermits(host, checked);
        }
    }

    /** Puts that proposal off while the condition is false. The coordinator asks again. */
    void forgetPermitsOnlyIf(BooleanSupplier condition) {
        mayForgetPermits = condition;
    }

    boolean hasForgottenPermits() {
        return hasForgottenPermits;
    }

    /** Notes that a leader has brought its server up before that was mature. */
    void noteEarlyStart() {
        hasEarlyStart = true;
    }

    boolean hasEarlyStart() {
        return hasEarlyStart;
    }

    /** Notes that a program tries to resume that token. */
    void resumes(String path, long token) {
        if (token < cluster.checks().oneLeader().latestToken(path)) {
            staleResumes.put(path, cluster.checks().oneLeader().latestToken(path));
        }
    }

    /**
     * Returns whether a former leader has tried to resume beside this one. Without a table, the first to ask gets the
     * lock, and so the true leader may lose it.
     */
    boolean hadStaleResume(String path, long token) {
        return staleResumes.getOrDefault(path, 0L) >= token;
    }

    Pipe pipe(BooleanSupplier isReaderPaused) {
        return new Pipe(simulation, this::drawDelayNanos, isReaderPaused);
    }

    private long drawDelayNanos() {
        return random.nextLong(random.nextDouble() < slowShare ? MAX_SLOW_DELAY_NANOS : MAX_USUAL_DELAY_NANOS);
    }

    /** Sets the share of slow passages through pipes. */
    void slowShare(double share) {
        slowShare = share;
    }

    /** Sends a packet over the network of the nodes, with all its faults. */
    void send(ServerId from, ServerId to, Packet packet) {
        Datagram datagram = new Datagram(to, MessageDecoder.packet(PacketCodec.encode(packet)));
        sent.add(datagram);
        if (!dropped.test(packet)) {
            cluster.network().transmit(from, to, random, () -> deliver(datagram));
        }
    }

    void deliver(Datagram datagram) {
        simulation.trace().detail(simulation.nowNanos(), datagram.to(), () -> "<- " + datagram.packet());
        elector(cluster.host(datagram.to())).ifPresent(it -> it.receive(datagram.packet()));
    }

    /** Loses these packets from now on, in a scenario made by hand. */
    void drop(Predicate<Packet> packets) {
        dropped = packets;
    }

    /** All datagrams so far, also the lost ones. */
    List<Datagram> sent() {
        return Collections.unmodifiableList(sent);
    }

    /** Proposes an unchanged document, as the agent does. */
    void requestView(SimHost host) {
        if (maxGrantsPerEpoch == MAX_GRANTS) {
            throw new Violation("E4", host.id() + " asks for a view, and has enough tokens");
        }
        requestsViewsUntil.put(host.id(), cluster.elapsed().plus(VIEW_REQUEST_INTERVAL));
        cluster.proposer().proposeUnchanged(host);
    }

    /** First thing that is still wrong among these servers, which have converged; empty when all is well. */
    Optional<String> missing(Collection<ServerId> connected) {
        return missing(connected, entries -> true);
    }

    private Optional<String> missing(Collection<ServerId> connected, Predicate<List<SimProgram.Entry>> paths) {
        for (ServerId server : connected) {
            if (cluster.elapsed().compareTo(requestsViewsUntil.getOrDefault(server, Duration.ZERO)) < 0) {
                return Optional.of(server + " still asks for views");
            }
        }
        Map<String, List<SimProgram.Entry>> byPath = new TreeMap<>();
        programs.stream()
                .filter(it -> !it.isPaused() && connected.contains(it.host().id()) && isUp(it.host()))
                .flatMap(it -> it.entries().stream())
                .forEach(it -> byPath.computeIfAbsent(it.path(), path -> new ArrayList<>())
                        .add(it));
        return byPath.values().stream()
                .filter(paths)
                .flatMap(it -> missingAmong(it).stream())
                .findFirst()
                .or(() -> misplacedFollower(byPath));
    }

    private Optional<String> misplacedFollower(Map<String, List<SimProgram.Entry>> byPath) {
        View view = cluster.checks().chosenViews().highest().orElseThrow();
        return cluster.document(view.configVersion()).systems().values().stream()
                .filter(SystemSpec::isFollower)
                .flatMap(
                        it -> misplaced(
                                it,
                                byPath.getOrDefault(
                                        it.supervision().ownership().follow().orElseThrow(), List.of()))
                                .stream())
                .findFirst();
    }

    /** The data belong on the leader's server, or nowhere if that must not have them. */
    private Optional<String> misplaced(SystemSpec spec, List<SimProgram.Entry> entries) {
        for (DataGroup group : spec.groups()) {
            List<ServerId> wanted = entries.stream()
                    .filter(SimProgram.Entry::isSelected)
                    .map(it -> it.program().host().id())
                    .filter(it -> spec.servers().contains(it)
                            && group.blockingOrder(it).isEmpty())
                    .toList();
            for (Datum datum : group.data()) {
                DatumName name = new DatumName(spec.name(), datum.id());
                List<ServerId> holders = cluster.holds().of(name).stream()
                        .map(Hold::server)
                        .distinct()
                        .toList();
                if (!holders.equals(wanted)) {
                    return Optional.of(name + " is held by " + holders + ", and should follow to " + wanted);
                }
            }
        }
        return Optional.empty();
    }

    private static Optional<String> missingAmong(List<SimProgram.Entry> entries) {
        Optional<SimProgram.Entry> leader =
                entries.stream().filter(SimProgram.Entry::isSelected).findFirst();
        for (SimProgram.Entry entry : entries) {
            boolean drained = entry.program().host().electionState().drained();
            if (leader.isEmpty() && entry.isCandidate() && !drained) {
                return Optional.of(entry + " waits, and nobody leads");
            }
            if (entry.isSelected() && drained) {
                return Optional.of(entry + " leads on a drained server");
            }
            if (entry.isResuming() || (entry.isSelected() && entry.isAskedToResign())) {
                return Optional.of(entry + " still resumes, or resigns");
            }
            if (entry.isCandidate()
                    && !drained
                    && canServe(entry)
                    && leader.filter(it -> !canServe(it)).isPresent()) {
                return Optional.of(entry + " waits, and the leader's server cannot hold the data");
            }
            if (!entry.knows(leader)) {
                return Optional.of(entry
                        + " does not know that "
                        + leader.map(Object::toString).orElse("nobody")
                        + " leads");
            }
        }
        return Optional.empty();
    }

    private static boolean canServe(SimProgram.Entry entry) {
        return !entry.program().host().electionState().unservedPaths().contains(entry.path());
    }

    private boolean isUp(SimHost host) {
        return cluster.checks()
                .chosenViews()
                .highest()
                .filter(it -> it.isUp(host.id()))
                .isPresent();
    }

    /** Returns whether a lock or a permit may outlast the faults, so that these servers still wait for it. */
    boolean awaitsPermit(Collection<ServerId> connected) {
        Set<Long> settled = programs.stream()
                .flatMap(it -> it.entries().stream())
                .filter(it -> it.isSelected() && !it.isAskedToResign() && !it.isResuming())
                .map(SimProgram.Entry::token)
                .collect(ImmutableSet.toImmutableSet());
        return connected.stream()
                .flatMap(it -> elector(cluster.host(it)).stream())
                .map(SimElector::status)
                .anyMatch(status -> !status.unknownPermitsFor().isZero()
                        || status.locks().values().stream()
                                .anyMatch(it -> !it.held() || !settled.contains(it.token())));
    }

    /** Throws unless each path with an eligible candidate has a leader, whom all its participants know. */
    void requireLeaders(Collection<ServerId> connected) {
        requireLeaders(connected, entries -> true);
    }

    /** Does that for the paths whose candidates and watchers pass a test. */
    void requireLeaders(Collection<ServerId> connected, Predicate<List<SimProgram.Entry>> paths) {
        Optional<String> missing = missing(connected, paths);
        if (missing.isPresent()) {
            throw new Violation("liveness", missing.get() + ", with " + connected + " connected");
        }
    }
}
