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
import flip.agent.disk.AgentPaths;
import flip.agent.disk.StateFile;
import flip.agent.disk.StateFileContent;
import flip.agent.telemetry.EventJournal;
import flip.membership.protocol.ServerId;
import flip.membership.wire.Wire;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The data_dir that a real agent of a release has left is still understood. */
@Tag("slow")
class DataDirCompatibilityTest {
    @TempDir
    private Path folder;

    static List<Release> releases() {
        return Release.having("data_dir");
    }

    @ParameterizedTest
    @MethodSource("releases")
    void anAgentStartsFromItAndKnowsTheSame(Release release) throws IOException {
        copy(release);
        try (FrozenAgent agent =
                new FrozenAgent(folder, "web1", release.text("data_dir.json"), "not the key that data_dir has")) {
            agent.awaitApi();

            await().atMost(FrozenAgent.TIMEOUT)
                    .untilAsserted(() -> release.assertKept("data_dir.list", knowledge(agent)));
            JsonFacts.assertIncludes(agent.get("/v1/tokens"), release.text("api/tokens.json"));
            assertJournal(agent, release, "events");
            assertJournal(agent, release, "failovers");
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

    private static List<String> knowledge(FrozenAgent agent) throws IOException {
        StatusReport status = agent.status();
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
        ApiJson.read(agent.get("/v1/keys"), KeyReport.class)
                .keys()
                .forEach(it -> facts.add("key " + it.id() + " is used by " + it.usedBy()));
        return facts;
    }

    /** The answer has the last line of each id. */
    private static void assertJournal(FrozenAgent agent, Release release, String name) throws IOException {
        JsonObject frozen = new JsonObject();
        JsonObject served = new JsonObject();
        release.lines("data_dir/" + name).forEach(line -> addById(frozen, JsonParser.parseString(line)));
        JsonParser.parseString(agent.get("/v1/" + name)).getAsJsonArray().forEach(it -> addById(served, it));

        // A new agent ends the failovers that the former one has left open.
        frozen.entrySet().removeIf(it -> it.getValue().getAsJsonObject().get("ended_at") instanceof JsonNull);

        assertThat(frozen.keySet()).isNotEmpty();
        JsonFacts.assertIncludes(served.toString(), frozen.toString());
    }

    private static void addById(JsonObject all, JsonElement record) {
        all.add(record.getAsJsonObject().get("id").getAsString(), record);
    }

    private Path copy(Release release) throws IOException {
        return FrozenAgent.copy(release.path("data_dir"), folder.resolve("data"));
    }
}
