package flip.lab.e2e.driver;

import static flip.lab.e2e.fixture.DriverFixture.ADDRESS;
import static flip.lab.e2e.fixture.DriverFixture.IPV6_ADDRESS;
import static flip.lab.e2e.fixture.DriverFixture.VIRTUAL_MAC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.net.InetAddresses;
import flip.lab.e2e.Netns;
import flip.lab.e2e.Sniffer;
import flip.lab.e2e.fixture.DriverFixture;
import flip.lab.e2e.fixture.DriverSession;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** An IPv4 and an IPv6 address with one virtual MAC, held by ip_driver. */
@NeedsNamespaces
class VirtualMacTest {

    private static final String LINK = "flip0200050";

    private static final String CONFIG = " {\"interface\": \"eth0\", \"mac\": \"" + VIRTUAL_MAC + "\"}";
    private static final String GUARDED = CONFIG.replace("}", ", \"kernel_lease\": true}");
    private static final Duration LONG = Duration.ofMinutes(5);

    @AutoClose
    private final DriverFixture fixture = new DriverFixture();

    private final Netns host = fixture.host().namespace();
    private final Netns client = fixture.lab().hosts().client().namespace();

    @Test
    void eachAddressIsAnsweredOnlyWithItsOwnMac() {
        setIpv4("all/rp_filter", 1);

        DriverSession driver = holding(GUARDED, ADDRESS, IPV6_ADDRESS);
        String own = fixture.host().ip();
        String real = host.run("cat", "/sys/class/net/eth0/address").strip();

        try (Sniffer cable = Sniffer.on(fixture.lab().hosts(), fixture.host())) {
            host.ip("neigh", "flush", "all");
            for (String address : List.of(ADDRESS, IPV6_ADDRESS, own)) {
                client.ip("neigh", "flush", "to", address);
                awaitAnswer(address);
            }

            assertThat(cable.awaitFrame(
                            it -> it.isArpFrom(ADDRESS, real) || it.isArpFrom(own, VIRTUAL_MAC),
                            Duration.ofMillis(300)))
                    .isEmpty();
        }
        assertThat(client.ip("neigh", "show", ADDRESS)).contains(VIRTUAL_MAC);
        assertThat(client.ip("neigh", "show", IPV6_ADDRESS)).contains(VIRTUAL_MAC);
        assertThat(host.ip("address", "show", LINK)).doesNotContain("fe80");

        assertThat(driver.ask("down ip " + ADDRESS + GUARDED)).isEqualTo("ok");
        awaitAnswer(IPV6_ADDRESS);
        assertThat(driver.ask("down ip " + IPV6_ADDRESS + GUARDED)).isEqualTo("ok");
        assertThat(host.ip("link")).doesNotContain(VIRTUAL_MAC);
    }

    @Test
    void aLinkThatOthersChangeIsRepaired() {
        DriverSession driver = holding(CONFIG, ADDRESS);

        host.ip("link", "delete", LINK);
        assertThat(driver.next()).isEqualTo("lost ip " + ADDRESS);
        assertThat(driver.ask("alive ip " + ADDRESS + CONFIG)).isEqualTo("ok");
        host.ip("link", "set", LINK, "down");
        awaitAnswer(ADDRESS);

        // As udev does on Red Hat. The repair of the link itself may undo the first change.
        for (int times = 0; times < 3; times++) {
            setIpv4(LINK + "/rp_filter", 1);
            awaitAnswer(ADDRESS);
        }
    }

    @Test
    void noFrameLeavesAfterTheLeaseAndTheNextDriverRemovesTheLink() {
        DriverSession driver = holding(GUARDED, ADDRESS, IPV6_ADDRESS);
        assertThat(sendsWithTheMac(1, DriverSession.TIMEOUT)).isTrue();
        host.run("unshare", "--net", "nft", fixture.rules()); // At boot, saved rules load before the link exists.

        long end = driver.renew("ip", Duration.ofMillis(800));
        assertThat(driver.ask("clock")).startsWith("ok ");
        driver.signal(Netns.KILL);
        await().until(() -> System.nanoTime() > end + DriverFixture.TOLERANCE.toNanos());

        assertThat(sendsWithTheMac(2, Duration.ofMillis(500))).isFalse();
        fixture.driver();
        assertThat(host.ip("link")).doesNotContain(VIRTUAL_MAC);
    }

