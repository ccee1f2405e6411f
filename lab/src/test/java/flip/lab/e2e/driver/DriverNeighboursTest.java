package flip.lab.e2e.driver;

import static flip.lab.e2e.fixture.DriverFixture.GUARDED;
import static flip.lab.e2e.fixture.DriverFixture.ON_ETH0;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.io.Closer;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Host;
import flip.lab.e2e.Netns;
import flip.lab.e2e.fixture.DriverFixture;
import flip.lab.e2e.fixture.DriverSession;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.RunsAlone;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Effect on neighbours when ip_driver acquires and releases addresses. */
@NeedsNamespaces
class DriverNeighboursTest {
    private static final int PORT = 7000;

    @AutoClose
    private final DriverFixture fixture = new DriverFixture();

    private final Path folder = fixture.folder();

    @ParameterizedTest
    @ValueSource(strings = {"192.168.0.1", "fd00:90::1"})
    @RunsAlone("The test must act between two announcements.")
    void aNeighbourThatKnewAnAddressElsewhereIsToldAtOnceAndAgain(String address) {
        DriverSession driver = fixture.driver();
        clientKnowsElsewhere(address);

        assertThat(driver.ask("alive ip %s %s".formatted(address, ON_ETH0))).isEqualTo("ok");

        await().atMost(Duration.ofSeconds(2)).until(() -> clientKnowsHere(address));
        for (int repeat = 0; repeat < 3; repeat++) {
            clientKnowsElsewhere(address);
            await().atMost(Duration.ofSeconds(5)).until(() -> clientKnowsHere(address));
        }

        assertThat(driver.ask("down ip %s %s".formatted(address, ON_ETH0))).isEqualTo("ok");
        clientKnowsElsewhere(address);
        assertThat(driver.nextWithin(Duration.ofMillis(1500))).isEmpty();
        assertThat(clientKnowsHere(address)).isFalse();
    }

    /** If each round had the same order, the same addresses would be lost in each. */
    @Test
    @Tag("extras")
    void manyAddressesAreFoundThroughANetworkThatDropsMostAnnouncements() {
        client().run(
                        "nft",
                        "add table arp lab;"
                                + "add chain arp lab in { type filter hook input priority 0; };"
                                + "add rule arp lab in limit rate over 20/second burst 5 packets"
                                + " drop");
        DriverSession driver = fixture.driver();
        List<String> addresses =
                IntStream.range(100, 150).mapToObj(each -> "192.168.0." + each).toList();
        addresses.forEach(this::clientKnowsElsewhere);

        for (String address : addresses) {
            assertThat(driver.ask("alive ip %s %s".formatted(address, ON_ETH0))).isEqualTo("ok");
        }

        await().atMost(Duration.ofSeconds(30)).until(() -> addresses.stream().allMatch(this::clientKnowsHere));
    }

    @ParameterizedTest
    @ValueSource(strings = {"192.168.0.1", "fd00:90::1"})
    @Timeout(60)
    @RunsAlone("The driver has only milliseconds to reset connections.")
    void aClientIsResetWhenTheAgentDies(String address) throws IOException {
        DriverSession driver = fixture.driver();
        assertThat(driver.ask("alive ip %s %s".formatted(address, ON_ETH0))).isEqualTo("ok");
        InetSocketAddress at = new InetSocketAddress(address, PORT);
        // On all addresses of both families, so that one of IPv4 is an IPv4 address written as
        // IPv6.
        try (ServerSocketChannel server = fixture.host()
                        .namespace()
                        .call(() -> ServerSocketChannel.open().bind(new InetSocketAddress(PORT)));
                SocketChannel client =
                        fixture.lab().hosts().client().namespace().call(() -> SocketChannel.open(at));
                SocketChannel accepted = server.accept()) {
            assertThat(accepted.isConnected()).isTrue();

            driver.hangUp();

            assertThatThrownBy(() -> client.read(ByteBuffer.allocate(1)))
                    .isInstanceOf(SocketException.class)
                    .hasMessage("Connection reset");
        }
        assertThat(driver.exitCode()).isZero();
    }

