package flip.agent.cli.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flip.agent.cli.common.CliException;
import java.time.Instant;
import java.time.ZonedDateTime;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimeTextTest {
    private static final ZonedDateTime NOW = ZonedDateTime.parse("2026-12-25T09:00+01:00[Europe/Berlin]");

    @ParameterizedTest
    @CsvSource({
        "10min, 2026-12-25T07:50:00Z",
        "3:15, 2026-12-25T02:15:00Z",
        "23:00:05, 2026-12-24T22:00:05Z",
        "2026-12-01, 2026-11-30T23:00:00Z",
        "2026-12-01 03:15, 2026-12-01T02:15:00Z",
        "2026-12-01T03:15:00Z, 2026-12-01T03:15:00Z",
        "2026-12-01 03:15:00.000 UTC, 2026-12-01T03:15:00Z"
    })
    void readsDurationsTimesAndDates(String text, Instant expected) throws CliException {
        assertThat(TimeText.parse("--since", text, NOW, NOW.minusDays(1)).toInstant())
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"25:00", "soon", "10", "2026-13-01"})
    void refusesAnythingElse(String text) {
        assertThatThrownBy(() -> TimeText.parse("--since", text, NOW, NOW))
                .hasMessageStartingWith("--since needs")
                .hasMessageEndingWith(text);
    }
}
