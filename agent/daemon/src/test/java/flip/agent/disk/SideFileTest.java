package flip.agent.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files beside the state file. */
class SideFileTest {
    /** A user may put the link there after the file was read. */
    @Test
    void noModeIsChangedThroughALink(@TempDir Path folder) throws IOException {
        Set<PosixFilePermission> mode = PosixFilePermissions.fromString("rw-r--r--");
        Path victim = Files.setPosixFilePermissions(Files.createFile(folder.resolve("victim")), mode);
        SideFile keys = new SideFile(Files.createSymbolicLink(folder.resolve("keys"), victim));

        assertThatThrownBy(keys::makePrivate).isInstanceOf(DataDirException.class);

        assertThat(Files.getPosixFilePermissions(victim)).isEqualTo(mode);
    }

    @Test
    void theLatestFileIsKeptAlthoughTheClockWasSetBack(@TempDir Path folder) throws IOException {
        for (int days = 1; days <= 3; days++) {
            Files.setLastModifiedTime(
                    Files.createFile(folder.resolve("undo-" + days)),
                    FileTime.from(Instant.now().plus(Duration.ofDays(days))));
        }
        SideFile latest = new SideFile(folder.resolve("undo-4"));
        latest.write("text");

        latest.keepNewest("undo-*", 2);

        assertThat(folder.toFile().list()).containsExactlyInAnyOrder("undo-3", "undo-4");
    }

    @Test
    void anOpenFileIsMadePrivateAndReportedOnce(@TempDir Path folder) throws IOException {
        SideFile keys = new SideFile(Files.setAttribute(Files.createFile(folder.resolve("keys")), "unix:mode", 0644));

        assertThat(keys.makePrivate()).isTrue();
        assertThat(keys.makePrivate()).isFalse();
    }
}
