package flip.lab.e2e.driver;

import static flip.lab.e2e.fixture.DriverFixture.ADDRESS;
import static flip.lab.e2e.fixture.DriverFixture.GUARDED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.lab.e2e.Host;
import flip.lab.e2e.Netns;
import flip.lab.e2e.fixture.DriverFixture;
import flip.lab.e2e.fixture.DriverSession;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Linux answers for an address on every interface. A kernel lease ends on all of them. */
@NeedsNamespaces
class OtherInterfaceTest {
    private static final String SIX = "fd00:90::51";
    private static final String SIDE = "side";
    private static final String ON_SIDE = GUARDED.replace(Host.INTERFACE, SIDE);
    private static final Duration LEASE = Duration.ofMillis(800);
    private static final Duration LONG = Duration.ofMinutes(1);

    @AutoClose
    private final DriverFixture fixture = new DriverFixture();

    private final Netns host = fixture.host().namespace();
    private final Netns client = fixture.lab().hosts().client().namespace();

    /** The client reaches the addresses through a second cable. */
    @BeforeEach
    void layCable() {
        host.ip("link", "add", SIDE, "up", "type", "veth", "peer", SIDE, "netns", client.name());
        client.ip("link", "set", SIDE, "up");
        host.ip("address", "add", "10.8.0.1/24", "dev", SIDE);
        host.ip("address", "add", "fd00:8::1/64", "dev", SIDE, "nodad");
        client.ip("address", "add", "10.8.0.2/24", "dev", SIDE);
        client.ip("address", "add", "fd00:8::2/64", "dev", SIDE, "nodad");
        client.ip("route", "add", ADDRESS, "via", "10.8.0.1");
        client.ip("route", "add", SIX, "via", "fd00:8::1");
    }

    @ParameterizedTest
    @ValueSource(strings = {ADDRESS, SIX})
    void neitherAnotherInterfaceNorTheHostItselfIsServedAfterTheLease(String address) {
        DriverSession driver = holding(address);
        await().atMost(DriverSession.TIMEOUT).until(() -> isAnswered(client, address));
        await().atMost(DriverSession.TIMEOUT).until(() -> isAnswered(host, address));

        killAndOutlive(driver);

        assertThat(isAnswered(client, address)).as("the client").isFalse();
        assertThat(isAnswered(host, address)).as("the host").isFalse();
        await().atMost(DriverSession.TIMEOUT).until(() -> isAnswered(client, "10.8.0.1"));
    }

    /** Docker has such rules. They change the destination before the packet comes in again. */
    @ParameterizedTest
    @CsvSource({ADDRESS + ", ip, 10.8.0.1, 10.8.0.2", SIX + ", ip6, fd00:8::1, fd00:8::2"})
    void theHostItselfIsNotServedThroughNatAfterTheLease(String address, String version, String own, String container) {
        host.run("nft", """
                add table %s nat {
                    chain out { type nat hook output priority -100; fib daddr type local tcp dport 9 dnat to %s; }
                }
                """.formatted(version, container));
        DriverSession driver = holding(address);
        await().atMost(DriverSession.TIMEOUT).until(() -> isAnswered(host, address, own));

        killAndOutlive(driver);

        assertThat(isAnswered(host, address, own)).isFalse();
        await().atMost(DriverSession.TIMEOUT).until(() -> isAnswered(host, own, own));
    }

    /** A second card on the clients' network would draw them away from the new owner. */
    @Test
    void noOtherInterfaceAnswersArpAfterTheLease() {
        client.ip("route", "replace", ADDRESS, "dev", SIDE);
        DriverSession driver = holding(ADDRESS);
        await().atMost(DriverSession.TIMEOUT).until(() -> isAnswered(client, ADDRESS));
        assertThat(client.ip("neigh", "show", ADDRESS, "dev", SIDE)).contains("lladdr");

        killAndOutlive(driver);
        client.ip("neigh", "flush", "dev", SIDE);

        assertThat(isAnswered(client, ADDRESS)).isFalse();
        assertThat(client.ip("neigh", "show", ADDRESS, "dev", SIDE)).doesNotContain("lladdr");
    }

    @Test
    void anAddressOnTwoInterfacesIsServedWhereItsLeaseLasts() {
        DriverSession driver = holding(ADDRESS);
        var _ = driver.renew("other", LONG);
        assertThat(driver.ask("alive other " + ADDRESS + " " + ON_SIDE)).isEqualTo("ok");

        killAndOutlive(driver);

        await().atMost(DriverSession.TIMEOUT).until(() -> isAnswered(client, ADDRESS));
    }

    @Test
    void anAddressStaysGuardedWhenAnotherInterfaceReleasesIt() {
        DriverSession driver = holding(ADDRESS);
        var _ = driver.renew("other", LONG);
        assertThat(driver.ask("alive other " + ADDRESS + " " + ON_SIDE)).isEqualTo("ok");
        assertThat(driver.ask("down other " + ADDRESS + " " + ON_SIDE)).isEqualTo("ok");
        await().atMost(DriverSession.TIMEOUT).until(() -> isAnswered(client, ADDRESS));

        killAndOutlive(driver);

        assertThat(isAnswered(client, ADDRESS)).isFalse();
    }

    private DriverSession holding(String address) {
        DriverSession driver = fixture.driver();
        var _ = driver.renew("ip", LONG);
        assertThat(driver.ask("alive ip " + address + " " + GUARDED)).isEqualTo("ok");
        return driver;
    }

    private static void killAndOutlive(DriverSession driver) {
        long end = driver.renew("ip", LEASE);
        assertThat(driver.ask("clock")).startsWith("ok ");
        driver.signal(Netns.KILL);
        await().until(() -> System.nanoTime() > end + DriverFixture.TOLERANCE.toNanos());
    }

    private static boolean isAnswered(Netns asker, String address) {
        return isAnswered(asker, address, "");
    }

    /** Nothing listens at that port, so the answer is a reset. */
    private static boolean isAnswered(Netns asker, String address, String source) {
        return asker.call(() -> {
            try (Socket socket = new Socket()) {
                if (!source.isEmpty()) {
                    socket.bind(new InetSocketAddress(source, 0));
                }
                socket.connect(new InetSocketAddress(address, 9), 400);
                return true;
            } catch (SocketException | SocketTimeoutException e) {
                return e instanceof ConnectException;
            }
        });
    }
}
