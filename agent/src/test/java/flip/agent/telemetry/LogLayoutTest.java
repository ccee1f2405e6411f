package flip.agent.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class LogLayoutTest {
    private static final LogLayout JOURNAL = new LogLayout(true);

    private final StringBuilder log = new StringBuilder();

    @Test
    void aPersonReadsTimeAndSeverity() {
        log.append(new LogLayout(false).doLayout(event(Level.WARN, "the disk is full")));

        assertThat(log.toString())
                .matches(
                        "\\d{4}-\\d\\d-\\d\\dT[\\d:.]{12}(Z|[+-]\\d\\d:\\d\\d) WARN  the disk is full\n");
    }

    @Test
    void theJournalReadsTheSeverityAsANumber() {
        log.append(JOURNAL.doLayout(event(Level.ERROR, "héld {0} %s")));
        log.append(JOURNAL.doLayout(event(Level.WARN, "a")));
        log.append(JOURNAL.doLayout(event(Level.INFO, "b")));
        log.append(JOURNAL.doLayout(event(Level.DEBUG, "c")));

        assertThat(log.toString()).isEqualTo("<3>héld {0} %s\n<4>a\n<6>b\n<7>c\n");
    }

    @Test
    void anExceptionComesWithItsTrace() {
        LoggingEvent failed = event(Level.ERROR, "failed");
        failed.setThrowableProxy(new ThrowableProxy(new IllegalStateException("why\u001b")));
        log.append(JOURNAL.doLayout(failed));

        assertThat(log.toString())
                .startsWith("<3>failed\njava.lang.IllegalStateException: why\\u001b\n\tat ");
    }

    @Test
    void noExceptionForgesALine() {
        LoggingEvent failed = event(Level.ERROR, "failed");
        failed.setThrowableProxy(
                new ThrowableProxy(
                        new IllegalStateException("a\n<3>b", new AssertionError("c\nd"))));
        log.append(JOURNAL.doLayout(failed));

        assertThat(log.toString()).contains("a\\n\\u003c3>b\n\tat ", "c\\nd\n");
    }

    /** The journal would cut the line itself, and read a severity from the start of the rest. */
    @Test
    void noLongTextChoosesItsSeverity() {
        String text = "<0>€".repeat(20_000);
        LoggingEvent failed = event(Level.INFO, text);
        failed.setThrowableProxy(new ThrowableProxy(new IllegalStateException(text)));
        log.append(JOURNAL.doLayout(failed));

        String written = log.toString();
        assertThat(written.lines())
                .allMatch(line -> line.getBytes(StandardCharsets.UTF_8).length < 48 * 1024)
                .noneMatch(line -> line.startsWith("<0>"));
        assertThat(written.replace("\n<6>", "").lines())
                .startsWith(
                        "<6>" + text,
                        "java.lang.IllegalStateException: " + text.replace("<", "\\u003c"));
    }

    @Test
    void noTextForgesALine() {
        log.append(JOURNAL.doLayout(event(Level.INFO, "a\n<3>b\033")));

        assertThat(log.toString()).hasLineCount(1).doesNotContain("\033");
    }

    private static LoggingEvent event(Level level, String message) {
        LoggingEvent event = new LoggingEvent();
        event.setInstant(Instant.parse("2026-01-01T00:00:00Z"));
        event.setLevel(level);
        event.setMessage(message);
        return event;
    }
}
