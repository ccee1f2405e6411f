package flip.agent.telemetry;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableMap;
import flip.agent.os.FlipVersion;
import flip.agent.os.TextSanitizer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Optional;
import java.util.TimeZone;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Collectors;

/** Form and level of the log. Each line goes to standard output as a whole. */
public final class LogStyle extends Handler {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSXXX");

    private static final ImmutableMap<Level, String> CONSOLE =
            ImmutableMap.of(
                    Level.SEVERE, " ERROR ", Level.WARNING, " WARN  ", Level.INFO, " INFO  ");

    /** The journal has the time itself, and takes the severity from these (sd-daemon(3)). */
    private static final ImmutableMap<Level, String> JOURNAL =
            ImmutableMap.of(Level.SEVERE, "<3>", Level.WARNING, "<4>", Level.INFO, "<6>");

    /**
     * The journal cuts a line at 48 KB, and takes a severity from the start of the rest. So a long
     * text of another server could raise an emergency, which goes to all terminals.
     */
    private static final Splitter JOURNAL_PIECES = Splitter.fixedLength(8000);

    /** Loggers with a level of their own. Java forgets a level when nobody refers to its logger. */
    private static final Logger FLIP = Logger.getLogger("flip");

    /** It warns of hosts whose interfaces have no hardware address, which is nothing to us. */
    private static final Logger HARDWARE_ADDRESSES =
            Logger.getLogger("io.netty.util.internal.MacAddressUtil");

    /** Kind of event for each logger. What a driver or a job prints could push all others out. */
    private static final ImmutableMap<String, String> KINDS =
            ImmutableMap.<String, String>builder()
                    .put("flip.node", "cluster")
                    .put("flip.votes", "vote")
                    .put("flip.health", "health")
                    .put("flip.moves", "move")
                    .put("flip.scripts", "script")
                    .put("flip.drivers", "driver")
                    .put("flip.watch", "driver")
                    .put("flip.agent", "agent")
                    .put("flip.orders", "order")
                    .buildOrThrow();

    private static volatile Optional<EventFile> events = Optional.empty();

    private final boolean journal;

    LogStyle(boolean journal) {
        this.journal = journal;
    }

    /** Has all loggers write in this form from now on. */
    public static void apply(org.slf4j.event.Level level) {
        LogManager.getLogManager().reset();
        Logger all = Logger.getLogger("");
        all.setLevel(Level.WARNING);
        LogStyle style = new LogStyle(isJournal());
        all.addHandler(style);
        HARDWARE_ADDRESSES.setLevel(Level.SEVERE);
        style.setLevel(
                switch (level) {
                    case TRACE, DEBUG -> Level.FINE;
                    case INFO -> Level.INFO;
                    case WARN -> Level.WARNING;
                    case ERROR -> Level.SEVERE;
                });
        FLIP.setLevel(style.getLevel().equals(Level.FINE) ? Level.FINE : Level.INFO);
    }

    /** Keeps the lines that are events, whatever the level of the log is. */
    public static void record(EventFile file) {
        events = Optional.of(file);
        file.add("agent", "the agent starts: flip " + FlipVersion.ofJar());
    }

    @Override
    public void publish(LogRecord entry) {
        String kind = KINDS.get(String.valueOf(entry.getLoggerName()));
        if (kind != null && entry.getLevel().intValue() >= Level.INFO.intValue()) {
            events.ifPresent(file -> file.add(kind, String.valueOf(entry.getMessage())));
        }
        if (!isLoggable(entry)) {
            return;
        }
        String start =
                journal
                        ? JOURNAL.getOrDefault(entry.getLevel(), "<7>")
                        : time(entry.getInstant())
                                + CONSOLE.getOrDefault(entry.getLevel(), " DEBUG ");
        // Names may come from other servers, and must not forge a line.
        String line = start + TextSanitizer.printable(String.valueOf(entry.getMessage())) + "\n";
        if (entry.getThrown() != null) {
            line +=
                    TextSanitizer.printableTrace(entry.getThrown())
                            .replaceAll("\n(?=[^\t])", "\n\t");
        }
        byte[] bytes = (journal ? wrapped(line, start) : line).getBytes(StandardCharsets.UTF_8);
        System.out.write(bytes, 0, bytes.length);
    }

    /** Cuts long lines into pieces, each with the same start. */
    private static String wrapped(String lines, String start) {
        return lines.lines()
                .map(line -> String.join("\n" + start, JOURNAL_PIECES.split(line)))
                .collect(Collectors.joining("\n", "", "\n"));
    }

    /** Local time. A {@code ZoneId} would keep a second copy of all time zones in memory. */
    private static String time(Instant at) {
        int offsetMillis = TimeZone.getDefault().getOffset(at.toEpochMilli());
        return TIME.format(at.atOffset(ZoneOffset.ofTotalSeconds(offsetMillis / 1000)));
    }

    @Override
    public void flush() {
        System.out.flush();
    }

    @Override
    public void close() {} // Standard output stays open for the last lines.

    /**
     * Tells whether standard output goes to the journal, as systemd.exec(5) says how to find out.
     * The variable alone is not enough: children of a service inherit it, and may write elsewhere.
     */
    private static boolean isJournal() {
        String stream = System.getenv("JOURNAL_STREAM");
        if (stream == null) {
            return false;
        }
        try {
            Path output = Path.of("/proc/self/fd/1");
            return stream.equals(
                    Files.getAttribute(output, "unix:dev")
                            + ":"
                            + Files.getAttribute(output, "unix:ino"));
        } catch (IOException | UnsupportedOperationException e) {
            return false; // This system has no journal.
        }
    }
}
