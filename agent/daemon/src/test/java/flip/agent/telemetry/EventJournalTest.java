package flip.agent.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import flip.agent.api.EventCode;
import flip.agent.api.EventRecord;
import flip.agent.api.Failover;
import flip.agent.api.Subscription;
import flip.systems.placement.MoveCause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EventJournalTest {
    @TempDir
    private Path folder;

    @Test
    void eventsOutliveARestartAndHalfALine() throws IOException {
        try (EventJournal first = new EventJournal(folder)) {
            add(first, "one\n9\tforged");
        }
        Files.writeString(folder.resolve("events"), "{\"id\":2,\"ti", StandardOpenOption.APPEND);

        try (EventJournal second = new EventJournal(folder)) {
            add(second, "two");

            assertThat(second.after(1)).extracting(EventRecord::message).containsExactly("two");
        }
    }

    @Test
    void closingWritesTheLastEvents() throws IOException {
        try (EventJournal file = new EventJournal(folder)) {
            for (int count = 0; count < 20; count++) {
                add(file, "last");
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

                add(file, "x".repeat(1900));
            }

            assertThat(file.after(0)).hasSizeBetween(JournalFile.MAX_BYTES / 2000, JournalFile.MAX_BYTES / 950);
        }
    }

    @Test
    void aDamagedFileCannotControlTheTerminal() throws IOException {
        Files.writeString(folder.resolve("events"), line(1, "2026-01-01T00:00:00Z", "\033[2J"));

        try (EventJournal file = new EventJournal(folder)) {
            assertThat(file.after(0).get(0).message()).endsWith("[2J").doesNotContain("\033");
        }
    }

    @Test
    void aLineWithADamagedTimeIsSkipped() throws IOException {
        Files.writeString(
                folder.resolve("events"),
                line(1, "2026-19-01T00:00:00Z", "one") + line(2, "2026-01-01T00:00:00Z", "two"));

        try (EventJournal file = new EventJournal(folder)) {
            assertThat(file.after(0)).extracting(EventRecord::message).containsExactly("two");
        }
    }

    @Test
    void theFileOfAnotherUserIsNeitherReadNorWritten() throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root gives files away");
        String forged = line(1, "2026-01-01T00:00:00Z", "forged");
        Path events = Files.writeString(folder.resolve("events"), forged);
        Files.setAttribute(events, "unix:uid", 4242);

        try (EventJournal file = new EventJournal(folder)) {
            add(file, "real");
            assertThat(file.after(0)).extracting(EventRecord::message).containsExactly("real");
        }

        assertThat(events).hasContent(forged);
    }

    @Test
    void aListenerFindsItsEventAndOutlivesABrokenOne() {
        List<EventRecord> seen = new ArrayList<>();
        try (EventJournal journal = new EventJournal(folder)) {
            journal.subscribe(event -> {
                throw new IllegalStateException("broken");
            });
            Subscription subscription = journal.subscribe(event -> seen.addAll(journal.after(event.id() - 1)));

            add(journal, "one");
            subscription.close();
            add(journal, "two");
        }

        assertThat(seen).extracting(EventRecord::message).containsExactly("one");
    }

    @Test
    void aBurstAboutThousandsOfDataKeepsTheHistory() {
        try (EventJournal journal = new EventJournal(folder)) {
            add(journal, "history");
            Instant now = Instant.now();

            for (int datum = 0; datum < 5000; datum++) {
                journal.add(now, EventCode.SCRIPT_RAN, "burst", Map.of("datum", "d" + datum));
            }
            journal.add(now.plusSeconds(60), EventCode.SCRIPT_RAN, "later", Map.of("datum", "d"));

            assertThat(journal.after(0))
                    .extracting(EventRecord::message)
                    .hasSize(EventJournal.MAX_BURST + 3)
                    .startsWith("history")
                    .endsWith("more script_ran events follow, but only in the log", "later");
        }
    }

    @Test
    void aFailoverThatWasOpenAtARestartHasNoGapAndIsOver() {
        Failover open = new Failover(
                7,
                "ip",
                List.of("x"),
                1,
                List.of("a"),
                List.of("b"),
                MoveCause.ORDER,
                true,
                "a is drained",
                "2026-01-01T00:00:00Z",
                null,
                null,
                false,
                false,
                true,
                List.of(),
                "");
        try (EventJournal first = new EventJournal(folder)) {
            first.put(open);
            first.put(open);
            assertThat(first.failovers()).containsExactly(open);
        }

        try (EventJournal second = new EventJournal(folder)) {
            assertThat(second.abandonFailovers()).isEqualTo(7);
            assertThat(second.failovers()).containsExactly(open.abandoned());
        }
    }

    private static void add(EventJournal journal, String message) {
        journal.add(Instant.now(), EventCode.SERVER_UP, message, Map.of());
    }

    private static String line(long id, String time, String message) {
        return """
{"id":%d,"time":"%s","code":"server_up","severity":"info","message":"%s","fields":{}}
""".formatted(id, time, message);
    }
}
