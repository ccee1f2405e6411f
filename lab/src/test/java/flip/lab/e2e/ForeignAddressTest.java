package flip.lab.e2e;

import static flip.lab.e2e.Scene.ALL_UP;
import static flip.lab.e2e.Scene.FIRST;
import static flip.lab.e2e.Scene.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Addresses that are in use on a host when flip comes there: somebody set them by hand. */
@NeedsNamespaces
class ForeignAddressTest {
    private static final Duration A_LONG_TIME = Timings.SHORT.pingTimeout().multipliedBy(8);

    @RegisterExtension private final Scene scene = new Scene();

    @ParameterizedTest
    @ValueSource(strings = {"scripts", "driver"})
    void theyStayUntilAClusterGivesThemToAnotherServer(String tools) {
        ClusterFile file = scene.documented(Timings.DOCUMENTED).policy("stop");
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
        scene.assertNothingMovesFor(A_LONG_TIME);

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
        ClusterFile file = scene.documented(Timings.SHORT).policy("stop");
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
        scene.documented(Timings.SHORT).policy("stop");
        scene.host("flip2").namespace().ip("address", "add", FIRST + "/24", "dev", Host.INTERFACE);

        scene.agents().startAll();

        scene.awaitTable(ALL_UP);
        scene.awaitTimeline(it -> it.holders(FIRST).size() == 1);
    }

    /** The regular looks at the host come every five seconds, and would find it only later. */
    @Test
    void theyAreFoundSoonAfterTheConfigurationGetsThem() {
        ClusterFile file = scene.documented(Timings.SHORT).policy("stop");
        ClusterFile both = file.copy();
        both.json().addProperty("version", 2);
        file.addresses(SECOND);
        scene.host("flip2").namespace().ip("address", "add", FIRST + "/24", "dev", Host.INTERFACE);
        scene.agents().startAll();
        scene.awaitTimeline(it -> it.holders(SECOND).size() == 1);
        scene.assertNothingMovesFor(Duration.ofSeconds(2));

        scene.agents().reload("flip2", both);

        assertThat(
                        scene.lab()
                                .timeline()
                                .await(
                                        it -> !it.holders(FIRST).contains("flip2"),
                                        Duration.ofMillis(4500)))
                .isTrue();
    }

    /** Waits for the change in the history, because the agent may undo it at once. */
    private void putOnASecondServer() {
        long begun = System.nanoTime();
        scene.host("flip").namespace().ip("address", "add", FIRST + "/24", "dev", Host.INTERFACE);
        scene.awaitTimeline(it -> !it.onSeveral(FIRST, begun, System.nanoTime()).isZero());
    }
}
