package flip.agent.net;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSet;
import com.google.common.io.Closer;
import flip.membership.protocol.AgentVersion;
import flip.membership.protocol.ConfigVersion;
import flip.membership.protocol.Header;
import flip.membership.protocol.LeaseGrant;
import flip.membership.protocol.Message;
import flip.membership.protocol.OverdueGroups;
import flip.membership.protocol.ReleaseProgress;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.UnreleasedData;
import flip.membership.wire.Wire;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DatagramSocketsTest {
    private final MultiThreadIoEventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());

    @AfterEach
    void close() {
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    /** Each forgery has a socket of its own, so a limit for each socket would skip none. */
    @ParameterizedTest
    @CsvSource({"1, true", "1000, false"})
    void ofCostlyForgeriesWithTheAddressesOfManyServersFewAreOpened(int bytes, boolean newSalt) throws Exception {
        try (TestPeer flooded = TestPeer.bind("127.0.0.1", "secret");
                Closer closer = Closer.create()) {
            byte[] ping = flooded.sealed(new byte[1]);
            byte[] forged = flooded.sealed(new byte[bytes]);
            forged[newSalt ? Envelope.SALT_AT : forged.length - 1] ^= 1;
            List<DatagramSocket> servers = new ArrayList<>();
            for (int number = 1; number <= 16; number++) {
                servers.add(closer.register(serverOf(flooded)));
                send(servers.get(number - 1), flooded, forged, ping);
                flooded.awaitReceived(number);
            }
            long before = flooded.count(NetworkEvent.REFUSED_NOT_AUTHENTIC);

            flooded.whileBusy(() -> {
                for (DatagramSocket server : servers) {
                    send(server, flooded, forged, ping);
                }
                return 0;
            });

            flooded.awaitReceived(32);
            assertThat(flooded.count(NetworkEvent.REFUSED_NOT_AUTHENTIC) - before)
                    .isLessThanOrEqualTo(2 * DatagramSockets.MAX_COSTLY_FORGERIES);
        }
    }

    @Test
    void forgeriesWithTheAddressOfOneServerCostAnotherNoLongMessage() throws Exception {
        try (TestPeer flooded = TestPeer.bind("127.0.0.1", "secret");
                DatagramSocket abused = serverOf(flooded);
                DatagramSocket other = serverOf(flooded)) {
            byte[] valid = flooded.sealed(new byte[1000]);
            byte[] forged = valid.clone();
            forged[forged.length - 1] ^= 1;

            flooded.whileBusy(() -> {
                for (int number = 0; number < 40; number++) {
                    send(abused, flooded, forged);
                    send(other, flooded, valid);
                }
                return 0;
            });

            flooded.awaitReceived(40);
            flooded.awaitCount(NetworkEvent.SKIPPED, 1);
        }
    }

    @Test
    void theLongestAckIsNeverSkippedForItsLength() {
        long most = Long.MAX_VALUE;
        Header header = new Header(
                new ServerId("x".repeat(ServerId.MAX_BYTES)),
                most,
                most,
                most,
                most,
                most,
                most,
                most,
                most,
                new ConfigVersion(most, most),
                Header.Wants.UP,
                true,
                ImmutableSet.copyOf(Header.Flag.values()),
                Duration.ZERO,
                ReleaseProgress.NONE,
                OverdueGroups.NONE,
                AgentVersion.UNKNOWN,
                UnreleasedData.NONE);
        Message.Ack ack = new Message.Ack(most, new LeaseGrant(most, most, Duration.ofHours(1)));

        byte[] payload = Wire.encode(new Message(header, ack));

        assertThat(payload.length + Sealer.OVERHEAD_BYTES).isLessThanOrEqualTo(PacketHandler.MAX_CHEAP_BYTES);
    }

    private static DatagramSocket serverOf(TestPeer peer) throws Exception {
        DatagramSocket server = new DatagramSocket(0, peer.at().getAddress());
        peer.send((InetSocketAddress) server.getLocalSocketAddress(), new byte[1]);
        return server;
    }

    private static void send(DatagramSocket from, TestPeer to, byte[]... datagrams) throws IOException {
        for (byte[] datagram : datagrams) {
            from.send(new DatagramPacket(datagram, datagram.length, to.at()));
        }
    }

    /** An answer closes sockets when a name has a new address. A stranger can time both. */
    @Test
    void theLastDatagramOfATurnMayCloseItsSocket() throws Exception {
        KeyRing keys = KeyRing.of("secret");
        byte[] valid = new Sealer(keys, new SecureRandom()).seal(new byte[1]);
        InetSocketAddress at = TestPeer.freePort("127.0.0.1");
        NetworkEventLog counts = new NetworkEventLog(System::nanoTime, line -> {});
        CompletableFuture<DatagramSockets> sockets = new CompletableFuture<>();
        PacketHandler closing = new PacketHandler(
                new Opener(keys), (from, way, payload) -> sockets.join().close(), counts);
        sockets.complete(new DatagramSockets(group.next(), at, closing, counts));
        List<Throwable> faults = new CopyOnWriteArrayList<>();

        try (DatagramSocket stranger = new DatagramSocket()) {
            group.submit(() -> {
                        Thread.currentThread().setUncaughtExceptionHandler((thread, fault) -> faults.add(fault));
                        for (int junk = 1; junk < DatagramSockets.MAX_SHARED; junk++) {
                            stranger.send(new DatagramPacket(new byte[1], 1, at));
                        }
                        stranger.send(new DatagramPacket(valid, valid.length, at));
                        return 0;
                    })
                    .get(20, TimeUnit.SECONDS);
        }

        TestPeer.patiently().until(() -> counts.snapshot().getOrDefault(NetworkEvent.DATAGRAM_RECEIVED, 0L) == 1);
        assertThat(group.submit(() -> List.copyOf(faults)).get(20, TimeUnit.SECONDS))
                .isEmpty();
    }
}
