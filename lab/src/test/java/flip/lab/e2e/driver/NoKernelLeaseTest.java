package flip.lab.e2e.driver;

import static flip.lab.e2e.fixture.DriverFixture.ADDRESS;
import static flip.lab.e2e.fixture.DriverFixture.GUARDED;
import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.e2e.fixture.DriverFixture;
import flip.lab.e2e.fixture.DriverSession;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.RunsAlone;
import flip.lab.e2e.fixture.Tools;
import flip.lab.e2e.fixture.TwoHosts;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The driver on a host that has no kernel leases. */
@NeedsNamespaces
class NoKernelLeaseTest {
    private static final String ALIVE = "alive ip %s %s".formatted(ADDRESS, GUARDED);
    private static final String REFUSING = "helper.driver.PacketFilterFaults$Refusing";
    private static final String ENOMEM = "12";
    private static final String EINVAL = "22";

    @AutoClose
    private final DriverFixture fixture = new DriverFixture();

    /** The agent then starts another driver. */
    @Test
    void aShortageAtTheStartDoesNotPassForAKernelWithoutNftables() {
        assertThat(fixture.start(fixture.withFault(REFUSING, ENOMEM)).exitCode())
                .isNotZero();
    }

    @Test
    void aHostWithoutNftSaysSoAndHoldsAddressesWithout() {
        String hideNft = "mount --bind /dev/null \"$(command -v nft)\" && exec \"$@\"";
        List<String> command = List.of(
                "unshare",
                "--mount",
                "sh",
                "-c",
                hideNft,
                "sh",
                TwoHosts.script("ip_driver.sh").toString(),
                fixture.folder() + "/driver.lock");

        try (DriverSession driver = DriverSession.start(fixture.host(), command, Map.of())) {
            assertHoldsWithout(driver);
        }
    }

    /** Answer of a kernel that has the socket of its packet filters, but not this filter. */
    @Test
    void aKernelWithoutNftablesHoldsAddressesWithout() {
        assertHoldsWithout(fixture.start(fixture.withFault(REFUSING, EINVAL)));
    }

    @Test
    @RunsAlone(DriverFixture.SHORT_DROP)
    void aKernelThatRefusesTheRulesHoldsAddressesWithoutButKeepsTheDrop() throws IOException {
        new Tools(fixture.folder())
                .fake(
                        "nft",
                        "case $1 in *fib*) echo 'Error: Operation not supported'; exit 1 ;; esac",
                        "PATH=${PATH#*:}",
                        "exec nft \"$@\"");

        Map<String, String> environment = new HashMap<>(fixture.withFault(DriverFixture.PAUSED_REMOVAL));
        environment.put("PATH", fixture.folder() + ":" + System.getenv("PATH"));

        DriverSession driver = fixture.start(environment);

        assertThat(driver.next()).isEqualTo("hello 1 will suspend linger kernel_lease=none");
        assertThat(driver.ask(ALIVE)).isEqualTo("ok");
        fixture.awaitAnswer();
        fixture.whileRemoving(
                driver, ALIVE.replace("alive", "down"), () -> fixture.assertNobodyIsServedAfter(System.nanoTime()));
        driver.hangUp();
        assertThat(driver.exitCode()).isZero();
        assertThat(fixture.rules()).isEmpty();
    }

    private void assertHoldsWithout(DriverSession driver) {

        assertThat(driver.next()).isEqualTo("hello 1 will suspend linger kernel_lease=none");
        assertThat(driver.ask(ALIVE)).isEqualTo("ok");
        fixture.awaitAnswer();
        driver.hangUp();

        assertThat(driver.exitCode()).isZero();
        assertThat(fixture.addresses()).isEmpty();
    }
}
