package flip.lab.faults;

import static com.google.common.base.Preconditions.checkState;
import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.common.base.Stopwatch;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.NativeSocket;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * The attacks of {@link AttackScenarios}, in the laboratory's own network. Each is a process, so that it can have a
 * lower priority. Its end closes the sockets.
 */
@Command
final class Attacker {
    private static final int TARGET_PORT_OFFSET = 22;
    private static final int PAYLOAD_OFFSET = 28;
    private static final int SALT_OFFSET = 2;
    private static final int MAX_DATAGRAM_BYTES = 1200;
    private static final int BURST_SIZE = 50;
    private static final int CONNECTIONS_PER_SENDER = 40;
    private static final int DUMPS_PER_CONNECTION = 200;

    private Attacker() {}

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new Attacker()).execute(arguments));
    }

    /** Prints the next datagram that arrives for the agent of this host, in hex. */
    @Command(name = "record")
    void record() {
        NativeSocket socket = NativeSocket.rawUdp();
        byte[] packet;
        do {
            packet = socket.receive();
        } while (ByteBuffer.wrap(packet).getChar(TARGET_PORT_OFFSET) != ClusterFile.PORT);
        System.out.println(HexFormat.of().formatHex(packet, PAYLOAD_OFFSET, packet.length));
    }

    /**
     * Sends a recorded datagram by turns as it is, with another salt, and padded. Fails if it falls a tenth short of
     * the rate.
     */
    @Command(name = "flood")
    void flood(int seconds, String victim, int perSecond, String hex, String[] senders) throws InterruptedException {
        byte[] recorded = HexFormat.of().parseHex(hex);
        List<NativeSocket> sockets = Arrays.stream(senders)
                .map(it -> NativeSocket.udpFrom(it, ClusterFile.PORT))
                .toList();
        sockets.forEach(socket -> socket.connect(victim, ClusterFile.PORT));
        int bursts = 0;
        Stopwatch watch = Stopwatch.createStarted();
        while (watch.elapsed().toSeconds() < seconds) {
            if (bursts > watch.elapsed().toMillis() * perSecond / 1000 / BURST_SIZE) {
                Thread.sleep(2);
                continue;
            }
            byte[] datagram = switch (bursts % 3) {
                case 0 -> recorded;
                case 1 ->
                    ByteBuffer.wrap(recorded.clone())
                            .putInt(SALT_OFFSET, bursts)
                            .array();
                default -> Arrays.copyOf(recorded, MAX_DATAGRAM_BYTES);
            };
            sockets.get(bursts % sockets.size()).sendCopies(datagram, BURST_SIZE);
            bursts++;
        }
        int reached = bursts * BURST_SIZE / seconds;
        checkState(reached >= 0.9 * perSecond, "only %s packets a second", reached);
    }

    /** Keeps idle connections open from each address. One that is closed is opened again. */
    @Command(name = "idle")
    void idle(int seconds, String victim, String[] senders) throws IOException, InterruptedException {
        Stopwatch watch = Stopwatch.createStarted();
        Selector closed = Selector.open();
        for (int each = 0; each < CONNECTIONS_PER_SENDER * senders.length; each++) {
            connect(senders[each % senders.length], victim, closed);
        }
        System.out.println("connected");
        while (watch.elapsed().toSeconds() < seconds) {
            Thread.sleep(10);
            closed.selectNow();
            for (SelectionKey key : closed.selectedKeys()) {
                key.channel().close();
                connect((String) key.attachment(), victim, closed);
            }
            closed.selectedKeys().clear();
        }
    }

    private static void connect(String sender, String victim, Selector closed) throws IOException {
        SocketChannel channel = SocketChannel.open().bind(new InetSocketAddress(sender, 0));
        channel.connect(new InetSocketAddress(victim, ClusterFile.PORT));
        channel.configureBlocking(false).register(closed, SelectionKey.OP_READ, sender);
    }

    /** Asks a management socket for dumps, and reads none. */
    @Command(name = "dumps")
    void dumps(int seconds, String socket, int count) throws IOException, InterruptedException {
        String requests = "GET /v1/debug/dump HTTP/1.1\r\n\r\n".repeat(DUMPS_PER_CONNECTION);
        for (int asked = 0; asked < count; asked += DUMPS_PER_CONNECTION) {
            SocketChannel.open(UnixDomainSocketAddress.of(socket)).write(US_ASCII.encode(requests));
        }
        Thread.sleep(Duration.ofSeconds(seconds).toMillis());
    }
}
