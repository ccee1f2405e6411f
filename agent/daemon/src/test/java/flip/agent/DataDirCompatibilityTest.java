package flip.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import flip.agent.api.ApiJson;
import flip.agent.api.KeyReport;
import flip.agent.api.StatusReport;
import flip.agent.compatibility.JsonFacts;
import flip.agent.compatibility.Release;
import flip.agent.config.AgreedSpecReader;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.agent.control.file.StartSettings;
import flip.agent.disk.AgentPaths;
import flip.agent.disk.StateFile;
import flip.agent.disk.StateFileContent;
import flip.agent.http.Exchange;
import flip.agent.net.FreePort;
import flip.agent.os.Threads;
import flip.agent.telemetry.EventJournal;
import flip.membership.protocol.ServerId;
import flip.membership.wire.Wire;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The data_dir that a real agent of a release has left is still understood. */
class DataDirCompatibilityTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private Path folder;

    static List<Release> releases() {
        return Release.having("data_dir");
    }

    @ParameterizedTest
    @MethodSource("releases")
    void anAgentStartsFromItAndKnowsTheSame(Release release) throws IOException {
        copy(release);
        Path file = configuration(release);
        ReadResult read = StartSettings.read(file, new LocalIdSource.Named("web1"));
        assertThat(read).as(read.report()).isInstanceOf(ReadResult.Accepted.class);
        Agent agent = new Agent(file, ((ReadResult.Accepted) read).settings(), Object::toString);

        CompletableFuture<Integer> running = Threads.supplyAsync(agent::run);
        try {
            await().atMost(TIMEOUT)
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> get("/v1/tokens").contains("admin"));

            await().atMost(TIMEOUT).untilAsserted(() -> release.assertKept("data_dir.list", knowledge()));
            JsonFacts.assertIncludes(get("/v1/tokens"), release.text("api/tokens.json"));
            assertJournal(release, "events");
            assertJournal(release, "failovers");
        } finally {
            agent.leave();
            agent.leave(); // It has no quorum to hand over to.
            running.join();
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void theStateAndTheNoteOfProgramsAreWrittenAsBefore(Release release) throws Exception {
        Path frozen = copy(release);
        byte[] payload = ((StateFileContent.Payload) StateFile.peek(frozen)).bytes();
        Path written = folder.resolve("written");

        try (StateFile state = StateFile.open(written)) {
            state.store(payload);
            state.storePrograms(StateFile.peekPrograms(frozen).orElseThrow());
        }

        assertThat(Wire.encodeState(Wire.decodeState(payload))).startsWith(payload);
        assertThat(Files.readAllBytes(written.resolve("promise")))
                .startsWith(Files.readAllBytes(frozen.resolve("promise")));
        assertThat(written.resolve("programs")).hasSameBinaryContentAs(frozen.resolve("programs"));
    }

    @ParameterizedTest
    @MethodSource("releases")
    void theKeptConfigurationsAreRead(Release release) throws IOException {
        try (Stream<Path> files = Files.list(release.path("data_dir"))) {
            assertThat(files.map(it -> "data_dir/" + it.getFileName()).filter(it -> it.endsWith(".json")))
                    .isNotEmpty()
                    .allSatisfy(it -> assertThat(new AgreedSpecReader(new ServerId("web1"))
                                    .read(release.text(it))
                                    .systems())
                            .isNotEmpty());
        }
    }

    /** After an upgrade, {@code flip release} finds the data of the former agent by this note. */
    @Test
    void theNoteOfPathsHasTheSameNameAndText() throws IOException {
        AgentPaths paths = new AgentPaths(Path.of("/etc/flip/flip.json"), "web1", Path.of("/var"));

        paths.store(folder);

        assertThat(AgentPaths.find(folder, paths.config())).containsExactly(paths);
        try (Stream<Path> files = Files.list(folder)) {
            Path note = files.findFirst().orElseThrow();
            Release.assertKeptSinceEach(
                    "paths.list",
                    List.of(note.getFileName() + ": " + Files.readString(note).replace("\0", "\\0")));
        }
    }

    @Test
    void afterADowngradeTheJournalSkipsUnknownCodesAndKeepsTheirIds() throws IOException {
        Path dataDir = copy(releases().get(0));
        String event = """
                {"id":%d,"time":"2027-01-01T00:00:00Z","code":"%s","severity":"info","message":"m","fields":{},"of_tomorrow":1}
                """;
        Files.writeString(
                dataDir.resolve("events"),
                event.formatted(9001, "server_up") + event.formatted(9002, "of_tomorrow"),
                StandardOpenOption.APPEND);

        try (EventJournal journal = new EventJournal(dataDir)) {
            assertThat(journal.after(9000)).map(it -> it.id()).containsExactly(9001L);
            assertThat(journal.after(9002)).isEmpty();
        }
    }

    private List<String> knowledge() throws IOException {
        StatusReport status = StatusReport.fromJson(get("/v1/status"));
        List<String> facts = new ArrayList<>();
        facts.add("cluster " + List.of(status.clusterId(), status.generation(), status.epoch()));
        status.servers().forEach((id, it) -> facts.add("server " + id + " is " + it.state()));
        status.systems()
                .forEach((name, it) ->
                        facts.add("system " + name + " has " + it.data().keySet()));
        status.orders().forEach(it -> facts.add("order " + List.of(it.kind(), it.server(), it.author())));
        status.warnings().stream()
                .filter(it -> it.fields().containsKey("duration_ms"))
                .forEach(it -> facts.add("slow release of "
                        + it.fields().get("datum")
                        + ": "
                        + it.fields().get("duration_ms")));
        if (status.warnings().stream().noneMatch(it -> it.fields().containsKey("duration_ms"))) {
            facts.add("no release is slow");
        }
        ApiJson.read(get("/v1/keys"), KeyReport.class)
                .keys()
                .forEach(it -> facts.add("key " + it.id() + " is used by " + it.usedBy()));
        return facts;
    }

    /** The answer has the last line of each id. */
    private void assertJournal(Release release, String name) throws IOException {
        JsonObject frozen = new JsonObject();
        JsonObject served = new JsonObject();
        release.lines("data_dir/" + name).forEach(line -> addById(frozen, JsonParser.parseString(line)));
        JsonParser.parseString(get("/v1/" + name)).getAsJsonArray().forEach(it -> addById(served, it));

        // A new agent ends the failovers that the former one has left open.
        frozen.entrySet().removeIf(it -> it.getValue().getAsJsonObject().get("ended_at") instanceof JsonNull);

        assertThat(frozen.keySet()).isNotEmpty();
        JsonFacts.assertIncludes(served.toString(), frozen.toString());
    }

    private static void addById(JsonObject all, JsonElement record) {
        all.add(record.getAsJsonObject().get("id").getAsString(), record);
    }

    private String get(String target) throws IOException {
        return Exchange.send(UnixDomainSocketAddress.of(folder.resolve("s")), "GET " + target, "")
                .body();
    }

    /** Copies the files, with the modes that git does not keep. */
    private Path copy(Release release) throws IOException {
        Path dataDir = Files.createDirectory(
                folder.resolve("data"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        try (Stream<Path> files = Files.list(release.path("data_dir"))) {
            for (Path file : files.toList()) {
                Files.setPosixFilePermissions(
                        Files.copy(file, dataDir.resolve(file.getFileName())),
                        PosixFilePermissions.fromString("rw-------"));
            }
        }
        return dataDir;
    }

    /** Writes the file that the agent had, with places of this test. */
    private Path configuration(Release release) throws IOException {
        for (String script : List.of("up", "down")) {
            assertThat(Files.writeString(folder.resolve(script), "#!/bin/sh\n")
                            .toFile()
                            .setExecutable(true))
                    .isTrue();
        }
        JsonObject file = JsonParser.parseString(release.text("data_dir.json")).getAsJsonObject();
        Random random = new Random();
        String own = """
                {"key": "not the key that data_dir has", "data_dir": "data", "scripts_dir": ".",
                 "admin": {"socket": "s", "http": {"port": %d}}, "elections": {"socket": "e"}, "bind": "127.63.%d.%d"}
                """.formatted(FreePort.onLoopback(), random.nextInt(256), random.nextInt(1, 255));
        file.asMap().putAll(JsonParser.parseString(own).getAsJsonObject().asMap());
        return Files.writeString(folder.resolve("flip.json"), file.toString());
    }
}
