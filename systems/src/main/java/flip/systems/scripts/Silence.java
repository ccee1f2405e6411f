package flip.systems.scripts;

import flip.membership.protocol.Moment;
import java.time.Duration;

/**
 * How long the script helper has left a ping unanswered. It counts missed polls instead of time, so that a stall of the
 * agent or of the whole host costs the helper only one poll.
 */
final class Silence {
    static final Duration POLL = Duration.ofMillis(40);

    private boolean isPinged;
    private int misses;
    private Moment nextPoll = Moment.NEVER;

    /** Notes a sign of life. The next ping is due after this pause. */
    void end(Duration pause, Moment now) {
        isPinged = false;
        misses = 0;
        nextPoll = now.plus(pause);
    }

    /** Brings the next ping forward, because the agent is waiting for the helper. */
    void pingSoon(Moment now) {
        if (!isPinged) {
            nextPoll = now;
        }
    }

    /** Counts a missed poll if one is due, and returns whether a ping should be sent now. */
    boolean poll(Moment now) {
        if (now.isBefore(nextPoll)) {
            return false;
        }
        nextPoll = now.plus(POLL);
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

    Moment nextPoll() {
        return nextPoll;
    }
}
