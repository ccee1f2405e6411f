package flip.agent.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import flip.agent.api.EventRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EventJournalTest {
    @TempDir private Path folder;

    @Test
    void eventsOutliveARestartAndHalfALine() throws IOException {
        try (EventJournal first = new EventJournal(folder)) {
            first.add("move", "one\n9\tforged");
            await().until(() -> first.after(0).size() == 1);
        }
        Files.writeString(folder.resolve("events"), "2\t2026", StandardOpenOption.APPEND);

        try (EventJournal second = new EventJournal(folder)) {
            second.add("move", "two");

            await().until(() -> second.after(0).size() == 2);
            assertThat(second.after(1)).extracting(EventRecord::text).containsExactly("two");
        }
    }

    @Test
    void closingWritesTheLastEvents() throws IOException {
        try (EventJournal file = new EventJournal(folder)) {
            for (int count = 0; count < 20; count++) {
                file.add("move", "last");
            }
        }

        try (EventJournal reopened = new EventJournal(folder)) {
            assertThat(reopened.after(0)).hasSize(20);
        }
    }

    @Test
    void theOldestEventsMakeRoom() throws IOException {
        try (EventJournal file = new EventJournal(folder)) {
            for (int count = 1; count <= 1000; count++) {
                long id = count;
                file.add("script", "x".repeat(1900));
                if (id % 100 == 0) {
                    await().until(() -> !file.after(id - 1).isEmpty());
                }
            }

            assertThat(file.after(0))
                    .hasSizeBetween(EventJournal.MAX_BYTES / 2000, EventJournal.MAX_BYTES / 950);
        }
    }

    @Test
    void aDamagedFileCannotControlTheTerminal() throws IOException {
        Files.writeString(folder.resolve("events"), "1\t2026-01-01T00:00:00Z\tmove\t\033[2J\n");

        try (EventJournal file = new EventJournal(folder)) {
            assertThat(file.after(0).get(0).text()).endsWith("[2J").doesNotContain("\033");
        }
    }

    @Test
    void aLineWithADamagedTimeIsSkipped() throws IOException {
        Files.writeString(
                folder.resolve("events"),
                "1\t2026-19-01T00:00:00Z\tmove\tone\n2\t2026-01-01T00:00:00Z\tmove\ttwo\n");

        try (EventJournal file = new EventJournal(folder)) {
            assertThat(file.after(0)).extracting(EventRecord::text).containsExactly("two");
        }
    }

    @Test
    void theFileOfAnotherUserIsNeitherReadNorWritten() throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root gives files away");
        String forged = "1\t2026-01-01T00:00:00Z\tmove\tforged\n";
        Path events = Files.writeString(folder.resolve("events"), forged);
        Files.setAttribute(events, "unix:uid", 4242);

        try (EventJournal file = new EventJournal(folder)) {
            file.add("move", "real");
            assertThat(file.after(0)).isEmpty();
        }

        assertThat(events).hasContent(forged);
    }
}
