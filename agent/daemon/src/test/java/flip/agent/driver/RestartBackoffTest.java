package flip.agent.driver;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Pause before a resident program is started again. */
class RestartBackoffTest {
    private final RestartBackoff backoff = new RestartBackoff();

    @Test
    void thePauseDoublesWhileNoProcessIsReadyUnlessDataWaitForTheirRelease() {
        assertThat(backoff.delay(false)).isZero();
        for (long expected : new long[] {100, 200, 400, 800, 1600, 3200, 6400, 12_800, 25_600}) {
            backoff.ended(Duration.ZERO);
            assertThat(backoff.delay(false)).hasMillis(expected);
            assertThat(backoff.delay(true)).hasMillis(Math.min(expected, 200));
        }
        backoff.ended(Duration.ZERO);
        assertThat(backoff.delay(false)).hasMillis(25_600);
    }

    @Test
    void aProcessThatWasReadyForLongIsReplacedAtOnce() {
        backoff.ended(Duration.ofMillis(10));
        assertThat(backoff.delay(false)).hasMillis(100);

        backoff.ended(Duration.ofSeconds(11));

        assertThat(backoff.delay(false)).isZero();
    }

    @Test
    void aProcessThatWasKilledForAnUrgentReleaseIsReplacedAtOnce() {
        backoff.ended(Duration.ofMillis(10));
        backoff.reset();

        assertThat(backoff.delay(true)).isZero();
    }
}
