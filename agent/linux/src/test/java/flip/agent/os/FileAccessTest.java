package flip.agent.os;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FileAccessTest {
    @TempDir
    private Path folder;

    /** Another user can choose the name, as the target of a link. */
    @ParameterizedTest
    @ValueSource(strings = {"two words", "$(touch ran)", "x;touch ran", "'`touch ran`'"})
    void theRemedyMendsTheFolderAndRunsNothingElse(String name) throws IOException, InterruptedException {
        Path open = Files.createDirectory(folder.resolve(name));
        Files.setPosixFilePermissions(open, PosixFilePermissions.fromString("rwxrwxrwx"));

        String remedy = FileAccess.of(open).orElseThrow().remedy();
        new ProcessBuilder("sh", "-c", remedy)
                .directory(folder.toFile())
                .start()
                .waitFor();

        assertThat(FileAccess.of(open).orElseThrow().isChangeableByOthers()).isFalse();
        assertThat(folder.resolve("ran")).doesNotExist();
    }
}
