package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Stopwatch;
import flip.lab.check.Availability;
import flip.lab.check.KnownMisforecast;
import flip.lab.check.KnownOutage;
import flip.lab.run.Search;
import flip.lab.run.Totals;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clusters of all sizes under all faults, with elections: no invariant is violated. */
class SeedsTest {
    private static final Swarm SWARM = Swarm.ALL.withElections();
    private static final Swarm LINGERING = Swarm.ALL.sizes(3).always(Fault.LINGER, Fault.ORDERS);
    private static final String LINGERING_OPTIONS = " --servers 3 --always LINGER,ORDERS --no-elections";
    private static final Swarm GUARDED = Swarm.ALL.sizes(3).always(Fault.GUARD, Fault.ISOLATION);
    private static final String GUARDED_OPTIONS = " --servers 3 --always GUARD,ISOLATION --no-elections";
    private static final Swarm HELPERS = Swarm.ALL.sizes(3).always(Fault.SCRIPT_HELPER, Fault.ISOLATION);
    private static final String HELPERS_OPTIONS = " --servers 3 --always SCRIPT_HELPER,ISOLATION --no-elections";
    private static final int SHORT_RUN_SECONDS = 500;
    private static final int FIXED_SEEDS = 20;

    /** The option {@code --size} of bin/test. */
    private static final int SIZE = Integer.getInteger("flip.size", 1);

    private static final int FRESH_SEEDS = 120 * SIZE;
    private static final int FRESH_PAIRS = 50 * SIZE;

    @Test
    void aShortSimulationViolatesNoInvariant() throws InterruptedException {
        List<Report> reports = Search.run(1, SHORT_RUN_SECONDS, SWARM, false, SeedsTest::print);

        assertNoViolation(reports, "");
        assertThat(reports).anyMatch(it -> it.leaders() > 1);
        assertThat(reports.stream().map(Report::elapsed).reduce(Duration.ZERO, Duration::plus))
                .isGreaterThanOrEqualTo(Duration.ofSeconds(SHORT_RUN_SECONDS));
    }

    @Test
    @Tag("extras")
    void theSeedsAfterTheShortSimulationViolateNoInvariant() {
        assertNoViolation(run(SWARM, LongStream.rangeClosed(3, 5)), "");
    }

    @Test
    @Tag("extras")
    void fixedSeedsOfAllSizesAndFaultsViolateNoInvariant() {
        // On one thread: other test classes use the other processors.
        List<Report> reports = run(SWARM, LongStream.rangeClosed(1, FIXED_SEEDS));

        assertNoViolation(reports, "");
        assertAllSizesAndFaults(reports);
    }

    /** Seeds of fresh campaigns that found a wait which the checker of I21 did not know. */
    @ParameterizedTest
    @CsvSource({"316833513942, false, FLAP_DAMPING", "979193486815, true, CONFIG_NOT_FETCHED"})
    @Tag("slow")
    void aStoredSeedWaitsNoLongerThanItsKnownOutage(long seed, boolean hasStore, KnownOutage wait) {
        Report report = Seed.run(seed, hasStore ? SWARM.withStore() : SWARM);

        assertNoViolation(List.of(report), hasStore ? " --witness store" : "");
        if (!report.availability().excused().contains(wait)) {
            // Any change of the core may give a seed another run. SimAvailabilityTest has a scenario for each wait.
            System.out.printf("Stale seed: %d no longer shows %s, so remove it from SeedsTest%n", seed, wait);
        }
    }

    /** Seeds in which a downtime was reported too short or with the wrong cause (I28), or a move got no alert (I23). */
    @ParameterizedTest
    @ValueSource(
            longs = {
                1041395851518L,
                1041395851544L,
                1041395851730L,
                1041395851737L,
                1041395851763L,
                1041395851827L,
                1041395852050L,
                1041395852074L
            })
    @Tag("slow")
    void aStoredSeedReportsItsFailoversTruly(long seed) {
        assertNoViolation(run(SWARM, LongStream.of(seed)), "");
    }

    @ParameterizedTest
    @ValueSource(longs = {60869040271L, 60869040314L})
    @Tag("slow")
    void aStoredSeedOfAPairReportsItsFailoversTruly(long seed) {
        assertNoViolation(run(SWARM.withStore(), LongStream.of(seed)), " --witness store");
    }

    /** The gateway answers no pings, both servers have won, and the one that served last returns without its state. */
    @Test
    @Tag("slow")
    void aServerDoesNotWaitForAPeerThatHasStartedAfresh() {
        assertNoViolation(run(SWARM.withGateway(), LongStream.of(638358718219L)), " --witness gateway");
    }

    @Test
    @Tag("long")
    void freshSeedsViolateNoInvariant() {
        List<Report> reports = runFresh(SWARM, FRESH_SEEDS);

        assertNoViolation(reports, "");
        assertAllSizesAndFaults(reports);
        assertHalfIsJudged(reports);
    }

    @ParameterizedTest
    @ValueSource(strings = {"store", "gateway"})
    @Tag("long")
    void freshSeedsOfPairsViolateNoInvariant(String witness) {
        List<Report> reports = runFresh(witness.equals("store") ? SWARM.withStore() : SWARM.withGateway(), FRESH_PAIRS);

        assertNoViolation(reports, " --witness " + witness);
    }

    @Test
    @Tag("slow")
    void fixedSeedsWithLingerViolateNoInvariant() {
        assertNoViolation(run(LINGERING, LongStream.of(8, 149)), LINGERING_OPTIONS);
    }

    @Test
    @Tag("long")
    void freshSeedsWithLingerViolateNoInvariant() {
        assertNoViolation(runFresh(LINGERING, FRESH_PAIRS / 2), LINGERING_OPTIONS);
    }

