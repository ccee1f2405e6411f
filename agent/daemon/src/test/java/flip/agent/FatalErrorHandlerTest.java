package flip.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class FatalErrorHandlerTest {
    @TempDir
    private Path folder;

    private final CompletableFuture<Boolean> halted = new CompletableFuture<>();

    @Test
    void theLatestEventsAreSavedAndTheSocketIsRemovedBeforeTheEnd() throws Exception {
        Path socket = Files.createFile(folder.resolve("flip.sock"));
        Path data = Files.createDirectory(folder.resolve("data"));

        breakage(data, Files::writeString, Optional.of(socket)).accept(new AssertionError("I4: why"));

        assertThat(halted).isDone();
        assertThat(socket).doesNotExist();
        assertThat(data.toFile().list())
                .singleElement()
                .satisfies(
                        name -> assertThat(Files.readString(data.resolve(name))).contains("I4: why"));
    }

    @Test
    void aDiskThatHangsDoesNotStopTheEnd() {
        CountDownLatch never = new CountDownLatch(1);
        FatalErrorHandler.Dump hangs = (file, heading) ->
                assertThatCode(() -> never.await(1, TimeUnit.HOURS)).doesNotThrowAnyException();

        breakage(folder, hangs, Optional.empty()).accept(new AssertionError("I4: why"));

        assertThat(halted).isDone();
        never.countDown();
    }

    @Test
    void aSecondFaultDoesNotStopTheEnd() {
        FatalErrorHandler.Dump faulty = (file, heading) -> {
            throw new IllegalStateException("and this, too");
        };

        breakage(folder, faulty, Optional.empty()).accept(new AssertionError("I4: why"));

        assertThat(halted).isDone();
    }

    /** An error at each start would fill the disk, which the state file needs. */
    @Test
    void noMoreFilesAreWrittenWhenThereAreEnough() throws Exception {
        Path socket = Files.createFile(folder.resolve("flip.sock"));
        Path data = Files.createDirectory(folder.resolve("data"));
        Files.createFile(data.resolve("promise"));
        for (int i = 1; i < FatalErrorHandler.MAX_DUMPS; i++) {
            Files.createFile(data.resolve("broken-" + i + ".dump.gz"));
        }

        breakage(data, Files::writeString, Optional.of(socket)).accept(new AssertionError("I4: the last one"));
        breakage(data, Files::writeString, Optional.of(socket)).accept(new AssertionError("I4: one too many"));

        assertThat(halted).isDone();
        assertThat(socket).doesNotExist();
        assertThat(data.toFile().list()).hasSize(1 + FatalErrorHandler.MAX_DUMPS);
    }

    private FatalErrorHandler breakage(Path data, FatalErrorHandler.Dump dump, Optional<Path> socket) {
        return new FatalErrorHandler(data, dump, () -> socket, () -> halted.complete(true));
    }
}
