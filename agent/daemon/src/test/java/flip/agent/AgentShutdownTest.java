package flip.agent;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.membership.protocol.ServerId;
import flip.membership.witness.WitnessRequest;
import flip.systems.catalog.ClusterSpec;
import flip.systems.event.Event;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AgentShutdownTest {
    /** Time limit without the scripts, with one ping_timeout for the successors. */
    private static final Duration SLACK = Duration.ofSeconds(11);

    /** Eight scripts at a time, with ten seconds each, and three for those that do not end. */
    private static final Duration TURN = Duration.ofSeconds(13);

    private static final Duration LONG = Duration.ofMinutes(10);
    private static final ServerId SELF = new ServerId("a");

    private Duration now = Duration.ofHours(3);

    /** At the time of the stop, the host may have no thread left. */
    @Test
    void theThreadOfTheTimeLimitIsStartedBeforeItIsNeeded() {
        long before = limiting();

        AgentShutdown agentShutdown = new AgentShutdown(SELF, LONG, () -> now.toNanos());

        assertThat(limiting()).isGreaterThan(before);
        assertThat(agentShutdown.forcedExit()).isNotDone();
    }

    private static long limiting() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("flip-shutdown"))
                .count();
    }

    @Test
    void anAgentWhoseNodeCannotBeToldEndsAtOnce() {
        AgentShutdown agentShutdown = new AgentShutdown(SELF, LONG, () -> now.toNanos());
        agentShutdown.attach(
                event -> {
                    throw new NoClassDefFoundError("flip/systems/event/Event$Leave");
                },
                () -> false);

        agentShutdown.requestStop();

        assertThat(agentShutdown.forcedExit()).isDone();
    }

    @Test
    void anAgentThatDoesNotLeaveEndsWhenItsTimeIsOver() {
        AgentShutdown agentShutdown = new AgentShutdown(SELF, Duration.ofMillis(50), () -> now.toNanos());
        List<Event> told = new ArrayList<>();
        agentShutdown.attach(told::add, () -> false);

        agentShutdown.requestStop();

        assertThat(told).containsExactly(new Event.Leave());
        await().until(() -> agentShutdown.forcedExit().isDone());
    }

    @Test
    void anAgentThatHangsWhileItEndsIsHalted() {
        AtomicBoolean halted = new AtomicBoolean();
        AgentShutdown agentShutdown = new AgentShutdown(SELF, LONG, () -> now.toNanos());
        agentShutdown.setHaltTimeout(Duration.ofMillis(50), () -> halted.set(true));
        agentShutdown.requestStop();
        assertThat(halted).isFalse();

        now = now.plusSeconds(1);
        agentShutdown.requestStop();

        await().untilTrue(halted);
    }

    @Test
    void anAgentThatHasEndedIsNotHalted() {
        AtomicBoolean halted = new AtomicBoolean();
        AgentShutdown agentShutdown = new AgentShutdown(SELF, LONG, () -> now.toNanos());
        agentShutdown.setHaltTimeout(Duration.ofMillis(50), () -> halted.set(true));
        long before = limiting();
        agentShutdown.requestStop();
        now = now.plusSeconds(1);

        agentShutdown.cancelTimers();
        agentShutdown.requestStop();

        assertThat(agentShutdown.forcedExit()).isDone();
        await().until(() -> limiting() < before);
        assertThat(halted).isFalse();
    }

    @Test
    void aSecondRequestEndsTheAgentAtOnce() {
        AgentShutdown agentShutdown = new AgentShutdown(SELF, LONG, () -> now.toNanos());
        agentShutdown.requestStop();
        assertThat(agentShutdown.forcedExit()).isNotDone();

        now = now.plusSeconds(1);
        agentShutdown.requestStop();

        assertThat(agentShutdown.forcedExit()).isDone();
    }

    @Test
    void whileTheNodeWaitsForItsConnectionsItTakesAThirdRequestToEndTheAgent() {
        AgentShutdown agentShutdown = new AgentShutdown(SELF, LONG, () -> now.toNanos());
        List<Event> told = new ArrayList<>();
        agentShutdown.attach(told::add, () -> true);
        agentShutdown.requestStop();

        now = now.plusSeconds(1);
        agentShutdown.requestStop();
        agentShutdown.requestStop();

        assertThat(told).containsExactly(new Event.Leave(), new Event.LeaveAtOnce());
        assertThat(agentShutdown.forcedExit()).isNotDone();
        now = now.plusSeconds(1);
        agentShutdown.requestStop();
        assertThat(agentShutdown.forcedExit()).isDone();
    }

    @Test
    void twoSignalsAtOnceAreOneRequest() {
        AgentShutdown agentShutdown = new AgentShutdown(SELF, LONG, () -> now.toNanos());
        agentShutdown.requestStop();

        now = now.plusMillis(999);
        agentShutdown.requestStop();

        assertThat(agentShutdown.forcedExit()).isNotDone();
    }

    @Test
    void aNodeThatStartsDuringTheStopIsToldToo() {
        AgentShutdown agentShutdown = new AgentShutdown(SELF, LONG, () -> now.toNanos());
        agentShutdown.requestStop();
        List<Event> told = new ArrayList<>();

        agentShutdown.attach(told::add, () -> false);

        assertThat(told).containsExactly(new Event.Leave());
    }

    @Test
    void theTimeLimitFollowsTheCatalogInForce() {
        ClusterSpec file = clusterSpec(8, 800);
        AgentShutdown agentShutdown = new AgentShutdown(SELF, file);
        assertThat(agentShutdown.limit()).isEqualTo(SLACK.plus(TURN));

        agentShutdown.extendTimeoutFor(clusterSpec(9, 800));
        assertThat(agentShutdown.limit()).isEqualTo(SLACK.plus(TURN).plus(TURN));
        agentShutdown.extendTimeoutFor(file);
        assertThat(agentShutdown.limit())
                .as("what the other has raised may still be here")
                .isEqualTo(SLACK.plus(TURN).plus(TURN));
        agentShutdown.requestStop();
        agentShutdown.extendTimeoutFor(clusterSpec(17, 800));

        assertThat(agentShutdown.limit())
                .as("as it was told")
                .isEqualTo(SLACK.plus(TURN).plus(TURN));
    }

    @Test
    void theTimeLimitLetsAStoreAnswerThreeSlowRequests() {
        ClusterSpec pair = clusterSpec("\"witness\": {\"program\": \"witness_dir\"},", 8, 8);

        assertThat(new AgentShutdown(SELF, pair).limit())
                .isGreaterThan(SLACK.plus(TURN).plus(WitnessRequest.Claim.TIMEOUT.multipliedBy(3)));
    }

    /** Cluster spec of two systems, of which this server carries the first. */
    private static ClusterSpec clusterSpec(int data, int ofAnother) {
        return clusterSpec("", data, ofAnother);
    }

    private static ClusterSpec clusterSpec(String moreKeys, int data, int ofAnother) {
        String text = """
                {"id": "a", "key": "a key of sixteen or more", %s
                 "servers": {"a": {"ip": "127.0.0.1", "port": 2200, "systems": ["own"]},
                             "b": {"ip": "127.0.0.1", "port": 2201, "systems": ["other"]}},
                 "cluster": {"system": {
                     "own": {"alive": "up", "down": "down", "data": [%s]},
                     "other": {"alive": "up", "down": "down", "data": [%s]}}}}
                """.formatted(moreKeys, ids(data), ids(ofAnother));
        ReadResult readResult = ConfigurationFile.read(text, Path.of("flip.json"), new LocalIdSource.Named("a"), false);
        return ((ReadResult.Accepted) readResult).settings().clusterSpec();
    }

    private static String ids(int count) {
        return IntStream.range(0, count)
                .mapToObj(number -> "\"" + number + "\"")
                .collect(joining(", "));
    }
}
