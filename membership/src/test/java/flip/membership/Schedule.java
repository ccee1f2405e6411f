package flip.membership;

import flip.membership.protocol.Moment;
import java.util.Comparator;
import java.util.PriorityQueue;

/** Actions by moment. Those of one moment keep the order in which they were added. */
final class Schedule {
    private record Due(Moment at, long order, Runnable action) {}

    private final PriorityQueue<Due> queue =
            new PriorityQueue<>(Comparator.comparing(Due::at).thenComparingLong(Due::order));
    private long order;

    void at(Moment moment, Runnable action) {
        queue.add(new Due(moment, order++, action));
    }

    /** Moment of the next action, or {@code end} if that comes first. */
    Moment nextBefore(Moment end) {
        return queue.isEmpty() ? end : Moment.earlier(end, queue.element().at());
    }

    void runUntil(Moment now) {
        while (!queue.isEmpty() && !queue.element().at().isAfter(now)) {
            queue.remove().action().run();
        }
    }
}
