package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.check.Violation;
import flip.membership.protocol.Timing;
import flip.mutant.Mutant;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** I28 when two of three servers crash, and one of them returns. */
class SimDowntimeTest {
    private static final Timing TIMING = Swarm.timing(250, 1000, 375, 5000, 3);
    private static final String TRACKER = "flip.systems.failover.FailoverTracker";

    /** Returns the message of the violation, if there is one. */
    private static String twoCrashAndOneReturns() {
        SimFixture sim = SimFixture.with(SimFixture.simConfig(3, 3, TIMING, "x", "y", "z"));
        Cluster cluster = sim.cluster();
        new StatusMonitor(
                cluster,
                () -> cluster.document(
                        cluster.checks().chosenViews().highest().orElseThrow().configVersion()));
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
                Arguments.of("but there was no quorum for", Mutant.of(TRACKER, "history.quorumLost(now);", "")),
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

    @ParameterizedTest
    @MethodSource("mistakes")
    @Tag("slow")
    void aMistakeIsCaught(String complaint, Mutant mutant) throws Exception {
        assertThat(mutant.run(SimDowntimeTest::twoCrashAndOneReturns)).contains("I28", complaint);
    }
}
