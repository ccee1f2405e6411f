package flip.lab.e2e.driver;

import static flip.lab.e2e.fixture.DriverFixture.ON_ETH0;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.lab.e2e.Netns;
import flip.lab.e2e.fixture.DriverFixture;
import flip.lab.e2e.fixture.DriverSession;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Routes of a host while ip_driver holds addresses on it. */
@NeedsNamespaces
class DriverRoutesTest {
    @AutoClose
    private final DriverFixture fixture = new DriverFixture();

    /** Otherwise they break when the address moves. */
    @Test
    void theHostsOwnConnectionsKeepTheirSource() {
        Netns host = fixture.host().namespace();
        host.ip("addr", "add", "fd00:91::2/64", "dev", "eth0", "nodad");
        DriverSession driver = fixture.driver();

        assertThat(driver.ask("alive ip fd00:91::9/64 " + ON_ETH0)).isEqualTo("ok");
        assertThat(driver.ask("alive ip fd00:91::a " + ON_ETH0)).isEqualTo("ok");

        assertThat(host.ip("-j", "route", "get", "fd00:91::b")).contains("\"prefsrc\":\"fd00:91::2\"");
    }

    @Test
    void aRestartOfTheNetworkLeavesTheHostItsSource() {
        Netns host = fixture.host().namespace();
        host.ip("addr", "add", "10.9.0.2/24", "dev", "eth0");
        DriverSession driver = fixture.driver();

        assertThat(driver.ask("alive ip 10.9.0.9/24 " + ON_ETH0)).isEqualTo("ok");
        host.ip("addr", "del", "10.9.0.2/24", "dev", "eth0");
        host.ip("addr", "add", "10.9.0.2/24", "dev", "eth0");

        assertThat(host.ip("-j", "route", "get", "10.9.0.77")).contains("\"prefsrc\":\"10.9.0.2\"");
    }

    /** The host keeps its own address, so the kernel does not delete all routes of the interface. */
    @Test
    void routesComeAndGoWithTheAddress() {
        Netns host = fixture.host().namespace();
        String datum = "ip 10.9.0.9/24 {\"interface\":\"eth0\",\"routes\":\"default via 10.9.0.1 metric 7,"
                + " 10.8.0.0/16 table 1000\"}";
        DriverSession driver = fixture.driver();

        for (int times = 0; times < 2; times++) {
            assertThat(driver.ask("alive " + datum)).isEqualTo("ok");
            assertThat(driver.ask("alive " + datum)).isEqualTo("ok");
            assertThat(host.ip("route", "show", "table", "all", "dev", "eth0"))
                    .containsOnlyOnce("default via 10.9.0.1 proto static src 10.9.0.9 metric 7")
                    .containsOnlyOnce("10.8.0.0/16 table 1000 proto static scope link");

            assertThat(driver.ask("down " + datum)).isEqualTo("ok");
            assertThat(host.ip("route", "show", "table", "all", "dev", "eth0")).doesNotContain("default", "table 1000");
        }
    }

    @Test
    void aRouteMayLeaveThroughAnotherInterface() {
        Netns host = fixture.host().namespace();
        DriverSession driver = fixture.driver();
        host.ip("link", "add", "wan", "up", "type", "veth", "peer", "wan-peer");
        host.ip("link", "set", "wan-peer", "up");
        host.ip("addr", "add", "198.51.100.1/24", "dev", "wan");
        String config =
                "{\"interface\":\"eth0\",\"routes\":\"203.0.113.0/25 via 198.51.100.254 table 7, 10.8.0.0/16 dev wan\"}";

        assertThat(driver.ask("alive ip 10.9.0.9 " + config)).isEqualTo("ok");
        assertThat(driver.ask("alive ip 10.9.0.9 " + config)).isEqualTo("ok");
        assertThat(host.ip("route", "show", "table", "all", "dev", "wan"))
                .containsOnlyOnce("203.0.113.0/25 via 198.51.100.254")
                .containsOnlyOnce("10.8.0.0/16");

        assertThat(driver.ask("down ip 10.9.0.9 " + config)).isEqualTo("ok");
        assertThat(host.ip("route", "show", "table", "all")).doesNotContain("203.0.113.0", "10.8.0.0");
    }

    @Test
    void anAddressIsHeldWithoutTheRoutesThatAreOutOfReach() {
        fixture.host().namespace().ip("link", "add", "off", "type", "veth", "peer", "off-peer");
        String routes = "10.6.0.0/16 via 10.5.0.1, 10.7.0.0/16 dev gone, 10.4.0.0/16 dev off, 10.8.0.0/16";

        assertThat(fixture.driver().ask("alive ip 10.9.0.9 {\"interface\":\"eth0\",\"routes\":\"" + routes + "\"}"))
                .isEqualTo("ok");

        assertThat(fixture.addresses()).containsExactly("10.9.0.9/32");
        assertThat(fixture.host().namespace().ip("route")).contains("10.8.0.0/16");
    }

    /** Neither address may lose the subnet when the other one moves. */
    @Test
    void addressesThatOnlyFlipMovesBringTheirSubnetEach() {
        fixture.host().namespace().ip("addr", "add", "10.9.0.8/24", "dev", "eth0");
        DriverSession driver = fixture.driver();

        for (String datum : List.of("10.9.0.8/24", "10.9.0.9/24", "10.9.0.8/24")) {
            assertThat(driver.ask("alive ip " + datum + " " + ON_ETH0)).isEqualTo("ok");
        }

        assertThat(fixture.addresses()).containsExactlyInAnyOrder("10.9.0.8/24", "10.9.0.9/24");
    }

    /** As `ifdown` and `ifup` do it. The address comes back before the host's own one. */
    @Test
    void aRestartOfTheNetworkThatTakesEverythingAwayIsMended() {
        Netns host = fixture.host().namespace();
        host.ip("addr", "add", "10.9.0.2/24", "dev", "eth0");
        String datum = "ip 10.9.0.9/24 {\"interface\":\"eth0\",\"routes\":\"10.8.0.0/16 via 10.9.0.1\"}";
        DriverSession driver = fixture.driver();
        assertThat(driver.ask("alive " + datum)).isEqualTo("ok");

        host.ip("addr", "flush", "dev", "eth0", "scope", "global");
        assertThat(driver.next()).startsWith("lost ip ");
        assertThat(driver.ask("alive " + datum)).isEqualTo("ok");
        host.ip("link", "set", "eth0", "down");
        host.ip("link", "set", "eth0", "up");
        host.ip("addr", "add", "10.9.0.2/24", "dev", "eth0");

        await().atMost(DriverSession.TIMEOUT).untilAsserted(() -> {
            assertThat(host.ip("-j", "route", "get", "10.9.0.77")).contains("\"prefsrc\":\"10.9.0.2\"");
            assertThat(host.ip("route", "show", "dev", "eth0")).contains("10.8.0.0/16 via 10.9.0.1");
        });
    }
}
