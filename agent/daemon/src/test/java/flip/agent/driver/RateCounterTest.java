package flip.agent.driver;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Counts begin anew in each period. A period begins with an event. */
class RateCounterTest {
    @Test
    void theCountBeginsAnewInEachPeriod() {
        RateCounter rateCounter = new RateCounter(Duration.ofNanos(10));

        assertThat(rateCounter.happens(-3)).isEqualTo(1);
        assertThat(rateCounter.happens(6)).isEqualTo(2);
        assertThat(rateCounter.happens(7)).isEqualTo(1);
        assertThat(rateCounter.happens(8)).isEqualTo(2);
        assertThat(rateCounter.happens(100)).isEqualTo(1);
    }
}
