package flip.systems.command;

import static org.assertj.core.api.Assertions.assertThat;

import flip.systems.catalog.Order;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** End of the orders with {@code --for}. */
class OrderTimersTest {
    private static final long NOON = 1_800_000_000_000L;
    private static final long YEAR = Duration.ofDays(365).toMillis();

    private final OrderTimers timers = new OrderTimers();

    @Test
    void anOrderEndsAtItsTimeOfDayAfterARestart() {
        Order order = pause(NOON, NOON + 5_000);

        assertThat(left(order, NOON + 4_000, 0)).containsValue(Duration.ofSeconds(1));
    }

    @Test
    void aClockThatWasAheadDoesNotProlongAnOrder() {
        Order order = pause(NOON + YEAR, NOON + YEAR + 5_000);

        assertThat(left(order, NOON, 70)).containsValue(Duration.ofSeconds(5));
        assertThat(left(order, NOON + 6_000, 76)).containsValue(Duration.ofSeconds(-1));
    }

    @Test
    void aClockThatIsSetBackDoesNotProlongAnOrder() {
        Order order = pause(NOON, NOON + 5_000);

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

    private Map<Order, Duration> left(Order order, long nowMillis, long upSeconds) {
        return timers.left(
                List.of(order), nowMillis, Duration.ofSeconds(upSeconds).toNanos());
    }

    private static Order pause(long atMillis, long untilMillis) {
        return new Order(Order.Kind.PAUSE, "", "", "", new Order.Metadata("root on a", atMillis, untilMillis, ""));
    }
}
