package flip.lab.check;

import com.google.common.collect.ImmutableSet;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.SystemSpec;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * I15: a group that its owner has released gets another owner, also while disks and links are slow and other groups are
 * stuck. The check reads no plan, so it also finds a view that never comes.
 */
public final class Progress {
    private final GroundTruth truth;
    private final ServerId former;
    private final ClusterSpec spec;
    private final Set<DatumName> stuck;

    /**
     * Makes the check for one failover or handover. All other servers must be fit.
     *
     * @param former server that gives up all its data
     * @param spec document in force
     * @param stuck data that this server cannot release
     */
    public Progress(GroundTruth truth, ServerId former, ClusterSpec spec, Set<DatumName> stuck) {
        this.truth = truth;
        this.former = former;
        this.spec = spec;
        this.stuck = ImmutableSet.copyOf(stuck);
    }

    /** Returns a datum that another server could hold, and none does. */
    public Optional<DatumName> findUnowned() {
        // There may be no further leader or primary. I21 judges those systems.
        return spec.systems().values().stream()
                .filter(system -> !system.isFollower() && !system.hasRoleCheck())
                .flatMap(system -> system.groups().stream().flatMap(group -> movableData(system, group)))
                .filter(datum ->
                        truth.holds().of(datum).stream().map(Hold::server).allMatch(former::equals))
                .findFirst();
    }

    private Stream<DatumName> movableData(SystemSpec system, DataGroup group) {
        List<DatumName> data = group.data().stream()
                .map(it -> new DatumName(system.name(), it.id()))
                .toList();
        return hasSuccessor(system, group, former) && Collections.disjoint(data, stuck)
                ? data.stream()
                : Stream.empty();
    }

    /** Returns whether the document allows another server to hold the group. */
    public static boolean hasSuccessor(SystemSpec system, DataGroup group, ServerId former) {
        return system.servers().stream()
                .anyMatch(it -> !it.equals(former) && group.blockingOrder(it).isEmpty());
    }
}
