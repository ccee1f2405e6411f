package flip.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.agent.control.file.StartSettings;
import flip.agent.http.Exchange;
import flip.agent.net.FreePort;
import flip.agent.os.Threads;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A task of a running agent throws. */
class FailingTaskTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private Path folder;

    @Test
    void theJournalAndTheStatusShowIt() throws IOException {
        Path file = Files.writeString(folder.resolve("flip.json"), """
                {"key": "a key of sixteen or more", "mature": 0, "data_dir": "data",
                 "admin": {"socket": "s"}, "elections": {"socket": "elect"},
                 "servers": {"a": {"ip": "127.0.0.1", "port": %d}}}
                """.formatted(FreePort.onLoopback()));
        ReadResult read = StartSettings.read(file, new LocalIdSource.Named("a"));
        Agent agent = new Agent(file, ((ReadResult.Accepted) read).settings(), Object::toString);
        CompletableFuture<Integer> running = Threads.supplyAsync(agent::run);
        try {
            await().atMost(TIMEOUT)
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> get("/v1/status").contains("healthy"));

            Future<?> _ = Threads.schedule(Duration.ZERO, () -> {
                throw new IllegalStateException("on purpose");
            });

            await().untilAsserted(() -> assertThat(get("/v1/events")).contains("internal_error", "on purpose"));
            assertThat(get("/v1/status")).contains("degraded", "internal_error", "on purpose");
        } finally {
            agent.leave();
            agent.leave();
            running.join();
        }
    }

    private String get(String path) throws IOException {
        return Exchange.send(UnixDomainSocketAddress.of(folder.resolve("s")), "GET " + path, "")
                .body();
    }
}
