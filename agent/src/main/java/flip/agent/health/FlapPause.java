package flip.agent.health;

import com.google.common.collect.Comparators;
import java.time.Duration;

/** Time for which a server that flaps is avoided. It doubles with each failure. */
final class FlapPause {
    private static final Duration SECOND_FAILURE = Duration.ofSeconds(5);
    private static final Duration LONGEST = Duration.ofMinutes(10);

    /** Time without a failure after which all are forgotten. */
    private static final Duration FORGIVEN_AFTER = Duration.ofMinutes(30);

    private Duration next = Duration.ZERO;
    private long lastNanos;

    /** Notes the end of a failure, and returns the pause. There is none after the first. */
    Duration recovered(long nowNanos) {
        Duration pause = nowNanos - lastNanos > FORGIVEN_AFTER.toNanos() ? Duration.ZERO : next;
        next = pause.isZero() ? SECOND_FAILURE : Comparators.min(pause.multipliedBy(2), LONGEST);
        lastNanos = nowNanos;
        return pause;
    }
}
