package flip.agent.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.protocol.Moment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The agent's clock, with other clocks that stand still and jump. */
class AgentClockTest {
    private static final Duration TIMEOUT = Duration.ofMillis(100);

    private long nano = 1_000_000_000L;
    private long wall = 500_000_000_000L;
    private final AgentClock clock = new AgentClock(() -> nano, () -> wall, Path.of("/dev/null"));

    private void pass(Duration length) {
        nano += length.toNanos();
        wall += length.toNanos();
    }

    @Test
    void timePassesEvenly() {
        for (int look = 0; look < 1000; look++) {
            pass(Duration.ofMillis(7));

            assertThat(clock.wallRanAhead(TIMEOUT)).isFalse();
        }
        assertThat(clock.now()).isEqualTo(new Moment(1_000_000_000L + 7_000_000_000L));
    }

    @Test
    void aJumpOfTheWallClockIsReportedOnce() {
        wall += 101_000_000;

        assertThat(clock.wallRanAhead(TIMEOUT)).isTrue();
        assertThat(clock.wallRanAhead(TIMEOUT)).isFalse();
    }

    @Test
    void aWallClockThatIsSetBackHasNoEffect() {
        wall -= 3_600_000_000_000L;

        assertThat(clock.wallRanAhead(TIMEOUT)).isFalse();
    }

    @Test
    void aWallClockThatIsSlewedIsNotAJump() {
        for (int look = 0; look < 1000; look++) {
            pass(Duration.ofSeconds(1));
            wall += 500_000; // The highest rate of adjtime.

            assertThat(clock.wallRanAhead(TIMEOUT)).isFalse();
        }
    }

    @Test
    void anInterruptedProcessComparesAgainFromTheSamePoint() {
        long[] step = {2_000_000};
        AgentClock busy = new AgentClock(() -> nano += step[0], () -> wall, Path.of("/dev/null"));
        wall += 90_000_000;

        assertThat(busy.wallRanAhead(TIMEOUT)).isFalse();

        step[0] = 0;
        wall += 100_000_000;
        assertThat(busy.wallRanAhead(TIMEOUT)).isTrue();
    }

    @Test
    void theTimeLeftGetsLessAsTimePasses() {
        Supplier<Duration> left = clock.left(clock.now().plus(Duration.ofSeconds(3)));
        assertThat(left.get()).isEqualTo(Duration.ofSeconds(3));

        pass(Duration.ofSeconds(2));
        assertThat(left.get()).isEqualTo(Duration.ofSeconds(1));

        pass(Duration.ofSeconds(2));
        assertThat(left.get()).isEqualTo(Duration.ofSeconds(-1));
    }

    /** The host was suspended, and this thread is the first to run after that. */
    @Test
    void theTimeLeftIncludesASuspensionThatNoCheckHasSeen() {
        Supplier<Duration> left = clock.left(clock.now().plus(Duration.ofSeconds(3)));

        wall += 4_000_000_000L;
        assertThat(left.get()).isEqualTo(Duration.ofSeconds(-1));
        wall -= 3_600_000_000_000L;
        assertThat(left.get()).isEqualTo(Duration.ofSeconds(3));
    }

    /** The suspension came between the check and the end of the step that sets the lease. */
    @Test
    void theTimeLeftIncludesASuspensionSinceTheLastCheck() {
        pass(Duration.ofSeconds(1));
        assertThat(clock.wallRanAhead(TIMEOUT)).isFalse();
        wall += 4_000_000_000L;

        Supplier<Duration> left = clock.left(clock.now().plus(Duration.ofSeconds(3)));

        assertThat(left.get()).isEqualTo(Duration.ofSeconds(-1));
    }

    @Test
    void aMissingLeaseHasNoTimeLeftAndAnEndlessOneAlwaysHas() {
        assertThat(clock.left(Moment.NEVER).get()).isNegative();
        assertThat(clock.left(Moment.FOREVER).get()).isGreaterThan(Duration.ofDays(36_500));
    }

    @Test
    void theRealClockGoesOn() {
        AgentClock real = new AgentClock();
        Moment first = real.now();

        assertThat(real.wallRanAhead(Duration.ofSeconds(30))).isFalse();
        assertThat(real.now()).isGreaterThanOrEqualTo(first);
        assertThat(real.left(real.now().plus(Duration.ofHours(1))).get())
                .isBetween(Duration.ofMinutes(59), Duration.ofHours(1));
    }

    @Test
    void aShortJumpCountsOnlyIfTheHostWasSuspended(@TempDir Path folder) throws IOException {
        Path uptime = Files.writeString(folder.resolve("uptime"), "70.00 1.00");
        AgentClock host = new AgentClock(() -> nano, () -> wall, uptime);

        wall += 50_000_000;
        assertThat(host.wallRanAhead(TIMEOUT)).as("the clock was set").isFalse();

        wall += 50_000_000;
        Files.writeString(uptime, "70.05 1.00");
        assertThat(host.wallRanAhead(TIMEOUT)).as("the host was suspended").isTrue();

        wall += 50_000_000;
        assertThat(host.wallRanAhead(TIMEOUT)).as("the clock was set again").isFalse();
    }
}
