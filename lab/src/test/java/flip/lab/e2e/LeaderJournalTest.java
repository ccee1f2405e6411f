package flip.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaderJournalTest {
    @TempDir
    Path folder;

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "overlap, a 1 10 11;b 2 20 21;a 1 22 23;, led after the start",
        "lower token, a 2 10 11;b 1 20 21;, led after the start",
        "overlap behind a delayed check, a 1 30 31;b 2 10 40;c 3 20 21;, led after the start",
        "same token, a 1 10 11;b 1 20 21;, one token"
    })
    void aViolationIsFound(String name, String lines, String message) throws IOException {
        assertThatThrownBy(journal(lines)::verifiedTenures).as(name).hasMessageContaining(message);
    }

    @Test
    void aPauseAfterTheCheckIsNoOverlap() throws IOException {
        assertThat(journal("a 1 10 11;b 2 20 21;a 1 12 99;b 2 3").verifiedTenures())
                .containsExactly(
                        new LeaderJournal.Tenure("a", 1, 11, 12, 2), new LeaderJournal.Tenure("b", 2, 21, 20, 1));
    }

    private LeaderJournal journal(String lines) throws IOException {
        LeaderJournal journal = new LeaderJournal(folder.resolve("journal"));
        Files.writeString(journal.file(), lines.replace(';', '\n'));
        return journal;
    }
}
