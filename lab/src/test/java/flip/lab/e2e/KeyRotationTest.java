package flip.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The key of a running cluster is replaced by three commands. */
@NeedsNamespaces
class KeyRotationTest {
    private static final String FIRST_KEY = "the key of the laboratory";

    @RegisterExtension private final Scene scene = new Scene();

    @Test
    void nothingMovesWhilePacketsAreLostAndNobodyIsCutOff() throws IOException {
        scene.allUp(
                new Timings(Duration.ofMillis(500), Duration.ofSeconds(3), Duration.ofMillis(750)));
        long begun = System.nanoTime();
        scene.segment().lose(10);

        String added = next(scene.ask("flip", "key", "add"));
        String former = next(scene.ask("flip1", "key", "use", added));
        assertThat(scene.refused("flip", "key", "remove", added)).contains("is in use");
        scene.ask("flip2", "key", "remove", former);

        scene.segment().lose(0);
        assertThat(scene.ask("flip", "key", "list")).contains(added).doesNotContain(former);
        assertOnlyInDataDir();

        scene.crash("flip2");
        Command.Result late =
                Command.attempt("", Scene.TIMEOUT, scene.command("flip", "key", "add"));
        assertThat(late.output()).contains("flip2 does not answer");
        String third = next(late.output());
        assertThat(scene.refused("flip", "key", "use", third))
                .contains("1 of 3 servers would be cut off: flip2 does not answer");
        scene.ask("flip", "key", "use", third, "--without", "flip2");

        Files.write(keys("flip2"), Files.readAllBytes(keys("flip")));
        scene.bootAndStart("flip2");
        scene.awaitAllUp();
        assertThat(scene.lab().timeline().since(begun))
                .noneMatch(it -> Scene.ALL_UP.containsKey(it.address()));
    }

    /** Without that file, a restart would bring a retired key of flip.json back. */
    @Test
    void deletedKeysAreStoredAgainWithTheNextView() throws IOException {
        scene.allUp(Timings.TOLERANT);
        scene.ask("flip", "key", "add");
        Files.delete(keys("flip1"));

        scene.ask("flip", "drain", "flip2");

        await().atMost(Scene.TIMEOUT).until(() -> Files.exists(keys("flip1")));
        assertThat(keys("flip1")).hasSameTextualContentAs(keys("flip"));
    }

    /** The id in the command that an answer names as the next one. */
    private static String next(String answer) {
        Matcher id = Pattern.compile("Next: `flip key \\w+ (\\w+)`").matcher(answer);
        assertThat(id.find()).as(answer).isTrue();
        return id.group(1);
    }

    private Path keys(String host) {
        return scene.agents().dataDir(host).resolve("keys");
    }

    private void assertOnlyInDataDir() throws IOException {
        String stored = Files.readString(keys("flip"));
        String secret = JsonParser.parseString(stored).getAsString();
        for (String host : List.of("flip", "flip1", "flip2")) {
            assertThat(keys(host)).hasContent(stored);
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(keys(host))))
                    .isEqualTo("rw-------");
            Path dump = scene.agents().folder().resolve(host + ".dump");
            scene.ask(host, "debug", "dump", "-o", dump.toString());
            try (InputStream steps = new GZIPInputStream(Files.newInputStream(dump))) {
                assertThat(
                                List.of(
                                        new String(
                                                steps.readAllBytes(), StandardCharsets.ISO_8859_1),
                                        Files.readString(
                                                scene.agents().dataDir(host).resolve("promise"),
                                                StandardCharsets.ISO_8859_1),
                                        scene.ask(host, "config", "--json"),
                                        scene.agents().agent(host).lines().toString()))
                        .noneMatch(text -> text.contains(secret) || text.contains(FIRST_KEY));
            }
        }
    }
}
