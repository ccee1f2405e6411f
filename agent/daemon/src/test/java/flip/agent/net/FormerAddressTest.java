package flip.agent.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.net.InetAddresses;
import flip.membership.protocol.Message;
import flip.membership.protocol.Roster;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An address that a server has left comes under the limits for strangers. */
class FormerAddressTest {
    private static final InetAddress OWN = InetAddresses.forString("127.0.7.1");
    private static final String FORMER = "127.0.7.2";
    private static final String LATER = "127.0.7.3";
    private static final ServerId B = new ServerId("b");

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private InetSocketAddress at;
    private SealedEndpoint endpoint;
    private DatagramSocket stranger;
    private ServerAddresses addresses;

    /** Answer of the name server. */
    private volatile String named = FORMER;

    @BeforeEach
    void speakToTheServer() throws Exception {
        at = new InetSocketAddress(OWN, FreePort.at(OWN));
        endpoint = SealedEndpoint.bind(loop, at, KeyRing.of("secret"), (from, way, payload) -> {});
        stranger = new DatagramSocket(0, InetAddresses.forString(FORMER));
        addresses = ServerAddressesTest.of(
                roster(B, "b.example"), OWN, (host, preferIpv4) -> InetAddresses.forString(named));
        await().until(() -> !addresses.of(B).isEmpty());
        send();
    }

    @AfterEach
    void close() {
        addresses.close();
        stranger.close();
        endpoint.close();
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    @Test
    void theServerIsRemoved() {
        addresses.use(roster(new ServerId("c"), LATER), View.NONE);

        await().until(this::isFloodLimited);
    }

    @Test
    void theServerGetsAnotherAddress() {
        addresses.use(roster(B, LATER), View.NONE);

        await().until(this::isFloodLimited);
    }

    @Test
    void theNameOfTheServerGetsAnotherAddress() {
        named = LATER;
        addresses.use(roster(B, "other.example"), View.NONE);

        await().until(this::isFloodLimited);
    }

    @Test
    void aRecordedMessageOfTheRemovedServerDirectsFewAnswersElsewhere() throws Exception {
        addresses.use(roster(new ServerId("c"), LATER), View.NONE);
        Message own = UnlistedAddressesTest.message(new ServerId("a"), 1, 0, new Message.Ping());
        addresses.sent(own);
        InetSocketAddress victim = new InetSocketAddress(InetAddresses.forString(LATER), 7);
        addresses.received(victim, UnlistedAddressesTest.message(B, 1, 1, new Message.Ping()));
        assertThat(addresses.of(B)).contains(victim);

        for (int number = 0; number < UnlistedAddresses.MAX_ANSWERS; number++) {
            send();
        }

        assertThat(addresses.of(B)).isEmpty();
    }

    private Roster roster(ServerId id, String host) {
        return Roster.of(List.of(new Server(id, host, stranger.getLocalPort(), Server.LAST, true)));
    }

    private void send() throws Exception {
        loop.submit(() -> addresses.send(endpoint, new ServerId("a"), B, new byte[1]))
                .get(20, TimeUnit.SECONDS);
    }

    private boolean isFloodLimited() throws Exception {
        send();
        for (int number = 0; number < 400; number++) {
            stranger.send(new DatagramPacket(new byte[1], 1, at));
        }
        return endpoint.counters().getOrDefault(NetworkEvent.FLOOD, 0L) > 0;
    }
}
