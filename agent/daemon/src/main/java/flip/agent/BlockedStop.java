package flip.agent;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Decides whether a stopping agent may go on beyond its time limit. It may while one of its {@code down} scripts fails,
 * because the other servers take over soon after it falls silent, and would start a second copy (I30). Only a host that
 * is shutting down must not wait for ever.
 *
 * <p>Only the timer of {@link AgentShutdown} calls this class, since it may start a process.
 */
final class BlockedStop {
    /** How much longer than its usual limit an agent delays the shutdown of its host. */
    static final Duration SHUTDOWN_EXTENSION = Duration.ofMinutes(2);

    /** What to do now that the time limit of the stop has passed. */
    enum Verdict {
        /** Keep answering and retrying, and ask again. */
        WAIT,
        /** The release is over, so the rest of the handover gets the whole time limit anew. */
        RESUME,
        GIVE_UP
    }

    private final BooleanSupplier isHostShuttingDown;
    private boolean wasBlocked;

    BlockedStop(BooleanSupplier isHostShuttingDown) {
        this.isHostShuttingDown = isHostShuttingDown;
    }

    /**
     * Returns the verdict.
     *
     * @param overdue time since the usual limit has passed
     * @param blocksTakeover whether this server still keeps the others from taking something over
     */
    Verdict decide(Duration overdue, boolean blocksTakeover) {
        if (!blocksTakeover) {
            Verdict verdict = wasBlocked ? Verdict.RESUME : Verdict.GIVE_UP;
            wasBlocked = false;
            return verdict;
        }
        wasBlocked = true;
        return overdue.compareTo(SHUTDOWN_EXTENSION) >= 0 && isHostShuttingDown.getAsBoolean()
                ? Verdict.GIVE_UP
                : Verdict.WAIT;
    }
}
