package flip.lab.e2e.failover;

import static flip.lab.e2e.fixture.DriverFixture.ON_ETH0;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.io.Closer;
import flip.lab.e2e.Host;
import flip.lab.e2e.Netns;
import flip.lab.e2e.fixture.DriverFixture;
import flip.lab.e2e.fixture.DriverSession;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A standby has spoken to an address on another host. Then the address comes to the standby. */
@NeedsNamespaces
class ArrivalTest {
    private static final List<String> ADDRESSES = List.of("192.168.0.7", "fd00:8::7");
    private static final int PUBLISHED_PORT = 80;
    private static final int SERVICE_PORT = 81;

    /** Publishes a port as Docker does, and counts the new flows that go straight to the service. */
    private static final String RULES = """
            add table inet nat {
                chain out { type nat hook output priority -100; fib daddr type local udp dport 80 redirect to :81; }
                chain in { type nat hook prerouting priority -100; udp dport 81 counter; }
            }
            """;

    @AutoClose
    private final DriverFixture fixture = new DriverFixture();

    @AutoClose
    private final Closer closer = Closer.create();

    private final Netns host = fixture.host().namespace();
    private final Netns client = fixture.lab().hosts().client().namespace();

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void whatTheKernelRemembersIsClearedAndLivingFlowsStay(boolean byDriver) throws IOException {
        host.run("nft", RULES);
        host.ip("address", "add", "fd00:8::1/64", "dev", Host.INTERFACE, "nodad");
        client.ip("address", "add", "fd00:8::2/64", "dev", Host.INTERFACE, "nodad");
        DatagramChannel service = open(host).bind(new InetSocketAddress(SERVICE_PORT));
        open(host).bind(new InetSocketAddress(PUBLISHED_PORT)); // Docker reserves the port.
        DriverSession helper = byDriver ? fixture.driver() : DriverSession.watch(fixture.host(), Map.of());
        closer.register(helper::close);

        for (String address : ADDRESSES) {
            host.ip("route", "add", address, "dev", Host.INTERFACE);
            client.ip("route", "replace", address, "dev", Host.INTERFACE);
            rememberFormerOwner(address);
            DatagramChannel stale = open(host).connect(new InetSocketAddress(address, PUBLISHED_PORT));
            stale.write(ByteBuffer.allocate(1));

            if (byDriver) {
                assertThat(helper.ask("alive ip " + address + " " + ON_ETH0)).isEqualTo("ok");
            } else {
                host.ip("address", "add", address, "dev", Host.INTERFACE);
                helper.say("watch ip " + address + " " + ON_ETH0);
            }

            awaitDelivery(stale, service);
            awaitNoNeighbour(address);
        }
        if (!byDriver) {
            assertRepeatSparesALivingFlow(helper, service);
        }
    }

    private void assertRepeatSparesALivingFlow(DriverSession watch, DatagramChannel service) throws IOException {
        String address = ADDRESSES.get(0);
        DatagramChannel living = open(client).connect(new InetSocketAddress(address, SERVICE_PORT));
        awaitDelivery(living, service);

        rememberFormerOwner(address);
        watch.say("watch ip " + address + " " + ON_ETH0);
        awaitNoNeighbour(address);

        awaitDelivery(living, service);
        assertThat(fixture.rules()).contains("counter packets 1 ");
    }

    private DatagramChannel open(Netns where) throws IOException {
        DatagramChannel channel = closer.register(where.call(DatagramChannel::open));
        channel.configureBlocking(false);
        return channel;
    }

    private void rememberFormerOwner(String address) {
        host.ip("neigh", "replace", address, "lladdr", "02:00:00:00:00:99", "dev", Host.INTERFACE, "nud", "reachable");
    }

    private void awaitNoNeighbour(String address) {
        await().atMost(DriverSession.TIMEOUT)
                .untilAsserted(() ->
                        assertThat(host.ip("neigh", "show", "to", address)).doesNotContain("lladdr"));
    }

    private static void awaitDelivery(DatagramChannel from, DatagramChannel to) {
        await("a datagram at the service").atMost(DriverSession.TIMEOUT).until(() -> {
            from.write(ByteBuffer.allocate(1));
            return from.getLocalAddress().equals(to.receive(ByteBuffer.allocate(1)));
        });
    }
}