    /** A connection of IPv6 goes on sending after its address is gone. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @RunsAlone("The driver has only milliseconds to reset connections.")
    void connectionsForWhichAReleaseHasNoTimeEndAfterIt(boolean byTheNextDriver) throws IOException {
        String address = "fd00:90::1";
        Netns host = fixture.host().namespace();
        DriverSession driver = driverWith("no-time");
        var _ = driver.renew("ip", Duration.ofMinutes(1));
        assertThat(driver.ask("alive ip %s %s".formatted(address, GUARDED))).isEqualTo("ok");
        Supplier<String> open =
                () -> host.run("ss", "-Htn", "state", "established").strip();
        try (Closer sockets = Closer.create()) {
            sockets.register(host.call(() -> ServerSocketChannel.open().bind(new InetSocketAddress(PORT), 200)));
            for (int each = 0; each < 150; each++) {
                sockets.register(client().call(() -> SocketChannel.open(new InetSocketAddress(address, PORT))));
            }
            await().atMost(DriverSession.TIMEOUT).until(() -> open.get().lines().count() == 150);

            if (byTheNextDriver) {
                driver.signal(Netns.KILL);
                assertThat(driver.exitCode()).isNotZero();
                assertThat(fixture.driver().ask("clock")).startsWith("ok ");
            } else {
                assertThat(driver.ask("down ip %s %s".formatted(address, GUARDED)))
                        .isEqualTo("ok");
            }

            await().atMost(Duration.ofSeconds(10)).until(() -> open.get().isEmpty());
        }
    }

    /** A reset waits for the lock of the socket, and any user can hold that. */
    @ParameterizedTest
    @ValueSource(strings = {"hung-child", "no-process"})
    void aResetThatHangsOrCannotStartKeepsNeitherTheAddressNorTheLock(String fault) throws IOException {
        DriverSession driver = driverWith(fault);
        assertThat(driver.ask("alive ip 192.168.0.1 " + ON_ETH0)).isEqualTo("ok");
        Netns host = fixture.host().namespace();
        try (Closer sockets = Closer.create()) {
            sockets.register(host.call(() -> new ServerSocket(PORT)));
            sockets.register(client().call(() -> new Socket("192.168.0.1", PORT)));

            assertThat(driver.ask("down ip 192.168.0.1 " + ON_ETH0)).isEqualTo("ok");
            driver.hangUp();

            assertThat(driver.exitCode()).isZero();
            assertThat(host.run("ss", "-Htn"))
                    .as("the connection that was not reset")
                    .contains(":" + PORT);
        }
        assertThat(fixture.addresses()).isEmpty();
        assertThat(fixture.start(Map.of()).next()).startsWith("hello ");
    }

    /** Each release waits for the kernel. Twelve in a row took longer than a guard of 60 ms. */
    @Test
    void systemsWhoseLeasesEndTogetherAreReleasedTogether() {
        DriverSession driver = driverWith("record");
        long ends = 0;
        for (int each = 1; each <= 3; each++) {
            ends = driver.renew("s" + each, Duration.ofSeconds(3));
            assertThat(driver.ask("alive s" + each + " 192.168.0." + each + " " + ON_ETH0))
                    .isEqualTo("ok");
        }
        long last = ends;

        driver.signal(Daemon.STOP);
        await().atMost(DriverSession.TIMEOUT).until(() -> System.nanoTime() > last);
        driver.signal(Daemon.CONTINUE);

        assertThat(List.of(driver.next(), driver.next(), driver.next()))
                .containsExactly("released s1", "released s2", "released s3");
        assertThat(folder.resolve("removals")).hasContent("3");
    }

    private DriverSession driverWith(String fault) {
        DriverSession driver = fixture.start(fixture.withFault("helper.driver.ReleaseFaults", fault));
        assertThat(driver.next()).startsWith("hello ");
        return driver;
    }

