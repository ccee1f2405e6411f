package flip.systems.catalog;

import com.google.common.collect.ImmutableSortedMap;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.ServerId;

/**
 * All systems of one configuration, or of one agreed {@link Document}.
 *
 * @param configuration text that they were read from, and what the membership needs of it
 * @param systems systems by name
 * @param weights share of each server whose share is not 1
 * @param revision orders, and the last change
 */
public record ClusterSpec(
        ClusterConfig configuration,
        ImmutableSortedMap<String, SystemSpec> systems,
        ImmutableSortedMap<ServerId, Integer> weights,
        Revision revision) {
    /** Makes the cluster spec of a file in which all servers have the same share. */
    public ClusterSpec(ClusterConfig configuration, ImmutableSortedMap<String, SystemSpec> systems) {
        this(configuration, systems, ImmutableSortedMap.of(), Revision.FIRST);
    }

    public int weight(ServerId server) {
        return weights.getOrDefault(server, 1);
    }
}
