package flip.lab.e2e.failover;

import static flip.lab.e2e.fixture.ClusterExtension.ALL_UP;
import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.ClusterExtension.FLIP_HAS_BOTH;
import static flip.lab.e2e.fixture.ClusterExtension.NOBODY_HAS_ANY;
import static flip.lab.e2e.fixture.ClusterExtension.SECOND;
import static flip.lab.e2e.fixture.ClusterExtension.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import flip.lab.e2e.AgentStatus;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Command;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Repository;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The documented cluster when machines go and come. */
@NeedsNamespaces
class FailoverTest {
    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    void withAllUpEachServerKeepsItsAddressAndStatusShowsThat() {
        fixture.allUp(Timings.TOLERANT);
        fixture.assertNothingMoves();
        fixture.assertNeverOnTwoSince(0);

        Command.Result result = Command.attempt(
                "",
                TIMEOUT,
                Repository.launcher().toString(),
                "status",
                "--json",
                "-s",
                fixture.agents().socket("flip1").toString());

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
        fixture.useSharedCluster();

        fixture.crash("flip1");
        long gone = System.nanoTime();
        fixture.awaitTable(FLIP_HAS_BOTH);
        fixture.awaitAnswer(FIRST, "flip");

        fixture.bootAndStart("flip1");
        fixture.awaitTable(ALL_UP);
        fixture.awaitAnswer(FIRST, "flip1");
        fixture.assertNeverOnTwoSince(gone);
    }

    /** Nobody else could have the data, so nobody waits for {@code mature}. */
    @ParameterizedTest
    @ValueSource(strings = {"restart", "power cut"})
    @Tag("extras")
    void afterAllServersWereGoneEachServesAtOnce(String how) {
        ClusterFile file = fixture.allUp(Timings.TOLERANT);
        fixture.reconfigure(Map.of("mature", ClusterExtension.NEVER));

        long gone = System.nanoTime();
        for (String server : file.serverIds()) {
            if (how.equals("restart")) {
                fixture.agents().agent(server).signal(Daemon.TERM);
            } else {
                fixture.crash(server);
            }
        }
        fixture.awaitTable(NOBODY_HAS_ANY);
        for (String server : file.serverIds()) {
            if (how.equals("restart")) {
                assertThat(fixture.agents().agent(server).awaitEnd(TIMEOUT)).isTrue();
                fixture.agents().start(server);
            } else {
                fixture.bootAndStart(server);
            }
        }

        fixture.awaitTable(ALL_UP);
        fixture.awaitAnswer(FIRST, "flip1");
        fixture.awaitAnswer(SECOND, "flip");
        fixture.assertNeverOnTwoSince(gone);
    }

    @Test
    void anAgentThatIsAskedToEndHandsOverWithoutATimeOut() {
        fixture.allUp(Timings.TOLERANT);
        fixture.disableLeaseExpiry();
        Daemon agent = fixture.agents().agent("flip1");

        long asked = System.nanoTime();
        agent.signal(Daemon.TERM);
        fixture.awaitTable(FLIP_HAS_BOTH);

        fixture.assertNeverOnTwoSince(asked);
        fixture.awaitAnswer(FIRST, "flip");
        assertThat(agent.awaitEnd(TIMEOUT)).isTrue();

        fixture.agents().start("flip1");
        fixture.awaitTable(ALL_UP);
        fixture.assertNeverOnTwoSince(asked);
    }

    @Test
    void withoutTheArbiterNothingMoves() {
        fixture.useSharedCluster();

        fixture.crash("flip2");
        fixture.assertNothingMoves();

        fixture.bootAndStart("flip2");
        fixture.assertNothingMoves();
        fixture.awaitAnswer(FIRST, "flip1");
        fixture.awaitAnswer(SECOND, "flip");
    }

    @Test
    @Tag("extras")
    void aServerWhoseDiskWasLostComesBack() {
        fixture.useSharedCluster();
        fixture.crash("flip1");
        fixture.awaitTable(FLIP_HAS_BOTH);
        long gone = System.nanoTime();

        fixture.agents().wipeDisk("flip1");
        fixture.bootAndStart("flip1");

        fixture.awaitTable(ALL_UP);
        fixture.assertNeverOnTwoSince(gone);
        fixture.crash("flip1");
        fixture.awaitTable(FLIP_HAS_BOTH);
    }

    @Test
    @Tag("extras")
    void anAgentThatWasKilledCleansUpWhenItIsStartedAgain() {
        fixture.useSharedCluster();

        fixture.agents().agent("flip1").kill();
        assertThat(fixture.lab()
                        .timeline()
                        .await(timeline -> timeline.holders(FIRST).contains("flip"), TIMEOUT))
                .as("the others take over from an agent that is dead")
                .isTrue();
        fixture.agents().start("flip1");

        fixture.awaitTable(ALL_UP);
        fixture.awaitAnswer(FIRST, "flip1");
    }

    @Test
    void aServerWhoseCableIsPulledIsReplacedAndReturnsWithTheCable() {
        fixture.useSharedCluster();

        long pulled = System.nanoTime();
        fixture.segment().pullCable(fixture.host("flip1"));
        fixture.awaitTable(FLIP_HAS_BOTH);
        fixture.awaitStatus(
                "flip1", status -> status.problems().stream().anyMatch(it -> it.contains("unreachable: no carrier")));

        fixture.segment().plugCable(fixture.host("flip1"));
        fixture.awaitTable(ALL_UP);
        fixture.awaitAnswer(FIRST, "flip1");
        fixture.assertNeverOnTwoSince(pulled);
    }
}
