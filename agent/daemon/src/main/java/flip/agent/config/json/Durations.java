package flip.agent.config.json;

import flip.agent.os.DurationSyntax;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Optional;

/** Reads and writes durations: a number of milliseconds, or a number with its unit. */
public final class Durations {

    public static final String REMEDY =
            "Write a number of milliseconds, or a string with a unit: 1500, \"500 ms\", \"1.5 s\","
                    + " \"1m\", \"2 h\".";

    private Durations() {}

    /** Reads a duration in whole milliseconds. Empty when the value is not a duration. */
    public static Optional<Duration> of(Json value) {
        if (value instanceof Json.NumberNode number) {
            return DurationSyntax.millis(new BigDecimal(number.spelling()));
        }
        return value instanceof Json.TextNode text ? parse(text.value()) : Optional.empty();
    }

    /** Reads a number with its unit. Empty when the text is not a duration. */
    public static Optional<Duration> parse(String text) {
        return DurationSyntax.parse(text);
    }

    /** Writes a duration for people, in the largest unit that needs at most two decimals. */
    public static String spelled(Duration duration) {
        long millis = duration.toMillis();
        if (millis < 1000) {
            return millis + " ms";
        }
        BigDecimal seconds = BigDecimal.valueOf(millis, 3).stripTrailingZeros();
        return seconds.toPlainString() + " s";
    }
}
