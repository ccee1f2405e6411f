package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.run.Search;
import flip.membership.Rules;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clusters of all sizes under all faults, with elections: no invariant is violated. */
class SeedsTest {
    private static final Swarm SWARM = Swarm.ALL.withElections();
    private static final int SHORT_RUN_SECONDS = 1_500;
    private static final int FIXED_SEEDS = 20;
    private static final int FRESH_SEEDS = 1_000;

    @Test
    void aShortSimulationViolatesNoInvariant() throws InterruptedException {
        List<Report> reports = Search.run(1, SHORT_RUN_SECONDS, SWARM, Rules.ALL, false, SeedsTest::print);

        assertNoViolation(reports);
        assertThat(reports).anyMatch(it -> it.leaders() > 1);
        assertThat(reports.stream().map(Report::elapsed).reduce(Duration.ZERO, Duration::plus))
                .isGreaterThanOrEqualTo(Duration.ofSeconds(SHORT_RUN_SECONDS));
    }

    @Test
    @Tag("slow")
    void fixedSeedsViolateNoInvariant() {
        // On one thread: other test classes use the other processors.
        List<Report> reports = run(LongStream.rangeClosed(1, FIXED_SEEDS));

        assertNoViolation(reports);
        assertAllSizesAndFaults(reports);
    }

    @Test
    @Tag("long")
    @Timeout(value = 80, unit = TimeUnit.MINUTES)
    void freshSeedsViolateNoInvariant() {
        long first = new SplittableRandom().nextLong(1L << 40);
        List<Report> reports = run(LongStream.range(first, first + FRESH_SEEDS).parallel());

        assertNoViolation(reports);
        assertAllSizesAndFaults(reports);
    }

    private static List<Report> run(LongStream seeds) {
        return seeds.mapToObj(seed -> Seed.run(seed, SWARM))
                .peek(SeedsTest::print)
                .toList();
    }

    private static void assertNoViolation(List<Report> reports) {
        assertThat(reports.stream().filter(report -> report.violation().isPresent()))
                .extracting(
                        report -> "bin/sim --seed " + report.seed(),
                        report -> report.violation().orElseThrow().getMessage())
                .isEmpty();
    }

    private static void assertAllSizesAndFaults(List<Report> reports) {
        assertThat(reports)
                .extracting(report -> report.servers() - report.onlookers())
                .as("voters")
                .contains(3, 4, 5, 7);
        assertThat(reports).extracting(Report::onlookers).contains(0, 1, 2);
        // Only pairs have a witness: see SimWitnessTest.
        assertThat(EnumSet.complementOf(EnumSet.of(Fault.WITNESS)))
                .allSatisfy(fault -> assertThat(reports)
                        .as("%s happens", fault)
                        .anyMatch(it -> it.counts().containsKey(fault)));
    }

    private static void print(Report report) {
        System.out.printf(
                "seed %d: %d servers, %d s, %d steps, %d views, trace %016x%s%n",
                report.seed(),
                report.servers(),
                report.elapsed().toSeconds(),
                report.steps(),
                report.views(),
                report.hash(),
                report.violation().map(it -> " VIOLATED " + it.getMessage()).orElse(""));
    }
}
