package flip.agent.config.host;

import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.config.host.SystemDataDir.FileSystemProbe;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Default paths of a server's files. */
class DefaultPathsTest {
    private static final Path SYSTEM = Path.of("/var/lib/flip");
    private static final Path ABOVE = Path.of("/var/lib");
    private static final Path BESIDE = Path.of("/etc/flip/data");

    /** File system in which these folders exist, with all folders above them. */
    private record Given(Set<Path> folders, boolean isWritable, boolean isReadOnly, boolean areOurs)
            implements FileSystemProbe {
        @Override
        public boolean exists(Path folder) {
            return folders.stream().anyMatch(there -> there.startsWith(folder));
        }

        @Override
        public boolean isWritable(Path folder) {
            return isWritable && !isReadOnly;
        }

        @Override
        public boolean isReadOnly(Path folder) {
            return isReadOnly;
        }

        @Override
        public boolean isOurs(Path folder) {
            return areOurs;
        }
    }

    private static Path dataDir(FileSystemProbe look) {
        return DefaultPaths.dataDir(Path.of("/etc/flip"), new SystemDataDir(SYSTEM, look));
    }

    @Test
    void aFolderThatCanBeWrittenOrCreatedIsTheDataDir() {
        assertThat(dataDir(new Given(Set.of(SYSTEM), true, false, true))).isEqualTo(SYSTEM);
        assertThat(dataDir(new Given(Set.of(ABOVE), true, false, false))).isEqualTo(SYSTEM);
    }

    @Test
    void theFolderOfAnotherUserIsNotTheDataDir() {
        assertThat(dataDir(new Given(Set.of(SYSTEM), false, false, false))).isEqualTo(BESIDE);
        assertThat(dataDir(new Given(Set.of(ABOVE), false, false, false))).isEqualTo(BESIDE);
        assertThat(dataDir(new Given(Set.of(ABOVE), false, false, true))).isEqualTo(BESIDE);
    }

    /** With another folder it would be another server, until the file system is repaired. */
    @Test
    void aReadOnlyFileSystemDoesNotChangeTheDataDir() {
        assertThat(dataDir(new Given(Set.of(SYSTEM), true, true, true))).isEqualTo(SYSTEM);
        assertThat(dataDir(new Given(Set.of(SYSTEM), true, true, false))).isEqualTo(SYSTEM);
        assertThat(dataDir(new Given(Set.of(ABOVE), true, true, true))).isEqualTo(SYSTEM);
    }

    @Test
    void ourOwnFolderIsTheDataDirEvenIfItCannotBeWritten() {
        assertThat(dataDir(new Given(Set.of(SYSTEM), false, false, true))).isEqualTo(SYSTEM);
    }

    @Test
    void theFileSystemOfTheHostIsUsed(@TempDir Path folder) {
        assertThat(new SystemDataDir(folder.resolve("not").resolve("there")).isUsed())
                .isTrue();
        assertThat(new SystemDataDir(Path.of("/proc/self")).isUsed()).isTrue();
    }
}
