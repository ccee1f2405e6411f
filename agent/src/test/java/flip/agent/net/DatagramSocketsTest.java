package flip.agent.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DatagramSocketsTest {
    private final MultiThreadIoEventLoopGroup group =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());

    @AfterEach
    void close() {
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    /** An answer closes sockets when a name has a new address. A stranger can time both. */
    @Test
    void theLastDatagramOfATurnMayCloseItsSocket() throws Exception {
        KeyRing keys = KeyRing.of("secret");
        byte[] valid = new Sealer(keys, new SecureRandom()).seal(new byte[1]);
        InetSocketAddress at = TestPeer.freePort("127.0.0.1");
        NetworkEventLog counts = new NetworkEventLog(System::nanoTime, line -> {});
        CompletableFuture<DatagramSockets> sockets = new CompletableFuture<>();
        PayloadIntake closing =
                new PayloadIntake(
                        new Opener(keys), (from, way, payload) -> sockets.join().close(), counts);
        sockets.complete(new DatagramSockets(group.next(), at, closing, counts));
        List<Throwable> faults = new CopyOnWriteArrayList<>();

        try (DatagramSocket stranger = new DatagramSocket()) {
            group.submit(
                            () -> {
                                Thread.currentThread()
                                        .setUncaughtExceptionHandler(
                                                (thread, fault) -> faults.add(fault));
                                for (int junk = 1; junk < DatagramSockets.MOST_SHARED; junk++) {
                                    stranger.send(new DatagramPacket(new byte[1], 1, at));
                                }
                                stranger.send(new DatagramPacket(valid, valid.length, at));
                                return 0;
                            })
                    .get(20, TimeUnit.SECONDS);
        }

        TestPeer.patiently()
                .until(
                        () ->
                                counts.snapshot().getOrDefault(NetworkEvent.DATAGRAM_RECEIVED, 0L)
                                        == 1);
        assertThat(group.submit(() -> List.copyOf(faults)).get(20, TimeUnit.SECONDS)).isEmpty();
    }
}
