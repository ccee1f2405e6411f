package flip.systems.placement;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToIntFunction;

/** Number of groups on each server. Two servers are compared by their weights. */
final class LoadCounter {
    private final ClusterSpec clusterSpec;
    private final Map<ServerId, Integer> counts = new LinkedHashMap<>();

    LoadCounter(ClusterSpec clusterSpec) {
        this.clusterSpec = clusterSpec;
    }

    int of(ServerId server) {
        return counts.getOrDefault(server, 0);
    }

    void add(ServerId server, int groups) {
        counts.merge(server, groups, Integer::sum);
    }

    /** The first of the servers that have the least after one more group. */
    Optional<ServerId> leastLoaded(Iterable<ServerId> among) {
        return leastLoaded(among, this::of);
    }

    /** The first of the servers that have the least after one more group, by the given load. */
    Optional<ServerId> leastLoaded(Iterable<ServerId> among, ToIntFunction<ServerId> load) {
        return lowest(among, server -> load.applyAsInt(server) + 1);
    }

    /** The last of the servers that have the most. */
    Optional<ServerId> mostLoaded(List<ServerId> among) {
        return lowest(Lists.reverse(among), server -> -of(server));
    }

    private Optional<ServerId> lowest(Iterable<ServerId> among, ToIntFunction<ServerId> count) {
        if (Iterables.isEmpty(among)) {
            return Optional.empty();
        }
        ServerId best = among.iterator().next();
        int bestCount = count.applyAsInt(best);
        for (ServerId server : among) {
            int here = count.applyAsInt(server);
            if (compare(here, server, bestCount, best) < 0) {
                best = server;
                bestCount = here;
            }
        }
        return Optional.of(best);
    }

    /** Returns how much better one group is on the target than on the source, by its sign. */
    int gain(ServerId source, ServerId target) {
        return compare(of(source), source, of(target) + 1, target);
    }

    private int compare(long count, ServerId server, long otherCount, ServerId other) {
        return Long.compare(count * clusterSpec.weight(other), otherCount * clusterSpec.weight(server));
    }
}
