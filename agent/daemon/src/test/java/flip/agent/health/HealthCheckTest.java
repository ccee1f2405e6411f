package flip.agent.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.Fitness;
import flip.systems.catalog.HealthCheck;
import flip.systems.catalog.HealthCheck.Kind;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HealthCheckTest {
    private static final Duration LONG = Duration.ofSeconds(20);

    @TempDir
    private Path folder;

    private static HealthCheck check(Kind kind, String target, Duration timeout) {
        return new HealthCheck(kind, ImmutableList.of(target), false, timeout, timeout, 2, 3, Fitness.UNFIT);
    }

    private static Optional<String> failure(Kind kind, String target) {
        return new BuiltInCheck(check(kind, target, LONG)).failure();
    }

    @ParameterizedTest
    @CsvSource({
        "HTTP/1.1 204 No Content,",
        "HTTP/1.0 302 Found,",
        "HTTP/1.1 503 Busy, status 503",
        "SSH-2.0-OpenSSH, the answer is not HTTP"
    })
    void theStatusOfAnAnswerCounts(String answer, String reason) throws IOException {
        try (ServerSocket server = new ServerSocket(0)) {
            CompletableFuture<Optional<String>> failure = CompletableFuture.supplyAsync(
                    () -> failure(Kind.HTTP, "http://127.0.0.1:" + server.getLocalPort()));
            try (Socket asked = server.accept()) {
                asked.getOutputStream().write(answer.getBytes(StandardCharsets.UTF_8));

                assertThat(failure).succeedsWithin(LONG).isEqualTo(Optional.ofNullable(reason));
            }
        }
    }

    @Test
    void aPortMustAccept() throws IOException {
        String target;
        try (ServerSocket server = new ServerSocket(0)) {
            target = "127.0.0.1:" + server.getLocalPort();
            assertThat(failure(Kind.TCP, target)).isEmpty();
        }

        assertThat(failure(Kind.TCP, target)).contains("Connection refused");
    }

    @ParameterizedTest
    @CsvSource({"-Dflip.home=/opt/flip, false", "flip.agent.helper.HelperMain, false", "-Dflip.user=me, true"})
    void aProcessOfFlipDoesNotCount(String argument, boolean counts) throws IOException {
        String name = "jvm" + ProcessHandle.current().pid();
        Path program = Files.createSymbolicLink(folder.resolve(name), Path.of("/bin/sh"));
        Process process = new ProcessBuilder(program.toString(), "-c", "read -r never", argument).start();
        try {
            assertThat(failure(Kind.PROCESS, name).isEmpty()).isEqualTo(counts);
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void onlyTheBeginningOfAHugeCommandLineIsRead() throws IOException {
        String name = "big" + ProcessHandle.current().pid();
        Path program = Files.createSymbolicLink(folder.resolve(name), Path.of("/bin/sh"));
        Process process = new ProcessBuilder(
                        program.toString(), "-c", "read -r never", "x".repeat(100_000), "-Dflip.home=/opt/flip")
                .start();
        try {
            assertThat(failure(Kind.PROCESS, name)).isEmpty();
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void aCommandLineInThePlaceOfAProcessNameIsExplainedButNotShown() {
        HealthCheck check = new HealthCheck(
                Kind.PROCESS,
                ImmutableList.of("chk -p hunter2"),
                true,
                Duration.ZERO,
                Duration.ZERO,
                1,
                1,
                Fitness.UNFIT);

        assertThat(check).hasToString("process chk ***");
        assertThat(failure(Kind.PROCESS, check.target()).orElseThrow()).contains("cannot contain arguments");
    }

    @Test
    void processesFilesAndInterfacesAreLookedFor() {
        assertThat(failure(Kind.PROCESS, "jav")).contains("no such process runs");
        assertThat(failure(Kind.FILE, folder + "/maintenance")).isEmpty();
        assertThat(failure(Kind.FILE, folder.toString())).contains("it exists");
        assertThat(failure(Kind.INTERFACE, "lo")).isEmpty();
    }

    @Test
    void aCheckThatHangsHasFailedAndTakesFewThreads() {
        CompletableFuture<Optional<String>> answer = new CompletableFuture<>();
        Queue<Optional<String>> results = new ConcurrentLinkedQueue<>();

        RunningCheck running =
                new RunningCheck(check(Kind.FILE, "/x", Duration.ofMillis(20)), Optional::empty, answer::join);
        running.start(Duration.ZERO, (failure, load) -> results.add(failure));
        await().until(() -> results.contains(Optional.of("8 earlier runs of this check still hang")));
        answer.complete(Optional.empty());

        await().until(() -> results.contains(Optional.<String>empty()));
        running.stop();
        assertThat(results.remove()).contains("no answer within 20 ms");
    }

    @Test
    void aCheckGoesOnAfterABug() {
        AtomicInteger tries = new AtomicInteger();
        Queue<Optional<String>> results = new ConcurrentLinkedQueue<>();
        Supplier<Optional<String>> preparation = () -> {
            if (tries.incrementAndGet() == 1) {
                throw new IllegalStateException("a bug");
            }
            return Optional.empty();
        };

        RunningCheck running =
                new RunningCheck(check(Kind.FILE, "/x", Duration.ofMillis(20)), preparation, Optional::empty);
        running.start(Duration.ZERO, (failure, load) -> results.add(failure));

        await().until(() -> results.contains(Optional.<String>empty()));
        running.stop();
        assertThat(results.remove().orElseThrow()).contains("a bug");
    }

    @Test
    void aSlowTryPassesWithinItsTimeoutAndTheNextOneWaitsForIt() {
        HealthCheck frequent = new HealthCheck(
                Kind.FILE, ImmutableList.of("/x"), false, Duration.ofMillis(10), LONG, 2, 3, Fitness.UNFIT);
        CompletableFuture<Optional<String>> answer = new CompletableFuture<>();
        AtomicInteger tries = new AtomicInteger();
        Queue<Optional<String>> results = new ConcurrentLinkedQueue<>();
        RunningCheck running = new RunningCheck(frequent, Optional::empty, () -> {
            tries.incrementAndGet();
            return answer.join();
        });

        running.start(Duration.ZERO, (failure, load) -> results.add(failure));

        await().during(frequent.interval().multipliedBy(30)).until(() -> tries.get() == 1);
        answer.complete(Optional.empty());
        await().until(() -> results.size() > 2);
        running.stop();
        assertThat(results).containsOnly(Optional.empty());
    }
}
