package flip.lab.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Command;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The key of a running cluster is replaced by three commands. */
@NeedsNamespaces
class KeyRotationTest {
    private static final String FIRST_KEY = "the key of the laboratory";

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    @Tag("extras")
    void nothingMovesWhilePacketsAreLostAndNobodyIsCutOff() throws IOException {
        fixture.allUp(new Timings(Duration.ofMillis(500), Duration.ofSeconds(3), Duration.ofMillis(750)));
        long begun = System.nanoTime();
        fixture.segment().lose(10);

        String added = next(fixture.ask("flip", "key", "add"));
        String former = next(fixture.ask("flip1", "key", "use", added));
        assertThat(fixture.refused("flip", "key", "remove", added)).contains("is in use");
        fixture.ask("flip2", "key", "remove", former);

        fixture.segment().lose(0);
        assertThat(fixture.ask("flip", "key", "list")).contains(added).doesNotContain(former);
        assertOnlyInDataDir();

        fixture.crash("flip2");
        Command.Result late = Command.attempt("", ClusterExtension.TIMEOUT, fixture.command("flip", "key", "add"));
        assertThat(late.output()).contains("flip2 does not answer");
        String third = next(late.output());
        assertThat(fixture.refused("flip", "key", "use", third))
                .contains("1 of 3 servers would be cut off: flip2 does not answer");
        fixture.ask("flip", "key", "use", third, "--without", "flip2");

        Files.write(keys("flip2"), Files.readAllBytes(keys("flip")));
        fixture.bootAndStart("flip2");
        fixture.awaitAllUp();
        assertThat(fixture.lab().timeline().since(begun))
                .noneMatch(it -> ClusterExtension.ALL_UP.containsKey(it.address()));
    }

    /** Without that file, a restart would bring a retired key of flip.json back. */
    @Test
    void deletedKeysAreStoredAgainAndANewDiskNeedsTheSavedKey() throws IOException {
        fixture.allUp(Timings.TOLERANT);
        String added = next(fixture.ask("flip", "key", "add"));

        Files.delete(keys("flip1"));
        String former = next(fixture.ask("flip", "key", "use", added));
        fixture.ask("flip", "key", "remove", former);

        assertThat(keys("flip1")).hasSameTextualContentAs(keys("flip"));
        assertThat(fixture.ask("flip1", "key", "list")).contains(added).doesNotContain(former);

        fixture.crash("flip2");
        fixture.agents().wipeDisk("flip2");
        fixture.bootAndStart("flip2");
        fixture.awaitProblem("flip2", "the cluster keys differ: flip2 cannot read the packets of flip, flip1");
        fixture.awaitProblem("flip", "the cluster keys differ: flip cannot read the packets of flip2");

        Daemon doctor = fixture.agents().look("flip2", "true", "doctor");
        assertThat(doctor.awaitLine(
                        Pattern.compile("is unreachable: .*the cluster keys differ"), ClusterExtension.TIMEOUT))
                .isTrue();

        fixture.ask("flip", "config", "--save");
        fixture.agents().reload("flip2", withKeyOf("flip"));
        fixture.awaitAllUp();
    }

    private ClusterFile withKeyOf(String host) throws IOException {
        ClusterFile saved =
                ClusterFile.of(Files.readString(fixture.agents().folder().resolve(host + ".json")));
        saved.json().remove("elections");
        return saved;
    }

    /** The id in the command that an answer names as the next one. */
    private static String next(String answer) {
        Matcher id = Pattern.compile("Next: `flip key \\w+ (\\w+)`").matcher(answer);
        assertThat(id.find()).as(answer).isTrue();
        return id.group(1);
    }

    private Path keys(String host) {
        return fixture.agents().dataDir(host).resolve("keys");
    }

    private void assertOnlyInDataDir() throws IOException {
        String stored = Files.readString(keys("flip"));
        String secret = JsonParser.parseString(stored).getAsString();
        for (String host : List.of("flip", "flip1", "flip2")) {
            assertThat(keys(host)).hasContent(stored);
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(keys(host))))
                    .isEqualTo("rw-------");
            Path dump = fixture.agents().folder().resolve(host + ".dump");
            fixture.ask(host, "debug", "dump", "-o", dump.toString());
            try (InputStream steps = new GZIPInputStream(Files.newInputStream(dump))) {
                assertThat(List.of(
                                new String(steps.readAllBytes(), StandardCharsets.ISO_8859_1),
                                Files.readString(
                                        fixture.agents().dataDir(host).resolve("promise"), StandardCharsets.ISO_8859_1),
                                fixture.ask(host, "config", "--json"),
                                fixture.agents().agent(host).lines().toString()))
                        .noneMatch(text -> text.contains(secret) || text.contains(FIRST_KEY));
            }
        }
    }
}
