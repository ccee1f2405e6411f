package flip.agent.control.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonParser;
import flip.agent.compatibility.Release;
import flip.agent.control.change.ClusterValidator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands in a cluster whose servers run different versions. */
class ControlCompatibilityTest {
    @TempDir
    private Path folder;

    @Test
    void aServerRefusesADocumentWithAKeyOrALineOfALaterVersion() {
        InstantCluster cluster = new InstantCluster(folder);
        ClusterValidator validator = cluster.commandExecutor.validator();
        String text = cluster.document.configuration().text();

        assertThat(validator.check(text)).isEmpty();
        assertThat(validator.check(text.replaceFirst("\\{", "{\"of_tomorrow\":1,")))
                .endsWith("upgrade that server first");
        assertThat(validator.check(text + "of_tomorrow\t1\n")).endsWith("upgrade that server first");
    }

    @Test
    void theKeysOfAReleaseAreWrittenAsBefore() throws IOException {
        for (Release release : Release.having("data_dir/keys")) {
            Path dataDir = Files.createTempDirectory(folder, "data");
            Path keys = Files.copy(release.path("data_dir/keys"), dataDir.resolve("keys"));
            InstantCluster cluster = new InstantCluster(dataDir);
            cluster.keys.load();

            cluster.order("'command': 'key add'");

            JsonArray frozen =
                    JsonParser.parseString(release.text("data_dir/keys")).getAsJsonArray();
            assertThat(JsonParser.parseString(Files.readString(keys)).getAsJsonArray())
                    .hasSize(frozen.size() + 1)
                    .containsAll(frozen)
                    .allMatch(it -> it.getAsJsonPrimitive().isString());
        }
    }
}
