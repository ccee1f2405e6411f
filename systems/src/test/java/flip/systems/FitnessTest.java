package flip.systems;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import flip.membership.Notice;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.Message;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.ClusterSpecReader;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.FailbackPolicy;
import flip.systems.catalog.Program;
import flip.systems.catalog.Step;
import flip.systems.catalog.Supervision;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.Verb;
import flip.systems.event.Event;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Where one datum is while three servers fail and recover. Its home is a. */
class FitnessTest {
    private static final ClusterSpecReader NONE = text -> {
        throw new IllegalArgumentException(text);
    };
    private static final Duration A_WHILE = Duration.ofSeconds(5);

    private static final Program FENCE = new Program(ImmutableList.of("power_off"));

    private ClusterSpec clusterSpec = Given.documented();
    private NodeCluster all = new NodeCluster(clusterSpec, NONE);

    private void start(Supervision supervision) {
        start(supervision, Given.group("x"));
    }

    private void start(Supervision supervision, DataGroup... groups) {
        List<String> ids = List.of("a", "b", "c");
        clusterSpec = Given.clusterSpec(
                ids.stream().map(Given::server).toList(),
                Given.stopping(Given.spec(SystemSpec.Kind.SHARD, ids, List.of(groups)))
                        .with(supervision));
        all = new NodeCluster(clusterSpec, NONE);
        all.allStart();
        all.passes(A_WHILE.multipliedBy(2));
    }

    private void become(Fitness fitness, String... servers) {
        for (String server : servers) {
            tell(server, new Event.Checked("ip", fitness, "the reason"));
        }
    }

    private void tell(String server, Event event) {
        all.testNode(server).step(event);
        all.passes(A_WHILE);
    }

    private void crash(String server) {
        all.testNode(server).dies();
        all.testNode(server).held.clear();
        all.passes(A_WHILE);
    }

    private void assertOn(String server) {
        assertThat(all.table()).containsExactly("x " + server);
    }

    @Test
    void theDatumStaysOnTheLastServerThatWasFit() {
        start(Supervision.NONE);

        become(Fitness.UNFIT, "b", "a", "c");
        crash("a");
        all.testNode("a").starts(clusterSpec, NONE);
        become(Fitness.UNFIT, "a");

        assertOn("c");
        assertThat(all.testNode("c").runs)
                .filteredOn(run -> run.verb() == Verb.ALIVE)
                .hasSize(1);
        assertThat(all.testNode("b").notices)
                .extracting(Notice::sentence)
                .contains("c is unhealthy, so it cannot serve system ip: the reason; it keeps what it holds as"
                        + " long as no other server is known to be healthy")
                .anyMatch(it -> it.endsWith("from a to c, because a is unhealthy, and c is healthier"));
    }

    @Test
    void aFaultThatAllServersShareMovesNothing() {
        start(Supervision.NONE);
        all.testNode("a").runs.clear();

        become(Fitness.FALLING, "a", "b", "c");
        become(Fitness.UNFIT, "a", "b", "c");
        become(Fitness.RISING, "c", "b", "a");
        become(Fitness.FIT, "c", "b", "a");

        assertThat(all.testNode("a").runs).isEmpty();
    }

    @Test
    void anAvoidedServerComesAfterAFitOneAndBeforeAnUnfitOne() {
        start(Supervision.NONE);

        become(Fitness.AVOIDED, "b");
        become(Fitness.UNFIT, "a");
        assertOn("c");
        become(Fitness.UNFIT, "c");
        assertOn("b");
        crash("b");
        assertOn("a");
    }

    @Test
    void underReleaseNobodyHasTheDatumUntilAServerIsFit() {
        start(Supervision.of(ImmutableList.of(), true, FailbackPolicy.IMMEDIATE, Program.NONE));

        become(Fitness.UNFIT, "a", "b", "c");
        become(Fitness.RISING, "b");
        assertThat(all.table()).isEmpty();
        become(Fitness.FIT, "b");
        assertOn("b");
    }

    @Test
    void aServerThatWasCutOffWaitsTooButStepsInForUnfitOnes() {
        start(Supervision.of(ImmutableList.of(), false, FailbackPolicy.MANUAL, Program.NONE));
        all.cut("a");
        all.passes(A_WHILE);

        all.heal();
        become(Fitness.UNFIT, "c");
        assertOn("b");
        become(Fitness.UNFIT, "b");
        assertOn("a");
    }

    @Test
    void aDelayedFailbackCountsFromTheRecovery() {
        start(Supervision.of(
                ImmutableList.of(), false, new FailbackPolicy.Automatic(Duration.ofSeconds(7)), Program.NONE));
        become(Fitness.UNFIT, "a");

        become(Fitness.FIT, "a");
        assertOn("b");
        all.passes(A_WHILE);
        assertOn("a");
    }

