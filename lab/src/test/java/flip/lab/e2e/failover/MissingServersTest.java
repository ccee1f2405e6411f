package flip.lab.e2e.failover;

import static flip.lab.e2e.fixture.ClusterExtension.ALL_UP;
import static flip.lab.e2e.fixture.ClusterExtension.TIMEOUT;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Hosts;
import flip.lab.e2e.Netns;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Many servers that are configured, and switched off. */
@NeedsNamespaces
@Tag("extras")
class MissingServersTest {
    private static final int MISSING = 60;
    private static final Pattern USED_AND_LIMIT = Pattern.compile(",t(\\d+),tb(\\d+),");

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    /** The kernel keeps packets for them, and counts those against the buffer of the sender. */
    @Test
    void theyDoNotKeepTheOthersFromFormingACluster() {
        startBesideThem(Timings.DOCUMENTED);

        fixture.awaitTable(ALL_UP);
    }

    /** A stranger can fill the buffer, too, with answers to addresses that nobody has. */
    @Test
    void aSendBufferFullOfTheirPacketsCostsNoLease() {
        startBesideThem(Timings.TOLERANT);
        fixture.awaitAllUp();
        Netns host = fixture.host("flip1").namespace();

        // The kernel keeps the packets as long as it asks for the address.
        host.run("sh", "-c", "echo 1000 >/proc/sys/net/ipv4/neigh/eth0/mcast_solicit");
        await().atMost(TIMEOUT).until(() -> hasFullSendBuffer(host));

        fixture.assertNothingMoves();
        fixture.awaitTable(ALL_UP);
    }

    private static boolean hasFullSendBuffer(Netns host) {
        return USED_AND_LIMIT
                .matcher(host.run("ss", "--udp", "--all", "--numeric", "--memory"))
                .results()
                .anyMatch(it -> Long.parseLong(it.group(1)) >= Long.parseLong(it.group(2)));
    }

    private void startBesideThem(Timings timings) {
        ClusterFile file = fixture.documented(timings).policy("stop");
        JsonObject servers = file.json().getAsJsonObject("servers");
        for (int number = 1; number <= MISSING; number++) {
            JsonObject server = new JsonObject();
            server.addProperty("ip", Hosts.NET + (100 + number));
            server.addProperty("port", ClusterFile.PORT);
            server.addProperty("voter", false);
            servers.add("missing" + number, server);
        }

        fixture.agents().start("flip");
        fixture.agents().start("flip1");
        fixture.agents().start("flip2");
    }
}
