package flip.agent.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LogStyleTest {
    private final PrintStream usual = System.out;
    private final ByteArrayOutputStream log = new ByteArrayOutputStream();

    @BeforeEach
    void catchLog() {
        System.setOut(new PrintStream(log, false, StandardCharsets.UTF_8));
    }

    @AfterEach
    void restoreOutput() {
        System.setOut(usual);
    }

    @Test
    void aPersonReadsTimeAndSeverity() {
        new LogStyle(false).publish(new LogRecord(Level.WARNING, "the disk is full"));

        assertThat(log.toString(StandardCharsets.UTF_8))
                .matches(
                        "\\d{4}-\\d\\d-\\d\\dT[\\d:.]{12}(Z|[+-]\\d\\d:\\d\\d) WARN  the disk is full\n");
    }

    @Test
    void theJournalReadsTheSeverityAsANumber() {
        LogStyle journal = new LogStyle(true);
        journal.publish(new LogRecord(Level.SEVERE, "héld {0} %s"));
        journal.publish(new LogRecord(Level.WARNING, "a"));
        journal.publish(new LogRecord(Level.INFO, "b"));
        journal.publish(new LogRecord(Level.FINE, "c"));

        assertThat(log.toString(StandardCharsets.UTF_8))
                .isEqualTo("<3>héld {0} %s\n<4>a\n<6>b\n<7>c\n");
    }

    @Test
    void anExceptionComesWithItsTrace() {
        LogRecord failed = new LogRecord(Level.SEVERE, "failed");
        failed.setThrown(new IllegalStateException("why\u001b"));
        new LogStyle(true).publish(failed);

        assertThat(log.toString(StandardCharsets.UTF_8))
                .startsWith("<3>failed\njava.lang.IllegalStateException: why\\u001b\n\tat ");
    }

    @Test
    void noExceptionForgesALine() {
        LogRecord failed = new LogRecord(Level.SEVERE, "failed");
        failed.setThrown(new IllegalStateException("a\n<3>b", new AssertionError("c\nd")));
        new LogStyle(true).publish(failed);

        assertThat(log.toString(StandardCharsets.UTF_8))
                .contains("a\\n\\u003c3>b\n\tat ", "c\\nd\n");
    }

    /** The journal would cut the line itself, and read a severity from the start of the rest. */
    @Test
    void noLongTextChoosesItsSeverity() {
        String text = "<0>€".repeat(20_000);
        LogRecord failed = new LogRecord(Level.INFO, text);
        failed.setThrown(new IllegalStateException(text));
        new LogStyle(true).publish(failed);

        String written = log.toString(StandardCharsets.UTF_8);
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
        new LogStyle(true).publish(new LogRecord(Level.INFO, "a\n<3>b\033"));

        assertThat(log.toString(StandardCharsets.UTF_8)).hasLineCount(1).doesNotContain("\033");
    }
}
