package flip.agent.telemetry;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Layout;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import ch.qos.logback.core.spi.ContextAwareBase;
import flip.agent.api.Problem;
import flip.agent.config.LocalIdSource;
import flip.agent.config.value.LogSettings;
import flip.agent.config.value.Settings;
import flip.systems.diagnosis.Severity;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.LoggerFactory;

/** Configuration of Logback. All other code logs through SLF4J. */
public final class Logging extends ContextAwareBase implements Configurator {
    private static final String CONSOLE = "console";

    private static final List<BoundedAsyncAppender> queues = new CopyOnWriteArrayList<>();
    private static volatile Optional<SyslogOutput> syslog = Optional.empty();

    /** Logs to standard error, away from the output of a command. Logback calls this when it starts. */
    @Override
    public ExecutionStatus configure(LoggerContext loggers) {
        loggers.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.WARN);
        // It warns of hosts whose interfaces have no hardware address, which is nothing to us.
        loggers.getLogger("io.netty.util.internal.MacAddressUtil").setLevel(Level.ERROR);
        setConsole(loggers, line -> System.err.print(line));
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    /** Logs to standard output, and waits for its reader. */
    public static void startBlocking() {
        setConsole(loggers(), System.out::print);
    }

    /** Logs as the settings say. Lines are dropped when their reader is too slow. */
    public static void startAsync(Settings settings) {
        LogSettings log = settings.log();
        Level level = Level.convertAnSLF4JLevel(settings.logLevel());
        boolean debug = level.equals(Level.DEBUG)
                || log.mask().filter(it -> it.contains(Severity.DEBUG)).isPresent();
        loggers().getLogger("flip").setLevel(debug ? Level.DEBUG : Level.INFO);

        Predicate<ILoggingEvent> byLevel = event -> event.getLevel().isGreaterOrEqual(level);
        Predicate<ILoggingEvent> byMask = log.mask().isEmpty()
                ? byLevel
                : event -> log.mask().orElseThrow().contains(LogEntry.severityOf(event));
        if (log.syslog().isEmpty()) {
            startConsole(log.format(), byMask);
            return;
        }
        SyslogOutput output = new SyslogOutput(log.syslog().get(), SyslogOutput.RETRY_DELAY);
        syslog = Optional.of(output);
        // Under systemd, /dev/log is the journal too, which would get each line twice.
        boolean duplicate = isJournal() && log.syslog().get().equals(LogSettings.DEV_LOG);
        startConsole(
                LogSettings.Format.TEXT,
                byLevel.and(event -> !duplicate || output.problem().isPresent()));
        startQueue(
                "syslog",
                byMask,
                new SyslogLayout(
                        log, LocalIdSource.hostName(), ProcessHandle.current().pid()),
                output);
    }

    /** Problems of the log, for the status. Never blocks. */
    public static List<Problem> problems() {
        return syslog.flatMap(SyslogOutput::problem).stream().toList();
    }

    /** Waits for the last lines, up to a second for each output. A second caller waits for the first. */
    public static synchronized void stop() {
        queues.forEach(BoundedAsyncAppender::stop);
    }

    private static void startConsole(LogSettings.Format format, Predicate<ILoggingEvent> filter) {
        startQueue(
                CONSOLE, filter, new LogLayout(format, isJournal()), new FileOutputStream(FileDescriptor.out)::write);
    }

    private static void startQueue(
            String name,
            Predicate<ILoggingEvent> filter,
            Layout<ILoggingEvent> layout,
            BoundedAsyncAppender.Output output) {
        BoundedAsyncAppender queue = new BoundedAsyncAppender(
                "flip-" + name, output, BoundedAsyncAppender.MAX_BYTES, count -> reportDropped(name, count));
        queues.add(queue);
        setAppender(loggers(), name, event -> {
            if (filter.test(event)) {
                queue.submit(layout.doLayout(event));
            }
        });
    }

    private static void reportDropped(String name, long count) {
        LoggerFactory.getLogger(Logging.class)
                .warn(
                        "{} lines are missing {}: the log was not read as fast as it was written",
                        count,
                        name.equals(CONSOLE) ? "here" : "in " + name);
    }

    private static LoggerContext loggers() {
        return (LoggerContext) LoggerFactory.getILoggerFactory();
    }

    private static void setConsole(LoggerContext loggers, Consumer<String> output) {
        loggers.getLogger("flip").setLevel(Level.INFO);
        LogLayout layout = new LogLayout(LogSettings.Format.TEXT, isJournal());
        setAppender(loggers, CONSOLE, event -> output.accept(layout.doLayout(event)));
    }

    /** Adds an appender to the root logger, in place of any with that name. */
    private static void setAppender(LoggerContext loggers, String name, Consumer<ILoggingEvent> output) {
        UnsynchronizedAppenderBase<ILoggingEvent> appender = new UnsynchronizedAppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (event instanceof LoggingEvent line) {
                    line.setInstant(Events.time());
                }
                output.accept(event);
            }
        };
        appender.setName(name);
        appender.setContext(loggers);
        appender.start();
        Logger root = loggers.getLogger(Logger.ROOT_LOGGER_NAME);
        root.detachAppender(name);
        root.addAppender(appender);
    }

    /**
     * Tells whether standard output goes to the journal, as systemd.exec(5) says how to find out. The variable alone is
     * not enough: children of a service inherit it, and may write elsewhere.
     */
    private static boolean isJournal() {
        String stream = System.getenv("JOURNAL_STREAM");
        if (stream == null) {
            return false;
        }
        try {
            Path output = Path.of("/proc/self/fd/1");
            return stream.equals(Files.getAttribute(output, "unix:dev") + ":" + Files.getAttribute(output, "unix:ino"));
        } catch (IOException | UnsupportedOperationException e) {
            return false; // This system has no journal.
        }
    }
}
