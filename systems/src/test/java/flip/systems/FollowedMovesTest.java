package flip.systems;

import static flip.systems.Given.id;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.HealthCheck;
import flip.systems.catalog.Supervision;
import flip.systems.catalog.SystemSpec;
import flip.systems.event.Event;
import flip.systems.event.RunOutcome;
import flip.systems.failover.FailoverRecord;
import flip.systems.placement.MoveCause;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How the servers follow a move. The groups x and y both prefer a to b, and c is an arbiter. */
class FollowedMovesTest {
    private static final RunOutcome FAILED = new RunOutcome.Failed(Duration.ZERO, "exit code 1");
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final HealthCheck CHECK = new HealthCheck(
            HealthCheck.Kind.PROCESS, ImmutableList.of("web"), false, SECOND, SECOND, 2, 2, Fitness.UNFIT);
    private static final ClusterSpec FILE = Given.withMature(
            Given.clusterSpec(
                    List.of(Given.server("a"), Given.server("b"), Given.server("c")),
                    Given.spec(
                                    SystemSpec.Kind.SHARD,
                                    List.of("a", "b"),
                                    List.of(Given.preferring("x", "a"), Given.preferring("y", "a")))
                            .with(Supervision.NONE.withHealth(ImmutableList.of(CHECK)))),
            Duration.ofSeconds(5));

    private final NodeCluster cluster = new NodeCluster(FILE, _ -> FILE);
    private final NodeCluster.TestNode a = cluster.testNode("a");
    private final NodeCluster.TestNode b = cluster.testNode("b");

    @BeforeEach
    void aHoldsBoth() {
        cluster.allStart();
        cluster.passes(Duration.ofSeconds(10));
        List.of(a, a, b, b).forEach(it -> check(it, true));
        cluster.passes(Duration.ofSeconds(20));
    }

    @Test
    void anObserverLearnsOfTheEndFromTheNewOwnersHeaders() {
        FailoverJournal journal = observe("c");

        a.dies();
        cluster.until(() -> journal.hasMeasured(1));

        assertThat(b.held).containsExactly("x", "y");
        assertThat(journal.records.values()).singleElement().satisfies(it -> {
            assertThat(it.data()).containsExactly("x", "y");
            assertThat(it.to()).containsExactly(id("b"));
            assertThat(it.cause()).isEqualTo(MoveCause.SERVER_DOWN);
        });
    }

    @Test
    void aServiceThatDiesBetweenTheArrivalsOfTwoGroupsCountsFromItsLastGoodCheck() {
        FailoverJournal journal = observe("b");
        a.runOutcomes.put("down y", FAILED);
        a.step(new Event.Checked("ip", Fitness.UNFIT, "no carrier"));
        cluster.until(() -> b.held.contains("x"));
        cluster.passes(Duration.ofMillis(100));
        Moment lastGood = cluster.now();
        check(b, true);
        cluster.passes(SECOND);
        check(b, false);
        a.runOutcomes.clear();
        cluster.until(() ->
                journal.records.values().stream().allMatch(it -> it.endedAt().isPresent()));

        check(b, false);
        cluster.passes(SECOND);
        a.step(new Event.Checked("ip", Fitness.FIT, ""));
        cluster.until(() -> journal.hasMeasured(1));

        FailoverRecord next = journal.records.lastEntry().getValue();
        assertThat(next.cause()).isEqualTo(MoveCause.UNHEALTHY);
        assertThat(next.startedAt()).isEqualTo(lastGood);
    }

    @Test
    void aRestartedServerThatMissedTheVoteDoesNotCallItsCrashAPlannedMove() {
        a.dies();
        a.gets = it -> !(it instanceof Message.Prepare || it instanceof Message.Accept);
        a.starts(FILE, _ -> FILE);
        FailoverJournal journal = new FailoverJournal(a);

        cluster.until(() -> a.node().plan().ours().isEmpty() && b.held.size() == 2);

        assertThat(journal.records.values()).extracting(FailoverRecord::cause).doesNotContain(MoveCause.SERVER_LEFT);
    }

    private static void check(NodeCluster.TestNode server, boolean passes) {
        server.step(new Event.Probed("ip", CHECK.id(), passes ? Optional.empty() : Optional.of("no such process")));
    }

    private FailoverJournal observe(String server) {
        FailoverJournal journal = new FailoverJournal(cluster.testNode(server));
        cluster.passes(Duration.ofSeconds(3));
        return journal;
    }
}
