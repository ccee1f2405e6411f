package flip.agent.config;

import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.config.edit.RestartKeys;
import flip.agent.config.value.Settings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Keys that a running agent does not take from a changed file. */
class RestartKeysTest {
    private static final String FILE = """
            {"id": "flip", "quorum": 1, "key": "a secret that is long enough",
             "log_level": "info", "data_dir": "/tmp/flip", "scripts_dir": "/tmp/scripts",
             "bind": "127.0.0.1", "admin": {"socket": "/tmp/flip.sock"},
             "elections": {"socket": "/tmp/elect.sock"},
             "servers": {"flip": {"ip": "127.0.0.1", "port": 2200, "systems": ["ip"]}},
             "cluster": {"system": {"ip":
               {"alive": "ip_up", "down": "ip_down", "config": {"interface": "eth0"}, "data": ["10.0.0.9"]}}}}
            """;

    private static Settings settings(String text) {
        return Fixtures.accepted(text, new LocalIdSource.Named("flip"));
    }

    @ParameterizedTest
    @CsvSource({
        "info, debug, log_level",
        "/tmp/flip\", /tmp/flop\", data_dir",
        "/tmp/scripts, /tmp/texts, scripts_dir",
        "/tmp/flip.sock, /tmp/flop.sock, admin.socket",
        "/tmp/elect.sock, /tmp/other.sock, elections.socket",
        "'\"bind\": \"127.0.0.1\"', '\"bind\": \"127.0.0.2\"', bind"
    })
    void aKeyThatNeedsARestartIsNamed(String before, String after, String key) {
        assertThat(FILE).contains(before);

        assertThat(RestartKeys.changed(settings(FILE), settings(FILE.replace(before, after))))
                .containsExactly(key);
    }

    @Test
    void keyProgramsAddressAndPortNeedNoRestart() {
        String before = FILE.replace("\"bind\": \"127.0.0.1\", ", "");
        String after = before.replace("0.0.1\"", "0.0.9\"")
                .replace("2200", "2201")
                .replace("a secret", "another")
                .replace("\"quorum\"", "\"programs\": [\"/bin/true\"], \"quorum\"");

        assertThat(RestartKeys.changed(settings(before), settings(after))).isEmpty();
    }

    @Test
    void keysOfTheClusterNeedNoRestart() {
        String data = FILE.replace("10.0.0.1", "10.0.0.2").replace("\"quorum\"", "\"version\": 3, \"quorum\"");

        assertThat(RestartKeys.changed(settings(FILE), settings(FILE))).isEmpty();
        assertThat(RestartKeys.changed(settings(FILE), settings(data))).isEmpty();
    }
}
