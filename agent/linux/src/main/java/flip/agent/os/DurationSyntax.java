package flip.agent.os;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The spelling of a duration, such as {@code 1.5 s}. */
public final class DurationSyntax {
    /** Longest duration. Sums of a few of these fit every clock. */
    public static final Duration MAX_DURATION = Duration.ofDays(30);

    private static final Pattern SPELLING = Pattern.compile("(\\d{1,15}(?:\\.\\d{1,9})?) ?(ms|s|min|m|h|d)");

    private static final Map<String, Duration> UNITS = Map.of(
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

    private DurationSyntax() {}

    /** Reads a number with its unit. Empty when the text is not a duration. */
    public static Optional<Duration> parse(String text) {
        Matcher matcher = SPELLING.matcher(text);
        if (matcher.matches()) {
            Duration unit = UNITS.getOrDefault(matcher.group(2), Duration.ZERO);
            return millis(new BigDecimal(matcher.group(1)).multiply(BigDecimal.valueOf(unit.toMillis())));
        }
        return Optional.empty();
    }

    /** Converts milliseconds. Empty for a fraction, and outside of the limits. */
    public static Optional<Duration> millis(BigDecimal value) {
        BigDecimal plain = value.signum() == 0 ? BigDecimal.ZERO : value.stripTrailingZeros();
        if (plain.signum() < 0
                || plain.scale() > 0
                || plain.compareTo(BigDecimal.valueOf(MAX_DURATION.toMillis())) > 0) {
            return Optional.empty();
        }
        return Optional.of(Duration.ofMillis(plain.longValueExact()));
    }
}
