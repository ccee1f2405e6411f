package flip.systems.health;

import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Maps;
import flip.membership.protocol.Moment;
import flip.systems.health.HostFacts.Kind;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the systems whose interface has just lost its own address and routes. Their addresses wait until those are
 * back. NetworkManager takes an interface with a foreign address for one that somebody else manages, and never
 * configures it again. An interface that never had an address or route is not awaited.
 */
public final class InterfaceWait {
    /** Longest wait. Only time with a carrier counts: without one, nobody is served, and nothing is configured. */
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Pause between two scans during a wait. Clients may be waiting, too. */
    static final Duration SCAN_INTERVAL = Duration.ofMillis(200);

    /** End of the wait of each system; FOREVER while it has no carrier. */
    private final Map<String, Moment> ends = new TreeMap<>();

    private Set<String> unroutable = Set.of();
    private OptionalLong revision = OptionalLong.empty();
    private Moment rescanAt = Moment.FOREVER;

    /** Takes a scan, and returns the systems that wait. */
    public ImmutableSortedSet<String> scanned(Moment now, HostFacts facts) {
        Set<String> before = unroutable;
        unroutable = facts.reasons(Kind.NO_ROUTE).keySet();
        ends.keySet().retainAll(unroutable);
        // Another document may name another interface.
        if (revision.equals(OptionalLong.of(facts.revision()))) {
            unroutable.stream().filter(it -> !before.contains(it)).forEach(it -> ends.put(it, Moment.FOREVER));
        }
        revision = OptionalLong.of(facts.revision());
        Set<String> withoutCarrier = facts.reasons(Kind.NO_CARRIER).keySet();
        ends.replaceAll((system, end) ->
                withoutCarrier.contains(system) ? Moment.FOREVER : Moment.earlier(end, now.plus(TIMEOUT)));
        ends.values().removeIf(end -> !end.isAfter(now));
        boolean isAnyConnected =
                !Maps.filterKeys(ends, it -> !withoutCarrier.contains(it)).isEmpty();
        rescanAt = isAnyConnected ? now.plus(SCAN_INTERVAL) : Moment.FOREVER;
        return ImmutableSortedSet.copyOf(ends.keySet());
    }

    /** Moment at which the next scan is due; FOREVER if only a carrier can end a wait. */
    public Moment rescanAt() {
        return rescanAt;
    }
}
