package flip.agent.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Frames over TCP. */
class TransferTest {
    private static final Duration SHORT = Duration.ofMillis(300);
    private static final Duration LONG = Duration.ofSeconds(30);

    private final List<AutoCloseable> open = new ArrayList<>();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : open) {
            each.close();
        }
    }

    @Test
    void aPayloadOf300KilobytesArrivesWhole() throws Exception {
        TestPeer one = peer(LONG);
        TestPeer two = peer(LONG);
        byte[] payload = new byte[300 * 1024];
        new Random(5).nextBytes(payload);

        one.send(two.at(), payload);

        two.awaitReceived(1);
        one.awaitCount(NetworkEvent.TRANSFER_SENT, 1);
        assertThat(two.received.get(0).payload()).isEqualTo(payload);
        assertThat(two.received.get(0).from().getAddress()).isEqualTo(one.at().getAddress());
        assertThat(two.count(NetworkEvent.CONNECTION_CUT)).isZero();
    }

    @Test
    void theLongestPayloadArrives() throws Exception {
        TestPeer one = peer(LONG);
        TestPeer two = peer(LONG);

        one.send(two.at(), new byte[Sealer.MAX_PAYLOAD_BYTES]);

        two.awaitReceived(1);
        assertThat(two.received.get(0).payload()).hasSize(Sealer.MAX_PAYLOAD_BYTES);
    }

    @Test
    void aHalfSentFrameIsCountedAndDoesNoHarm() throws Exception {
        TestPeer one = peer(LONG);
        TestPeer two = peer(LONG);
        byte[] frame = frame("secret", 10_000);

        try (Socket socket = connect(two)) {
            socket.getOutputStream().write(frame, 0, frame.length / 2);
        }
        try (Socket socket = connect(two)) {
            socket.getOutputStream().write(frame, 0, 3);
        }
        // Ends the connection with a reset.
        try (Socket socket = connect(two)) {
            socket.setSoLinger(true, 0);
            socket.getOutputStream().write(frame, 0, 100);
        }

        two.awaitCount(NetworkEvent.CONNECTION_CUT, 3);
        assertThat(two.received).isEmpty();
        two.awaitStillListening(one);
    }

    @Test
    void garbageIsRefusedByItsLengthOrByItsSeal() throws Exception {
        TestPeer one = peer(LONG);
        TestPeer two = peer(LONG);
        byte[] flipped = frame("secret", 10_000);
        flipped[flipped.length - 1] ^= 1;
        byte[] oneTooLong =
                ByteBuffer.allocate(4).putInt(Sealer.MAX_FRAME_BYTES + 1).array();

        sendAndAwaitEnd(two, "GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        sendAndAwaitEnd(two, oneTooLong);
        sendAndAwaitEnd(two, new byte[100]);
        sendAndAwaitEnd(two, flipped);
        sendAndAwaitEnd(two, frame("another secret", 10_000));
        sendAndAwaitEnd(two, ByteBuffer.allocate(5000).putInt(4000).array());

        two.awaitCount(NetworkEvent.REFUSED_UNKNOWN_VERSION, 1);
        assertThat(two.count(NetworkEvent.REFUSED_TOO_LONG)).isEqualTo(2);
        assertThat(two.count(NetworkEvent.REFUSED_TOO_SHORT)).isEqualTo(1);
        assertThat(two.count(NetworkEvent.REFUSED_NOT_AUTHENTIC)).isEqualTo(1);
        assertThat(two.count(NetworkEvent.REFUSED_UNKNOWN_KEY)).isEqualTo(1);
        assertThat(two.count(NetworkEvent.REFUSED_UNKNOWN_VERSION)).isEqualTo(1);
        assertThat(two.received).isEmpty();
        two.awaitStillListening(one);
    }

    @Test
    void aSlowConnectionIsClosedWhenItsTimeIsOver() throws Exception {
        TestPeer one = peer(SHORT);
        TestPeer two = peer(SHORT);

        try (Socket silent = connect(two);
                Socket dripping = connect(two)) {
            OutputStream out = dripping.getOutputStream();
            ByteBuffer rest = ByteBuffer.wrap(frame("secret", 100_000));
            // One byte every few milliseconds: never idle, but minutes from complete.
            TestPeer.patiently().pollInterval(Duration.ofMillis(5)).until(() -> !drip(out, rest.get()));

            two.awaitCount(NetworkEvent.CONNECTION_TIMED_OUT, 2);
            silent.setSoTimeout(10_000);
            assertThat(silent.getInputStream().read()).isEqualTo(-1);
        }
        assertThat(two.received).isEmpty();
        two.awaitStillListening(one);
    }

    @Test
    void of200ConnectionsAtOnceOfASource32AreServedAndTheOthersClosed() throws Exception {
        TestPeer one = peer(LONG);
        TestPeer two = peer(LONG);
        byte[] frame = frame("secret", 2000);
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int number = 0; number < 200; number++) {
                sockets.add(connect(two));
                // The backlog is limited, too, so wait for it.
                if (number >= 32) {
                    two.awaitCount(NetworkEvent.CONNECTION_REFUSED, number + 1 - 32);
                }
            }

            for (Socket socket : sockets.subList(0, 32)) {
                socket.getOutputStream().write(frame);
            }

            two.awaitReceived(32);
            assertThat(two.count(NetworkEvent.CONNECTION_REFUSED)).isEqualTo(200 - 32);
        } finally {
            close(sockets);
        }
        // The places are free again.
        one.send(two.at(), new byte[5000]);
        two.awaitReceived(33);
    }

    @Test
    void aSourceAtItsLimitKeepsNoOtherOut() throws Exception {
        TestPeer two = peer(LONG);
        byte[] frame = frame("secret", 2000);
        List<Socket> silent = new ArrayList<>();
        try (Socket other = new Socket()) {
            for (int number = 0; number < 40; number++) {
                silent.add(connect(two));
            }
            two.awaitCount(NetworkEvent.CONNECTION_REFUSED, 8);

            other.bind(TestPeer.address("127.0.0.2", 0));
            other.connect(two.at());
            other.getOutputStream().write(frame);

            two.awaitReceived(1);
        } finally {
            close(silent);
        }
    }

    @Test
    void allSourcesTogetherHave64Places() throws Exception {
        TestPeer two = peer(LONG);
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int source = 2; source < 5; source++) {
                for (int number = 0; number < 25; number++) {
                    Socket socket = new Socket();
                    sockets.add(socket);
                    socket.bind(TestPeer.address("127.0.0." + source, 0));
                    socket.connect(two.at());
                }
            }
            two.awaitCount(NetworkEvent.CONNECTION_REFUSED, 75 - InboundTransfers.MAX_CONNECTIONS);
        } finally {
            close(sockets);
        }
        two.awaitCount(NetworkEvent.CONNECTION_CUT, InboundTransfers.MAX_CONNECTIONS);
        assertThat(two.count(NetworkEvent.CONNECTION_REFUSED)).isEqualTo(75 - 64);
    }

    @Test
    void theMemoryOfAllConnectionsIsLimited() throws Exception {
        TestPeer one = peer(LONG);
        TestPeer two = peer(LONG);
        byte[] part = ByteBuffer.allocate(Sealer.MAX_FRAME_BYTES - 10)
                .putInt(Sealer.MAX_FRAME_BYTES)
                .array();
        List<Socket> sockets = new ArrayList<>();
        try {
            // Two from one source, and one from another.
            for (int number = 0; number < 6; number++) {
                Socket socket = new Socket();
                sockets.add(socket);
                socket.bind(TestPeer.address(number < 4 ? "127.0.0.2" : "127.0.0.3", 0));
                socket.connect(two.at());
                writeUntilClosed(socket, part);
            }
            two.awaitCount(NetworkEvent.CONNECTION_REFUSED, 3);
        } finally {
            close(sockets);
        }
        // The strangers may have used up the bytes of this second.
        TestPeer.patiently().pollInterval(SHORT).until(() -> {
            one.send(two.at(), new byte[Sealer.MAX_PAYLOAD_BYTES]);
            return !two.received.isEmpty();
        });
    }

    /** Strangers have the first two addresses. The last is that of any user on the server's host. */
    @Test
    void idleConnectionsTakeNoPlaceOfAServer() throws Exception {
        TestPeer one = peer(LONG);
        TestPeer two = peer(LONG);
        two.send(one.at(), new byte[1]);
        for (String from : List.of("127.0.0.2", "127.0.0.3", "127.0.0.1")) {
            for (int number = 0; number < 40; number++) {
                open.add(new Socket(
                        two.at().getAddress(),
                        two.at().getPort(),
                        TestPeer.address(from, 0).getAddress(),
                        0));
            }
        }
        two.awaitCount(NetworkEvent.CONNECTION_REFUSED, 3 * 8);

        one.send(two.at(), new byte[50_000]);

        two.awaitReceived(1);
    }

    /** A stranger gets such an answer for a recorded ping of a removed server. */
    @Test
    void anAnswerToAnUnlistedAddressLeavesItUnderTheLimitForStrangers() throws Exception {
        TestPeer two = peer(LONG);
        try (DatagramSocket stranger = new DatagramSocket(TestPeer.address("127.0.0.2", 0))) {
            two.sendToUnlisted((InetSocketAddress) stranger.getLocalSocketAddress(), new byte[1]);

            TestPeer.patiently().until(() -> {
                for (int number = 0; number < 400; number++) {
                    stranger.send(new DatagramPacket(new byte[1], 1, two.at()));
                }
                return two.count(NetworkEvent.FLOOD) > 0;
            });
        }
    }

    @Test
    void forgedFramesAreNotOpenedAsFastAsTheyCome() throws Exception {
        TestPeer two = peer(LONG);
        byte[] forged = frame("another key", Sealer.MAX_PAYLOAD_BYTES);

        for (int number = 0; number < 50; number++) {
            sendAndAwaitEnd(two, forged);
        }

        assertThat(two.count(NetworkEvent.CONNECTION_REFUSED)).isPositive();
    }

    private TestPeer peer(Duration timeout) throws IOException {
        TestPeer peer = TestPeer.bind("127.0.0.1", KeyRing.of("secret"), timeout);
        open.add(peer);
        return peer;
    }

    private static void close(List<Socket> sockets) throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    private static Socket connect(TestPeer to) throws IOException {
        return new Socket(to.at().getAddress(), to.at().getPort());
    }

    private static byte[] frame(String key, int payloadBytes) {
        byte[] sealed = new Sealer(KeyRing.of(key), new SecureRandom()).seal(new byte[payloadBytes]);
        return ByteBuffer.allocate(4 + sealed.length)
                .putInt(sealed.length)
                .put(sealed)
                .array();
    }

    private static void sendAndAwaitEnd(TestPeer to, byte[] bytes) throws IOException {
        try (Socket socket = connect(to)) {
            socket.setSoTimeout(20_000);
            writeUntilClosed(socket, bytes);
            assertThat(answer(socket)).isEmpty();
        }
    }

    /** Writes until the other side closes. A reset counts as an end, too. */
    private static byte[] answer(Socket socket) throws IOException {
        byte[] answer = new byte[16];
        try {
            int length = socket.getInputStream().read(answer);
            return Arrays.copyOf(answer, Math.max(0, length));
        } catch (SocketException reset) {
            return new byte[0];
        }
    }

    private static void writeUntilClosed(Socket socket, byte[] bytes) throws IOException {
        for (int from = 0; from < bytes.length; from += 65_536) {
            try {
                socket.getOutputStream().write(bytes, from, Math.min(65_536, bytes.length - from));
            } catch (SocketException closed) {
                return;
            }
        }
    }

    private static boolean drip(OutputStream out, byte value) {
        try {
            out.write(value);
            return true;
        } catch (IOException closed) {
            return false;
        }
    }
}
