package flip.agent.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.io.Closer;
import flip.agent.api.FakeAgent;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ResponseBacklogTest {
    private static final int DUMP_BYTES = 1024 * 1024;
    private static final int CLIENTS = 12;
    private static final byte[] REQUEST =
            "GET /v1/debug/dump HTTP/1.1\r\nConnection: close\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    private final AtomicInteger dumps = new AtomicInteger();

    private final FakeAgent agent = new FakeAgent() {
        @Override
        public byte[] dump() {
            dumps.incrementAndGet();
            return new byte[DUMP_BYTES];
        }
    };

    @Test
    void theLimitIsForAllConnectionsTogether(@TempDir Path folder) throws IOException {
        List<SocketChannel> clients = new ArrayList<>();
        try (AdminServer server = AdminServer.bind(folder.resolve("flip.sock"), agent);
                Closer closer = Closer.create()) {
            while (clients.size() < CLIENTS) {
                SocketChannel client = closer.register(SocketChannel.open(UnixDomainSocketAddress.of(server.socket())));
                clients.add(client);
                Channels.newOutputStream(client).write(REQUEST);
                await().until(() -> dumps.get() == clients.size());
            }

            assertThat(bytesFrom(clients.get(0))).isLessThan(DUMP_BYTES);
            assertThat(bytesFrom(clients.get(CLIENTS - 1))).isGreaterThan(DUMP_BYTES);
        }
    }

    private static int bytesFrom(SocketChannel client) throws IOException {
        return Channels.newInputStream(client).readAllBytes().length;
    }
}
