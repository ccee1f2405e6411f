package flip.lab.e2e;

import static flip.lab.e2e.Scene.ALL_UP;
import static flip.lab.e2e.Scene.FIRST;
import static flip.lab.e2e.Scene.FLIP_HAS_BOTH;
import static flip.lab.e2e.Scene.NOBODY_HAS_ANY;
import static flip.lab.e2e.Scene.SECOND;
import static flip.lab.e2e.Scene.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The documented cluster when machines go and come. */
@NeedsNamespaces
class FailoverTest {
    @RegisterExtension private final Scene scene = new Scene();

    @Test
    void withAllUpEachServerKeepsItsAddressAndStatusShowsThat() {
        scene.allUp(Timings.TOLERANT);
        scene.assertNothingMoves();
        scene.assertNeverOnTwoSince(0);

        Command.Result result =
                Command.attempt(
                        "",
                        TIMEOUT,
                        Repository.launcher().toString(),
                        "status",
                        "--json",
                        "-s",
                        scene.agents().socket("flip1").toString());

        assertThat(result.exitCode()).as(result.output()).isZero();
        AgentStatus status =
                new AgentStatus(JsonParser.parseString(result.output()).getAsJsonObject());
        assertThat(status.server()).isEqualTo("flip1");
        assertThat(status.stateOf("flip2")).isEqualTo("up");
        assertThat(status.here(ClusterFile.SYSTEM, FIRST)).isEqualTo("alive");
        assertThat(status.here(ClusterFile.SYSTEM, SECOND)).isEqualTo("down");
    }

    @Test
    @Tag("smoke")
    void theAddressOfAServerThatIsGoneMovesAndReturnsWithIt() {
        scene.useSharedCluster();

        scene.crash("flip1");
        long gone = System.nanoTime();
        scene.awaitTable(FLIP_HAS_BOTH);
        scene.awaitAnswer(FIRST, "flip");

        scene.bootAndStart("flip1");
        scene.awaitTable(ALL_UP);
        scene.awaitAnswer(FIRST, "flip1");
        scene.assertNeverOnTwoSince(gone);
    }

    /** Nobody else could have the data, so nobody waits for {@code mature}. */
    @ParameterizedTest
    @ValueSource(strings = {"restart", "power cut"})
    void afterAllServersWereGoneEachServesAtOnce(String how) {
        ClusterFile file = scene.allUp(Timings.TOLERANT);
        scene.reconfigure(Map.of("mature", Scene.NEVER));

        long gone = System.nanoTime();
        for (String server : file.serverIds()) {
            if (how.equals("restart")) {
                scene.agents().agent(server).signal(Daemon.TERM);
            } else {
                scene.crash(server);
            }
        }
        scene.awaitTable(NOBODY_HAS_ANY);
        for (String server : file.serverIds()) {
            if (how.equals("restart")) {
                assertThat(scene.agents().agent(server).awaitEnd(TIMEOUT)).isTrue();
                scene.agents().start(server);
            } else {
                scene.bootAndStart(server);
            }
        }

        scene.awaitTable(ALL_UP);
        scene.awaitAnswer(FIRST, "flip1");
        scene.awaitAnswer(SECOND, "flip");
        scene.assertNeverOnTwoSince(gone);
    }

    @Test
    void anAgentThatIsAskedToEndHandsOverWithoutATimeOut() {
        scene.allUp(Timings.TOLERANT);
        scene.disableLeaseExpiry();
        Daemon agent = scene.agents().agent("flip1");

        long asked = System.nanoTime();
        agent.signal(Daemon.TERM);
        scene.awaitTable(FLIP_HAS_BOTH);

        scene.assertNeverOnTwoSince(asked);
        scene.awaitAnswer(FIRST, "flip");
        assertThat(agent.awaitEnd(TIMEOUT)).isTrue();

        scene.agents().start("flip1");
        scene.awaitTable(ALL_UP);
        scene.assertNeverOnTwoSince(asked);
    }

    @Test
    void withoutTheArbiterNothingMoves() {
        scene.useSharedCluster();

        scene.crash("flip2");
        scene.assertNothingMoves();

        scene.bootAndStart("flip2");
        scene.assertNothingMoves();
        scene.awaitAnswer(FIRST, "flip1");
        scene.awaitAnswer(SECOND, "flip");
    }

    @Test
    void aServerWhoseDiskWasLostComesBack() {
        scene.useSharedCluster();
        scene.crash("flip1");
        scene.awaitTable(FLIP_HAS_BOTH);
        long gone = System.nanoTime();

        scene.agents().wipeDisk("flip1");
        scene.bootAndStart("flip1");

        scene.awaitTable(ALL_UP);
        scene.assertNeverOnTwoSince(gone);
        scene.crash("flip1");
        scene.awaitTable(FLIP_HAS_BOTH);
    }

    @Test
    void anAgentThatWasKilledCleansUpWhenItIsStartedAgain() {
        scene.useSharedCluster();

        scene.agents().agent("flip1").kill();
        assertThat(
                        scene.lab()
                                .timeline()
                                .await(
                                        timeline -> timeline.holders(FIRST).contains("flip"),
                                        TIMEOUT))
                .as("the others take over from an agent that is dead")
                .isTrue();
        scene.agents().start("flip1");

        scene.awaitTable(ALL_UP);
        scene.awaitAnswer(FIRST, "flip1");
    }

    @Test
    void aServerWhoseCableIsPulledIsReplacedAndReturnsWithTheCable() {
        scene.useSharedCluster();

        long pulled = System.nanoTime();
        scene.segment().pullCable(scene.host("flip1"));
        scene.awaitTable(FLIP_HAS_BOTH);
        scene.awaitStatus(
                "flip1",
                status ->
                        status.problems().stream()
                                .anyMatch(it -> it.contains("not reached: no carrier")));

        scene.segment().plugCable(scene.host("flip1"));
        scene.awaitTable(ALL_UP);
        scene.awaitAnswer(FIRST, "flip1");
        scene.assertNeverOnTwoSince(pulled);
    }
}
