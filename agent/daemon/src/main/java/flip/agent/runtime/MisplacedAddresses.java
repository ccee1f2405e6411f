package flip.agent.runtime;

import com.google.common.collect.ImmutableSet;
import flip.systems.catalog.DatumName;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Finds in the scans of this host the addresses that somebody has put here although they belong to another server. */
final class MisplacedAddresses {
    private final Predicate<DatumName> isStranded;

    /** When a script or driver last finished a run, by {@link System#nanoTime}. */
    private OptionalLong lastRunEnd = OptionalLong.empty();

    /** Addresses that only overtaken scans have listed, with the time at which the first of those had ended. */
    private final Map<DatumName, Long> suspectSince = new TreeMap<>();

    /** Addresses that were found misplaced, and that every scan has listed since. */
    private final Set<DatumName> misplaced = new TreeSet<>();

    private volatile ImmutableSet<DatumName> returning = ImmutableSet.of();

    /** The predicate tells whether an address belongs to another server, and is not held here. */
    MisplacedAddresses(Predicate<DatumName> isStranded) {
        this.isStranded = isStranded;
    }

    void runEnded(long nanos) {
        lastRunEnd = OptionalLong.of(nanos);
    }

    /**
     * Returns the misplaced ones among the addresses that a scan has seen. A scan that was overtaken by a run may list
     * addresses that flip itself has released since. So it counts only for those that were suspect before it began.
     */
    ImmutableSet<DatumName> scanned(long startedNanos, long nowNanos, Set<DatumName> present) {
        ImmutableSet<DatumName> seen = present.stream().filter(isStranded).collect(ImmutableSet.toImmutableSet());
        boolean isOvertaken = lastRunEnd.isPresent() && lastRunEnd.getAsLong() - startedNanos >= 0;
        suspectSince.keySet().retainAll(seen);
        seen.forEach(it -> suspectSince.putIfAbsent(it, nowNanos));
        ImmutableSet<DatumName> found = seen.stream()
                .filter(it -> !isOvertaken || startedNanos - suspectSince.getOrDefault(it, nowNanos) > 0)
                .collect(ImmutableSet.toImmutableSet());
        // The removal that follows is a run too, and may overtake the next scan.
        suspectSince.keySet().removeAll(found);
        misplaced.retainAll(seen);
        returning = misplaced.stream()
                .filter(it -> found.contains(it) || returning.contains(it))
                .collect(ImmutableSet.toImmutableSet());
        misplaced.addAll(found);
        return found;
    }

    /** Returns whether the last scan has left a doubt that another one would settle. */
    boolean needsAnotherScan() {
        return !suspectSince.isEmpty();
    }

    /** Addresses that were here at two scans in a row, although flip has removed them. Any thread may call this. */
    ImmutableSet<DatumName> returning() {
        return returning;
    }
}
