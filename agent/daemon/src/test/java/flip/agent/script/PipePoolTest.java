package flip.agent.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pipes in a folder that goes with their owner. */
class PipePoolTest {
    @TempDir
    private Path parent;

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

    /** A script may end at the same moment as the agent. */
    @Test
    void aRefillThatWaitsForTheDeletionMakesNoNewFolder() throws Exception {
        PipePool pipes = new PipePool(parent);
        pipes.take();
        Thread refill = new Thread(pipes::topUp);

        synchronized (pipes) {
            refill.start();
            await().until(() -> refill.getState() == Thread.State.BLOCKED);
            pipes.delete();
        }
        refill.join();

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
    void aBrokenLinkDoesNotEndTheSearchForOldFolders() throws IOException {
        Path left = Files.move(leaveAFolder(), parent.resolve("flip-scripts-first"));
        for (int i = 0; i < 100; i++) {
            Files.createSymbolicLink(parent.resolve("flip-scripts-" + i), Path.of("nowhere"));
        }
        Path last = leaveAFolder();
        PipePool pipes = new PipePool(parent);

        pipes.take();
        pipes.topUp();

        assertThat(left).doesNotExist();
        assertThat(last).doesNotExist();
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

    /** A user can move a folder of root there, if that user may write to it. */
    @Test
    void aFolderThatOthersMayWriteIsNeverOurs() throws IOException {
        PipePool pipes = new PipePool(parent);
        Path place = pipes.take().resolveSibling("");
        Files.move(place, parent.resolve("cleaned"));
        Files.setAttribute(Files.createDirectory(place), "unix:mode", 0777);
        Files.createFile(place.resolve("1"));

        assertThat(pipes.take().getParent()).isNotEqualTo(place);
    }

    /** Both looked right once: the user's folder was a folder, and the link belonged to root. */
    @Test
    void aFolderThatAUserExchangesForALinkOfRootIsNeverOurs() throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root gives files away");
        PipePool pipes = new PipePool(parent);
        Path place = pipes.take().resolveSibling("");
        Path foreign = Files.move(place, parent.resolve("foreign"));
        Files.setAttribute(foreign, "unix:uid", 4242);
        Path victim = Files.createDirectory(parent.resolve("victim"));
        Path file = Files.createFile(victim.resolve("flip.json"));
        Path link = Files.createSymbolicLink(parent.resolve("link"), victim);

        Future<?> user = ForkJoinPool.commonPool().submit(() -> exchange(place, foreign, link));
        while (!user.isDone()) {
            pipes.delete();
        }

        assertThat(file).exists();
        assertThat(user).succeedsWithin(Duration.ZERO);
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

    /** Puts each file in that place in turn, often enough to hit a gap between two system calls. */
    private static int exchange(Path place, Path... files) throws IOException {
        int rounds = 20_000;
        for (int round = 0; round < rounds; round++) {
            for (Path file : files) {
                Files.move(file, place, StandardCopyOption.ATOMIC_MOVE);
                Files.move(place, file, StandardCopyOption.ATOMIC_MOVE);
            }
        }
        return rounds;
    }

    private Path leaveAFolder() throws IOException {
        Path left = Files.createDirectory(parent.resolve("flip-scripts-of-the-killed"));
        Files.setAttribute(left, "unix:mode", 0700);
        Files.createFile(left.resolve("7"));
        Files.setLastModifiedTime(left, FileTime.from(Instant.now().minus(Duration.ofDays(2))));
        return left;
    }
}
