package flip.agent.telemetry;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.LayoutBase;
import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableMap;
import flip.agent.config.value.LogSettings;
import flip.agent.os.TextSanitizer;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.stream.Collectors;

/** Layout of a line on standard output, which may go to the journal. */
final class LogLayout extends LayoutBase<ILoggingEvent> {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSXXX").withZone(ZoneId.systemDefault());

    private static final ImmutableMap<Level, String> CONSOLE =
            ImmutableMap.of(Level.ERROR, " ERROR ", Level.WARN, " WARN  ", Level.INFO, " INFO  ");

    /**
     * The journal cuts a line at 48 KB, and takes a severity from the start of the rest. So a long text of another
     * server could raise an emergency, which goes to all terminals.
     */
    private static final Splitter JOURNAL_PIECES = Splitter.fixedLength(8000);

    private final LogSettings.Format format;
    private final boolean journal;

    LogLayout(LogSettings.Format format, boolean journal) {
        this.format = format;
        this.journal = journal;
    }

    @Override
    public String doLayout(ILoggingEvent event) {
        LogEntry entry = LogEntry.of(event);
        // The journal has the time itself, and takes the severity from this (sd-daemon(3)).
        String prefix = journal ? "<" + entry.severityNumber() + ">" : "";
        if (format == LogSettings.Format.JSON) {
            return prefix + entry.toJson() + "\n";
        }
        String start = journal ? prefix : TIME.format(entry.time()) + CONSOLE.getOrDefault(event.getLevel(), " DEBUG ");
        // Names may come from other servers, and must not forge a line.
        String line = start
                + TextSanitizer.printable(entry.message())
                + "\n"
                + entry.trace().replaceAll("\n(?=[^\t])", "\n\t");
        return journal ? wrapped(line, start) : line;
    }

    /** Cuts long lines into pieces, each with the same start. */
    private static String wrapped(String lines, String start) {
        return lines.lines()
                .map(line -> String.join("\n" + start, JOURNAL_PIECES.split(line)))
                .collect(Collectors.joining("\n", "", "\n"));
    }
}
