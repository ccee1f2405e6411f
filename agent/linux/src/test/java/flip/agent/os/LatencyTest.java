package flip.agent.os;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LatencyTest {
    @Test
    void aDurationCountsInTheFirstBucketThatHoldsIt() {
        Latency latency = new Latency();

        Stream.of(0, 1, 2, 60_000).map(Duration::ofMillis).forEach(latency::record);

        assertThat(latency.counts()).startsWith(2L, 1L, 0L).endsWith(0L, 1L);
        assertThat(latency.sumSeconds()).isEqualTo(60.003);
    }
}
