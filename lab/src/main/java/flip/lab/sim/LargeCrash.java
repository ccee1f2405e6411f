package flip.lab.sim;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.SystemSpec;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Crash of one owner in a large, healthy cluster with the default timings. All checkers watch it.
 *
 * @param moved addresses that the server had
 * @param messages what the cluster has sent for the crash, beyond its regular pings
 */
public record LargeCrash(int moved, long messages) {
    private static final Timing TIMING = Swarm.timing(250, 1000, 375, 0, 3);

    /** Longer than the failover, and all that follows it. */
    private static final Duration WINDOW = Duration.ofSeconds(3);

    private static final int MAX_WINDOWS = 20;

    /**
     * Runs it.
     *
     * @throws Violation if an invariant is broken
     */
    public static LargeCrash run(int servers, int addresses, long seed) {
        Cluster cluster = new Cluster(new Simulation(seed, new Trace()), RealCore::new, config(servers, addresses));
        cluster.hosts().forEach(SimHost::start);
        Set<ServerId> up = new TreeSet<>(cluster.servers());
        for (int i = 0;
                i < MAX_WINDOWS
                        && (i == 0 || !cluster.checks().noLoss().missing(up).isEmpty());
                i++) {
            cluster.run(WINDOW);
        }
        cluster.checks().noLoss().require(up, "its start");
        long regular = sentIn(cluster);

        SimHost victim = cluster.hosts().get(servers - 1);
        long moved = victim.status().orElseThrow().systems().values().stream()
                .flatMap(system -> system.groups().values().stream())
                .filter(group -> group.owners().contains(victim.id()))
                .count();
        victim.crash();
        up.remove(victim.id());
        long sent = sentIn(cluster);

        cluster.checks().noLoss().require(up, WINDOW.toMillis() + " ms");
        return new LargeCrash(Math.toIntExact(moved), sent - regular);
    }

    private static long sentIn(Cluster cluster) {
        long before = cluster.network().sent();
        cluster.run(WINDOW);
        return cluster.network().sent() - before;
    }

    private static SimConfig config(int servers, int addresses) {
        ImmutableList<DataGroup> groups = IntStream.range(0, addresses)
                .mapToObj(it -> Swarm.group("x" + it))
                .collect(ImmutableList.toImmutableList());
        return Storm.simConfig(servers, TIMING, groups, SystemSpec.NoQuorumPolicy.STOP);
    }
}
