package flip.agent.script;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pipes in a folder that goes with their owner. */
class PipePoolTest {
    @TempDir private Path parent;

    @Test
    void theFolderIsPrivateAndIsDeletedInTheEnd() throws IOException {
        PipePool pipes = new PipePool(parent);

        Path first = pipes.take();
        Path second = pipes.take();

        assertThat(second).isNotEqualTo(first).exists();
        assertThat(Files.getPosixFilePermissions(first.getParent())).hasSize(3);
        pipes.delete();
        assertThat(parent).isEmptyDirectory();
    }

    @Test
    void aDeletedFolderIsMadeAgain() throws IOException {
        PipePool pipes = new PipePool(parent);
        pipes.take();
        pipes.delete(); // As hosts do that clean folders for temporary files.

        assertThat(pipes.take()).exists();
    }

    @Test
    void onlyFoldersOfKilledAgentsAreDeleted() throws IOException {
        leaveAFolder();
        Path used = new PipePool(parent).take();
        Path elsewhere = Files.createDirectory(parent.resolve("elsewhere"));
        Files.createFile(elsewhere.resolve("7"));
        Files.createSymbolicLink(parent.resolve("flip-scripts-link"), elsewhere);

        PipePool pipes = new PipePool(parent);
        Path own = parent.relativize(pipes.take()).getName(0);
        pipes.topUp();

        assertThat(parent.toFile().list())
                .containsExactlyInAnyOrder(
                        own.getFileName().toString(),
                        parent.relativize(used).getName(0).toString(),
                        "elsewhere",
                        "flip-scripts-link");
        assertThat(used).exists();
        assertThat(elsewhere.resolve("7")).exists();
    }

    /** Any user can make that search last for minutes, with many files or slow links. */
    @Test
    void noRunWaitsForTheSearchForOldFolders() throws IOException {
        Path left = leaveAFolder();

        new PipePool(parent).take();

        assertThat(left).exists();
    }

    @Test
    void aLinkInThePlaceOfTheFolderIsNeverFollowed() throws IOException {
        PipePool used = new PipePool(parent);
        PipePool deleted = new PipePool(parent);
        Path victim = Files.createDirectory(parent.resolve("victim")).toRealPath();
        Files.createFile(victim.resolve("1"));
        for (PipePool pipes : List.of(used, deleted)) {
            Path folder = pipes.take().resolveSibling("");
            Files.move(folder, parent.resolve("cleaned-" + folder.getFileName()));
            Files.createSymbolicLink(folder, victim);
        }

        deleted.delete();

        assertThat(used.take().toRealPath().getParent()).isNotEqualTo(victim);
        assertThat(victim.toFile().list()).containsExactly("1");
    }

    @Test
    void aStockThatIsToppedUpNeverRunsOut() throws IOException {
        PipePool pipes = new PipePool(parent);

        for (int run = 0; run < 300; run++) {
            Path pipe = pipes.take();
            Files.delete(pipe);
            pipes.topUp();

            assertThat(pipe.getParent()).isNotEmptyDirectory();
        }
    }

    private Path leaveAFolder() throws IOException {
        Path left = Files.createDirectory(parent.resolve("flip-scripts-of-the-killed"));
        Files.createFile(left.resolve("7"));
        Files.setLastModifiedTime(left, FileTime.from(Instant.now().minus(Duration.ofDays(2))));
        return left;
    }
}