    @Test
    void anAddressThatTheKernelCallsADuplicateIsLost() {
        DriverSession driver = fixture.driver();
        assertThat(driver.ask("alive ip fd00:90::1 " + ON_ETH0)).isEqualTo("ok");
        Netns host = fixture.host().namespace();

        driver.signal(Daemon.STOP);
        client().ip("addr", "add", "fd00:90::1", "dev", Host.INTERFACE, "nodad");
        host.ip("addr", "del", "fd00:90::1", "dev", Host.INTERFACE);
        host.run("sh", "-c", "echo 1 > /proc/sys/net/ipv6/conf/eth0/accept_dad");
        host.ip("addr", "add", "fd00:90::1", "dev", Host.INTERFACE);
        await().atMost(DriverSession.TIMEOUT).until(() -> host.ip("addr").contains("dadfailed"));
        driver.signal(Daemon.CONTINUE);

        assertThat(driver.next()).isEqualTo("lost ip fd00:90::1");
        assertThat(driver.ask("alive ip fd00:90::1 " + ON_ETH0)).isEqualTo("ok");
        assertThat(host.ip("addr")).doesNotContain("dadfailed");
    }

    @Test
    @RunsAlone(DriverFixture.SHORT_DROP)
    void noClientConnectsBetweenTheResetAndTheEndOfAnAddress() throws IOException {
        client().ip("addr", "add", "fd00:90::99/64", "dev", Host.INTERFACE, "nodad");
        fixture.host().namespace().ip("addr", "add", "fd00:90::98/64", "dev", Host.INTERFACE, "nodad");
        DriverSession driver = fixture.start(fixture.withFault(DriverFixture.PAUSED_REMOVAL));
        assertThat(driver.next()).startsWith("hello ");
        List<String> both = List.of("fd00:90::1", "192.168.0.1");
        for (String address : both) {
            assertThat(driver.ask("alive ip %s %s".formatted(address, ON_ETH0))).isEqualTo("ok");
        }

        try (ServerSocket _ = fixture.host().namespace().call(() -> new ServerSocket(PORT))) {
            for (List<String> order : List.of(both, both.reversed())) {
                String leaving = order.getFirst();
                await().atMost(DriverSession.TIMEOUT).until(() -> connects(leaving));

                fixture.whileRemoving(driver, "down ip %s %s".formatted(leaving, ON_ETH0), () -> {
                    assertThat(connects(leaving))
                            .as("a connection to %s", leaving)
                            .isFalse();
                    assertThat(connects(order.getLast()))
                            .as("a connection to the other address")
                            .isTrue();
                });

                assertThat(driver.ask("alive ip %s %s".formatted(leaving, ON_ETH0)))
                        .isEqualTo("ok");
                assertThat(connects(leaving))
                        .as("a connection to %s after its return", leaving)
                        .isTrue();
            }
        }
    }

    private boolean connects(String address) {
        return client().call(() -> {
            try (Socket socket = new Socket()) {
                socket.connect(new InetSocketAddress(address, PORT), 300);
                return true;
            } catch (SocketTimeoutException e) {
                return false;
            }
        });
    }

    private void clientKnowsElsewhere(String address) {
        client().ip(
                        "neigh",
                        "replace",
                        address,
                        "lladdr",
                        "02:00:00:00:00:99",
                        "dev",
                        Host.INTERFACE,
                        "nud",
                        "reachable");
    }

    private boolean clientKnowsHere(String address) {
        String link = fixture.host().namespace().ip("-o", "link", "show", "dev", Host.INTERFACE);
        String hardware = link.replaceAll("(?s).*link/ether (\\S+).*", "$1");
        return client().ip("neigh", "show", "to", address, "dev", Host.INTERFACE)
                .contains(hardware);
    }

    private Netns client() {
        return fixture.lab().hosts().client().namespace();
    }

    @Test
    void aLabelHasTheRealInterfaceAndNothingThatAShellWouldRun() {
        DriverSession driver = fixture.driver();

        String answer = driver.ask("alive ip 192.168.0.1 {\"interface\": \"eth0\", \"label\": \"$(id>/a)0123456789\"}");

        assertThat(answer).isEqualTo("ok");
        assertThat(fixture.host().namespace().ip("address")).contains(" eth0:ida0123456\n");
    }
}
