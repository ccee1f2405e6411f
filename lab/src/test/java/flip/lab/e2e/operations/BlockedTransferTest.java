package flip.lab.e2e.operations;

import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.ClusterExtension.SECOND;

import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Netns;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.time.Duration;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A packet filter drops TCP to one server, so a long configuration does not reach it. */
@NeedsNamespaces
@Tag("extras")
class BlockedTransferTest {
    private static final String FILTER =
            "add table inet cut; add chain inet cut in { type filter hook input priority 0; };"
                    + " add rule inet cut in tcp dport "
                    + ClusterFile.PORT
                    + " drop";

    /** Longer than a view that has it may wait for its server. */
    private static final Duration A_LONG_TIME = Duration.ofSeconds(15);

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    /** The server was voted down, let in again at once, and given its data, in a circle. */
    @ParameterizedTest
    @ValueSource(strings = {"scripts", "driver"})
    void theServerIsGivenNothingUntilItHasTheConfiguration(String tools) {
        ClusterFile file = fixture.documented(Timings.TOLERANT).policy("stop");
        if (tools.equals("driver")) {
            file.driver("ip_driver");
        }
        fixture.agents().startAll();
        fixture.awaitAllUp();

        Netns cutOff = fixture.host("flip1").namespace();
        cutOff.run("nft", FILTER);
        ClusterFile next = file.copy();
        next.json().addProperty("version", 1);
        next.json().addProperty("mature", 1);
        next.padBeyondADatagram();
        fixture.crash("flip2");
        fixture.host("flip2").boot();
        fixture.agents().start("flip2", "flip2", next);

        // It is out if its driver was faster than the vote, and sent the last will.
        fixture.awaitStatus("flip", status -> status.stateOf("flip1").matches("down|out"));
        fixture.awaitAnswer(FIRST, "flip");
        fixture.awaitAnswer(SECOND, "flip");
        fixture.assertNothingMovesFor(A_LONG_TIME);

        cutOff.run("nft", "delete table inet cut");
        fixture.awaitTable(ClusterExtension.ALL_UP);
    }

    @Test
    void aCrashWithAHundredAddressesFailsOverWithoutTcp() {
        ClusterFile file = fixture.documented(Timings.TOLERANT);
        String[] addresses =
                IntStream.range(0, 100).mapToObj(it -> "10.77.0." + (it + 1)).toArray(String[]::new);
        file.addresses(addresses);
        file.driver("ip_driver");
        fixture.agents().startAll();
        awaitCount("flip", 50);
        awaitCount("flip1", 50);
        fixture.lab().hosts().servers().forEach(it -> it.namespace().run("nft", FILTER));

        fixture.crash("flip1");

        awaitCount("flip", 100);
    }

    private void awaitCount(String server, int count) {
        Awaitility.await()
                .atMost(ClusterExtension.TIMEOUT)
                .until(() -> fixture.host(server)
                                .namespace()
                                .run("ip", "-o", "addr", "show", "to", "10.77.0.0/24")
                                .lines()
                                .count()
                        == count);
    }
}
