package flip.agent.telemetry;

import flip.agent.api.Problem;
import flip.agent.config.value.LogSettings;
import flip.agent.kernel.UnixDatagramSocket;
import flip.systems.diagnosis.ProblemCode;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.PortUnreachableException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Sends messages to a syslog server, on the thread of a {@link BoundedAsyncAppender}.
 *
 * <p>A message is repeated until the server takes it, while later ones wait in the queue. So the log outlasts a restart
 * of the server, and the problem ends even if nothing more is logged. Logback's own appender has neither Unix sockets
 * nor TCP, and does not notice a dead server.
 */
final class SyslogOutput implements BoundedAsyncAppender.Output {
    /** Linux sends one ICMP error a second. A faster retry over UDP would seem to succeed. */
    static final Duration RETRY_DELAY = Duration.ofSeconds(2);

    /** Within a burst, the next message finds a refusal. So only the first one waits for it. */
    private static final Duration BURST = Duration.ofMillis(500);

    private static final Duration REFUSAL_TIMEOUT = Duration.ofMillis(200);

    /** Default limit of rsyslog, roughly. A datagram that is too long would fail for ever. */
    private static final int MAX_MESSAGE_BYTES = 8000;

    private final LogSettings.Target target;
    private final Duration retryDelay;

    // Only on the writing thread.
    private @Nullable SyslogConnection connection;
    private int attempts;
    private long verifiedNanos;

    private volatile OptionalLong writingSinceNanos = OptionalLong.empty();
    private volatile Optional<String> failure = Optional.empty();

    /**
     * Makes an output that connects at its first message.
     *
     * @param retryDelay a write that takes three times as long counts as stalled
     */
    SyslogOutput(LogSettings.Target target, Duration retryDelay) {
        this.target = target;
        this.retryDelay = retryDelay;
    }

    @Override
    public void write(byte[] line) throws IOException {
        byte[] message = Arrays.copyOf(line, Math.min(line.length, MAX_MESSAGE_BYTES));
        writingSinceNanos = OptionalLong.of(System.nanoTime());
        try {
            while (!trySend(message)) {
                Thread.sleep(retryDelay.toMillis());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the agent ends");
        } finally {
            writingSinceNanos = OptionalLong.empty();
        }
    }

    /** Tells why messages do not arrive. Any thread may call this; it never blocks. */
    Optional<Problem> problem() {
        long now = System.nanoTime();
        boolean stalled =
                now - writingSinceNanos.orElse(now) > retryDelay.multipliedBy(3).toNanos();
        return failure.or(() -> stalled ? Optional.of("it does not answer") : Optional.empty())
                .map(reason -> Problem.of(ProblemCode.SYSLOG_UNREACHABLE, describe(reason)));
    }

    private boolean trySend(byte[] message) throws IOException {
        boolean isNew = connection == null;
        try {
            if (connection == null) {
                connection = connect();
            }
            connection.send(message);
            if (isNew || System.nanoTime() - verifiedNanos > BURST.toNanos()) {
                connection.awaitRefusal(REFUSAL_TIMEOUT);
                verifiedNanos = System.nanoTime();
            }
            failure = Optional.empty();
            return true;
        } catch (IOException e) {
            disconnect();
            if (!isNew) {
                return trySend(message); // The server may only have restarted.
            }
            failed(e instanceof PortUnreachableException ? "nothing listens there" : String.valueOf(e.getMessage()));
            return false;
        }
    }

    private SyslogConnection connect() throws IOException {
        return target instanceof LogSettings.LocalSocket local
                ? new SyslogConnection.Local(UnixDatagramSocket.connect(local.path()))
                : SyslogConnection.open((LogSettings.RemoteHost) target, attempts);
    }

    private void disconnect() throws IOException {
        SyslogConnection broken = connection;
        connection = null;
        if (broken != null) {
            broken.close();
        }
    }

    private void failed(String reason) {
        attempts++;
        boolean isFirst = failure.isEmpty();
        failure = Optional.of(reason);
        if (isFirst) {
            LoggerFactory.getLogger(SyslogOutput.class).warn("{}", describe(reason));
        }
    }

    private String describe(String reason) {
        return "cannot log to syslog at " + target + ": " + reason;
    }
}
