package flip.agent.control.file;

import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.agent.config.host.DefaultPaths;
import flip.agent.disk.AgentPaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A refused start is retried only if its cause can pass. */
class StartSettingsTest {
    private static final String VALID = """
            {"key": "a key of sixteen or more",
             "servers": {"web1": {"ip": "198.51.100.1", "port": 2200}}}
            """;

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource({"}}}, }}", "2200, 220000"})
    void aTypingErrorAtTheFirstStartIsPermanent(String right, String wrong) throws IOException {
        assertThat(failsPermanently(write(VALID.replace(right, wrong)))).isTrue();
    }

    @Test
    void theKeyFileMayComeLate() throws IOException {
        assertThat(failsPermanently(write(VALID.replace("\"key\"", "\"key_file\""))))
                .isFalse();
    }

    @Test
    void theAddressOfThisHostMayComeLate() throws IOException {
        assertThat(failsPermanently(write(VALID.replace("web1", "web2")))).isFalse();
    }

    @Test
    void theDataDirOfAMemberWithATypingErrorMayComeLate() throws IOException {
        Path file = write("{");
        Path dataDir = Files.createDirectory(folder.resolve("mount"));
        new AgentPaths(file, "web1", dataDir).store(DefaultPaths.notesDir(file));

        Files.delete(dataDir);

        assertThat(failsPermanently(file)).isFalse();
    }

    private Path write(String text) throws IOException {
        return Files.writeString(folder.resolve("flip.json"), text);
    }

    private static boolean failsPermanently(Path file) {
        ReadResult result = StartSettings.read(file, new LocalIdSource.OfHost("web1"));
        assertThat(result).isInstanceOf(ReadResult.Refused.class);
        return StartSettings.isPermanentFailure(file, result);
    }
}
