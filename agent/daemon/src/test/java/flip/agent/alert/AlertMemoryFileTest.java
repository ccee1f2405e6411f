package flip.agent.alert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedSet;
import flip.agent.alert.AlertMemoryFile.Stored;
import flip.agent.compatibility.Release;
import flip.systems.diagnosis.AlertPolicy;
import flip.systems.diagnosis.ProblemCode;
import flip.systems.diagnosis.ProblemId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AlertMemoryFileTest {
    private static final Stored STORED = stored("flip-00000000000000a1");

    private final Path folder;

    AlertMemoryFileTest(@TempDir Path folder) {
        this.folder = folder;
    }

    private static Stored stored(String key) {
        return new Stored(
                new AlertPolicy.Memory(
                        ImmutableSortedSet.of(new ProblemId(ProblemCode.UNFIT, "b", "ip")), ImmutableList.of(7L), key),
                Instant.parse("2027-01-04T03:00:00Z"));
    }

    @Test
    void aWriteThatFailsIsRepeatedAndTheNextAgentReadsIt() throws IOException {
        Path dataDir = folder.resolve("data");
        AlertMemoryFile file = new AlertMemoryFile(dataDir);
        file.update(STORED);
        Files.createDirectory(dataDir);

        await().untilAsserted(() -> {
            file.update(STORED);
            assertThat(new AlertMemoryFile(dataDir).read()).isEqualTo(STORED);
        });
    }

    @Test
    void theFileOfEachReleaseIsRead() {
        for (Release release : Release.having("alerts.json")) {
            // The file has had a key since 3.0.
            Stored expected = release.folder().endsWith("1.1") ? stored("") : STORED;

            assertThat(new AlertMemoryFile(release.folder()).read()).isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{", "{}", "[]", "{errors: [null], untold_failovers: [], told_at: then}"})
    void aDamagedFileCountsAsEmpty(String text) throws IOException {
        Files.writeString(folder.resolve("alerts.json"), text);

        assertThat(new AlertMemoryFile(folder).read()).isEqualTo(Stored.NOTHING);
    }
}
