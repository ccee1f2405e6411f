package flip.agent.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Limits of the frames that a server sends. */
class OutboundTransfersTest {
    private static final Duration LONG = Duration.ofSeconds(30);

    private final List<AutoCloseable> open = new ArrayList<>();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : open) {
            each.close();
        }
    }

    @Test
    void aTransferToAClosedPortFails() throws Exception {
        TestPeer one = peer(LONG);

        one.send(TestPeer.freePort("127.0.0.1"), new byte[5000]);
        one.send(TestPeer.address("::1", 2200), new byte[5000]);
        one.send(new InetSocketAddress("240.0.0.1", 2200), new byte[5000]);

        one.awaitCount(NetworkEvent.TRANSFER_FAILED, 3);
        assertThat(one.count(NetworkEvent.TRANSFER_SENT)).isZero();
    }

    @Test
    void aServerThatReadsNothingTakesFourPlacesUntilTheirTimeIsOver() throws Exception {
        TestPeer one = peer(Duration.ofMillis(1500));
        TestPeer two = peer(LONG);
        byte[] payload = new byte[Sealer.MAX_PAYLOAD_BYTES / 5];

        one.sendToAll(Collections.nCopies(10, withoutReader()), payload);
        assertThat(one.count(NetworkEvent.TRANSFER_DROPPED)).isEqualTo(6);

        one.send(two.at(), payload);
        two.awaitReceived(1);
        one.awaitCount(NetworkEvent.TRANSFER_FAILED, 4);
        assertThat(one.count(NetworkEvent.TRANSFER_SENT)).isEqualTo(1);
        two.awaitStillListening(one);
    }

    @ParameterizedTest
    @CsvSource({"4, 0", "0, 4", "4, 4"})
    void aServerAndStrangersThatReadNothingLeaveMemoryForTheLongestPayload(int toServer, int toStrangers)
            throws Exception {
        TestPeer one = peer(LONG);
        TestPeer two = peer(LONG);
        one.sendToAll(Collections.nCopies(toServer, withoutReader()), new byte[450_000]);
        for (int number = 0; number < toStrangers; number++) {
            one.sendToUnlisted(withoutReader(), new byte[450_000]);
        }

        one.send(two.at(), new byte[Sealer.MAX_PAYLOAD_BYTES]);

        two.awaitReceived(1);
    }

    @Test
    void aDroppedFrameIsNotSealed() throws Exception {
        TestPeer one = peer(LONG);
        int before = sealedSoFar(one);

        one.sendToAll(Collections.nCopies(10, withoutReader()), new byte[5_000]);

        assertThat(sealedSoFar(one) - before - 1).isEqualTo(4);
    }

    @Test
    void unlistedAddressesShareThePlacesOfOneServer() throws Exception {
        TestPeer one = peer(LONG);
        List<InetSocketAddress> all = IntStream.range(2, 12)
                .mapToObj(it -> new InetSocketAddress("127.0.0." + it, 1))
                .toList();

        one.whileBusy(Executors.callable(
                () -> all.forEach(to -> one.endpoint().send(List.of(to), new byte[5_000], false))));

        assertThat(one.count(NetworkEvent.TRANSFER_DROPPED)).isEqualTo(6);
    }

    @Test
    void theBytesThatWaitAreLimited() throws Exception {
        TestPeer one = peer(LONG);
        List<TestPeer> others = new ArrayList<>();
        for (int number = 0; number < 4; number++) {
            others.add(peer(LONG));
        }

        one.sendToAll(others.stream().map(TestPeer::at).toList(), new byte[1_000_000]);

        assertThat(one.count(NetworkEvent.TRANSFER_DROPPED)).isEqualTo(2);
        one.awaitCount(NetworkEvent.TRANSFER_SENT, 2);
    }

    private TestPeer peer(Duration timeout) throws IOException {
        TestPeer peer = TestPeer.bind("127.0.0.1", KeyRing.of("secret"), timeout);
        open.add(peer);
        return peer;
    }

    /** Opens a port that takes connections, but only their first few kilobytes. */
    private InetSocketAddress withoutReader() throws IOException {
        ServerSocket socket = new ServerSocket();
        open.add(socket);
        socket.setReceiveBufferSize(4096);
        socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 50);
        return (InetSocketAddress) socket.getLocalSocketAddress();
    }

    /** Seals one more packet, and reads its counter of three bytes. */
    private static int sealedSoFar(TestPeer peer) throws Exception {
        return ByteBuffer.wrap(peer.sealed(new byte[1])).getInt(Envelope.COUNTER_AT) >>> Byte.SIZE;
    }
}
