package flip.agent.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import flip.agent.api.BadRequestException;
import flip.agent.api.EventRecord;
import flip.agent.api.FakeAgent;
import flip.agent.api.RecoveryReport;
import flip.agent.api.Reports;
import flip.agent.api.StatusReport;
import flip.agent.api.StatusReport.Health;
import flip.agent.api.Tokens;
import flip.agent.config.value.Settings;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The management socket, as any program may use it. */
class AdminServerTest {
    @TempDir
    private Path folder;

    private final List<AdminServer> servers = new ArrayList<>();

    private static final class Fixed implements FakeAgent {
        private final Health health;

        Fixed(Health health) {
            this.health = health;
        }

        @Override
        public StatusReport status() {
            return Reports.of(health);
        }

        @Override
        public String plan(List<String> down, List<String> up) {
            if (down.contains("nobody")) {
                throw new BadRequestException("down", "there is no server nobody");
            }
            return "{\"down\": \"" + down + "\"}";
        }

        @Override
        public List<EventRecord> events(long afterId) {
            return List.of();
        }

        @Override
        public byte[] dump() {
            return "steps".getBytes(StandardCharsets.US_ASCII);
        }

        @Override
        public RecoveryReport recover(List<String> lost, long above) {
            return lost.contains("here")
                    ? RecoveryReport.refused("here was heard 5 ms ago")
                    : new RecoveryReport(RecoveryReport.ASKING, "asks " + lost, "", false);
        }

        @Override
        public RecoveryReport recovery() {
            return new RecoveryReport(RecoveryReport.NONE, "", "", false);
        }
    }

    @AfterEach
    void close() {
        servers.forEach(AdminServer::close);
    }

    @Test
    void theStatusComesAsJson() throws Exception {
        Path socket = bind(folder.resolve("flip.sock"), Health.HEALTHY).socket();

        String answer = get(socket, "/v1/status");

        assertThat(answer).startsWith("HTTP/1.1 200").contains("application/json");
        assertThat(StatusReport.fromJson(body(answer))).isEqualTo(Reports.of(Health.HEALTHY));
    }

    @Test
    void aDumpComesUnchanged() throws Exception {
        Path socket = bind(folder.resolve("flip.sock"), Health.HEALTHY).socket();

        String answer = get(socket, "/v1/debug/dump");

        assertThat(answer).startsWith("HTTP/1.1 200").contains("application/gzip");
        assertThat(body(answer)).isEqualTo("steps");
    }

    @Test
    void healthOfOneDatumTellsWhetherItIsHere() throws Exception {
        Path well = bind(folder.resolve("a"), Health.HEALTHY).socket();
        Path degraded = bind(folder.resolve("b"), Health.DEGRADED).socket();

        assertThat(get(well, "/health/ip/192.168.0.1")).startsWith("HTTP/1.1 200");
        assertThat(get(degraded, "/health/ip/192.168.0.1"))
                .startsWith("HTTP/1.1 503")
                .contains("exit code 1");
        assertThat(get(well, "/health/ip/192.168.0.9"))
                .startsWith("HTTP/1.1 404")
                .contains("no such address or job");
        assertThat(get(well, "/health/ip")).startsWith("HTTP/1.1 404");
    }

    @Test
    void healthHasAStatusCodeForMonitors() throws Exception {
        Path well = bind(folder.resolve("well.sock"), Health.HEALTHY).socket();
        Path degraded = bind(folder.resolve("degraded.sock"), Health.DEGRADED).socket();
        Path alone = bind(folder.resolve("alone.sock"), Health.CRITICAL).socket();

        assertThat(get(well, "/health")).startsWith("HTTP/1.1 200");
        assertThat(get(degraded, "/health")).startsWith("HTTP/1.1 200").contains("degraded");
        assertThat(get(alone, "/health")).startsWith("HTTP/1.1 503").contains("critical");
    }

    @Test
    void errorsAreAnsweredInJson() throws Exception {
        Path socket = bind(folder.resolve("flip.sock"), Health.HEALTHY).socket();

        String missing = get(socket, "/v2/everything");
        String posted = send(socket, "POST /v1/status HTTP/1.0\r\nContent-Length: 0\r\n\r\n");
        String wrong = get(socket, "/v1/plan?down=nobody");
        String escape = get(socket, "/v1/plan?down=%2");

        assertThat(missing).startsWith("HTTP/1.1 404");
        assertThat(trouble(missing).get("code").getAsString()).isEqualTo("not_found");
        assertThat(trouble(missing).get("status").getAsInt()).isEqualTo(404);
        assertThat(posted).startsWith("HTTP/1.1 405");
        assertThat(wrong).startsWith("HTTP/1.1 400");
        assertThat(trouble(wrong).get("detail").getAsString()).isEqualTo("there is no server nobody");
        assertThat(escape).startsWith("HTTP/1.1 400");
    }

