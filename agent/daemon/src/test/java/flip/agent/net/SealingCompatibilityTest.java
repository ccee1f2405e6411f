package flip.agent.net;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.compatibility.Release;
import java.io.DataInputStream;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Packets of each release are still opened, and sealed in the same way. */
class SealingCompatibilityTest {
    private static final String KEY = "the key of all frozen samples";
    private static final byte[] SHORT = "a datagram".getBytes(UTF_8);
    private static final byte[] LONG = "a transfer ".repeat(110).getBytes(UTF_8);

    @Test
    void aFrozenDatagramArrives() throws Exception {
        for (Release.Sample<byte[]> sample : Release.samples("sealed-datagram.txt", Map.of("short", SHORT))) {
            byte[] bytes = HexFormat.of().parseHex(sample.text());
            try (TestPeer peer = TestPeer.bind("127.0.0.1", KEY);
                    DatagramSocket socket = new DatagramSocket()) {
                socket.send(new DatagramPacket(bytes, bytes.length, peer.at()));

                peer.awaitReceived(1);
                assertThat(peer.received.get(0).payload()).isEqualTo(sample.meaning());
            }
        }
    }

    @Test
    void aFrozenTransferArrives() throws Exception {
        for (Release.Sample<byte[]> sample : Release.samples("sealed-transfer.txt", Map.of("long", LONG))) {
            try (TestPeer peer = TestPeer.bind("127.0.0.1", KEY);
                    Socket socket = new Socket(peer.at().getAddress(), peer.at().getPort())) {
                socket.getOutputStream().write(HexFormat.of().parseHex(sample.text()));

                peer.awaitReceived(1);
                assertThat(peer.received.get(0).payload()).isEqualTo(sample.meaning());
            }
        }
    }

    @Test
    void theSameKeyAndSaltGiveTheSameBytes() {
        Sealer sealer = new Sealer(KeyRing.of(KEY), new byte[Envelope.SALT_BYTES], new Random(1));

        Release.assertKeptSinceEach(
                "sealing.list",
                List.of(
                        "id of the key: " + KeyRing.id(KEY),
                        "short: " + HexFormat.of().formatHex(sealer.seal(SHORT)),
                        "longest datagram: " + Sealer.MAX_DATAGRAM_BYTES));
    }

    @Test
    void aTransferIsItsLengthAndASealedPayload() throws Exception {
        try (TestPeer peer = TestPeer.bind("127.0.0.1", KEY);
                ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            peer.send((InetSocketAddress) server.getLocalSocketAddress(), LONG);

            try (Socket socket = server.accept()) {
                DataInputStream in = new DataInputStream(socket.getInputStream());
                byte[] sealed = in.readNBytes(in.readInt());
                assertThat(new Opener(KeyRing.of(KEY)).open(sealed, sealed.length))
                        .isInstanceOfSatisfying(
                                OpenResult.Payload.class,
                                it -> assertThat(it.bytes()).isEqualTo(LONG));
            }
        }
    }
}
