package flip.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.LocalDate;
import java.util.EnumMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ScenarioSectionTest {
    private static final LocalDate DAY = LocalDate.of(2026, 11, 21);

    @Test
    void aValueWithinItsLimitIsNoViolation() {
        ScenarioSection section = new ScenarioSection(scenario(AllowedOverlap.NOTHING));

        section.add(Setup.STOP_DRIVER, measured(0, 0));

        assertThat(section.violations()).isEmpty();
        assertThat(section.markdown(DAY, 2, 1))
                .contains("It is done.\n\n", "2 servers and an arbiter, 2 addresses; 250/1000/375.")
                .contains("| flip stop, driver | 1 |")
                .endsWith("No violation.\n");
    }

    @Test
    void cellsBesideItAreTold() {
        ScenarioSection section = new ScenarioSection(scenario(AllowedOverlap.NOTHING));

        section.add(Setup.STOP_DRIVER, measured(0, 0));

        assertThat(section.markdown(DAY, 2, 1)).contains("2 cores.");
        assertThat(section.markdown(DAY, 2, 3)).contains("2 cores, 3 cells at a time.");
    }

    @Test
    void anyTimeOnTwoServersIsAViolationWhereNoneIsAllowed() {
        ScenarioSection section = new ScenarioSection(scenario(AllowedOverlap.NOTHING));

        section.add(Setup.STOP_DRIVER, measured(0, 0));
        section.add(Setup.STOP_DRIVER, measured(0.5, 0));

        assertThat(section.violations())
                .containsExactly("flip stop, driver: \"on two, plumbed\" is 0.5, more than 0 ms");
        assertThat(section.markdown(DAY, 2, 1)).contains("Violations:\n\n- flip stop, driver: \"on two, plumbed\"");
    }

    @Test
    void anAllowedTimeOnTwoServersIsExplained() {
        ScenarioSection section = new ScenarioSection(scenario(AllowedOverlap.FENCED));

        section.add(Setup.STOP_DRIVER, measured(100, 0));

        assertThat(section.violations()).isEmpty();
        assertThat(section.markdown(DAY, 2, 1)).contains(AllowedOverlap.FENCED.why());
    }

    @Test
    void underAFenceASecondServerThatAnswersIsAViolation() {
        ScenarioSection section = new ScenarioSection(scenario(AllowedOverlap.FENCED));

        section.add(Setup.STOP_DRIVER, measured(100, 5));

        assertThat(section.violations())
                .containsExactly("flip stop, driver: \"on two, answering\" is 5, more than 0 ms");
    }

    @Test
    void nothingIsAskedOfKeepalived() {
        ScenarioSection section = new ScenarioSection(scenario(AllowedOverlap.NOTHING));

        section.add(Setup.KEEPALIVED, measured(100, 100));

        assertThat(section.violations()).isEmpty();
        assertThat(section.markdown(DAY, 2, 1)).contains("keepalived with `advert_int 1`");
    }

    @Test
    void aRunThatFailedIsAViolation() {
        ScenarioSection section = new ScenarioSection(scenario(AllowedOverlap.NOTHING));

        section.failed(Setup.STOP_DRIVER, 3, "not within 60 s: all servers are up");

        assertThat(section.isEmpty()).isTrue();
        assertThat(section.violations())
                .containsExactly("flip stop, driver, run 3: not within 60 s: all servers are up");
    }

    @Test
    void whereMovesAreComparedFlipMayMakeFewerThanATenthOfTheOthers() {
        FaultScenario scenario = FaultScenario.named("loss", "Packets get lost.")
                .besideKeepalived()
                .moreStableThanOthers()
                .fault(Injection.ofNoConsequence(testbed -> {}, testbed -> {}));

        assertThat(moving(scenario, 0, 0).violations()).isEmpty();
        assertThat(moving(scenario, 1, 11).violations()).isEmpty();
        assertThat(moving(scenario, 1, 10).violations())
                .containsExactly("flip stop, driver: not fewer than a tenth of keepalived's moves");
    }

    private static ScenarioSection moving(FaultScenario scenario, double flip, double keepalived) {
        ScenarioSection section = new ScenarioSection(scenario);
        section.add(Setup.STOP_DRIVER, new RunMetrics(moves(flip)));
        section.add(Setup.KEEPALIVED, new RunMetrics(moves(keepalived)));
        return section;
    }

    private static Map<Metric, Double> moves(double moves) {
        Map<Metric, Double> values = new EnumMap<>(measured(0, 0).values());
        values.put(Metric.MOVES, moves);
        return values;
    }

    private static FaultScenario scenario(AllowedOverlap allowed) {
        return FaultScenario.named("it", "It is done.")
                .allowing(setup -> allowed)
                .fault(Injection.ofNoConsequence(testbed -> {}, testbed -> {}));
    }

    private static RunMetrics measured(double plumbed, double answering) {
        return new RunMetrics(new EnumMap<>(Map.of(
                Metric.OUTAGE, 10.0, Metric.PLUMBED, plumbed, Metric.ANSWERING, answering, Metric.SETTLED, 20.0)));
    }
}
