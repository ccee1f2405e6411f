package flip.agent.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import flip.agent.config.value.LogSettings;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.slf4j.event.KeyValuePair;

class LogLayoutTest {
    private static final LogLayout JOURNAL = new LogLayout(LogSettings.Format.TEXT, true);

    private final StringBuilder log = new StringBuilder();

    @Test
    void aPersonReadsTimeAndSeverity() {
        log.append(new LogLayout(LogSettings.Format.TEXT, false).doLayout(event(Level.WARN, "the disk is full")));

        assertThat(log.toString())
                .matches("\\d{4}-\\d\\d-\\d\\dT[\\d:.]{12}(Z|[+-]\\d\\d:\\d\\d) WARN  the disk is full\n");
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

        assertThat(log.toString()).startsWith("<3>failed\njava.lang.IllegalStateException: why\\u001b\n\tat ");
    }

    @Test
    void noExceptionForgesALine() {
        LoggingEvent failed = event(Level.ERROR, "failed");
        failed.setThrowableProxy(new ThrowableProxy(new IllegalStateException("a\n<3>b", new AssertionError("c\nd"))));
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
                .startsWith("<6>" + text, "java.lang.IllegalStateException: " + text.replace("<", "\\u003c"));
    }

    @Test
    void noTextForgesALine() {
        log.append(JOURNAL.doLayout(event(Level.INFO, "a\n<3>b\033")));

        assertThat(log.toString()).hasLineCount(1).doesNotContain("\033");
    }

    @Test
    void theJournalGetsTheSeverityOfAnEvent() {
        assertThat(JOURNAL.doLayout(serverUp("up"))).isEqualTo("<5>up\n");
    }

    @Test
    void jsonHasCodeAndFieldsOnOneLine() {
        assertThat(new LogLayout(LogSettings.Format.JSON, false).doLayout(serverUp("a\n<0>b")))
                .isEqualTo("""
                        {"time":"2026-01-01T00:00:00.000Z","severity":"notice","message":"a\\n\\u003c0>b",\
                        "code":"server_up","fields":{"server":"web1"}}
                        """);
    }

    @Test
    void aSyslogHostGetsOneLineOfRfc5424() {
        assertThat(syslog(LogSettings.Format.TEXT).doLayout(serverUp("a\nb")))
                .isEqualTo("<29>1 2026-01-01T00:00:00.000Z web2 flip 7 server_up - a\uFFFDb");
    }

    @Test
    void longJsonForSyslogIsCutAndStaysValid() {
        String line = syslog(LogSettings.Format.JSON).doLayout(serverUp("x".repeat(20_000)));

        assertThat(line).hasSizeLessThan(3000).contains("x...\",").endsWith("\"web1\"}}");
    }

    private static SyslogLayout syslog(LogSettings.Format format) {
        LogSettings.Target host = new LogSettings.RemoteHost("logs", 514, LogSettings.Protocol.UDP);
        return new SyslogLayout(new LogSettings(format, Optional.empty(), 3, Optional.of(host)), "web2", 7);
    }

    private static LoggingEvent serverUp(String message) {
        LoggingEvent event = event(Level.INFO, message);
        event.addKeyValuePair(new KeyValuePair("code", "server_up"));
        event.addKeyValuePair(new KeyValuePair("severity", "notice"));
        event.addKeyValuePair(new KeyValuePair("server", "web1"));
        return event;
    }

    private static LoggingEvent event(Level level, String message) {
        LoggingEvent event = new LoggingEvent();
        event.setInstant(Instant.parse("2026-01-01T00:00:00Z"));
        event.setLevel(level);
        event.setMessage(message);
        return event;
    }
}
