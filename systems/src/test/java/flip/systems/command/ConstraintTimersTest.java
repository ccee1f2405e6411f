package flip.systems.command;

import static org.assertj.core.api.Assertions.assertThat;

import flip.systems.catalog.Constraint;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** End of the orders with {@code --for}. */
class ConstraintTimersTest {
    private static final long NOON = 1_800_000_000_000L;
    private static final long YEAR = Duration.ofDays(365).toMillis();

    private final ConstraintTimers timers = new ConstraintTimers();

    @Test
    void anOrderEndsAtItsTimeOfDayAfterARestart() {
        Constraint order = pause(NOON, NOON + 5_000);

        assertThat(left(order, NOON + 4_000, 0)).containsValue(Duration.ofSeconds(1));
    }

    @Test
    void aClockThatWasAheadDoesNotProlongAnOrder() {
        Constraint order = pause(NOON + YEAR, NOON + YEAR + 5_000);

        assertThat(left(order, NOON, 70)).containsValue(Duration.ofSeconds(5));
        assertThat(left(order, NOON + 6_000, 76)).containsValue(Duration.ofSeconds(-1));
    }

    @Test
    void aClockThatIsSetBackDoesNotProlongAnOrder() {
        Constraint order = pause(NOON, NOON + 5_000);

        assertThat(left(order, NOON, 70)).containsValue(Duration.ofSeconds(5));
        assertThat(left(order, NOON - YEAR, 73)).containsValue(Duration.ofSeconds(2));
    }

    @Test
    void anOrderThatIsGivenAgainStartsAgain() {
        left(pause(NOON, NOON + 5_000), NOON, 70);

        assertThat(left(pause(NOON + 4_000, NOON + 9_000), NOON + 4_000, 74))
                .hasSize(1)
                .containsValue(Duration.ofSeconds(5));
    }

    @Test
    void anOrderWithoutATimeNeverEnds() {
        assertThat(left(pause(NOON, 0), NOON + YEAR, 70)).isEmpty();
    }

    private Map<Constraint, Duration> left(Constraint order, long nowMillis, long upSeconds) {
        return timers.left(
                List.of(order), nowMillis, Duration.ofSeconds(upSeconds).toNanos());
    }

    private static Constraint pause(long atMillis, long untilMillis) {
        return new Constraint(
                Constraint.Kind.PAUSE, "", "", "", new Constraint.Metadata("root on a", atMillis, untilMillis, ""));
    }
}
