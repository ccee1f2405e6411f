package flip.agent.telemetry;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.LayoutBase;
import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableMap;
import flip.agent.os.TextSanitizer;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.stream.Collectors;

/** Layout of a log line, for a person or for the journal. */
final class LogLayout extends LayoutBase<ILoggingEvent> {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSXXX")
                    .withZone(ZoneId.systemDefault());

    private static final ImmutableMap<Level, String> CONSOLE =
            ImmutableMap.of(Level.ERROR, " ERROR ", Level.WARN, " WARN  ", Level.INFO, " INFO  ");

    /** The journal has the time itself, and takes the severity from these (sd-daemon(3)). */
    private static final ImmutableMap<Level, String> JOURNAL =
            ImmutableMap.of(Level.ERROR, "<3>", Level.WARN, "<4>", Level.INFO, "<6>");

    /**
     * The journal cuts a line at 48 KB, and takes a severity from the start of the rest. So a long
     * text of another server could raise an emergency, which goes to all terminals.
     */
    private static final Splitter JOURNAL_PIECES = Splitter.fixedLength(8000);

    private final boolean journal;

    LogLayout(boolean journal) {
        this.journal = journal;
    }

    @Override
    public String doLayout(ILoggingEvent event) {
        String start =
                journal
                        ? JOURNAL.getOrDefault(event.getLevel(), "<7>")
                        : TIME.format(event.getInstant())
                                + CONSOLE.getOrDefault(event.getLevel(), " DEBUG ");
        // Names may come from other servers, and must not forge a line.
        String line =
                start + TextSanitizer.printable(String.valueOf(event.getFormattedMessage())) + "\n";
        if (event.getThrowableProxy() instanceof ThrowableProxy thrown) {
            line +=
                    TextSanitizer.printableTrace(thrown.getThrowable())
                            .replaceAll("\n(?=[^\t])", "\n\t");
        }
        return journal ? wrapped(line, start) : line;
    }

    /** Cuts long lines into pieces, each with the same start. */
    private static String wrapped(String lines, String start) {
        return lines.lines()
                .map(line -> String.join("\n" + start, JOURNAL_PIECES.split(line)))
                .collect(Collectors.joining("\n", "", "\n"));
    }
}
