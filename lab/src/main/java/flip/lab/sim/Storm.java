package flip.lab.sim;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import flip.membership.protocol.View;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.Supervision;
import flip.systems.catalog.SystemSpec;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Cluster on slow processors, which is disturbed again and again. Slow servers answer late. If late answers caused more
 * messages, the servers would stay slow for ever (a metastable failure, Bronson et al., HotOS 2021).
 */
public final class Storm {
    /** Most messages of a calm cluster, as a multiple of the regular number. */
    public static final double CALM = 1.2;

    /** Time from one disturbance to the next. */
    public static final Duration CYCLE = Duration.ofSeconds(30);

    private static final Timing TIMING = Swarm.timing(1000, 1500, 375, 5000, 3);
    private static final int VOTERS = 5;

    /**
     * Divided by the number of servers: the time for each event and each message. A calm voter is then busy for 15 % of
     * its time. With less, the controls of StormTest would calm down, too.
     */
    private static final Duration COST = Duration.ofMillis(37);

    /** Length of a disturbance, and the time after which all must be calm again. */
    private static final Duration SPAN = Duration.ofSeconds(10);

    /** Ids of the same length keep the servers in their order. */
    private static final int FIRST = 100;

    /** What happens to the cluster for ten seconds. */
    public enum Disturbance {
        /** Every processor needs ten times as long, so nobody gets done what there is to do. */
        SLOW,
        /** A third of the servers stand still. */
        STILL,
        /** Half of all packets are lost. */
        LOSSY
    }

    private final Cluster cluster;
    private final long costNanos;
    private final RandomGenerator random;

    /** Starts the cluster, and waits until it has formed. */
    public Storm(int servers, long seed) {
        Simulation simulation = new Simulation(seed, new Trace());
        cluster = new Cluster(
                simulation,
                RealCore::new,
                simConfig(
                        servers,
                        TIMING,
                        ImmutableList.of(Swarm.group("x"), Swarm.group("y")),
                        SystemSpec.NoQuorumPolicy.FREEZE));
        random = simulation.random("storm");
        costNanos = COST.toNanos() / servers;
        cost(costNanos);
        cluster.hosts().forEach(SimHost::start);
        cluster.run(SPAN.multipliedBy(3));
    }

    /**
     * Disturbs the cluster, and waits for ten seconds. Returns how many messages all servers send in the ten seconds
     * after that, as a multiple of the regular number. A server that is not up makes it infinite.
     */
    public double disturbed(Disturbance disturbance) {
        begin(disturbance);
        cluster.run(SPAN);
        cost(costNanos);
        cluster.network().networkConditions(NetworkConditions.HEALTHY);
        cluster.hosts().forEach(SimHost::resume);
        cluster.run(SPAN);
        long before = cluster.network().sent();
        cluster.run(SPAN);
        double sent = cluster.network().sent() - before;
        return isEachUp() ? sent / SPAN.toSeconds() / regular() : Double.POSITIVE_INFINITY;
    }

    private void begin(Disturbance disturbance) {
        switch (disturbance) {
            case SLOW -> cost(costNanos * 10);
            case STILL ->
                cluster.hosts().stream().filter(host -> random.nextInt(3) == 0).forEach(host -> host.pause(true));
            case LOSSY -> {
                NetworkConditions fair = NetworkConditions.HEALTHY;
                cluster.network()
                        .networkConditions(new NetworkConditions(fair.delayNanos(), fair.jitterNanos(), 0.5, 0, 0, 0));
            }
        }
    }

    private void cost(long nanos) {
        cluster.hosts().forEach(host -> host.cost(nanos));
    }

    private boolean isEachUp() {
        return cluster.hosts().stream()
                .allMatch(host ->
                        host.status().map(status -> isEachUp(status.view())).orElse(false));
    }

    private boolean isEachUp(View view) {
        return cluster.servers().stream().allMatch(id -> view.serverStates().containsKey(id) && view.isUp(id));
    }

    /** Pings and their answers: a voter pings all others, the others ping the voters and three. */
    private double regular() {
        int servers = cluster.servers().size();
        return 2.0 * (VOTERS * (servers - 1) + (servers - VOTERS) * (VOTERS + 3));
    }

    /** A cluster with five voters, all of whose servers share these groups. */
    static SimConfig simConfig(
            int servers, Timing timing, ImmutableList<DataGroup> groups, SystemSpec.NoQuorumPolicy policy) {
        ImmutableList.Builder<Server> all = ImmutableList.builder();
        ImmutableList.Builder<ServerId> ids = ImmutableList.builder();
        for (int at = 0; at < servers; at++) {
            ServerId id = new ServerId("s" + (FIRST + at));
            ids.add(id);
            all.add(new Server(id, "10.0.0.1", 2200 + at, Server.LAST, at < VOTERS));
        }
        SystemSpec system = new SystemSpec(
                "lock",
                SystemSpec.Kind.SHARD,
                groups,
                ids.build(),
                ImmutableList.of(SimConfigCodec.scripts()),
                policy,
                SystemSpec.Conflict.REPORT,
                Duration.ofSeconds(5),
                1,
                Duration.ofSeconds(1),
                Duration.ofSeconds(10),
                Duration.ofSeconds(10),
                8,
                Supervision.NONE);
        return SimConfig.of(1, timing, all.build(), ImmutableList.of(system));
    }
}