    @Test
    void aPostGivesARecoveryOrder() throws Exception {
        Path socket = bind(folder.resolve("flip.sock"), Health.HEALTHY).socket();

        String taken = post(socket, "{\"lost\": [\"b\", \"c\"]}");
        String refused = post(socket, "{\"lost\": [\"here\"]}");
        String nobody = post(socket, "{\"lost\": [null]}");
        String nothing = post(socket, "{}");
        String garbage = post(socket, "{\"lost\": ");

        assertThat(taken).startsWith("HTTP/1.1 202").contains("asks [b, c]");
        assertThat(refused).startsWith("HTTP/1.1 409");
        assertThat(trouble(refused).get("detail").getAsString()).isEqualTo("here was heard 5 ms ago");
        for (String wrong : List.of(nobody, nothing, garbage)) {
            assertThat(wrong).startsWith("HTTP/1.1 400");
            assertThat(trouble(wrong).get("detail").getAsString())
                    .isEqualTo("the body must be {\"lost\": [\"ID\", ...]}");
        }
        assertThat(get(socket, "/v1/recover")).startsWith("HTTP/1.1 200").contains("none");
    }

    private static String post(Path socket, String body) throws Exception {
        return send(socket, "POST /v1/recover HTTP/1.0\r\nContent-Length: " + body.length() + "\r\n\r\n" + body);
    }

    @Test
    void garbageAndRequestsWithoutEndAreRefused() throws Exception {
        Path socket = bind(folder.resolve("flip.sock"), Health.HEALTHY).socket();

        String garbage = send(socket, "\u0001\u0002\u0003 what is this\r\n\r\n");
        String longLine = get(socket, "/" + "x".repeat(Connections.MAX_LINE_BYTES));
        String longBody = send(
                socket,
                "POST / HTTP/1.1\r\nHost: x\r\nContent-Length: "
                        + (BodyAggregator.MAX_LARGE_BODY_BYTES + 1)
                        + "\r\n\r\n");

        assertThat(garbage).startsWith("HTTP/1.1 400");
        assertThat(longLine).startsWith("HTTP/1.1 400");
        assertThat(longBody).startsWith("HTTP/1.1 413");
        assertThat(get(socket, "/health")).startsWith("HTTP/1.1 200");
    }

    @Test
    void aConnectionOverTheLimitDisplacesTheLongestIdle() throws Exception {
        Path socket = bind(folder.resolve("flip.sock"), Health.HEALTHY).socket();
        List<SocketChannel> open = new ArrayList<>();
        try {
            for (int each = 0; each < Connections.MAX_ON_SOCKET; each++) {
                open.add(connected(socket));
            }
            // Only when all are counted is the next one over the limit.
            assertThat(exchange(open.get(Connections.MAX_ON_SOCKET - 1))).startsWith("HTTP/1.1 200");
            try (SocketChannel oneMore = connected(socket)) {
                assertThat(exchange(oneMore)).startsWith("HTTP/1.1 200");
                assertThat(open.get(0).read(ByteBuffer.allocate(1))).isEqualTo(-1);
            }
            assertThat(exchange(open.get(1))).startsWith("HTTP/1.1 200");
        } finally {
            for (SocketChannel each : open) {
                each.close();
            }
        }
        await().atMost(Duration.ofSeconds(10))
                .until(() -> get(socket, "/health").startsWith("HTTP/1.1 200"));
    }

