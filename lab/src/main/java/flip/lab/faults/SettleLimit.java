package flip.lab.faults;

import flip.lab.e2e.Timings;
import java.time.Duration;

/**
 * Longest time from the end of a fault until every datum has one owner and nothing moves. It is the sum of:
 *
 * <ul>
 *   <li>2 G: a server that was cut off sends and receives a ping within one interval. It asks for the new view, and
 *       gets it in the next.
 *   <li>3 (L + g): a refused change is proposed again after 2 (L + g) at the latest. A voter that has just started
 *       votes nobody down for L + g (R6).
 *   <li>1 s: the handover runs each {@code down} and {@code alive}, on a busy machine.
 * </ul>
 */
enum SettleLimit {
    HEAL(Duration.ZERO, 0),

    /** A process starts, and its start sweep releases what is left. */
    RESTART(Duration.ofSeconds(4), 0),

    /** A server comes back with a new identity. Before that, the old one must be down and unreached. */
    LOST_DISK(Duration.ofSeconds(4), 4),

    /** A script that hangs is ended, or one that failed is tried again, with growing pauses. */
    SCRIPTS(Duration.ofSeconds(12), 0);

    private static final Duration HANDOVER = Duration.ofSeconds(1);

    private final Duration start;
    private final int moreGrants;

    SettleLimit(Duration start, int moreGrants) {
        this.start = start;
        this.moreGrants = moreGrants;
    }

    /** Longest time from the end of the fault. */
    Duration bound(Timings timings) {
        Duration grant = timings.pingTimeout().plus(timings.guard());
        return timings.gossipInterval()
                .multipliedBy(2)
                .plus(grant.multipliedBy(3 + moreGrants))
                .plus(HANDOVER)
                .plus(start);
    }
}
