package flip.agent.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class WarmUpClusterTest {
    @Test
    void eachTakeoverIsCompleted() {
        assertThat(WarmUpCluster.simulate(3, Duration.ofMinutes(1), 0)).isEqualTo(3);
    }

    @Test
    void theWarmUpEndsWithinATakeoverWhenItsTimeIsOver() {
        int moves = WarmUpCluster.simulate(1_000_000, Duration.ofMillis(500), 0);

        assertThat(moves).isLessThan(1_000_000);
    }
}
