package flip.agent.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Futures;
import flip.agent.config.value.LogSettings;
import flip.agent.os.Threads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Collections;
import java.util.Objects;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A syslog server that misbehaves. The lab's MonitoringTest has a real one. */
@Timeout(60)
class SyslogOutputTest {
    private final ServerSocket server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
    private final SyslogOutput output = new SyslogOutput(
            new LogSettings.RemoteHost("127.0.0.1", server.getLocalPort(), LogSettings.Protocol.TCP),
            Duration.ofMillis(200));
    private final BoundedAsyncAppender queue =
            new BoundedAsyncAppender("test", output, BoundedAsyncAppender.MAX_BYTES, count -> {});

    SyslogOutputTest() throws IOException {
        server.setSoTimeout(30_000);
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
        queue.stop();
    }

    @Test
    void aServerThatDoesNotReadIsAProblemAndBlocksNoCaller() {
        await().atMost(Duration.ofSeconds(30))
                .pollInterval(Duration.ofMillis(10))
                .until(() -> {
                    Collections.nCopies(100, "x".repeat(4000)).forEach(queue::submit);
                    return output.problem()
                            .filter(it -> it.message().endsWith("it does not answer"))
                            .isPresent();
                });
    }

    @Test
    void aClosedConnectionIsOpenedAgain() throws IOException {
        queue.submit("line");
        server.accept().close();

        Future<Socket> next = Threads.POOL.submit(server::accept);

        await().until(() -> {
            queue.submit("line");
            return next.isDone();
        });
        try (Socket socket = Objects.requireNonNull(Futures.getUnchecked(next))) {
            assertThat(socket.getInputStream().readNBytes(5)).asString().isEqualTo("line\n");
        }
    }
}
