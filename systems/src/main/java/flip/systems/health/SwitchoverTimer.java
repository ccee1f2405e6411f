package flip.systems.health;

import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Finds out, on the owner of a system with a role check, that another primary has run beside it for longer than a
 * switchover takes. That primary lacks what clients have written here meanwhile, so it becomes stale (I26).
 *
 * <p>Placement has no clock, so a server has to measure this time. The owner does, because only it knows that it really
 * holds the address and still passes its role check. The view goes on calling it a primary for {@code fall} tries after
 * it was demoted, and marking its successor then would leave the address without an owner. For the same reason the time
 * does not end by itself, but with a try of the role checks that passes after the limit.
 */
final class SwitchoverTimer {
    /** Longest time for which a switchover may have two primaries. */
    private static final Duration LIMIT = Duration.ofSeconds(10);

    /** Moment at which the limit ends for each other primary. It is empty while this server holds nothing. */
    private final Map<ServerId, Moment> deadlines = new TreeMap<>();

    private final Set<ServerId> overdue = new TreeSet<>();

    /**
     * Takes the facts of the present plan.
     *
     * @param others primaries that are neither owners nor stale yet; empty unless this server is an owner
     * @param isHolding whether this server holds data of the system
     */
    void update(Moment now, Set<ServerId> others, boolean isHolding) {
        overdue.retainAll(others);
        deadlines.keySet().removeIf(it -> !isHolding || !others.contains(it));
        if (isHolding) {
            others.forEach(it -> deadlines.putIfAbsent(it, now.plus(LIMIT)));
        }
    }

    /** Takes the results of the role checks after a try. Returns whether another primary has become overdue. */
    boolean tried(Predicate<Moment> haveAllPassedSince) {
        return overdue.addAll(deadlines.entrySet().stream()
                .filter(it -> haveAllPassedSince.test(it.getValue()))
                .map(Map.Entry::getKey)
                .toList());
    }

    boolean isOverdue() {
        return !overdue.isEmpty();
    }
}
