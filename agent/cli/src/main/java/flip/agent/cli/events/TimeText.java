package flip.agent.cli.events;

import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.agent.config.json.Durations;
import flip.agent.config.json.Json;
import flip.agent.config.json.SourcePosition;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads and writes points in time for people. */
final class TimeText {
    private static final DateTimeFormatter FORMAT = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSS z", Locale.US);
    private static final DateTimeFormatter DAY = DateTimeFormatter.ofPattern("yyyy-MM-dd z", Locale.US);
    private static final DateTimeFormatter CLOCK = DateTimeFormatter.ofPattern("HH:mm:ss.SSS", Locale.US);
    private static final Pattern TIME_OF_DAY = Pattern.compile("\\d{1,2}:.*");

    private TimeText() {}

    /** Writes a time of the API in the zone of this host. */
    static String format(String time) {
        return FORMAT.format(Instant.parse(time).atZone(ZoneId.systemDefault()));
    }

    /** The date of such a time, with the zone. */
    static String day(String time) {
        return DAY.format(Instant.parse(time).atZone(ZoneId.systemDefault()));
    }

    /** The rest of such a time. */
    static String timeOfDay(String time) {
        return CLOCK.format(Instant.parse(time).atZone(ZoneId.systemDefault()));
    }

    /**
     * Reads a duration before now, a time of day, or a date with or without a time.
     *
     * @param dayStart a time of day means the first such time after this one
     */
    static ZonedDateTime parse(String option, String text, ZonedDateTime now, ZonedDateTime dayStart)
            throws CliException {
        Optional<Duration> age = Durations.of(new Json.TextNode(SourcePosition.WHOLE, text));
        if (age.isPresent()) {
            return now.minus(age.get());
        }
        try {
            if (TIME_OF_DAY.matcher(text).matches()) {
                ZonedDateTime time =
                        dayStart.with(LocalTime.parse(text, DateTimeFormatter.ofPattern("H:mm[:ss[.SSS]]")));
                return time.isBefore(dayStart) ? time.plusDays(1) : time;
            }
            if (!text.contains(":")) {
                return LocalDate.parse(text).atStartOfDay(now.getZone());
            }
            if (text.matches("\\S+ \\S+ \\S+")) {
                return ZonedDateTime.parse(text, FORMAT);
            }
            return DateTimeFormatter.ISO_DATE_TIME
                    .withZone(now.getZone())
                    .parse(text.replace(' ', 'T'), ZonedDateTime::from);
        } catch (DateTimeParseException e) {
            throw new CliException(
                    ExitCode.USAGE,
                    option
                            + " needs a duration of up to 30 days (10min, 2d), a time of day (03:15) or a date (2026-12-25, '2026-12-25 03:15'), not "
                            + text);
        }
    }
}
