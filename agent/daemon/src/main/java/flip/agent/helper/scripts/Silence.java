package flip.agent.helper.scripts;

import java.time.Duration;

/**
 * How long the script helper has left a ping unanswered. It counts missed polls instead of time, so that a stall of the
 * agent or of the whole host costs the helper only one poll.
 */
final class Silence {
    static final Duration POLL = Duration.ofMillis(40);

    private boolean isPinged;
    private int misses;
    private long nextPollNanos;

    /** Notes a sign of life. The next ping is due after this pause. */
    void end(Duration pause, long nowNanos) {
        isPinged = false;
        misses = 0;
        nextPollNanos = nowNanos + pause.toNanos();
    }

    /** Brings the next ping forward, because the agent is waiting for the helper. */
    void pingSoon(long nowNanos) {
        if (!isPinged) {
            nextPollNanos = nowNanos;
        }
    }

    /** Counts a missed poll if one is due, and returns whether a ping should be sent now. */
    boolean poll(long nowNanos) {
        if (nowNanos - nextPollNanos < 0) {
            return false;
        }
        nextPollNanos = nowNanos + POLL.toNanos();
        if (isPinged) {
            misses++;
            return false;
        }
        isPinged = true;
        return true;
    }

    boolean hasLasted(Duration limit) {
        return POLL.multipliedBy(misses).compareTo(limit) >= 0;
    }

    long nextPollNanos() {
        return nextPollNanos;
    }
}
