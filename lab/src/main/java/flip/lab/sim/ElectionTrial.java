package flip.lab.sim;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import flip.lab.check.Violation;
import flip.lab.sim.SimProgram.Entry;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import flip.systems.election.ElectionLimits;
import flip.systems.event.Event;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Run of one seed that checks what the {@code ttl} promises (docs/guides/elections.md). One fault follows another on a
 * calm cluster with the default timings. After each, the leader must have stayed, or a successor must lead in time.
 */
final class ElectionTrial {
    private enum Row {
        CUT,
        AGENT_PAUSES,
        QUORUM_IS_LOST,
        AGENT_RESTARTS,
        ALL_AGENTS_RESTART,
        ROLLING_RESTART,
        VOTERS_CHANGE,
        LEADER_LEAVES,
        LEADER_IS_KILLED,
        LEADER_PAUSES,
        HOST_IS_LOST,
        AGENT_STAYS_AWAY,
        ALL_HOSTS_CRASH
    }

    private static final String PATH = "/db";
    private static final Timing TIMING = Swarm.timing(250, 1000, 375, 5000, 3);
    private static final Duration AT_ONCE = Duration.ofMillis(100);
    private static final Duration SAMPLE_PERIOD = Duration.ofMillis(10);
    private static final Duration CONVERGENCE_TIMEOUT = Duration.ofSeconds(30);
    private static final int ROUNDS = 12;

    private final Simulation simulation;
    private final RandomGenerator random;
    private final Cluster cluster;
    private final AvailabilityMonitor availability;
    private final SimElections elections;
    private final Duration ttl;
    private final List<Entry> candidates = new ArrayList<>();
    private SimConfig config;
    private int otherPaths;

    ElectionTrial(long seed, Trace trace) {
        simulation = new Simulation(seed, trace);
        random = simulation.random("contract");
        ImmutableList<Server> servers = IntStream.range(0, random.nextInt(3, 6))
                .mapToObj(at -> new Server(new ServerId("" + (char) ('a' + at)), "10.0.0.1", 2200 + at, at + 1, at < 3))
                .collect(ImmutableList.toImmutableList());
        ImmutableList<ServerId> ids = servers.stream().map(Server::id).collect(ImmutableList.toImmutableList());
        config = SimConfig.of(
                1,
                TIMING,
                servers,
                random.nextBoolean() ? ImmutableList.of() : ImmutableList.of(SimConfigs.addresses(2, ids)));
        ttl = random.nextInt(4) == 0 ? Duration.ofSeconds(random.nextInt(10, 40)) : ElectionLimits.DEFAULT_TTL;
        config = config.withMaxTtl(ttl);
        cluster = new Cluster(simulation, RealCore::new, config);
        cluster.servesLeavers(false);
        elections = new SimElections(cluster, SimElections.MAX_GRANTS);
        availability = new AvailabilityMonitor(cluster, Optional.of(elections));
    }

    Report run() {
        Optional<Violation> violation = Optional.empty();
        try {
            cluster.hosts().forEach(SimHost::start);
            cluster.hosts().forEach(host -> candidates.add(join(host, PATH)));
            await(
                    "a new cluster has no leader",
                    TIMING.mature().plusSeconds(2).plus(ElectionLimits.lockDelay(ttl)),
                    () -> leader().isPresent());
            for (int round = 0; round < ROUNDS; round++) {
                heal();
                Row row = Row.values()[random.nextInt(Row.values().length)];
                log(row + ", and " + leader().orElseThrow() + " leads");
                play(row, leader().orElseThrow());
            }
        } catch (Violation found) {
            violation = Optional.of(found);
            log(String.valueOf(found.getMessage()));
        }
        return new Report(
                simulation.seed(),
                violation,
                simulation.trace().hash(),
                cluster.elapsed(),
                cluster.hosts().size(),
                cluster.hosts().size() - config.voters().size(),
                cluster.hosts().stream().mapToLong(SimHost::steps).sum(),
                cluster.network().sent(),
                cluster.hosts().get(0).status().map(it -> it.view().epoch()).orElse(0L),
                0,
                cluster.checks().oneLeader().count(),
                cluster.elapsed().dividedBy(SAMPLE_PERIOD),
                availability.summary(),
                ImmutableSet.of(),
                ImmutableMap.of());
    }

    private void play(Row row, Entry leader) {
        SimHost host = leader.program().host();
        List<SimHost> own = List.of(host);
        switch (row) {
            case CUT -> outlast(leader, () -> isolate(own), cluster.network()::mendAll);
            case QUORUM_IS_LOST -> outlast(leader, () -> isolate(cluster.hosts()), cluster.network()::mendAll);
            case AGENT_PAUSES -> outlast(leader, () -> host.pause(true), host::resume);
            case AGENT_RESTARTS -> outlast(leader, () -> stopAgent(host), () -> startAgents(own));
            case ALL_AGENTS_RESTART ->
                outlast(leader, () -> cluster.hosts().forEach(this::stopAgent), () -> startAgents(cluster.hosts()));
            case ROLLING_RESTART -> {
                for (SimHost each : cluster.hosts()) {
                    outlast(leader, () -> stopAgent(each), () -> startAgents(List.of(each)));
                }
            }
            case VOTERS_CHANGE -> outlast(leader, this::changeVoters, () -> {});
            case LEADER_LEAVES -> replace(leader, Entry::leave, AT_ONCE);
            case LEADER_IS_KILLED -> replace(leader, it -> it.program().kill(), AT_ONCE);
            case LEADER_PAUSES -> replace(leader, it -> it.program().pause(true), afterTtl());
            case HOST_IS_LOST -> replace(leader, it -> lose(host, host::crash), afterTtl());
            case AGENT_STAYS_AWAY -> replace(leader, it -> lose(host, () -> stopAgent(host)), afterTtl());
            case ALL_HOSTS_CRASH -> replace(leader, it -> reboot(), afterTtl().plus(TIMING.mature()));
        }
    }

