package flip.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ValidateCommandTest {
    @Test
    void validateRefusesWhatThisHostLacks(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("flip.json"), """
                {"key": "a key of sixteen or more",
                 "servers": {"a": {"ip": "127.0.0.1", "port": 2200, "systems": ["web"]}},
                 "cluster": {"system": {"web": {"alive": "/bin/true now", "down": "ip_donw", "data": ["10.0.0.50"],
                   "config": {"interface": "lo"},
                   "health": [{"command": "nosuch"}, {"command": "/usr/bin/env /no/check"},
                              {"interface": "nosuch0"}, {"plugin": "nosuch"}]}}}}
                """);
        StringWriter said = new StringWriter();

        int code = Commands.run(
                new String[] {"validate", file.toString()},
                (config, id) -> 0,
                new PrintWriter(said),
                new PrintWriter(said));

        assertThat(code).isEqualTo(1);
        assertThat(said.toString())
                .containsSubsequence(
                        "there is no script /bin/true now",
                        "ip_donw",
                        "health[0].command",
                        "there is no script /no/check",
                        "no interface nosuch0",
                        "put its jar into plugins_dir");
    }
}
