package flip.lab.e2e.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.net.InetAddresses;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Netns;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What comes with an address, and who is told of it. */
@NeedsNamespaces
class AddressOptionsTest {
    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void optionsAndRulesComeAndGoWithTheAddress(boolean driver) {
        ClusterFile file = fixture.documented(Timings.TOLERANT)
                .with(
                        "ip",
                        "{'config': {'interface': 'eth0', 'prefix': 24, 'label': 'dummy:web', 'scope': 'link', 'noprefixroute': true, 'source': true, 'rules': 'table 7, to 198.51.100.0/24 table 300 priority 50'}}");
        if (driver) {
            file.driver("ip_driver");
        }
        Netns host = fixture.host("flip1").namespace();

        fixture.agents().startAll();
        fixture.awaitStatus(
                "flip1", status -> status.here("ip", ClusterExtension.FIRST).equals("alive"));

        assertThat(host.ip("address")).containsPattern("192.168.0.1/24 scope link (dynamic )?noprefixroute eth0:web");
        assertThat(host.ip("rule")).contains("1000:\tfrom 192.168.0.1 lookup 7");
        host.ip("rule", "delete", "priority", "50");
        await().atMost(ClusterExtension.TIMEOUT)
                .until(() -> host.ip("rule").contains("50:\tfrom all to 198.51.100.0/24 lookup 300"));
        fixture.awaitStatus("flip1", status -> status.problems().isEmpty());
        fixture.agents().agent("flip1").signal(Daemon.TERM);
        fixture.awaitTable(ClusterExtension.FLIP_HAS_BOTH);
        assertThat(host.ip("rule")).doesNotContain("lookup 7", "lookup 300");
    }

    @Test
    @Tag("extras")
    void anIdleClientOfACrashedServerIsReset() throws IOException {
        fixture.documented(Timings.TOLERANT)
                .driver("ip_driver")
                .with("ip", "{'config': {'interface': 'eth0', 'connections': 'tickle'}}")
                .json()
                .addProperty("log_level", "debug");
        fixture.agents().startAll();
        fixture.awaitAllUp();
        try (ServerSocket service = fixture.host("flip1").namespace().call(() -> new ServerSocket(0));
                Socket client = fixture.lab()
                        .hosts()
                        .client()
                        .namespace()
                        .call(() ->
                                new Socket(InetAddresses.forString(ClusterExtension.FIRST), service.getLocalPort()))) {
            client.setSoTimeout(Math.toIntExact(ClusterExtension.TIMEOUT.toMillis()));
            assertThat(fixture.agents()
                            .agent("flip")
                            .awaitLine(
                                    Pattern.compile("10.90.0.254," + client.getLocalPort()), ClusterExtension.TIMEOUT))
                    .isTrue();

            fixture.crash("flip1");

            assertThatThrownBy(client.getInputStream()::read).hasMessage("Connection reset");
        }
    }
}
