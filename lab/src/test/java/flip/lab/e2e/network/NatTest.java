package flip.lab.e2e.network;

import static flip.lab.e2e.fixture.DriverFixture.ADDRESS;
import static flip.lab.e2e.fixture.DriverFixture.GUARDED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.lab.e2e.Host;
import flip.lab.e2e.Netns;
import flip.lab.e2e.fixture.DriverFixture;
import flip.lab.e2e.fixture.DriverSession;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A host publishes a port by NAT, as Docker does. The kernel remembers each such connection. */
@NeedsNamespaces
class NatTest {
    private static final String SIX = "fd00:90::51";

    private static final String PUBLISHED = "add table inet nat { chain in { type nat hook prerouting priority -100;"
            + " fib daddr type local udp dport 80 dnat ip6 to [fd00:8::1]:81;"
            + " fib daddr type local udp dport 80 redirect to :81; }; }";

    @AutoClose
    private final DriverFixture fixture = new DriverFixture();

    private final Netns host = fixture.host().namespace();
    private final Netns client = fixture.lab().hosts().client().namespace();

    @ParameterizedTest
    @CsvSource({ADDRESS + ", false", SIX + ", false", ADDRESS + ", true"})
    void aReleaseEndsThatConnection(String address, boolean byTheNextDriver) {
        connectAndRelease(address, GUARDED, byTheNextDriver);

        await().atMost(Duration.ofSeconds(10)).until(() -> !isAnswered(address));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keepNatLeavesThatConnection(boolean byTheNextDriver) {
        String config = GUARDED.replace("}", ",\"connections\":\"keep-nat\"}");

        DriverSession driver = connectAndRelease(ADDRESS, config, byTheNextDriver);
        driver.hangUp();
        assertThat(driver.exitCode()).isZero();

        assertThat(host.ip("address")).doesNotContain(ADDRESS);
        await().atMost(Duration.ofSeconds(10)).until(() -> isAnswered(ADDRESS));
    }

    /** Returns the driver that has released the address. */
    private DriverSession connectAndRelease(String address, String config, boolean byTheNextDriver) {
        host.run("nft", PUBLISHED);
        host.run("sh", "-c", "cd /proc/sys/net; echo 0 >ipv4/icmp_ratelimit; echo 0 >ipv6/icmp/ratelimit");
        // The client has missed the announcements of the next owner.
        boolean six = address.equals(SIX);
        host.ip("address", "add", "fd00:8::1/64", "dev", Host.INTERFACE, "nodad");
        client.ip("address", "add", "fd00:8::2/64", "dev", Host.INTERFACE, "nodad");
        client.ip(
                "route",
                "add",
                address,
                "via",
                six ? "fd00:8::1" : fixture.host().ip());
        DriverSession driver = fixture.driver();
        var _ = driver.renew("ip", Duration.ofMinutes(1));
        assertThat(driver.ask("alive ip " + address + " " + config)).isEqualTo("ok");
        await().atMost(DriverSession.TIMEOUT).until(() -> isAnswered(address));

        if (byTheNextDriver) {
            driver.signal(Netns.KILL);
            assertThat(driver.exitCode()).isNotZero();
            driver = fixture.driver();
        }
        assertThat(driver.ask("down ip " + address + " " + config)).isEqualTo("ok");
        return driver;
    }

    /** Always the same connection. Nothing listens, so the answer is an error of ICMP. */
    private boolean isAnswered(String address) {
        return client.call(() -> {
            try (DatagramSocket socket = new DatagramSocket(4000)) {
                socket.connect(new InetSocketAddress(address, 80));
                socket.setSoTimeout(400);
                socket.send(new DatagramPacket(new byte[1], 1));
                socket.receive(new DatagramPacket(new byte[1], 1));
                return true;
            } catch (PortUnreachableException e) {
                return true;
            } catch (SocketTimeoutException e) {
                return false;
            }
        });
    }
}
