package flip.lab.e2e.driver;

import static flip.lab.e2e.fixture.DriverFixture.ADDRESS;
import static flip.lab.e2e.fixture.DriverFixture.ON_ETH0;
import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.e2e.Sniffer;
import flip.lab.e2e.fixture.DriverFixture;
import flip.lab.e2e.fixture.DriverSession;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Cases in which ip_driver sends the last will, and cases in which it does not. */
@NeedsNamespaces
class LastWillTest {
    private static final int PORT = 2200;
    private static final int TIMES = 3;
    private static final Duration A_WHILE = Duration.ofMillis(500);
    private static final Duration LEASE = Duration.ofMillis(1500);

    /** "first" and "second" in hexadecimal digits. */
    private static final String FIRST = "6669727374";

    private static final String SECOND = "7365636F6E64";

    @AutoClose
    private final DriverFixture fixture = new DriverFixture();

    @AutoClose
    private final Sniffer sniffer =
            Sniffer.on(fixture.lab().hosts(), fixture.lab().hosts().client());

    @Test
    void theLastWillIsSentAFewTimesWhenAllIsReleased() {
        DriverSession driver = fixture.driver();
        assertThat(driver.ask(will(FIRST))).isEqualTo("ok");
        // Who cannot be sent to is no reason not to tell the others.
        assertThat(driver.ask(will(SECOND) + " fe80::1%eth0 2200 00")).isEqualTo("ok");
        assertThat(driver.ask("will nowhere 1 00")).startsWith("failed ");
        assertThat(driver.ask("alive ip %s %s".formatted(ADDRESS, ON_ETH0))).isEqualTo("ok");
        fixture.awaitHeld(ADDRESS, true);

        driver.hangUp();

        for (int time = 0; time < TIMES; time++) {
            Sniffer.Frame frame = nextWill(DriverSession.TIMEOUT).orElseThrow();
            assertThat(new String(frame.payload(), StandardCharsets.US_ASCII)).isEqualTo("second");
            assertThat(fixture.addresses()).isEmpty();
        }
        assertThat(nextWill(A_WHILE)).isEmpty();
        assertThat(driver.exitCode()).isZero();
    }

    @Test
    void aLastWillIsNotSentAfterItWasTakenBack() {
        DriverSession driver = fixture.driver();
        assertThat(driver.ask(will(FIRST))).isEqualTo("ok");
        assertThat(driver.ask("nowill")).isEqualTo("ok");
        assertThat(driver.ask("alive ip %s %s".formatted(ADDRESS, ON_ETH0))).isEqualTo("ok");

        driver.hangUp();

        assertThat(driver.exitCode()).isZero();
        assertThat(nextWill(A_WHILE)).isEmpty();
        assertThat(fixture.addresses()).isEmpty();
    }

    @Test
    void theLastWillIsSentWhenTheLastLeaseHasEnded() {
        DriverSession driver = fixture.driver();
        assertThat(driver.ask(will(FIRST))).isEqualTo("ok");
        long unused = driver.renew("ip", LEASE);
        long later = System.nanoTime() + 2 * LEASE.toNanos();
        unused = driver.renew("other", LEASE.multipliedBy(2));
        assertThat(driver.ask("alive ip %s %s".formatted(ADDRESS, ON_ETH0))).isEqualTo("ok");
        assertThat(driver.ask("alive other 192.168.0.2 " + ON_ETH0)).isEqualTo("ok");

        assertThat(driver.next()).isEqualTo("released ip");
        assertThat(driver.next()).isEqualTo("released other");

        assertThat(nextWill(DriverSession.TIMEOUT).orElseThrow().at()).isGreaterThan(later - 1_000_000);
        assertThat(fixture.addresses()).isEmpty();
        assertThat(driver.exitCode()).isZero();
    }

    private String will(String hex) {
        return "will %s %d %s 127.0.0.1 %d 00 fd00:90::fe %d 00"
                .formatted(fixture.lab().hosts().client().ip(), PORT, hex, PORT, PORT);
    }

    private Optional<Sniffer.Frame> nextWill(Duration timeout) {
        return sniffer.await(
                frame -> frame.targetPort() == PORT
                        && frame.target().equals(fixture.lab().hosts().client().ip()),
                timeout);
    }
}
