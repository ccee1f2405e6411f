package flip.lab.e2e.driver;

import static flip.lab.e2e.fixture.DriverFixture.ADDRESS;
import static flip.lab.e2e.fixture.DriverFixture.GUARDED;
import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.e2e.Host;
import flip.lab.e2e.Netns;
import flip.lab.e2e.fixture.DriverFixture;
import flip.lab.e2e.fixture.DriverSession;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * A router has a system for each of many interfaces. A run of nft takes 20 ms, and so does the closing of a packet
 * socket. One for each interface would outlast a lease.
 */
@NeedsNamespaces
class ManyInterfacesTest {
    private static final int MANY = 12;
    private static final Duration LONG = Duration.ofMinutes(1);

    @AutoClose
    private final DriverFixture fixture = new DriverFixture();

    private final Path folder = fixture.folder();

    /** Makes an interface, and returns the config of a guarded address on it. */
    private String another(int number) {
        Netns host = fixture.host().namespace();
        host.ip("link", "add", "v" + number, "up", "type", "veth", "peer", "w" + number);
        host.ip("link", "set", "w" + number, "up");
        return GUARDED.replace(Host.INTERFACE, "v" + number);
    }

    /** Asks as the agent does: each system is renewed just before its first `alive`. */
    private void acquireMany(DriverSession driver) {
        double now = Double.parseDouble(driver.ask("clock").substring("ok ".length()));
        List<String> lines = new ArrayList<>();
        for (int each = 1; each <= MANY; each++) {
            lines.add("renew s%d %d".formatted(each, (long) now + LONG.toMillis()));
            lines.add("%d alive s%d 192.168.%d.1 %s".formatted(each, each, each, another(each)));
        }
        driver.say(String.join("\n", lines));
        for (int each = 1; each <= MANY; each++) {
            assertThat(driver.next()).isEqualTo(each + " ok");
        }
        assertThat(driver.ask("clock")).startsWith("ok ");
    }

    @Test
    void noKernelLeaseWaitsForARunOfNft() throws IOException {
        Tools tools =
                new Tools(folder).fake("nft", "echo nft >> \"${0%/*}/calls\"", "PATH=${PATH#*:}", "exec nft \"$@\"");
        DriverSession driver = fixture.start(Map.of("PATH", folder + ":" + System.getenv("PATH")));
        assertThat(driver.next()).isEqualTo("hello 1 will suspend linger kernel_lease=nftables");
        int before = tools.calls().size();

        acquireMany(driver);

        assertThat(tools.calls()).hasSize(before);
    }

    @Test
    void allAnnouncementsShareOneSocket() throws IOException {
        DriverSession driver = fixture.driver();
        Path sockets = Path.of("/proc/" + driver.pid() + "/net/packet");
        int before = Files.readAllLines(sockets).size();

        acquireMany(driver);

        assertThat(Files.readAllLines(sockets)).hasSize(before);
    }

    @Test
    void theFirstAnnouncementIsSentOnAnInterfaceThatIsMadeAnew() {
        Path log = folder.resolve("errors.log");
        DriverSession driver = fixture.startAfter("exec 2>" + log);
        assertThat(driver.next()).startsWith("hello 1 ");
        var _ = driver.renew("other", LONG);
        String request = " other 192.168.1.1 " + another(1);
        assertThat(driver.ask("alive" + request)).isEqualTo("ok");
        assertThat(driver.ask("down" + request)).isEqualTo("ok");

        fixture.host().namespace().ip("link", "delete", "v1");
        assertThat(driver.ask("alive other 192.168.1.1 " + another(1))).isEqualTo("ok");
        driver.hangUp();

        assertThat(driver.exitCode()).isZero();
        assertThat(log).isEmptyFile();
    }

    @Test
    void aTableThatSomebodyHasChangedGoesWithTheLastAddress() {
        DriverSession driver = fixture.driver();
        var _ = driver.renew("ip", LONG);
        List<String> requests = List.of(" ip %s %s".formatted(ADDRESS, GUARDED), " ip 192.168.1.1 " + another(1));
        requests.forEach(request -> assertThat(driver.ask("alive" + request)).isEqualTo("ok"));
        String table = fixture.rules().replaceAll("(?s).*table arp (\\S+).*", "$1");

        fixture.host().namespace().run("nft", "flush", "set", "arp", table, "guarded4");
        requests.forEach(request -> assertThat(driver.ask("down" + request)).isEqualTo("ok"));

        assertThat(driver.ask("clock")).startsWith("ok ");
        assertThat(fixture.rules()).doesNotContain(table);
    }

    @Test
    void anInterfaceThatIsMadeAnewIsGuardedAgain() {
        DriverSession driver = fixture.driver();
        long unused = driver.renew("ip", LONG);
        unused = driver.renew("other", LONG);
        assertThat(driver.ask("alive other 192.168.1.1 " + GUARDED)).isEqualTo("ok");
        String request = " ip %s %s".formatted(ADDRESS, another(1));
        assertThat(driver.ask("alive" + request)).isEqualTo("ok");
        assertThat(driver.ask("down" + request)).isEqualTo("ok");

        fixture.host().namespace().ip("link", "delete", "v1");
        assertThat(driver.ask("alive ip %s %s".formatted(ADDRESS, another(1)))).isEqualTo("ok");

        fixture.awaitAnswer(); // Linux answers for an address on every interface.
        fixture.assertKernelEndsLease(driver);
    }
}
