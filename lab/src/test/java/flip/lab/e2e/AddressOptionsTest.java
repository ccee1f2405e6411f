package flip.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.net.InetAddresses;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What comes with an address, and who is told of it. */
@NeedsNamespaces
class AddressOptionsTest {
    @RegisterExtension private final Scene scene = new Scene();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void optionsAndRulesComeAndGoWithTheAddress(boolean driver) {
        ClusterFile file =
                scene.documented(Timings.TOLERANT)
                        .with(
                                "ip",
                                "{'config': {'interface': 'eth0', 'prefix': 24, 'label': 'dummy:web', 'scope': 'link', 'noprefixroute': true, 'source': true, 'rules': 'table 7, to 198.51.100.0/24 table 300 priority 50'}}");
        if (driver) {
            file.driver("ip_driver");
        }
        Netns host = scene.host("flip1").namespace();

        scene.agents().startAll();
        scene.awaitStatus("flip1", status -> status.here("ip", Scene.FIRST).equals("alive"));

        assertThat(host.ip("address")).contains("192.168.0.1/24 scope link noprefixroute eth0:web");
        assertThat(host.ip("rule")).contains("1000:\tfrom 192.168.0.1 lookup 7");
        host.ip("rule", "delete", "priority", "50");
        await().atMost(Scene.TIMEOUT)
                .until(
                        () ->
                                host.ip("rule")
                                        .contains("50:\tfrom all to 198.51.100.0/24 lookup 300"));
        scene.awaitStatus("flip1", status -> status.problems().isEmpty());
        scene.agents().agent("flip1").signal(Daemon.TERM);
        scene.awaitTable(Scene.FLIP_HAS_BOTH);
        assertThat(host.ip("rule")).doesNotContain("lookup 7", "lookup 300");
    }

    @Test
    void anIdleClientOfACrashedServerIsReset() throws IOException {
        scene.documented(Timings.TOLERANT)
                .driver("ip_driver")
                .with("ip", "{'config': {'interface': 'eth0', 'connections': 'tickle'}}")
                .json()
                .addProperty("log_level", "debug");
        scene.agents().startAll();
        scene.awaitAllUp();
        try (ServerSocket service =
                        scene.host("flip1").namespace().call(() -> new ServerSocket(0));
                Socket client =
                        scene.lab()
                                .hosts()
                                .client()
                                .namespace()
                                .call(
                                        () ->
                                                new Socket(
                                                        InetAddresses.forString(Scene.FIRST),
                                                        service.getLocalPort()))) {
            client.setSoTimeout(Math.toIntExact(Scene.TIMEOUT.toMillis()));
            assertThat(
                            scene.agents()
                                    .agent("flip")
                                    .awaitLine(
                                            Pattern.compile("10.90.0.254," + client.getLocalPort()),
                                            Scene.TIMEOUT))
                    .isTrue();

            scene.crash("flip1");

            assertThatThrownBy(client.getInputStream()::read).hasMessage("Connection reset");
        }
    }
}
