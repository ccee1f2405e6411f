package flip.agent.os;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JnaLoaderTest {
    @TempDir
    Path folder;

    @Test
    void theLibraryGoesIntoAPrivateFolderOfTheFirstUsableParent() throws IOException {
        Path unpacked = JnaLoader.unpack(List.of(folder.resolve("missing"), folder));

        assertThat(unpacked).hasParentRaw(folder);
        assertThat(unpacked.resolve("libjnidispatch.so")).isNotEmptyFile();
        assertThat(Files.getPosixFilePermissions(unpacked)).isEqualTo(PosixFilePermissions.fromString("rwx------"));
    }

    @Test
    void withoutAUsableFolderTheErrorHasARemedy() {
        assertThatThrownBy(() -> JnaLoader.unpack(List.of(folder.resolve("missing"))))
                .hasMessageContainingAll("missing", "install flip's package");
    }
}
