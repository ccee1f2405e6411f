package flip.lab.e2e.driver;

import static flip.lab.e2e.fixture.DriverFixture.ADDRESS;
import static flip.lab.e2e.fixture.DriverFixture.GUARDED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.lab.e2e.Daemon;
import flip.lab.e2e.Netns;
import flip.lab.e2e.fixture.DriverFixture;
import flip.lab.e2e.fixture.DriverSession;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.RunsAlone;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The renewals of kernel leases stop arriving while the driver runs, and later arrive again. */
@NeedsNamespaces
class LateFilterTest {
    static final String FILTER =
            "table netdev t { chain c { type filter hook ingress device lo priority 0; meta protocol arp drop; }; }";
    static final String RELOAD = "flush ruleset; " + FILTER;

    private static final String NONE = "kernel_lease=none";
    private static final String NFTABLES = "kernel_lease=nftables";
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final String ALIVE = "alive ip %s %s".formatted(ADDRESS, GUARDED);

    @AutoClose
    private final DriverFixture fixture = new DriverFixture();

    private final Netns host = fixture.host().namespace();

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "nft '" + RELOAD + "' | nft flush ruleset",
                "nft '" + FILTER + "' | nft delete table netdev t",
                "ip link set lo arp off | ip link set lo arp on",
                "tc qdisc add dev lo root pfifo limit 0 | tc qdisc del dev lo root"
            })
    void aStandbyThatRenewsNothingFindsOutByItself(String fault, String repair) {
        DriverSession driver = fixture.driver();

        host.run("sh", "-c", fault);

        assertThat(driver.next()).isEqualTo(NONE);
        acquire(driver);
        host.run("sh", "-c", repair);
        assertThat(driver.next()).isEqualTo(NFTABLES);
        driver.hangUp();
        assertThat(driver.exitCode()).isZero();
        assertThat(fixture.rules()).isEmpty();
    }

    /** The address has a lifetime, which the driver must go on extending. */
    @Test
    void anOwnerKeepsItsAddressAfterAReload() {
        DriverSession driver = fixture.driver();
        var _ = driver.renew("ip", Duration.ofSeconds(3));
        assertThat(driver.ask(ALIVE)).isEqualTo("ok");
        fixture.awaitAnswer();
        long begun = System.nanoTime();

        host.run("nft", RELOAD);
        long unused = driver.renew("ip", Duration.ofSeconds(10));

        assertThat(driver.next()).startsWith("refused renew ip no kernel lease: ");
        assertThat(driver.next()).isEqualTo(NONE);
        unused = driver.renew("ip", LONG);
        await().atMost(DriverSession.TIMEOUT).until(() -> host.ip("addr").matches("(?s).*valid_lft [56]\\dsec.*"));
        fixture.awaitAnswer();
        assertThat(fixture.lab().timeline().since(begun)).isEmpty();
    }

    @Test
    @RunsAlone("The lease must end within milliseconds.")
    void anAddressThatWasAcquiredWithoutAKernelLeaseGetsOneWhenTheFilterIsGone() {
        host.run("nft", FILTER);
        DriverSession driver = fixture.start(Map.of());
        assertThat(driver.next()).endsWith(NONE);
        acquire(driver);

        host.run("nft", "delete table netdev t");

        assertThat(driver.next()).isEqualTo(NFTABLES);
        fixture.awaitAnswer();
        long end = driver.renew("ip", Duration.ofMillis(800));
        assertThat(driver.ask("clock")).startsWith("ok ");
        driver.signal(Netns.KILL);
        fixture.assertNobodyIsServedAfter(end);
    }

    /** The driver stands still for longer than it would wait for a frame, just when it has missed some. */
    @Test
    void aStallDoesNotCountAsTimeInWhichRenewalsWereLost() {
        DriverSession driver = fixture.driver();
        acquire(driver);
        host.run("nft", RELOAD);
        long unused = driver.renew("ip", LONG);
        assertThat(driver.next()).startsWith("refused renew ip no kernel lease: ");
        assertThat(driver.ask("clock")).startsWith("ok ");

        driver.signal(Daemon.STOP);
        assertThat(driver.nextWithin(Duration.ofSeconds(3))).isEmpty();
        driver.signal(Daemon.CONTINUE);
        assertThat(driver.ask("clock")).startsWith("ok ");
        host.run("nft", "delete table netdev t");

        unused = driver.renew("ip", LONG);
        assertThat(driver.nextWithin(Duration.ofSeconds(3))).isEmpty();
    }

    /** The queue holds the frames back, as that of a starved processor would, so each misses its time limit. */
    @Test
    void renewalsThatAreOnlyLateDoNotCostTheKernelLease() {
        DriverSession driver = fixture.driver();

        host.run("tc qdisc add dev lo root tbf rate 2400bit burst 70 limit 10000".split(" "));

        assertThat(driver.nextWithin(Duration.ofSeconds(7))).isEmpty();
    }

    private void acquire(DriverSession driver) {
        var _ = driver.renew("ip", LONG);
        assertThat(driver.ask(ALIVE)).isEqualTo("ok");
        fixture.awaitAnswer();
    }
}
