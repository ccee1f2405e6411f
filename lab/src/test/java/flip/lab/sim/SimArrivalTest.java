package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.check.Violation;
import flip.mutant.Mutant;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** I31 when the owner of some data crashes, and its successor is slow to acquire them. */
class SimArrivalTest {
    private static final String REPORTS = "flip.systems.status.OwnerReports";

    /** Returns the invariant that is broken, if there is one. */
    private static String successorIsSlow() {
        SimFixture sim = SimFixture.with(SimFixture.simConfig(3, 2, Swarm.timing(250, 1000, 375, 5000, 3), "x", "y"));
        new ArrivalMonitor(sim.cluster());
        long slowNanos = Duration.ofSeconds(4).toNanos();
        return sim.violatedBy(() -> {
                    sim.run(5000);
                    sim.host("b")
                            .scripts()
                            .scriptBehavior(new ScriptBehavior(slowNanos, 1_000_000, 1_000_000, 0, 0, 0));
                    sim.host("a").crash();
                    sim.run(10_000);
                })
                .map(Violation::invariant)
                .orElse("");
    }

    static Stream<Mutant> mistakes() {
        return Stream.of(
                Mutant.of(REPORTS, "confirmation.epoch() >= ownedSince.get(index)", "true"),
                Mutant.of(REPORTS, "return member.flags().contains(Header.Flag.DATA_MISSING);", "return false;"));
    }

    @Test
    void nothingIsReportedBeforeItHasArrived() {
        assertThat(successorIsSlow()).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    @Tag("slow")
    void aMistakeIsCaught(Mutant mutant) {
        assertThat(mutant.run(SimArrivalTest::successorIsSlow)).isEqualTo("I31");
    }
}
