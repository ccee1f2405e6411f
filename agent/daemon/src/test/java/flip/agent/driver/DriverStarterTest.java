package flip.agent.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import flip.agent.script.ScriptResolver;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each name has a lock of its own. */
class DriverStarterTest {
    @Test
    void longNamesHaveLocksOfTheirOwn() {
        String name = "x".repeat(300);

        assertThat(DriverStarter.fileName(name + "1"))
                .hasSizeLessThan(256)
                .isNotEqualTo(DriverStarter.fileName(name + "2"));
        assertThat(DriverStarter.fileName("my/ip")).isEqualTo("my%2Fip.lock");
        assertThat(DriverStarter.fileName("--to-command=id")).isEqualTo("%2D-to-command%3Did.lock");
        assertThat(DriverStarter.fileName("a $(id)*")).isEqualTo("a%20%24%28id%29%2A.lock");
    }

    @Test
    void aNameWithoutAProgramLeavesNoFile(@TempDir Path dataDir) {
        DriverStarter starter = new DriverStarter("none", new ScriptResolver(List.of()), dataDir);

        assertThatIOException().isThrownBy(starter::startDriver).withMessageContaining("none");

        assertThat(dataDir).isEmptyDirectory();
    }
}
