package flip.lab.e2e.failover;

import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Host;
import flip.lab.e2e.Hosts;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Seven addresses on five servers of two priorities, with tables worked out by hand. Sorted by priority, then by name,
 * the servers are charlie, echo, alpha, bravo, delta. The addresses go round them in that order. The last one goes to
 * echo, so alpha is next.
 */
@NeedsNamespaces
@Tag("extras")
class DistributionTest {
    private static final List<String> SERVERS = List.of("alpha", "bravo", "charlie", "delta", "echo");

    private static final List<String> ADDRESSES = List.of(
            "192.168.0.1", "192.168.0.2", "192.168.0.3", "192.168.0.4", "192.168.0.5", "192.168.0.6", "192.168.0.7");

    private static final Map<String, String> ALL_UP =
            table("charlie", "echo", "alpha", "bravo", "delta", "charlie", "echo");

    /** Without charlie, its addresses go to alpha, then to bravo. */
    private static final Map<String, String> WITHOUT_CHARLIE =
            table("alpha", "echo", "alpha", "bravo", "delta", "bravo", "echo");

    /** Without bravo, too, only its addresses move. No server has two more than another. */
    private static final Map<String, String> WITHOUT_CHARLIE_AND_BRAVO =
            table("alpha", "echo", "alpha", "alpha", "delta", "delta", "echo");

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    void everyAddressIsWhereTheRuleSays() {
        fixture.cluster(SERVERS, ADDRESSES, DistributionTest::file);
        fixture.agents().startAll();
        fixture.awaitTable(ALL_UP);

        fixture.crash("charlie");
        fixture.awaitTable(WITHOUT_CHARLIE);
        fixture.crash("bravo");
        fixture.awaitTable(WITHOUT_CHARLIE_AND_BRAVO);
        fixture.bootAndStart("bravo");
        fixture.awaitTable(WITHOUT_CHARLIE);
        fixture.bootAndStart("charlie");
        fixture.awaitTable(ALL_UP);
        fixture.assertNeverOnTwoSince(0);
    }

    private static ClusterFile file(Hosts hosts) {
        ClusterFile file = ClusterFile.bare(Timings.TOLERANT);
        for (Host host : hosts.servers()) {
            boolean first = List.of("charlie", "echo").contains(host.name());
            file.server(host, true).addProperty("priority", first ? 1 : 2);
        }
        // Written in another order than they are dealt in.
        file.addresses(
                "192.168.0.7",
                "192.168.0.2",
                "192.168.0.4",
                "192.168.0.1",
                "192.168.0.6",
                "192.168.0.3",
                "192.168.0.5");
        return file.policy("stop");
    }

    private static Map<String, String> table(String... holders) {
        TreeMap<String, String> table = new TreeMap<>();
        for (int number = 0; number < holders.length; number++) {
            table.put(ADDRESSES.get(number), holders[number]);
        }
        return table;
    }
}