    @Test
    void aDatumThatFailsTwiceGoesElsewhere() {
        start(Supervision.NONE);

        tell("a", new Event.Failed("ip", "x", Step.SCRIPTS, "not there"));
        assertOn("a");
        tell("a", new Event.Failed("ip", "x", Step.SCRIPTS, "not there"));
        assertOn("b");
    }

    @Test
    void oneServerFencesAndAllNewOwnersWaitForIt() {
        start(
                Supervision.of(ImmutableList.of(), false, FailbackPolicy.IMMEDIATE, FENCE),
                Given.preferring("x", "a"),
                Given.preferring("y", "a"));

        crash("a");
        assertThat(all.table()).isEmpty();
        assertThat(all.testNode("c").node().dueFences()).isEmpty();
        tell("b", new Event.FenceEnded(all.testNode("b").node().dueFences().get(0), true));

        assertThat(all.table()).containsExactly("x b", "y c");
        assertThat(all.testNode("b").node().dueFences()).isEmpty();
    }

    @Test
    void aFailedFenceIsTriedAgainAfterTheRetryDelay() {
        start(Supervision.of(ImmutableList.of(), false, FailbackPolicy.IMMEDIATE, FENCE));
        crash("a");
        NodeCluster.TestNode first = all.testNode("b");

        first.step(new Event.FenceEnded(first.node().dueFences().get(0), false));

        assertThat(all.until(() -> !first.node().dueFences().isEmpty()))
                .isEqualTo(clusterSpec.systems().values().asList().get(0).retryDelay());
        assertThat(all.table()).isEmpty();
    }

    @Test
    void aFenceIsAwaitedNoLongerThanItsTimeout() {
        start(Supervision.of(ImmutableList.of(), false, FailbackPolicy.IMMEDIATE, FENCE));
        crash("a");

        all.passes(Supervision.NONE.fence().timeout());

        assertOn("b");
    }

    @Test
    void aReturnThatOnlyTheFencingServerHasHeardEndsTheWaitOfAll() {
        start(
                Supervision.of(ImmutableList.of(), false, FailbackPolicy.IMMEDIATE, FENCE),
                Given.preferring("x", "a"),
                Given.preferring("y", "a"));
        crash("a");

        all.cut("c");
        all.testNode("a").gets = body -> !(body instanceof Message.Prepare);
        all.testNode("a").starts(clusterSpec, NONE);
        all.until(() -> all.testNode("b").node().dueFences().isEmpty());
        all.heal();
        crash("a");

        assertThat(all.table()).containsExactly("x b", "y c");
    }

    @Test
    void aServerThatLeftIsNotFenced() {
        start(Supervision.of(ImmutableList.of(), false, FailbackPolicy.IMMEDIATE, FENCE));

        tell("a", new Event.Leave());

        assertOn("b");
        assertThat(all.testNode("b").node().dueFences()).isEmpty();
    }

    @Test
    void aServerThatBeginsToFailIsPassedOver() {
        start(Supervision.of(ImmutableList.of(), false, FailbackPolicy.IMMEDIATE, Program.NONE));

        become(Fitness.FALLING, "b");
        crash("a");

        assertOn("c");
    }

    @Test
    void aReasonNamesItsHostInTheLogOfAnotherServer() {
        start(Supervision.NONE);

        tell("a", new Event.Checked("ip", Fitness.UNFIT, "a has no carrier"));

        assertThat(all.testNode("b").notices)
                .extracting(Notice::sentence)
                .anyMatch(it -> it.startsWith("a is unhealthy, so it cannot serve system ip: a has no carrier"));
    }

    @Test
    void aServerThatBeginsToRecoverTakesNothingBack() {
        start(Supervision.NONE);
        become(Fitness.AVOIDED, "b", "c");
        all.testNode("a").step(new Event.Checked("ip", Fitness.UNFIT, "the reason"));
        all.until(() -> all.table().equals(List.of("x b")));

        become(Fitness.RISING, "a");

        assertOn("b");
    }

    @Test
    void aServerThatFailsAgainGetsItsDatumBackAfterThePenalty() {
        start(Supervision.NONE);
        become(Fitness.UNFIT, "a");
        become(Fitness.FIT, "a");
        become(Fitness.UNFIT, "a");

        all.testNode("a").step(new Event.Checked("ip", Fitness.FIT, ""));

        assertThat(all.until(() -> all.table().equals(List.of("x a"))))
                .isBetween(Duration.ofSeconds(5), Duration.ofSeconds(6));
    }
}
