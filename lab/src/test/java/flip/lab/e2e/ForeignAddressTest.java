package flip.lab.e2e;

import static flip.lab.e2e.Scene.ALL_UP;
import static flip.lab.e2e.Scene.FIRST;
import static flip.lab.e2e.Scene.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Addresses that are in use on a host when flip comes there: somebody set them by hand. */
@NeedsNamespaces
class ForeignAddressTest {
    @RegisterExtension private final Scene scene = new Scene();

    @ParameterizedTest
    @ValueSource(strings = {"scripts", "driver"})
    void theyStayUntilAClusterGivesThemToAnotherServer(String tools) {
        ClusterFile file = scene.documented(Timings.TOLERANT).policy("stop");
        if (tools.equals("driver")) {
            file.driver("ip_driver");
        }
        for (String address : Set.of(FIRST, SECOND)) {
            scene.host("flip")
                    .namespace()
                    .ip("address", "add", address + "/24", "dev", Host.INTERFACE);
        }
        scene.awaitAnswer(FIRST, "flip");
        scene.awaitAnswer(SECOND, "flip");
        long begun = System.nanoTime();

        scene.agents().start("flip");
        scene.awaitStatus(
                "flip",
                status ->
                        status.stateOf("flip").equals("unknown")
                                && status.warnings().stream()
                                        .anyMatch(it -> it.contains("is on this host already")));
        scene.assertNothingMoves();

        scene.agents().start("flip1");
        scene.agents().start("flip2");
        scene.awaitTable(ALL_UP);
        scene.awaitAnswer(FIRST, "flip1");
        assertThat(scene.lab().timeline().onNone(SECOND, begun, System.nanoTime()))
                .as("flip keeps its own address")
                .isZero();

        scene.crash("flip");
        scene.awaitAnswer(SECOND, "flip1");
        scene.bootAndStart("flip");
        scene.awaitAnswer(SECOND, "flip");
        scene.awaitTable(ALL_UP);

        // As a restart of the network does it, if the address is still in its configuration.
        putOnASecondServer();
        scene.awaitTable(ALL_UP);
    }

    /** `ip` knows both names, and everything else only the first. */
    @Test
    void theyAreFoundUnderAnotherNameOfTheInterface() {
        ClusterFile file = scene.documented(Timings.TOLERANT).policy("stop");
        file.system("ip").add("config", JsonParser.parseString("{\"interface\": \"front0\"}"));
        for (String host : List.of("flip", "flip1", "flip2")) {
            scene.host(host)
                    .namespace()
                    .ip("link", "property", "add", "dev", Host.INTERFACE, "altname", "front0");
            scene.agents().start(host);
        }
        scene.awaitTable(ALL_UP);

        putOnASecondServer();

        scene.awaitTable(ALL_UP);
    }

    /** The arbiter is given no address, so it would never release one. */
    @Test
    void theyAreFoundOnAServerThatOnlyVotes() {
        scene.documented(Timings.TOLERANT).policy("stop");
        scene.host("flip2").namespace().ip("address", "add", FIRST + "/24", "dev", Host.INTERFACE);

        scene.agents().startAll();

        scene.awaitTable(ALL_UP);
        scene.awaitTimeline(it -> it.holders(FIRST).size() == 1);
    }

    @Test
    void theyAreFoundAfterTheConfigurationGetsThem() {
        ClusterFile file = scene.documented(Timings.TOLERANT).policy("stop");
        ClusterFile both = file.copy();
        both.json().addProperty("version", 2);
        file.addresses(SECOND);
        scene.host("flip2").namespace().ip("address", "add", FIRST + "/24", "dev", Host.INTERFACE);
        scene.agents().startAll();
        scene.awaitTimeline(it -> it.holders(SECOND).size() == 1);
        scene.awaitStatus("flip2", status -> status.stateOf("flip2").equals("up"));
        assertThat(scene.lab().timeline().holders(FIRST)).containsExactly("flip2");

        scene.agents().reload("flip2", both);

        scene.awaitTimeline(it -> !it.holders(FIRST).contains("flip2"));
    }

    /** Waits for the change in the history, because the agent may undo it at once. */
    private void putOnASecondServer() {
        long begun = System.nanoTime();
        scene.host("flip").namespace().ip("address", "add", FIRST + "/24", "dev", Host.INTERFACE);
        scene.awaitTimeline(it -> !it.onSeveral(FIRST, begun, System.nanoTime()).isZero());
    }
}
