package flip.agent.config;

import flip.agent.config.json.Json;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads and writes durations: a number of milliseconds, or a number with its unit. */
public final class Durations {
    /** Longest duration. Sums of a few of these fit every clock. */
    static final Duration MAX_DURATION = Duration.ofDays(30);

    static final String REMEDY =
            "Write a number of milliseconds, or a text with a unit: 1500, \"500 ms\", \"1.5 s\","
                    + " \"1m\", \"2 h\".";

    private static final Pattern SPELLING =
            Pattern.compile("(\\d{1,15}(?:\\.\\d{1,9})?) ?(ms|s|min|m|h|d)");

    private static final Map<String, Duration> UNITS =
            Map.of(
                    "ms",
                    Duration.ofMillis(1),
                    "s",
                    Duration.ofSeconds(1),
                    "m",
                    Duration.ofMinutes(1),
                    "min",
                    Duration.ofMinutes(1),
                    "h",
                    Duration.ofHours(1),
                    "d",
                    Duration.ofDays(1));

    private Durations() {}

    /** Reads a duration in whole milliseconds. Empty when the value is not a duration. */
    public static Optional<Duration> of(Json value) {
        if (value instanceof Json.NumberNode number) {
            return millis(new BigDecimal(number.spelling()));
        }
        return value instanceof Json.TextNode text ? parse(text.value()) : Optional.empty();
    }

    /** Reads a number with its unit. Empty when the text is not a duration. */
    public static Optional<Duration> parse(String text) {
        Matcher matcher = SPELLING.matcher(text);
        if (matcher.matches()) {
            Duration unit = UNITS.getOrDefault(matcher.group(2), Duration.ZERO);
            return millis(
                    new BigDecimal(matcher.group(1)).multiply(BigDecimal.valueOf(unit.toMillis())));
        }
        return Optional.empty();
    }

    /** Writes a duration for people, in the largest unit that needs at most two decimals. */
    static String spelled(Duration duration) {
        long millis = duration.toMillis();
        if (millis < 1000) {
            return millis + " ms";
        }
        BigDecimal seconds = BigDecimal.valueOf(millis, 3).stripTrailingZeros();
        return seconds.toPlainString() + " s";
    }

    private static Optional<Duration> millis(BigDecimal value) {
        BigDecimal plain = value.signum() == 0 ? BigDecimal.ZERO : value.stripTrailingZeros();
        if (plain.signum() < 0
                || plain.scale() > 0
                || plain.compareTo(BigDecimal.valueOf(MAX_DURATION.toMillis())) > 0) {
            return Optional.empty();
        }
        return Optional.of(Duration.ofMillis(plain.longValueExact()));
    }
}
