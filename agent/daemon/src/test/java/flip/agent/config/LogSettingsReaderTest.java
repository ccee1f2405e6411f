package flip.agent.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSet;
import flip.agent.config.value.LogSettings;
import flip.systems.diagnosis.Severity;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogSettingsReaderTest {
    @Test
    void theWordSyslogMeansTheLocalSocketAndLocal7() {
        assertThat(read("'syslog'"))
                .isEqualTo(new LogSettings(
                        LogSettings.Format.TEXT, Optional.empty(), 23, Optional.of(LogSettings.DEV_LOG)));
    }

    @Test
    void aSeverityThatTheMaskDoesNotNameIsOff() {
        assertThat(read("{'mask': {'err': true, 'warning': false, 'info': true}}")
                        .mask())
                .contains(ImmutableSet.of(Severity.ERROR, Severity.INFO));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "'file' | log must be console or syslog",
                "{'host': 'logs'} | host is only for syslog",
                "{'mask': {'error': true}} | is not a setting of mask",
                "{'facility': 'local8'} | facility must be kern,",
                "{'driver': 'syslog', 'port': 514} | port needs a host",
                "{'driver': 'syslog', 'host': 'logs:514'} | The port has its own setting",
                "{'driver': 'syslog', 'host': 'logs', 'socket': '/dev/log'} | cannot be used together"
            })
    void aMistakeIsNamed(String log, String expected) {
        assertThat(Fixtures.problems(file(log)).toString()).contains(expected);
    }

    private static LogSettings read(String log) {
        return Fixtures.accepted(file(log), new LocalIdSource.Named("flip")).log();
    }

    private static String file(String log) {
        return Fixtures.documented().replace("\"log_level\"", "\"log\": " + log.replace('\'', '"') + ", \"log_level\"");
    }
}
