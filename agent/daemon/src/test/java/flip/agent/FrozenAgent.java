package flip.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import flip.agent.api.StatusReport;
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
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** An agent of this version that starts, without its peers, from the files that an agent of a release has left. */
final class FrozenAgent implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Path folder;
    private final Agent agent;
    private final CompletableFuture<Integer> running;

    /** Starts the agent with the data_dir {@code data} in that folder, and adds the places of this test to its file. */
    FrozenAgent(Path folder, String server, String frozenFile, String key) throws IOException {
        this.folder = folder;
        script(folder.resolve("up"), "");
        script(folder.resolve("down"), "");
        JsonObject json = JsonParser.parseString(frozenFile).getAsJsonObject();
        Random random = new Random();
        String own = """
                {"key": "%s", "data_dir": "data", "scripts_dir": ".",
                 "admin": {"socket": "s", "http": {"port": %d}}, "elections": {"socket": "e"}, "bind": "127.63.%d.%d"}
                """.formatted(key, FreePort.onLoopback(), random.nextInt(256), random.nextInt(1, 255));
        json.asMap().putAll(JsonParser.parseString(own).getAsJsonObject().asMap());
        Path file = Files.writeString(folder.resolve("flip.json"), json.toString());
        ReadResult read = StartSettings.read(file, new LocalIdSource.Named(server));
        assertThat(read).as(read.report()).isInstanceOf(ReadResult.Accepted.class);
        agent = new Agent(file, ((ReadResult.Accepted) read).settings(), Object::toString);
        running = Threads.supplyAsync(agent::run);
    }

    /** Copies the files of a folder, with the modes that git does not keep. */
    static Path copy(Path frozen, Path target) throws IOException {
        Files.createDirectory(
                target, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        try (Stream<Path> files = Files.list(frozen)) {
            for (Path file : files.toList()) {
                Files.setPosixFilePermissions(
                        Files.copy(file, target.resolve(file.getFileName())),
                        PosixFilePermissions.fromString("rw-------"));
            }
        }
        return target;
    }

    static void script(Path file, String line) throws IOException {
        Files.setPosixFilePermissions(
                Files.writeString(file, "#!/bin/sh\n" + line + "\n"), PosixFilePermissions.fromString("rwx------"));
    }

    void awaitApi() {
        await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() ->
                        get("/v1/tokens").contains("admin") && get("/v1/status").contains("servers"));
    }

    StatusReport status() throws IOException {
        return StatusReport.fromJson(get("/v1/status"));
    }

    String get(String target) throws IOException {
        return Exchange.send(UnixDomainSocketAddress.of(folder.resolve("s")), "GET " + target, "")
                .body();
    }

    @Override
    public void close() {
        agent.leave();
        agent.leave(); // It has nobody to hand over to.
        running.join();
    }
}
