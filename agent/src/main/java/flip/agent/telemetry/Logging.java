package flip.agent.telemetry;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import ch.qos.logback.core.spi.ContextAwareBase;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/** Configuration of Logback. All other code logs through SLF4J. */
public final class Logging extends ContextAwareBase implements Configurator {
    private static final String CONSOLE = "console";

    private static volatile Optional<BoundedAsyncAppender> queue = Optional.empty();

    /**
     * Logs to standard error, away from the output of a command. Logback calls this when it starts.
     */
    @Override
    public ExecutionStatus configure(LoggerContext loggers) {
        loggers.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.WARN);
        // It warns of hosts whose interfaces have no hardware address, which is nothing to us.
        loggers.getLogger("io.netty.util.internal.MacAddressUtil").setLevel(Level.ERROR);
        setConsole(loggers, Level.INFO, line -> System.err.print(line));
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    /** Logs to standard output, and waits for its reader. */
    public static void startBlocking() {
        setConsole(loggers(), Level.INFO, System.out::print);
    }

    /** Logs to standard output, and drops lines when its reader is too slow. */
    public static void startAsync(org.slf4j.event.Level level) {
        BoundedAsyncAppender appender =
                new BoundedAsyncAppender(
                        "flip-log",
                        new FileOutputStream(FileDescriptor.out)::write,
                        BoundedAsyncAppender.MAX_BYTES,
                        Logging::reportDropped);
        queue = Optional.of(appender);
        setConsole(loggers(), Level.convertAnSLF4JLevel(level), appender::submit);
    }

    /** Waits up to a second for the last lines. A second caller waits for the first. */
    public static synchronized void stop() {
        queue.ifPresent(BoundedAsyncAppender::stop);
    }

    private static void reportDropped(long count) {
        LoggerFactory.getLogger(Logging.class)
                .warn(
                        "{} lines are missing here: the log was not read as fast as it was written",
                        count);
    }

    private static LoggerContext loggers() {
        return (LoggerContext) LoggerFactory.getILoggerFactory();
    }

    private static void setConsole(LoggerContext loggers, Level level, Consumer<String> output) {
        loggers.getLogger("flip").setLevel(level);
        LogLayout layout = new LogLayout(isJournal());
        setAppender(loggers, CONSOLE, level, event -> output.accept(layout.doLayout(event)));
    }

    /** Adds an appender to the root logger, in place of any with that name. */
    private static void setAppender(
            LoggerContext loggers, String name, Level threshold, Consumer<ILoggingEvent> output) {
        UnsynchronizedAppenderBase<ILoggingEvent> appender =
                new UnsynchronizedAppenderBase<>() {
                    @Override
                    protected void append(ILoggingEvent event) {
                        if (event.getLevel().isGreaterOrEqual(threshold)) {
                            output.accept(event);
                        }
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