    @Test
    @Tag("slow")
    void fixedSeedsWithOwnGuardsViolateNoInvariant() {
        assertNoViolation(run(GUARDED, LongStream.of(1, 2)), GUARDED_OPTIONS);
    }

    @Test
    @Tag("long")
    void freshSeedsWithOwnGuardsViolateNoInvariant() {
        assertNoViolation(runFresh(GUARDED, FRESH_PAIRS / 2), GUARDED_OPTIONS);
    }

    @Test
    @Tag("slow")
    void fixedSeedsWithFailingScriptHelpersViolateNoInvariant() {
        List<Report> reports = run(HELPERS, LongStream.of(1, 2));

        assertNoViolation(reports, HELPERS_OPTIONS);
        assertThat(reports).anyMatch(it -> it.counts().containsKey(Fault.SCRIPT_HELPER));
    }

    @Test
    @Tag("long")
    void freshSeedsWithFailingScriptHelpersViolateNoInvariant() {
        assertNoViolation(runFresh(HELPERS, FRESH_PAIRS / 4), HELPERS_OPTIONS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " --witness store", " --witness gateway"})
    @Tag("extras")
    void theForecastsOfFixedSeedsComeTrue(String witness) {
        assertNoViolation(run(forecasts(witness), LongStream.of(1, 2)), " --forecasts" + witness);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " --witness store", " --witness gateway"})
    @Tag("long")
    void theForecastsOfFreshSeedsComeTrue(String witness) {
        assertNoViolation(runFresh(forecasts(witness), FRESH_PAIRS / 5), " --forecasts" + witness);
    }

    /** If this fails because the mistake is gone, delete its constant. SimForecastTest has further cases. */
    @ParameterizedTest
    @CsvSource({
        "108380003, store, LATE_CLAIM_IN_PAUSE",
        "108190008, gateway, LATE_CLAIM_IN_PAUSE",
        "7035, store, NON_VOTERS_NEVER_TALK"
    })
    @Tag("slow")
    void aStoredSeedShowsItsKnownMisforecast(long seed, String witness, KnownMisforecast mistake) {
        ForecastTrial trial = new ForecastTrial(seed, forecasts(witness), new Trace());

        assertNoViolation(List.of(trial.run()), " --forecasts --witness " + witness);
        assertThat(trial.excused()).contains(mistake);
    }

    /** Seeds with forecasts that once were wrong, and one with a failback of a single group, which I13 must allow. */
    @ParameterizedTest
    @CsvSource({
        "500, ''",
        "108380000, ' --witness store'",
        "7004, ' --witness store'",
        "7013, ' --witness store'",
        "7067, ' --witness gateway'",
        "397009708867, ' --witness store'"
    })
    @Tag("slow")
    void theForecastsOfAStoredSeedComeTrue(long seed, String witness) {
        assertNoViolation(run(forecasts(witness), LongStream.of(seed)), " --forecasts" + witness);
    }

    private static Swarm forecasts(String witness) {
        Swarm swarm = Swarm.ALL.withForecasts();
        return witness.isEmpty() ? swarm : witness.endsWith("store") ? swarm.withStore() : swarm.withGateway();
    }

    private static List<Report> runFresh(Swarm swarm, int count) {
        long first = new SplittableRandom().nextLong(1L << 40);
        Stopwatch stopwatch = Stopwatch.createStarted();
        List<Report> reports = run(swarm, LongStream.range(first, first + count).parallel());
        System.out.println(Totals.words(reports, stopwatch.elapsed().toMillis()));
        return reports;
    }

    /** An excuse that is too wide would blind the checker of I21. */
    private static void assertHalfIsJudged(List<Report> reports) {
        assertThat(reports.stream()
                        .map(Report::availability)
                        .reduce(Availability.Summary.EMPTY, Availability.Summary::plus)
                        .judgedShare())
                .isGreaterThan(0.5);
    }

    private static List<Report> run(Swarm swarm, LongStream seeds) {
        return seeds.mapToObj(seed -> Seed.run(seed, swarm))
                .peek(SeedsTest::print)
                .toList();
    }

    private static void assertNoViolation(List<Report> reports, String options) {
        assertThat(reports.stream().filter(report -> report.violation().isPresent()))
                .extracting(
                        report -> "bin/sim --seed " + report.seed() + options,
                        report -> report.violation().orElseThrow().getMessage())
                .isEmpty();
    }

    private static void assertAllSizesAndFaults(List<Report> reports) {
        assertThat(reports)
                .extracting(report -> report.servers() - report.nonVoters())
                .as("voters")
                .contains(3, 4, 5, 7);
        assertThat(reports).extracting(Report::nonVoters).contains(0, 1, 2);
        // Only pairs have a witness and dead ports: see SimWitnessTest and SimDeadPortTest. Lingering, guards and
        // helpers have
        // families of their own.
        assertThat(EnumSet.complementOf(EnumSet.of(
                        Fault.WITNESS,
                        Fault.DEAD_PORT,
                        Fault.LINGER,
                        Fault.GUARD,
                        Fault.PROMOTION,
                        Fault.SCRIPT_HELPER)))
                .allSatisfy(fault -> assertThat(reports)
                        .as("%s happens", fault)
                        .anyMatch(it -> it.counts().containsKey(fault)));
    }

    private static void print(Report report) {
        System.out.printf(
                "seed %d: %d servers, %d s, %d steps, %d views, trace %016x, %s%s%n",
                report.seed(),
                report.servers(),
                report.elapsed().toSeconds(),
                report.steps(),
                report.views(),
                report.hash(),
                report.availability().words(),
                report.violation().map(it -> " VIOLATED " + it.getMessage()).orElse(""));
    }
}
