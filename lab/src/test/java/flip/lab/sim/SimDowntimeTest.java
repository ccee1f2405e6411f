package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.check.Violation;
import flip.membership.protocol.Message;
import flip.membership.protocol.Timing;
import flip.mutant.Mutant;
import flip.systems.event.Event;
import flip.systems.status.NodeStatus;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** I28 in scenarios that make it hard to tell when an outage began. */
class SimDowntimeTest {
    private static final Timing TIMING = Swarm.timing(250, 1000, 375, 5000, 3);

    private static SimFixture monitored(SimConfig config) {
        SimFixture sim = SimFixture.with(config);
        Cluster cluster = sim.cluster();
        new StatusMonitor(
                cluster,
                () -> cluster.document(
                        cluster.checks().chosenViews().highest().orElseThrow().configVersion()));
        return sim;
    }

    /** Returns the message of the violation, if there is one. */
    private static String twoCrashAndOneReturns() {
        SimFixture sim = monitored(SimFixture.simConfig(3, 3, TIMING, "x", "y", "z"));
        try {
            sim.run(20_000);
            sim.host("a").crash();
            sim.host("b").crash();
            sim.run(25_000);
            sim.host("b").start();
            sim.run(20_000);
            return "";
        } catch (Violation violation) {
            return violation.invariant() + ": " + violation.getMessage();
        }
    }

    static Stream<Arguments> mistakes() {
        return Stream.of(
                Arguments.of(
                        "but it was away for",
                        Mutant.of(
                                "flip.systems.failover.FailoverTimeline",
                                "return Moment.earlier(latestStart, observedStart());",
                                "return agreed;")),
                Arguments.of(
                        "but there was no quorum for",
                        Mutant.of(
                                "flip.systems.failover.LocalHistory",
                                "quorumLostAt = quorumLostAt.or(() -> Optional.of(now));",
                                "")),
                Arguments.of(
                        "but it has been dead for",
                        Mutant.of(
                                "flip.systems.status.NodeStatusBuilder",
                                "changedAt.put(server, member.statedAfter());",
                                "")));
    }

    @Test
    void theRecordsAreTrue() {
        assertThat(twoCrashAndOneReturns()).isEmpty();
    }

    /** The server that leaves has one failover for both groups of the crashed one, whereas the new owner has two. */
    @Test
    void theReportAboutOneGroupDoesNotEndTheLongerOutageOfAnother() {
        SimFixture sim = monitored(SimFixture.simConfig(5, 3, TIMING, "x", "y", "z"));
        sim.run(20_000);
        sim.host("a")
                .scripts()
                .scriptBehavior(
                        ScriptBehavior.good(sim.cluster().guard().toNanos()).withFaults(0, 1, 0));

        sim.host("a").deliver(new Event.Leave());
        sim.run(300);
        sim.host("b").crash();
        sim.run(2000);

        assertThat(sim.lines())
                .anyMatch(it -> it.contains("of [y]: SERVER_DOWN from b to [c], ENDED"))
                .anyMatch(it -> it.contains("of [x, y]: SERVER_DOWN from b to [c], OPEN"))
                .noneMatch(it -> it.contains("of [x, y]: SERVER_DOWN from b to [c], ENDED"));
    }

    @Test
    void aServerThatCameAndWentInMissedViewsIsDownForAtLeastSomeTime() {
        SimFixture sim = monitored(SimFixture.withNonVoter(SimFixture.simConfig(4, 2, TIMING, "x")));
        SimHost flapping = sim.host("c");
        Network network = sim.cluster().network();
        flapping.crash();
        sim.run(5000);
        network.judge((from, to, message) -> to.value().equals("d") && message.body() instanceof Message.Chosen
                ? Network.Delivery.DROP
                : Network.Delivery.DELIVER);
        flapping.start();
        sim.until(() ->
                sim.cluster().checks().chosenViews().highest().orElseThrow().isUp(flapping.id()));
        flapping.crash();
        sim.until(() ->
                !sim.cluster().checks().chosenViews().highest().orElseThrow().isUp(flapping.id()));

        network.judge((from, to, message) -> Network.Delivery.DELIVER);
        sim.run(1000);

        assertThat(sim.host("d").status().orElseThrow().servers().get(flapping.id()))
                .extracting(NodeStatus.ServerStatus::state, NodeStatus.ServerStatus::sinceExact)
                .containsExactly(NodeStatus.AgreedState.DOWN, false);
    }

    @Test
    void aSleepThatNoAgentCanNoticeIsNotHeldAgainstIt() {
        SimFixture sim = monitored(SimFixture.simConfig(3, 1, TIMING, "x"));
        sim.run(20_000);
        sim.part("a", "bc", true);
        sim.part("b", "c", true);
        sim.run(2000);
        for (int i = 0; i < 8; i++) {
            sim.host("a").sleep(Sleep.PAUSED, false);
            sim.run(90);
            sim.host("a").resume();
            sim.run(500);
        }

        sim.cluster().network().mendAll();

        assertThat(sim.violatedBy(() -> sim.run(5000))).isEmpty();
        assertThat(sim.lines()).anyMatch(it -> it.contains("LEASE_LOST from a to [a], ENDED, Downtime"));
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    @Tag("slow")
    void aMistakeIsCaught(String complaint, Mutant mutant) throws Exception {
        assertThat(mutant.run(SimDowntimeTest::twoCrashAndOneReturns)).contains("I28", complaint);
    }
}
