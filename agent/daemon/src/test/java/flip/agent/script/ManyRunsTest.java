package flip.agent.script;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** As many {@code down} runs as docs/reference/configuration.md promises, in the memory of an agent. */
@Tag("extras")
class ManyRunsTest {
    @Test
    void theMemoryOfAnAgentSufficesForAllReleases(@TempDir Path place) throws Exception {
        TestScripts scripts = new TestScripts(place);
        scripts.close();
        scripts.with("wait", "echo up", "read -r line <\"$1\"");
        Path gate = place.resolve("gate");
        Path said = place.resolve("said");
        assertThat(new ProcessBuilder("mkfifo", gate.toString()).start().waitFor())
                .isZero();

        // The limits are those of bin/flip.
        Process process = new ProcessBuilder(List.of(
                        Path.of(System.getProperty("java.home"), "bin/java").toString(),
                        "-XX:+UseSerialGC",
                        "-Xms8m",
                        "-Xmx32m",
                        "-Xmn2m",
                        "-Xss256k",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-Djava.io.tmpdir=" + scripts.scratch,
                        "-cp",
                        System.getProperty("java.class.path"),
                        ManyRuns.class.getName(),
                        scripts.folder.toString(),
                        gate.toString()))
                .redirectErrorStream(true)
                .redirectOutput(said.toFile())
                .start();
        try {
            assertThat(process.waitFor(5, TimeUnit.MINUTES)).isTrue();
        } finally {
            process.destroyForcibly();
        }

        assertThat(process.exitValue()).as(Files.readString(said)).isZero();
        assertThat(Files.readString(said)).contains(ScriptRunner.MAX_RELEASING + " ran beside");
    }
}