    @Test
    void restoredRulesOfAnotherDriverDoNotSilenceTheLink() {
        DriverSession driver = holding(GUARDED, ADDRESS);

        String saved = DriverFixture.withoutLeases(fixture.rules());
        host.run("nft", saved.replaceAll("flip_\\p{XDigit}{8}", "flip_00000000"));
        var _ = driver.renew("ip", LONG);

        awaitAnswer(ADDRESS);
        assertThat(sendsWithTheMac(1, DriverSession.TIMEOUT)).isTrue();
    }

    @Test
    void aSweepRemovesALinkWithoutAnAddressAndAnAddressBesideIt() {
        holding(CONFIG, ADDRESS).signal(Netns.KILL);
        DriverSession next = fixture.start(Map.of());
        assertThat(next.nextNews()).startsWith("hello");

        host.ip("address", "flush", LINK);
        assertThat(next.ask("down ip " + ADDRESS + CONFIG)).isEqualTo("ok");
        assertThat(host.ip("link")).doesNotContain(VIRTUAL_MAC);

        host.ip("address", "add", ADDRESS + "/24", "dev", "eth0");
        assertThat(next.ask("down ip " + ADDRESS + CONFIG)).isEqualTo("ok");
        assertThat(fixture.addresses()).isEmpty();
    }

    @Test
    void theHostKeepsItsSubnetsAndRoutesFindTheirGateway() {
        String routed = CONFIG.replace("}", ", \"routes\": \"default via %s table 7\"}");
        String beside = "10.90.0.99/24" + routed.formatted("10.90.0.254");
        String apart = "10.9.0.9/24" + routed.formatted("10.9.0.1");
        DriverSession driver = holding(CONFIG, IPV6_ADDRESS + "/64");

        assertThat(driver.ask("alive ip " + beside)).isEqualTo("ok");
        assertThat(driver.ask("alive ip " + apart)).isEqualTo("ok");
        assertThat(host.ip("route", "get", "fd00:90::7")).contains("dev eth0");
        assertThat(host.ip("route", "show", "table", "7")).contains("10.90.0.254 dev eth0", "10.9.0.1 dev " + LINK);

        assertThat(driver.ask("down ip " + beside)).isEqualTo("ok");
        assertThat(driver.ask("down ip " + apart)).isEqualTo("ok");
        assertThat(host.ip("route", "show", "table", "all")).doesNotContain("table 7");
    }

    @Test
    void anInterfaceThatCannotHaveTheMacIsNamedAndNoLinkStays() {
        DriverSession driver = fixture.driver();

        host.ip("link", "set", "eth0", "address", VIRTUAL_MAC);
        assertThat(driver.ask("alive ip " + ADDRESS + CONFIG)).endsWith("another interface of this host has that MAC");
        assertThat(host.ip("link")).doesNotContain(LINK);

        host.ip("link", "add", "br0", "type", "bridge");
        host.ip("link", "set", "eth0", "master", "br0");
        assertThat(driver.ask("alive ip " + ADDRESS + CONFIG))
                .startsWith("failed cannot add the MAC " + VIRTUAL_MAC + " to eth0")
                .contains("part of a bridge");
    }

    private DriverSession holding(String config, String... data) {
        DriverSession driver = fixture.driver();
        var _ = driver.renew("ip", LONG);
        for (String datum : data) {
            assertThat(driver.ask("alive ip " + datum + config)).isEqualTo("ok");
        }
        return driver;
    }

    /** Provokes ARP and multicast reports whose source is no guarded address. */
    private boolean sendsWithTheMac(int round, Duration limit) {
        try (Sniffer cable = Sniffer.on(fixture.lab().hosts(), fixture.host())) {
            host.ip("address", "add", "fe80::" + round + "/64", "dev", LINK);
            host.ip("address", "add", "10.9." + round + ".1/24", "dev", LINK);
            host.ip("neigh", "add", "10.9." + round + ".2", "dev", LINK, "nud", "none", "use");
            return cable.awaitFrame(it -> it.isFrom(VIRTUAL_MAC), limit).isPresent();
        }
    }

    private void awaitAnswer(String address) {
        awaitPing(client, address);
    }

    static void awaitPing(Netns client, String address) {
        await(address)
                .atMost(DriverSession.TIMEOUT)
                .pollDelay(Duration.ZERO)
                .until(() -> client.call(() -> InetAddresses.forString(address).isReachable(200)));
    }

    private void setIpv4(String setting, int value) {
        host.run("sh", "-c", "echo " + value + " >/proc/sys/net/ipv4/conf/" + setting);
    }
}