    @Test
    void onlyTheOwnerMayOpenTheSocket() throws Exception {
        Path socket = folder.resolve("run/flip/flip.sock");

        bind(socket, Health.HEALTHY);

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(socket)))
                .isEqualTo("rw-------");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(folder.resolve("run/flip"))))
                .isEqualTo("rwxr-x---");
    }

    @Test
    void theSocketOfAKilledAgentIsReplaced() throws Exception {
        Path socket = folder.resolve("flip.sock");
        try (ServerSocketChannel killed = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            killed.bind(UnixDomainSocketAddress.of(socket));
        }
        assertThat(socket).exists();

        bind(socket, Health.HEALTHY);

        assertThat(get(socket, "/health")).startsWith("HTTP/1.1 200");
    }

    @Test
    void aRunningAgentKeepsItsSocket() throws Exception {
        Path socket = bind(folder.resolve("flip.sock"), Health.HEALTHY).socket();

        assertThatThrownBy(() -> bind(socket, Health.DEGRADED))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("another agent uses it")
                .hasMessageContaining("set admin.socket");
        assertThat(get(socket, "/health")).contains("healthy");
    }

    @Test
    void aFileThatIsNotASocketIsNotRemoved() throws Exception {
        Path file = Files.writeString(folder.resolve("flip.sock"), "precious");

        assertThatThrownBy(() -> bind(file, Health.HEALTHY)).hasMessageContaining("not a socket");
        assertThat(file).hasContent("precious");
    }

    @Test
    void theNextPathIsUsedWhenTheFirstDoesNotWork() throws Exception {
        Path blocked = Files.writeString(folder.resolve("file"), "").resolve("flip.sock");
        Path second = folder.resolve("flip.sock");

        AdminServer server = AdminServer.bind(List.of(blocked, second), new Fixed(Health.HEALTHY), () -> Tokens.NONE);
        servers.add(server);

        assertThat(server.socket()).isEqualTo(second);
        assertThat(get(second, "/health")).startsWith("HTTP/1.1 200");
    }

    @Test
    void aPathThatIsTooLongIsRefused() {
        Path socket = folder.resolve("x".repeat(Settings.MAX_SOCKET_BYTES)).resolve("flip.sock");

        assertThatThrownBy(() -> bind(socket, Health.HEALTHY)).hasMessageContaining("too long");
    }

    @Test
    void closingRemovesTheFile() throws Exception {
        AdminServer server = bind(folder.resolve("flip.sock"), Health.HEALTHY);

        server.close();

        assertThat(server.socket()).doesNotExist();
    }

    private AdminServer bind(Path socket, Health health) throws IOException {
        AdminServer server = AdminServer.bind(socket, new Fixed(health));
        servers.add(server);
        return server;
    }

    private static String get(Path socket, String path) throws IOException {
        return send(socket, "GET " + path + " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");
    }

    private static String send(Path socket, String request) throws IOException {
        try (SocketChannel channel = connected(socket)) {
            channel.write(ByteBuffer.wrap(request.getBytes(StandardCharsets.ISO_8859_1)));
            channel.shutdownOutput();
            return new String(Channels.newInputStream(channel).readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static String exchange(SocketChannel channel) throws IOException {
        channel.write(ByteBuffer.wrap("GET /health HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(StandardCharsets.ISO_8859_1)));
        ByteBuffer first = ByteBuffer.allocate(12);
        while (first.hasRemaining() && channel.read(first) >= 0) {
            // Waits for the first line.
        }
        return new String(first.array(), StandardCharsets.ISO_8859_1);
    }

    private static SocketChannel connected(Path socket) throws IOException {
        SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        channel.connect(UnixDomainSocketAddress.of(socket));
        return channel;
    }

    private static JsonObject trouble(String answer) {
        return JsonParser.parseString(body(answer)).getAsJsonObject();
    }

    private static String body(String answer) {
        return answer.substring(answer.indexOf("\r\n\r\n") + 4);
    }

    @Test
    void closingLeavesTheSocketOfAnotherAgentAlone() throws Exception {
        Path socket = folder.resolve("flip.sock");
        AdminServer first = bind(socket, Health.HEALTHY);
        Files.delete(socket);
        bind(socket, Health.DEGRADED);

        first.close();

        assertThat(get(socket, "/health")).contains("degraded");
    }

    @Test
    void nothingIsLeftBesideTheSocket() throws Exception {
        bind(folder.resolve("flip.sock"), Health.HEALTHY);

        try (var files = Files.list(folder)) {
            assertThat(files).containsExactly(folder.resolve("flip.sock"));
        }
    }

    @Test
    void anAgentThatIsTooBusyToAnswerKeepsItsSocket() throws Exception {
        Path socket = folder.resolve("flip.sock");
        List<SocketChannel> waiting = new ArrayList<>();
        try (ServerSocketChannel busy = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            busy.bind(UnixDomainSocketAddress.of(socket), 1);
            boolean room = true;
            while (room) {
                SocketChannel one = SocketChannel.open(StandardProtocolFamily.UNIX);
                waiting.add(one);
                one.configureBlocking(false);
                room = connects(one, socket);
            }

            assertThatThrownBy(() -> bind(socket, Health.HEALTHY)).hasMessageContaining("another agent uses it");
        } finally {
            for (SocketChannel one : waiting) {
                one.close();
            }
        }
    }

    @Test
    void aClientThatReadsNoAnswersIsCutOff() throws Exception {
        Path socket = bind(folder.resolve("flip.sock"), Health.HEALTHY).socket();
        byte[] requests = "GET /v1/debug/dump HTTP/1.1\r\n\r\n".repeat(50_000).getBytes(StandardCharsets.US_ASCII);

        try (SocketChannel client = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            assertThatThrownBy(() -> Channels.newOutputStream(client).write(requests))
                    .isInstanceOf(IOException.class);
        }

        assertThat(get(socket, "/v1/status")).startsWith("HTTP/1.1 200");
    }

    private static boolean connects(SocketChannel channel, Path socket) {
        try {
            return channel.connect(UnixDomainSocketAddress.of(socket));
        } catch (IOException e) {
            return false;
        }
    }
}