    /** Causes trouble for up to half the ttl. Often it is exactly so long. */
    private void outlast(Entry leader, Runnable begin, Runnable end) {
        long token = leader.token();
        long maxMillis = ttl.toMillis() / 2;
        begin.run();
        cluster.run(Duration.ofMillis(random.nextBoolean() ? maxMillis : random.nextLong(maxMillis)));
        end.run();
        Duration deadline = cluster.elapsed().plus(ttl);
        await("the cluster is not whole", CONVERGENCE_TIMEOUT, this::isWhole);
        // Sometimes the next fault comes as soon as the leader has a new permit.
        if (random.nextBoolean() && deadline.compareTo(cluster.elapsed()) > 0) {
            cluster.run(deadline.minus(cluster.elapsed()));
        }
        await("the leader does not resume", ttl, () -> !leader.isResuming());
        cluster.run(Duration.ofSeconds(1));
        if (!leader.isSelectedWith(token)) {
            throw new Violation("E3", leader + " has lost token " + token + " in trouble of under half its ttl");
        }
    }

    private void replace(Entry leader, Consumer<Entry> fault, Duration bound) {
        long token = leader.token();
        Duration deadline = cluster.elapsed().plus(bound);
        fault.accept(leader);
        await(
                "no successor leads " + bound.toMillis() + " ms after the fault",
                deadline.minus(cluster.elapsed()),
                () -> leader().filter(it -> it.token() > token).isPresent());
        leader.program().kill();
        candidates.remove(leader);
        candidates.add(join(leader.program().host(), PATH));
    }

    private Duration afterTtl() {
        return PathObserver.successorDelay(ttl).plus(TIMING.longestBinding());
    }

    /** Takes a server away, and checks that other paths go on. */
    private void lose(SimHost host, Runnable fault) {
        fault.run();
        List<SimHost> others = cluster.hosts().stream().filter(it -> it != host).toList();
        Entry other = join(others.get(random.nextInt(others.size())), "/other" + ++otherPaths);
        await("another path waits for a lost server", TIMING.longestBinding().plusMillis(500), other::isSelected);
        other.program().kill();
    }

    private void reboot() {
        cluster.hosts().forEach(SimHost::crash);
        cluster.hosts().forEach(SimHost::start);
    }

    private void isolate(List<SimHost> hosts) {
        cluster.part(hosts.stream().map(SimHost::id).toList(), cluster.servers(), true);
    }

    private void stopAgent(SimHost host) {
        if (random.nextBoolean()) {
            host.kill();
        } else {
            host.deliver(new Event.Leave());
        }
    }

    private void startAgents(List<SimHost> hosts) {
        for (SimHost host : hosts) {
            if (host.isRunning()) {
                host.kill();
            }
            host.start();
        }
    }

    /** Gives one server a vote, or takes it. At least three voters stay. */
    private void changeVoters() {
        List<Server> servers = new ArrayList<>(config.servers());
        int at = random.nextInt(servers.size());
        Server former = servers.get(at);
        if (!former.voter() || config.voters().size() > 3) {
            servers.set(at, new Server(former.id(), former.hosts(), former.port(), former.priority(), !former.voter()));
            config = SimConfig.of(config.version(), TIMING, ImmutableList.copyOf(servers), config.systems())
                    .withMaxTtl(ttl);
            cluster.offer(cluster.hosts().get(0), config);
        }
    }

    private void heal() {
        cluster.hosts().stream().filter(it -> !it.isRunning()).forEach(SimHost::start);
        await("the cluster has not healed", CONVERGENCE_TIMEOUT, () -> isWhole() && leader().isPresent());
        await(
                "permits are still unknown",
                ElectionLimits.lockDelay(ttl),
                () -> !elections.awaitsPermit(cluster.servers()));
        // R6: a voter that has just started votes nobody down.
        cluster.run(TIMING.longestBinding().multipliedBy(2).plusMillis(random.nextLong(1000)));
        elections.requireLeaders(cluster.servers());
    }

    private boolean isWhole() {
        return cluster.hosts().stream()
                .allMatch(host -> host.status()
                        .filter(it -> it.leased() && it.view().voters().equals(config.voters()))
                        .isPresent());
    }

    private Entry join(SimHost host, String path) {
        return elections.startProgram(host).join(path, ttl);
    }

    private Optional<Entry> leader() {
        return candidates.stream().filter(Entry::isSelected).findFirst();
    }

    private void await(String failure, Duration timeout, BooleanSupplier condition) {
        Duration end = cluster.elapsed().plus(timeout);
        while (!condition.getAsBoolean()) {
            if (cluster.elapsed().compareTo(end) >= 0) {
                throw new Violation("liveness", failure);
            }
            cluster.run(SAMPLE_PERIOD);
        }
    }

    private void log(String words) {
        simulation.trace().log(simulation.nowNanos(), "!", () -> words);
    }
}
