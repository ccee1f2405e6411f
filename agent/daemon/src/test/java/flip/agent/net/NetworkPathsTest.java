package flip.agent.net;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSetMultimap;
import com.google.common.net.InetAddresses;
import flip.membership.protocol.Roster;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Servers with several addresses. */
class NetworkPathsTest {
    private static final ServerId A = new ServerId("a");
    private static final ServerId B = new ServerId("b");
    private static final byte[] LONG = new byte[Sealer.MAX_DATAGRAM_BYTES];

    private long nanos;

    private static List<InetAddress> addresses(String words) {
        return Splitter.on(' ')
                .splitToStream(words)
                .map(InetAddresses::forString)
                .toList();
    }

    private static Server server(ServerId id, TestPeer peer, String... hosts) {
        return new Server(id, ImmutableList.copyOf(hosts), peer.at().getPort(), Server.LAST, true);
    }

    private static void send(TestPeer peer, ServerAddresses addresses, ServerId from, ServerId to, byte[] payload)
            throws Exception {
        peer.whileBusy(Executors.callable(() -> addresses.send(peer.endpoint(), from, to, payload)));
    }

    @ParameterizedTest
    @CsvSource({
        "10.0.1.1 10.0.2.1, 10.0.3.1 10.0.4.1, 10.0.1.1",
        "10.0.1.1 10.0.2.1, 10.0.2.2 10.0.1.2, 10.0.2.1",
        "192.168.0.1 10.0.2.1, 10.9.0.3, 10.0.2.1"
    })
    void theSourceIsOfTheSamePath(String sender, String receiver, String source) {
        List<InetAddress> to = addresses(receiver);

        assertThat(NetworkPaths.source(addresses(sender), to, to.get(0))).isEqualTo(InetAddresses.forString(source));
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.8.2", "127.0.9.2"})
    void shortAndLongPayloadsArriveWhileOnePathIsLost(String working) throws Exception {
        try (TestPeer a = TestPeer.bind("127.0.8.1", "secret");
                TestPeer b = TestPeer.bind(working, "secret");
                ServerAddresses ofA = ServerAddressesTest.of(roster(a, b), a.at().getAddress())) {
            send(a, ofA, A, B, new byte[1]);
            send(a, ofA, A, B, LONG);

            b.awaitReceived(2);
            assertThat(b.received)
                    .extracting(it -> it.from().getAddress().getHostAddress())
                    .containsOnly(working.replace(".2", ".1"));
        }
    }

    @Test
    void aRunningServerListensOnAnAddedAddress() throws Exception {
        try (TestPeer a = TestPeer.bind("127.0.8.1", "secret");
                TestPeer b = TestPeer.bind("127.0.9.2", "secret");
                ServerAddresses ofA =
                        ServerAddressesTest.of(Roster.of(List.of(server(A, a, "127.0.8.1"))), a.at().getAddress())) {
            send(a, ofA, A, B, new byte[1]);
            ofA.use(roster(a, b), View.NONE);
            send(a, ofA, A, B, new byte[1]);

            InetSocketAddress added = TestPeer.address("127.0.9.1", a.at().getPort());
            b.send(added, new byte[1]);
            a.awaitReceived(1);
            b.send(added, LONG);
            a.awaitReceived(2);
        }
    }

    private static Roster roster(TestPeer a, TestPeer b) {
        return Roster.of(List.of(server(A, a, "127.0.8.1", "127.0.9.1"), server(B, b, "127.0.8.2", "127.0.9.2")));
    }

    @Test
    void aPathIsLostOnlyWhileAnotherOneIsHeard() {
        List<InetAddress> both = addresses("10.0.0.2 10.1.0.2");
        NetworkPaths paths = new NetworkPaths(() -> nanos);
        paths.expect(ImmutableSetMultimap.<ServerId, InetAddress>builder()
                .putAll(B, both)
                .build());

        hear(paths, both);
        assertThat(paths.lost()).isEmpty();
        hear(paths, both.subList(1, 2));
        assertThat(paths.lost()).containsExactly(new NetworkPaths.LostPath(B, both.get(0)));
        hear(paths, both.subList(0, 1));
        assertThat(paths.lost()).containsExactly(new NetworkPaths.LostPath(B, both.get(1)));
        nanos += NetworkPaths.RETENTION.toNanos();
        assertThat(paths.lost()).isEmpty();
    }

    private void hear(NetworkPaths paths, List<InetAddress> from) {
        for (int ping = 0; ping < 5; ping++) {
            nanos += NetworkPaths.LOSS_TIMEOUT.toNanos();
            from.forEach(address -> paths.received(B, address));
        }
    }
}
