package flip.lab.e2e.network;

import static flip.lab.e2e.fixture.ClusterExtension.ALL_UP;
import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.ClusterExtension.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Host;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Addresses that are in use on a host when flip comes there: somebody set them by hand. */
@NeedsNamespaces
@Tag("extras")
class ForeignAddressTest {
    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    void theyStayUntilAClusterGivesThemToAnotherServerWithTheDriver() {
        theyStayUntilAClusterGivesThemToAnotherServer("driver");
    }

    @Test
    void theyStayUntilAClusterGivesThemToAnotherServerWithTheScripts() {
        theyStayUntilAClusterGivesThemToAnotherServer("scripts");
    }

    private void theyStayUntilAClusterGivesThemToAnotherServer(String tools) {
        ClusterFile file = fixture.documented(Timings.TOLERANT).policy("stop");
        if (tools.equals("driver")) {
            file.driver("ip_driver");
        }
        for (String address : Set.of(FIRST, SECOND)) {
            fixture.host("flip").namespace().ip("address", "add", address + "/24", "dev", Host.INTERFACE);
        }
        fixture.awaitAnswer(FIRST, "flip");
        fixture.awaitAnswer(SECOND, "flip");
        long begun = System.nanoTime();

        fixture.agents().start("flip");
        fixture.awaitStatus(
                "flip",
                status -> status.stateOf("flip").equals("unknown")
                        && status.warnings().stream().anyMatch(it -> it.contains("is already on this host")));
        fixture.assertNothingMoves();

        fixture.agents().start("flip1");
        fixture.agents().start("flip2");
        fixture.awaitTable(ALL_UP);
        fixture.awaitAnswer(FIRST, "flip1");
        assertThat(fixture.lab().timeline().onNone(SECOND, begun, System.nanoTime()))
                .as("flip keeps its own address")
                .isZero();

        fixture.crash("flip");
        fixture.awaitAnswer(SECOND, "flip1");
        fixture.bootAndStart("flip");
        fixture.awaitAnswer(SECOND, "flip");
        fixture.awaitTable(ALL_UP);

        // As a restart of the network does it, if the address is still in its configuration.
        putOnASecondServer();
        fixture.awaitTable(ALL_UP);
    }

    /** `ip` knows both names, and everything else only the first. */
    @Test
    void theyAreFoundUnderAnotherNameOfTheInterface() {
        ClusterFile file = fixture.documented(Timings.TOLERANT).policy("stop");
        file.system("ip").add("config", JsonParser.parseString("{\"interface\": \"front0\"}"));
        for (String host : List.of("flip", "flip1", "flip2")) {
            fixture.host(host).namespace().ip("link", "property", "add", "dev", Host.INTERFACE, "altname", "front0");
            fixture.agents().start(host);
        }
        fixture.awaitTable(ALL_UP);

        putOnASecondServer();

        fixture.awaitTable(ALL_UP);
    }

    /** The arbiter is given no address, so it would never release one. */
    @Test
    void theyAreFoundOnAServerThatOnlyVotes() {
        fixture.documented(Timings.TOLERANT).policy("stop");
        fixture.host("flip2").namespace().ip("address", "add", FIRST + "/24", "dev", Host.INTERFACE);

        fixture.agents().startAll();

        fixture.awaitTable(ALL_UP);
        fixture.awaitTimeline(it -> it.holders(FIRST).size() == 1);
    }

    @Test
    void theyAreFoundAfterTheConfigurationGetsThem() {
        ClusterFile file = fixture.documented(Timings.TOLERANT).policy("stop");
        ClusterFile both = file.copy();
        both.json().addProperty("version", 2);
        file.addresses(SECOND);
        fixture.host("flip2").namespace().ip("address", "add", FIRST + "/24", "dev", Host.INTERFACE);
        fixture.agents().startAll();
        fixture.awaitTimeline(it -> it.holders(SECOND).size() == 1);
        fixture.awaitStatus("flip2", status -> status.stateOf("flip2").equals("up"));
        assertThat(fixture.lab().timeline().holders(FIRST)).containsExactly("flip2");

        fixture.agents().reload("flip2", both);

        fixture.awaitTimeline(it -> !it.holders(FIRST).contains("flip2"));
    }

    /** Waits for the change in the history, because the agent may undo it at once. */
    private void putOnASecondServer() {
        long begun = System.nanoTime();
        fixture.host("flip").namespace().ip("address", "add", FIRST + "/24", "dev", Host.INTERFACE);
        fixture.awaitTimeline(
                it -> !it.onSeveral(FIRST, begun, System.nanoTime()).isZero());
    }
}
