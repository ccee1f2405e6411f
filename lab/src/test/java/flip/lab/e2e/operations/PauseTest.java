package flip.lab.e2e.operations;

import static flip.lab.e2e.fixture.ClusterExtension.ALL_UP;
import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.ClusterExtension.NOBODY_HAS_ANY;
import static flip.lab.e2e.fixture.ClusterExtension.SECOND;

import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Host;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The network is away during {@code flip pause}. */
@NeedsNamespaces
class PauseTest {
    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    void eachServerTakesItsAddressBackUnlessAnotherMachineHasIt() {
        fixture.documented(Timings.TOLERANT)
                .driver("ip_driver")
                .policy("stop")
                .with(ClusterFile.SYSTEM, "{'failback': 'manual'}");
        fixture.agents().startAll();
        fixture.awaitAllUp();
        fixture.ask("flip2", "pause", "--for", "10m");
        List<Host> servers = List.of(fixture.host("flip"), fixture.host("flip1"), fixture.host("flip2"));

        fixture.segment().partition(servers);
        fixture.awaitTable(NOBODY_HAS_ANY);
        fixture.segment().heal();
        fixture.awaitTable(ALL_UP);

        pullCableOfFlip1();
        fixture.awaitProblem("flip2", FIRST + " has no owner");
        fixture.segment().plugCable(fixture.host("flip1"));
        fixture.awaitTable(ALL_UP);

        pullCableOfFlip1();
        fixture.host("flip2").namespace().ip("address", "add", FIRST + "/32", "dev", Host.INTERFACE);
        fixture.segment().plugCable(fixture.host("flip1"));
        fixture.awaitLogLine(Pattern.compile(FIRST + " is not taken back during the pause"), "flip1");
        fixture.awaitTable(Map.of(FIRST, "flip2", SECOND, "flip"));
    }

    private void pullCableOfFlip1() {
        fixture.segment().pullCable(fixture.host("flip1"));
        fixture.awaitStatus("flip2", status -> status.stateOf("flip1").equals("down"));
        fixture.awaitTable(Map.of(FIRST, "", SECOND, "flip"));
    }
}
