package flip.agent.os;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Choice between Java's folder for temporary files and that of root. */
class TemporaryFolderTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({"rwxrwxrwx, run, run", "rwxrwx---, run, run", "rwxr-xr-x, run, tmp", "rwxrwxrwx, missing, tmp"})
    void aSharedFolderIsUsedOnlyIfThereIsNoOther(String mode, String ofRoot, String chosen) throws IOException {
        Path usual = Files.createDirectory(folder.resolve("tmp"));
        Files.setPosixFilePermissions(usual, PosixFilePermissions.fromString(mode));
        Files.createDirectory(folder.resolve("run"));

        assertThat(TemporaryFolder.choose(usual, folder.resolve(ofRoot))).isEqualTo(folder.resolve(chosen));
    }
}
