package flip.agent.election;

import flip.membership.protocol.Moment;
import java.time.Duration;

/** A steady rate that allows bursts (generic cell rate algorithm, ITU-T I.371). Never blocks. */
final class RateLimit {
    private final Duration interval;
    private final Duration maxLead;
    private Moment busyUntil = Moment.NEVER;

    RateLimit(Duration interval, int burst) {
        this.interval = interval;
        this.maxLead = interval.multipliedBy(burst - 1L);
    }

    boolean tryAcquire(Moment now) {
        if (readyAt().isAfter(now)) {
            return false;
        }
        busyUntil = Moment.later(busyUntil, now).plus(interval);
        return true;
    }

    /** Moment from which {@link #tryAcquire} succeeds. */
    Moment readyAt() {
        return busyUntil.minus(maxLead);
    }
}
