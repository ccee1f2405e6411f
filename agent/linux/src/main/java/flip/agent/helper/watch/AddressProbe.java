package flip.agent.helper.watch;

import flip.membership.protocol.Moment;
import java.time.Duration;

/** The question whether another machine has an address (RFC 5227, section 2.1, but faster). */
final class AddressProbe {
    private static final Duration PERIOD = Duration.ofMillis(50);

    /** Probes are counted and not timed, so that a watch that was paused still sends all of them. */
    private static final int MAX_UNANSWERED = 3;

    /** A machine must answer for so long. An agent removes a stray address within 5 s. */
    private static final Duration USED_AFTER = Duration.ofSeconds(6);

    enum Step {
        WAIT,
        SEND,
        FREE,
        USED
    }

    private final Moment usedAt;
    private Moment nextDue;
    private int unanswered;
    private String holder = "";

    AddressProbe(Moment now) {
        usedAt = now.plus(USED_AFTER);
        nextDue = now;
    }

    void onClaim(String mac) {
        holder = mac;
        unanswered = 0;
    }

    /** Returns the MAC of the machine that answered last. */
    String holder() {
        return holder;
    }

    Moment nextDue() {
        return nextDue;
    }

    /** Returns what the caller has to do now, or the verdict. */
    Step advance(Moment now) {
        if (nextDue.isAfter(now)) {
            return Step.WAIT;
        }
        if (unanswered == MAX_UNANSWERED) {
            return Step.FREE;
        }
        if (!holder.isEmpty() && !usedAt.isAfter(now)) {
            return Step.USED;
        }
        unanswered++;
        nextDue = now.plus(PERIOD);
        return Step.SEND;
    }
}
