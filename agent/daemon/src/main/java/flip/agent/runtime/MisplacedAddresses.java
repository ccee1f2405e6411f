package flip.agent.runtime;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import flip.systems.catalog.DatumName;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;

/** Finds in the scans of this host the addresses that somebody has put here although they belong to another server. */
final class MisplacedAddresses {
    private final Predicate<DatumName> isStranded;

    /** When a script or driver last finished a run, by {@link System#nanoTime}. */
    private OptionalLong lastRunEnd = OptionalLong.empty();

    private ImmutableSet<DatumName> misplaced = ImmutableSet.of();
    private volatile ImmutableSet<DatumName> returning = ImmutableSet.of();

    /** The predicate tells whether an address belongs to another server, and is not held here. */
    MisplacedAddresses(Predicate<DatumName> isStranded) {
        this.isStranded = isStranded;
    }

    void runEnded(long nanos) {
        lastRunEnd = OptionalLong.of(nanos);
    }

    /**
     * Returns the misplaced ones among the addresses that a scan has seen. A scan that was overtaken by a run does not
     * count, because it may list addresses that flip itself has released since.
     */
    ImmutableSet<DatumName> scanned(long startedNanos, Set<DatumName> present) {
        if (lastRunEnd.isPresent() && lastRunEnd.getAsLong() - startedNanos >= 0) {
            return ImmutableSet.of();
        }
        ImmutableSet<DatumName> found = present.stream().filter(isStranded).collect(ImmutableSet.toImmutableSet());
        returning = Sets.intersection(misplaced, found).immutableCopy();
        misplaced = found;
        return found;
    }

    /** Addresses that were here at two scans in a row, although flip has removed them. Any thread may call this. */
    ImmutableSet<DatumName> returning() {
        return returning;
    }
}
