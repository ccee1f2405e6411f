package flip.membership.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class RateLimitTest {
    private static final Duration INTERVAL = Duration.ofNanos(10);

    private static int permits(RateLimit limit, long nanos) {
        int count = 0;
        while (limit.tryAcquire(new Moment(nanos))) {
            count++;
        }
        return count;
    }

    @Test
    void aBurstIsFollowedByTheSteadyRateAndNeverSavedUp() {
        RateLimit limit = new RateLimit(INTERVAL, 3);

        assertThat(permits(limit, -5)).isEqualTo(3);
        assertThat(limit.readyAt()).isEqualTo(new Moment(5));
        assertThat(permits(limit, 4)).isZero();
        assertThat(permits(limit, 5)).isEqualTo(1);
        assertThat(permits(limit, 1000)).isEqualTo(3);
    }

    @Test
    void aForcedPermitDelaysTheNext() {
        RateLimit limit = new RateLimit(INTERVAL, 1);

        limit.acquire(new Moment(0));
        limit.acquire(new Moment(0));

        assertThat(limit.readyAt()).isEqualTo(new Moment(20));
    }

    @Test
    void aNewIntervalCountsFromTheLastPermit() {
        RateLimit limit = RateLimit.adaptive();
        assertThat(limit.tryAcquire(new Moment(0), INTERVAL)).isTrue();

        assertThat(limit.tryAcquire(new Moment(10), Duration.ofNanos(11))).isFalse();
        assertThat(limit.tryAcquire(new Moment(10), Duration.ofNanos(3))).isTrue();
    }
}
