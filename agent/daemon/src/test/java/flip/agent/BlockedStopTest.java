package flip.agent;

import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.BlockedStop.Verdict;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class BlockedStopTest {
    private boolean isShuttingDown;
    private final BlockedStop stop = new BlockedStop(() -> isShuttingDown);

    @Test
    void aStopThatBlocksNothingEndsAtItsLimit() {
        assertThat(stop.decide(Duration.ZERO, false)).isEqualTo(Verdict.GIVE_UP);
    }

    @Test
    void aBlockedStopWaitsUntilTheHostShutsDown() {
        assertThat(stop.decide(Duration.ofDays(3), true)).isEqualTo(Verdict.WAIT);

        isShuttingDown = true;

        assertThat(stop.decide(Duration.ofDays(3), true)).isEqualTo(Verdict.GIVE_UP);
    }

    @Test
    void aShutdownIsDelayedByTwoMinutes() {
        isShuttingDown = true;

        assertThat(stop.decide(Duration.ofSeconds(119), true)).isEqualTo(Verdict.WAIT);
        assertThat(stop.decide(Duration.ofMinutes(2), true)).isEqualTo(Verdict.GIVE_UP);
    }

    @Test
    void theRestOfTheHandoverGetsItsTimeOnce() {
        assertThat(stop.decide(Duration.ZERO, true)).isEqualTo(Verdict.WAIT);

        assertThat(stop.decide(Duration.ofMinutes(1), false)).isEqualTo(Verdict.RESUME);
        assertThat(stop.decide(Duration.ofMinutes(2), false)).isEqualTo(Verdict.GIVE_UP);
    }
}
