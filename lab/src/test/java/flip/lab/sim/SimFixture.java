package flip.lab.sim;

import com.google.common.collect.ImmutableList;
import flip.lab.check.Violation;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.Supervision;
import flip.systems.catalog.SystemSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Cluster without random faults, for scenarios. */
final class SimFixture {
    private final List<String> lines = new ArrayList<>();
    private final Cluster cluster;

    private SimFixture(SimConfig simConfig) {
        Simulation simulation = new Simulation(1, new Trace(lines::add, true));
        cluster = new Cluster(simulation, RealCore::new, simConfig);
    }

    /** Creates a cluster whose servers are up, and hold their data. */
    static SimFixture with(SimConfig simConfig) {
        SimFixture stage = stopped(simConfig);
        stage.cluster.hosts().forEach(SimHost::start);
        stage.settle(stage.cluster.servers());
        return stage;
    }

    /** Creates a cluster whose servers have not started yet. */
    static SimFixture stopped(SimConfig simConfig) {
        return new SimFixture(simConfig);
    }

    /** Layout of voters a, b, c and so on. The first ones carry a sharded system under {@code stop}. */
    static SimConfig simConfig(int servers, int carriers, Timing timing, String... data) {
        ImmutableList.Builder<Server> all = ImmutableList.builder();
        ImmutableList.Builder<ServerId> some = ImmutableList.builder();
        for (int at = 0; at < servers; at++) {
            ServerId id = new ServerId("" + (char) ('a' + at));
            all.add(new Server(id, "10.0.0.1", 2200 + at, Server.LAST, true));
            if (at < carriers) {
                some.add(id);
            }
        }
        ImmutableList.Builder<DataGroup> groups = ImmutableList.builder();
        for (String datum : data) {
            groups.add(Swarm.group(datum));
        }
        SystemSpec system = system("lock", SystemSpec.NoQuorumPolicy.STOP, some.build(), groups.build());
        return SimConfig.of(1, timing, all.build(), ImmutableList.of(system));
    }

    /** The same layout, in which the last server does not vote. */
    static SimConfig withNonVoter(SimConfig it) {
        List<Server> servers = new ArrayList<>(it.servers());
        Server last = servers.remove(servers.size() - 1);
        servers.add(new Server(last.id(), last.hosts(), last.port(), last.priority(), false));
        return SimConfig.of(it.version(), it.timing(), ImmutableList.copyOf(servers), it.systems());
    }

    /** The same layout, with one driver that holds everything. */
    static SimConfig driven(SimConfig it) {
        ImmutableList<SystemSpec> systems = it.systems().stream()
                .map(system -> SimConfigs.withTool(system, new ResourceAgent.Driver(Drivers.NAMES.get(0))))
                .collect(ImmutableList.toImmutableList());
        return new SimConfig(it.version(), it.quorum(), it.timing(), it.servers(), systems, it.witness(), it.maxTtl());
    }

    /** Sharded system. */
    static SystemSpec system(
            String name,
            SystemSpec.NoQuorumPolicy policy,
            ImmutableList<ServerId> servers,
            ImmutableList<DataGroup> groups) {
        return new SystemSpec(
                name,
                SystemSpec.Kind.SHARD,
                groups,
                servers,
                ImmutableList.of(SimConfigCodec.scripts()),
                policy,
                SystemSpec.Conflict.YIELD,
                Duration.ofSeconds(5),
                1,
                Duration.ofSeconds(1),
                Duration.ofSeconds(10),
                Duration.ofSeconds(10),
                8,
                Supervision.NONE);
    }

    Cluster cluster() {
        return cluster;
    }

    SimHost host(String id) {
        return cluster.host(id);
    }

    /** Runs until these servers have converged, for a minute at most. */
    void settle(List<ServerId> connected) {
        until(() -> cluster.checks().noLoss().missing(connected).isEmpty());
    }

    /** Runs until the condition holds, for a minute at most. */
    void until(BooleanSupplier condition) {
        for (int step = 0; step < 60_000 && !condition.getAsBoolean(); step++) {
            run(1);
        }
        if (!condition.getAsBoolean()) {
            throw new IllegalStateException(
                    "not within a minute: " + lines.subList(Math.max(0, lines.size() - 40), lines.size()));
        }
    }

    /** Runs for that many milliseconds. */
    void run(long millis) {
        cluster.run(Duration.ofMillis(millis));
    }

    /** Violation during that scenario, if any. */
    Optional<Violation> violatedBy(Runnable scenario) {
        try {
            scenario.run();
            return Optional.empty();
        } catch (Violation violation) {
            return Optional.of(violation);
        }
    }

    /** Cuts or mends both directions between two groups of servers. */
    void part(String some, String others, boolean cut) {
        cluster.part(ids(some), ids(others), cut);
    }

    /** Ids of servers, one for each letter. */
    static List<ServerId> ids(String letters) {
        return letters.chars().mapToObj(id -> new ServerId("" + (char) id)).toList();
    }

    /** Trace so far, without routine messages. */
    List<String> lines() {
        return lines;
    }
}
