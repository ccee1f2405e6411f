package flip.agent.control;

import com.google.common.collect.Comparators;
import flip.systems.catalog.Constraint;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Time that is left of the orders with {@code --for}. An order ends at its time of day, which
 * survives a restart. A wrong clock must not prolong it, so it also ends when this agent has known
 * it for its whole length.
 */
final class ConstraintTimers {
    private final Map<Constraint, Long> knownSinceNanos = new HashMap<>();

    /**
     * Takes the orders in force. Returns the time that is left of each one that ends by itself.
     * That time is negative once it is over.
     *
     * @param nowMillis time of day, since 1970
     * @param nowNanos reading of a clock that nobody sets
     */
    Map<Constraint, Duration> left(List<Constraint> inForce, long nowMillis, long nowNanos) {
        Map<Constraint, Duration> left = new LinkedHashMap<>();
        for (Constraint order : inForce) {
            Constraint.Metadata note = order.note();
            if (note.untilMillis() != 0) {
                long knownNanos = nowNanos - knownSinceNanos.computeIfAbsent(order, it -> nowNanos);
                Duration length = Duration.ofMillis(note.untilMillis() - note.atMillis());
                left.put(
                        order,
                        Comparators.min(
                                Duration.ofMillis(note.untilMillis() - nowMillis),
                                length.minusNanos(knownNanos)));
            }
        }
        knownSinceNanos.keySet().retainAll(left.keySet());
        return left;
    }
}
