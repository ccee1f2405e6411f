package flip.lab.e2e.network;

import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.ClusterExtension.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Host;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An address has a route whose gateway is on a network that the servers lack at first. */
@NeedsNamespaces
@Tag("extras")
class UnreachableGatewayTest {
    private static final String ROUTE = "203.0.113.0/24 via 198.51.100.254";

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    void aServerThatCanSetTheRouteComesFirstAndWithoutOneTheAddressIsHeld() {
        ClusterFile file = fixture.documented(Timings.TOLERANT).driver("ip_driver");
        file.system(ClusterFile.SYSTEM).add("data", JsonParser.parseString("""
                    [{"prefer": ["flip1", "flip"], "group": [{"id": "%s", "config": {"routes": "%s"}}]}]
                    """.formatted(FIRST, ROUTE)));
        fixture.agents().startAll();

        fixture.awaitTable(Map.of(FIRST, "flip1", SECOND, ""));
        fixture.awaitProblem("flip2", "flip1 cannot set the route \"" + ROUTE + "\" of " + FIRST);

        connect("flip", "add");
        awaitRouteOn("flip");
        fixture.awaitProblem("flip2", "flip1 is deprioritized for system ip: flip1 cannot set the route");

        connect("flip", "del");
        fixture.awaitTable(Map.of(FIRST, "flip1", SECOND, ""));

        // The owner adds the route as soon as it can.
        List.of("flip1", "flip").forEach(it -> connect(it, "add"));
        awaitRouteOn("flip1");
        fixture.awaitStatus("flip2", it -> it.problems().isEmpty());
    }

    @Test
    void theSubnetOfAnAddressOnAnotherServerReachesNoGateway() {
        ClusterFile file = fixture.documented(Timings.TOLERANT).driver("ip_driver");
        file.system(ClusterFile.SYSTEM).add("data", JsonParser.parseString("""
                    [{"id": "%s", "prefer": ["flip1"], "config": {"routes": "%s"}},
                     {"id": "198.51.100.9/24", "prefer": ["flip"]}]
                    """.formatted(FIRST, ROUTE)));

        fixture.agents().startAll();

        fixture.awaitProblem("flip2", "flip1 cannot set the route \"" + ROUTE + "\" of " + FIRST);
    }

    private void connect(String server, String verb) {
        String address = server.equals("flip1") ? "198.51.100.1/24" : "198.51.100.2/24";
        fixture.host(server).namespace().ip("address", verb, address, "dev", Host.INTERFACE);
    }

    private void awaitRouteOn(String server) {
        fixture.awaitTable(Map.of(FIRST, server, SECOND, ""));
        await().atMost(ClusterExtension.TIMEOUT)
                .untilAsserted(() ->
                        assertThat(fixture.host(server).namespace().ip("route")).contains(ROUTE));
    }
}
