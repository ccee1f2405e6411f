package flip.agent;

import com.google.common.base.Ascii;
import com.google.common.primitives.Longs;
import flip.agent.api.AgentUnavailableException;
import flip.agent.api.Problem;
import flip.agent.api.StatusReport;
import flip.agent.kernel.UnixDatagramSocket;
import flip.agent.os.TextSanitizer;
import flip.agent.os.Threads;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells systemd that the agent runs, and how it is: see sd_notify(3). Does nothing without {@code NOTIFY_SOCKET}.
 *
 * <p>Each heartbeat begins on the node's event loop, so the watchdog fires when that loop hangs. A thread of this class
 * sends it, because a send blocks while systemd is busy. Thread-safe.
 */
final class SystemdNotifier {
    /** Longest time between two heartbeats. It is also the age that the status line may have. */
    private static final Duration MAX_PERIOD = Duration.ofSeconds(2);

    /** systemd advises two. A starved host needs more room. */
    private static final int HEARTBEATS_PER_TIMEOUT = 4;

    private static final int MAX_STATUS_LENGTH = 200;
    private static final Logger log = LoggerFactory.getLogger("flip.agent");

    private final Optional<Path> socket;
    private final Optional<Path> runtimeDirectory;
    private final Duration period;

    /** Has no thread until the first message. */
    private final Executor sender = Threads.scheduler("flip-systemd");

    private final AtomicBoolean isHeartbeatQueued = new AtomicBoolean();

    // Only on the sender's thread.
    private String lastStatus = "";
    private boolean isFailing;

    /** Reads the variables that systemd has set. */
    SystemdNotifier(Map<String, String> environment) {
        socket = Optional.ofNullable(environment.get("NOTIFY_SOCKET"))
                .filter(it -> !it.isEmpty())
                .map(Path::of);
        runtimeDirectory = Optional.ofNullable(environment.get("RUNTIME_DIRECTORY"))
                .filter(it -> socket.isPresent())
                .map(it -> Path.of(it.split(":", 2)[0]));
        period = Optional.ofNullable(environment.get("WATCHDOG_USEC"))
                .map(Longs::tryParse)
                .map(it -> Duration.ofMillis(Math.max(1, it / 1000 / HEARTBEATS_PER_TIMEOUT)))
                .filter(it -> it.compareTo(MAX_PERIOD) < 0)
                .orElse(MAX_PERIOD);
    }

    /**
     * Links the usual path to a management socket that is elsewhere. So {@code systemctl reload} finds the agent even
     * when its file is broken. systemd removes the link with its folder.
     */
    void linkSocket(Path adminSocket) {
        Optional<Path> link = runtimeDirectory
                .map(it -> it.resolve("flip.sock"))
                .filter(it -> Files.notExists(it, LinkOption.NOFOLLOW_LINKS));
        if (link.isPresent()) {
            try {
                Files.createSymbolicLink(link.get(), adminSocket.toAbsolutePath());
            } catch (IOException e) {
                log.warn("`systemctl reload` will not find this agent: {}", e.toString());
            }
        }
    }

    /**
     * Reports that the agent runs, with or without a quorum, and starts the heartbeats.
     *
     * @param nodeLoop event loop of the node
     * @param status throws an {@link AgentUnavailableException} between two nodes
     * @param extension the time that a stop needs from now on, if it may outlast {@code TimeoutStopSec}
     */
    void ready(
            ScheduledExecutorService nodeLoop, Supplier<StatusReport> status, Supplier<Optional<Duration>> extension) {
        if (socket.isPresent()) {
            sender.execute(() -> send("READY=1"));
            Future<?> _ = nodeLoop.scheduleWithFixedDelay(
                    () -> queueHeartbeat(status, extension), 0, period.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private void queueHeartbeat(Supplier<StatusReport> status, Supplier<Optional<Duration>> extension) {
        if (isHeartbeatQueued.compareAndSet(false, true)) {
            sender.execute(() -> {
                isHeartbeatQueued.set(false);
                send("WATCHDOG=1");
                extension.get().ifPresent(it -> send("EXTEND_TIMEOUT_USEC=" + TimeUnit.MICROSECONDS.convert(it)));
                sendStatus(status);
            });
        }
    }

    private void sendStatus(Supplier<StatusReport> status) {
        String line;
        try {
            line = statusLine(status.get());
        } catch (AgentUnavailableException e) {
            line = TextSanitizer.printable(String.valueOf(e.getMessage()));
        }
        if (!line.equals(lastStatus)) {
            lastStatus = line;
            send("STATUS=" + line);
        }
    }

    /** The verdict, the data here, and the worst problem. */
    static String statusLine(StatusReport report) {
        long held = report.systems().values().stream()
                .flatMap(system -> system.data().values().stream())
                .filter(StatusReport.DatumReport::isHeldHere)
                .count();
        int all = report.systems().values().stream()
                .mapToInt(it -> it.data().size())
                .sum();
        String line = "%s: %s, holds %d of %d, reaches %d of %d voters%s"
                .formatted(
                        report.server(),
                        Ascii.toLowerCase(report.health().name()),
                        held,
                        all,
                        report.quorum().have(),
                        report.quorum().voters(),
                        report.problems().stream()
                                .findFirst()
                                .map(Problem::message)
                                .map(it -> "; " + it)
                                .orElse(""));
        // A line break would begin another command for systemd.
        return Ascii.truncate(TextSanitizer.printable(line), MAX_STATUS_LENGTH, "...");
    }

    /** Connects each time, because systemd may have been executed anew. */
    private void send(String message) {
        try (UnixDatagramSocket connection = UnixDatagramSocket.connect(socket.orElseThrow())) {
            connection.send(message.getBytes(StandardCharsets.UTF_8));
            isFailing = false;
        } catch (IOException e) {
            if (!isFailing) {
                log.error(
                        "cannot notify systemd at {}, so it will restart this agent: {}",
                        socket.orElseThrow(),
                        e.getMessage());
            }
            isFailing = true;
        }
    }
}
