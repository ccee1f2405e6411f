package flip.agent.telemetry;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.LayoutBase;
import flip.agent.config.value.LogSettings;
import flip.agent.os.TextSanitizer;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Layout of a syslog message: RFC 5424 for a host, and that of syslog(3) for a local socket. */
final class SyslogLayout extends LayoutBase<ILoggingEvent> {
    private static final DateTimeFormatter LOCAL_TIME =
            DateTimeFormatter.ofPattern("MMM ppd HH:mm:ss", Locale.US).withZone(ZoneId.systemDefault());

    /** Texts are cut before they are encoded, so that JSON stays valid. */
    private static final int MAX_TEXT_LENGTH = 2000;

    private final LogSettings settings;
    private final String hostName;
    private final long pid;

    SyslogLayout(LogSettings settings, String hostName, long pid) {
        this.settings = settings;
        this.hostName = hostName;
        this.pid = pid;
    }

    @Override
    public String doLayout(ILoggingEvent event) {
        LogEntry entry = LogEntry.of(event).truncated(MAX_TEXT_LENGTH);
        int priority = settings.facility() * 8 + entry.severityNumber();
        return "<" + priority + ">" + header(entry) + " " + body(entry);
    }

    private String header(LogEntry entry) {
        return settings.syslog().orElseThrow() instanceof LogSettings.LocalSocket
                ? LOCAL_TIME.format(entry.time()) + " flip[" + pid + "]:"
                : String.join(
                        " ",
                        "1",
                        entry.timestamp(),
                        orNil(hostName),
                        "flip",
                        Long.toString(pid),
                        orNil(entry.code()),
                        "-");
    }

    private String body(LogEntry entry) {
        return settings.format() == LogSettings.Format.JSON
                ? entry.toJson()
                : TextSanitizer.printable(entry.message()
                                + " "
                                + entry.trace().replace("\t", "").replace('\n', ' '))
                        .stripTrailing();
    }

    private static String orNil(String field) {
        return field.isEmpty() ? "-" : field;
    }
}
