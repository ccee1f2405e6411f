package flip.lab.e2e.security;

import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.ClusterExtension.FLIP_HAS_BOTH;
import static flip.lab.e2e.fixture.ClusterExtension.SECOND;
import static flip.lab.e2e.fixture.ClusterExtension.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Host;
import flip.lab.e2e.Sniffer;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.LogPatterns;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Packets that no agent sent, or that one sent long ago, are dropped and not answered. */
@NeedsNamespaces
class PacketTest {
    private static final int MAX_DATAGRAM_BYTES = 65_507;
    private static final int FEW = 10;

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    @Tag("extras")
    void garbageOfAnyLengthIsDroppedAndNotAnswered() throws IOException {
        fixture.allUp(Timings.TOLERANT);
        SplittableRandom random = new SplittableRandom(1);

        try (Sniffer sniffer = Sniffer.on(fixture.lab().hosts(), fixture.host("flip1"));
                DatagramChannel stranger = stranger()) {
            for (int length : List.of(0, 1, 2, 11, 12, 28, 29, 100, 1200, 1201, 1472, 9000)) {
                for (int copy = 0; copy < FEW; copy++) {
                    send(stranger, random, length);
                }
            }
            send(stranger, random, MAX_DATAGRAM_BYTES);
            fixture.assertNothingMoves();

            String client = fixture.lab().hosts().client().ip();
            int port = ((InetSocketAddress) stranger.getLocalAddress()).getPort();
            assertThat(sniffer.await(
                            frame -> frame.target().equals(client) && frame.targetPort() == port,
                            Duration.ofMillis(500)))
                    .as("an answer to a stranger")
                    .isEmpty();
        }
        Daemon agent = fixture.agents().agent("flip1");
        assertThat(agent.awaitLine(LogPatterns.REFUSED_PACKET, TIMEOUT)).isTrue();
        assertThat(agent.lines(LogPatterns.REFUSED_PACKET)).hasSizeLessThan(FEW);
        fixture.awaitAnswer(FIRST, "flip1");
        fixture.awaitAnswer(SECOND, "flip");
    }

    @Test
    void packetsPlayedAgainChangeNothing() {
        fixture.useSharedCluster();

        try (Sniffer sniffer = Sniffer.on(fixture.lab().hosts(), fixture.host("flip"))) {
            for (Sniffer.Frame frame : record(sniffer, 20)) {
                for (int copy = 0; copy < FEW; copy++) {
                    sniffer.replay(frame);
                }
            }
        }

        fixture.assertNothingMoves();
        fixture.awaitAnswer(SECOND, "flip");
    }

    @Test
    void packetsOfADeadServerPlayedAgainDoNotKeepItAlive() {
        fixture.useSharedCluster();

        try (Sniffer sniffer = Sniffer.on(fixture.lab().hosts(), fixture.host("flip"))) {
            List<Sniffer.Frame> frames = record(sniffer, 20);
            fixture.crash("flip1");
            long until = System.nanoTime() + TIMEOUT.toNanos();
            while (!fixture.lab().timeline().holders(FIRST).contains("flip") && System.nanoTime() < until) {
                frames.forEach(sniffer::replay);
                fixture.lab()
                        .timeline()
                        .staysAsItIs(Timings.TOLERANT.gossipInterval().dividedBy(4));
            }
        }

        fixture.awaitTable(FLIP_HAS_BOTH);
    }

    /** Datagrams of flip1's agent to flip's. */
    private List<Sniffer.Frame> record(Sniffer sniffer, int count) {
        List<Sniffer.Frame> frames = new ArrayList<>();
        while (frames.size() < count) {
            frames.add(sniffer.await(
                            frame -> frame.source().equals(fixture.host("flip1").ip())
                                    && frame.targetPort() == ClusterFile.PORT,
                            TIMEOUT)
                    .orElseThrow());
        }
        return frames;
    }

    private DatagramChannel stranger() {
        Host client = fixture.lab().hosts().client();
        return client.namespace().call(() -> DatagramChannel.open().bind(new InetSocketAddress(client.ip(), 0)));
    }

    private void send(DatagramChannel stranger, SplittableRandom random, int length) throws IOException {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        for (Host host : fixture.lab().hosts().servers()) {
            stranger.send(ByteBuffer.wrap(bytes), new InetSocketAddress(host.ip(), ClusterFile.PORT));
        }
    }
}
