package flip.systems.health;

import com.google.common.collect.Comparators;
import flip.membership.protocol.Moment;
import java.time.Duration;

/** Time for which a server that flaps is not ready. It doubles with each failure. */
final class FlapDamping {
    private static final Duration INITIAL_PAUSE = Duration.ofSeconds(5);
    private static final Duration MAX_PAUSE = Duration.ofMinutes(10);

    /** Time without a failure after which all are forgotten. */
    private static final Duration RESET_AFTER = Duration.ofMinutes(30);

    private Duration next = Duration.ZERO;
    private Moment resetAt = Moment.NEVER;

    /** Notes the end of a failure, and returns the pause. There is none after the first. */
    Duration recovered(Moment now) {
        Duration pause = now.isAfter(resetAt) ? Duration.ZERO : next;
        next = pause.isZero() ? INITIAL_PAUSE : Comparators.min(pause.multipliedBy(2), MAX_PAUSE);
        resetAt = now.plus(RESET_AFTER);
        return pause;
    }
}
