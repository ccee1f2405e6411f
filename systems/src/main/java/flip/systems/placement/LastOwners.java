package flip.systems.placement;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import flip.membership.protocol.OwnerHistory;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.SystemSpec;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Remembers which server last had each group of a system that {@linkplain SystemSpec#needsHealthToTakeOver needs a
 * healthy server for a takeover}, because that server alone may have the group while it is unhealthy.
 *
 * <p>Usually the last owner is the present one, and the view needs no record. It has one for a group without an owner,
 * and for a group whose plan has changed during a pause, because nothing moves then. A group that has neither an owner
 * nor a record is new, and may start anywhere. The record outlasts the removal of its server from the system, since the
 * other copies are no more complete for that. A server that returns with a new disk is treated like a removed one,
 * because its copy may be empty, unless the system has no other server.
 */
public final class LastOwners {
    private final SystemSpec spec;
    private final boolean isPaused;
    private final ImmutableSortedMap.Builder<Integer, ImmutableSortedSet<Integer>> records =
            ImmutableSortedMap.naturalOrder();

    /** Begins the records of one system for a new view. */
    LastOwners(SystemSpec spec, boolean isPaused) {
        this.spec = spec;
        this.isPaused = isPaused;
    }

    /** Notes the owners of a group in the new view, and the servers that had it last. */
    void placed(DataGroup group, List<ServerId> owners, List<ServerId> last) {
        if (owners.isEmpty() || (isPaused && !owners.equals(last))) {
            records.put(
                    Collections.binarySearch(spec.groups(), group),
                    Placement.indexes(spec, last.stream().filter(spec.servers()::contains)));
        }
    }

    ImmutableSortedMap<Integer, ImmutableSortedSet<Integer>> records() {
        return records.buildOrThrow();
    }

    /** Returns the servers that last had a group, given its owners in that view; empty if the group is new. */
    static Optional<List<ServerId>> of(SystemSpec spec, View view, DataGroup group, List<ServerId> owners) {
        return recorded(spec, view, group)
                .or(() -> Optional.of(owners).filter(it -> !it.isEmpty()))
                .map(last -> last.stream()
                        .filter(it -> spec.servers().size() == 1 || !hasNewDisk(view, it))
                        .toList());
    }

    /** A former owner has been up, so it has a new identity if its present one has never been up. */
    private static boolean hasNewDisk(View view, ServerId formerOwner) {
        return view.stateOf(formerOwner)
                .filter(it -> it.incarnation().number() == 0)
                .isPresent();
    }

    private static Optional<List<ServerId>> recorded(SystemSpec spec, View view, DataGroup group) {
        return Optional.ofNullable(OwnerHistory.in(view).get(spec.name()))
                .map(it -> it.get(Collections.binarySearch(spec.groups(), group)))
                .map(it -> Placement.servers(spec, it));
    }

    /** Says why a group without an owner has none; empty unless an unhealthy server would otherwise have it. */
    public static Optional<String> whyUnowned(SystemSpec spec, View view, DataGroup group) {
        boolean isRefused = spec.servers().stream()
                .anyMatch(it -> view.isAvailable(it)
                        && Candidates.isEligible(spec, view, it, group)
                        && view.health(it, spec.name()).now().isFailed());
        return recorded(spec, view, group)
                .filter(last -> isRefused)
                .map(last -> last.stream()
                                .findFirst()
                                .map(it -> "its last owner %s is %s"
                                        .formatted(
                                                it,
                                                Obstacles.of(spec, view, it, group)
                                                        .orElse("not ready")))
                                .orElse("its last owner was removed or has lost its disk")
                        + ", and flip does not run `alive` on another server that is unhealthy");
    }
}
