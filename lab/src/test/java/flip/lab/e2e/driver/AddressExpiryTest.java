package flip.lab.e2e.driver;

import static flip.lab.e2e.fixture.DriverFixture.ADDRESS;
import static flip.lab.e2e.fixture.DriverFixture.GUARDED;
import static flip.lab.e2e.fixture.DriverFixture.ON_ETH0;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.lab.e2e.Host;
import flip.lab.e2e.Netns;
import flip.lab.e2e.fixture.DriverFixture;
import flip.lab.e2e.fixture.DriverSession;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Under a kernel lease, the address itself has a lifetime. */
@NeedsNamespaces
class AddressExpiryTest {
    private static final String SIX = "fd00:90::1/64";

    @AutoClose
    private final DriverFixture fixture = new DriverFixture();

    private final Netns host = fixture.host().namespace();

    @Test
    void theAddressesOfAKilledDriverExpireAndTakeNothingOfTheHostAlong() {
        host.run("sh", "-c", "echo 0 | tee /proc/sys/net/ipv4/conf/*/promote_secondaries");
        // Like an address from a router advertisement, whose route expires.
        host.run("sh", "-c", "ip address add fd00:90::9/64 dev eth0 nodad valid_lft 900 preferred_lft 900");
        DriverSession driver = fixture.driver();
        var _ = driver.renew("ip", Duration.ofMinutes(1));
        for (String address : List.of(ADDRESS, "10.7.0.1/24", SIX)) {
            assertThat(driver.ask("alive ip " + address + " " + GUARDED)).isEqualTo("ok");
        }
        fixture.awaitAnswer();
        await().atMost(DriverSession.TIMEOUT).until(() -> {
            long unusedEnd = driver.renew("ip", Duration.ofSeconds(3));
            return Pattern.compile("valid_lft 1?\\dsec preferred_lft 0sec")
                            .matcher(host.ip("address"))
                            .results()
                            .count()
                    == 3;
        });

        driver.signal(Netns.KILL);
        assertThat(driver.exitCode()).isNotZero();
        // Only now: a living driver would leave the subnet to this address.
        host.ip("address", "add", "10.7.0.9/24", "dev", Host.INTERFACE);

        await().atMost(Duration.ofSeconds(30))
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> assertThat(fixture.addresses()).containsExactly("10.7.0.9/24", "fd00:90::9/64"));
        host.run("nft", "flush", "ruleset");
        fixture.assertNobodyIsServedAfter(System.nanoTime());
        assertThat(subnetRoutes()).containsPattern("metric 256 expires \\d{3}sec");
    }

    @Test
    void aReloadSwitchesTheLifetimeOnAndOffAndLeavesTheRouteOfTheHost() {
        host.ip("address", "add", "fd00:90::9/64", "dev", Host.INTERFACE, "nodad");
        DriverSession driver = fixture.driver();
        var _ = driver.renew("ip", Duration.ofMinutes(1));

        for (String config : List.of(ON_ETH0, GUARDED, ON_ETH0, ON_ETH0)) {
            for (String address : List.of(ADDRESS, SIX)) {
                assertThat(driver.ask("alive ip " + address + " " + config)).isEqualTo("ok");
                assertThat(host.ip("address", "show", "to", address.replace("/64", "")))
                        .contains("deprecated")
                        .containsPattern(config.equals(GUARDED) ? "valid_lft \\d+sec" : "valid_lft forever");
            }
            assertThat(subnetRoutes()).contains("metric 256 pref");
        }
    }

    /** Nothing renews the lease here, so no refresh brings the route. */
    @Test
    void theRouteToAnIpv6SubnetComesBackWithTheLink() {
        DriverSession driver = fixture.driver();
        var _ = driver.renew("ip", Duration.ofMinutes(5));
        host.ip("link", "set", Host.INTERFACE, "down");
        assertThat(driver.ask("alive ip " + SIX + " " + GUARDED)).isEqualTo("ok");

        host.ip("link", "set", Host.INTERFACE, "up");

        await().atMost(DriverSession.TIMEOUT).until(() -> !subnetRoutes().isBlank());
    }

    private String subnetRoutes() {
        return host.ip("-6", "route", "show", "fd00:90::/64");
    }
}
