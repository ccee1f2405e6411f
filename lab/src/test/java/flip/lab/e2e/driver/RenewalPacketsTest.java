package flip.lab.e2e.driver;

import static flip.lab.e2e.fixture.DriverFixture.ADDRESS;
import static flip.lab.e2e.fixture.DriverFixture.GUARDED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.lab.e2e.Netns;
import flip.lab.e2e.Repository;
import flip.lab.e2e.fixture.DriverFixture;
import flip.lab.e2e.fixture.DriverSession;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The packets that renew a kernel lease, beside the host's own rules and the packets of others. */
@NeedsNamespaces
class RenewalPacketsTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final String ALIVE = "alive ip %s %s".formatted(ADDRESS, GUARDED);

    /** Sends an order to delete the first timer. Arguments: destination and token. */
    private static final String FORGER = """
            use Socket;
            socket(S, AF_INET, SOCK_RAW, 253) or die $!;
            send(S, pack("x12 H16 n n N", $ARGV[1], 1, 1, 0), 0, pack_sockaddr_in(0, inet_aton($ARGV[0]))) or die $!;
            """;

    @AutoClose
    private final DriverFixture fixture = new DriverFixture();

    private final Netns host = fixture.host().namespace();

    @Test
    void theyPassAFirewallThatDropsByDefaultAndSetsMarks() {
        host.run("nft", """
                table inet own {
                    chain marks { type filter hook prerouting priority -2000; meta mark set 3; }
                    chain raw { type filter hook prerouting priority -400; policy drop; iif != lo accept; }
                    chain out { type filter hook output priority 0; policy drop; oif != lo accept; }
                }
                table arp own { chain in { type filter hook input priority 0; policy drop; iif != lo accept; }; }
                """);

        acquire(fixture.driver());
    }

    @Test
    void anOrderFromTheNetworkOrWithoutTheTokenHasNoEffect() {
        acquire(fixture.driver());
        String token = readToken();
        host.run("nft", "table inet seen { chain c { type filter hook input priority 0; ip protocol 253 counter; }; }");

        fixture.lab().hosts().client().namespace().run("perl", "-e", FORGER, ADDRESS, token);
        host.run("perl", "-e", FORGER, "127.0.0.1", "0123456789abcdef");

        await().atMost(DriverSession.TIMEOUT).until(() -> fixture.rules().contains("253 counter packets 2 "));
        fixture.awaitAnswer();
        host.run("perl", "-e", FORGER, "127.0.0.1", token);
        fixture.awaitSilence();
    }

    @Test
    void aHostOnWhichTheyNeverArriveServesWithoutAKernelLease() {
        host.run("nft", LateFilterTest.FILTER);

        DriverSession driver = fixture.start(Map.of());

        assertThat(driver.next()).endsWith("kernel_lease=none");
        acquire(driver);
    }

    @Test
    void restoredRulesDoNotSilenceTheAddressOnSuchAHost() throws IOException {
        host.run("nft", LateFilterTest.FILTER);
        DriverSession driver = fixture.start(Map.of());
        assertThat(driver.next()).endsWith("kernel_lease=none");
        acquire(driver);
        Path saved = Repository.root().resolve("compatibility/2.0/kernel-lease.nft");
        host.run("nft", DriverFixture.withoutLeases(Files.readString(saved)));

        var _ = driver.renew("ip", LONG);

        fixture.awaitAnswer();
    }

    @Test
    void soDoesAHostWithArpTurnedOffOnItsLoopbackInterface() {
        host.run("ip", "link", "set", "lo", "arp", "off");

        DriverSession driver = fixture.start(Map.of());

        assertThat(driver.next()).endsWith("kernel_lease=none");
        acquire(driver);
    }

    @Test
    void anAddressIsReleasedIfTheyStopArrivingAndCanBeAcquiredWithoutAKernelLease() {
        DriverSession driver = fixture.driver();
        acquire(driver);
        long unused = driver.renew("ip", Duration.ofSeconds(3));
        assertThat(driver.ask("clock")).startsWith("ok ");
        host.run("nft", LateFilterTest.FILTER);

        unused = driver.renew("ip", LONG);

        assertThat(driver.next()).startsWith("refused renew ip no kernel lease: ");
        assertThat(driver.nextWithin(Duration.ofSeconds(20))).contains("released ip");
        assertThat(driver.next()).isEqualTo("kernel_lease=none");
        acquire(driver);
    }

    private void acquire(DriverSession driver) {
        var _ = driver.renew("ip", LONG);
        assertThat(driver.ask(ALIVE)).isEqualTo("ok");
        fixture.awaitAnswer();
    }

    /** Only the driver and its rules know the token. It is the only number in them that has more than 32 bits. */
    private String readToken() {
        String digits = Pattern.compile("0x(\\p{XDigit}{9,})")
                .matcher(fixture.rules())
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        return "%016x".formatted(Long.parseUnsignedLong(digits, 16));
    }
}
