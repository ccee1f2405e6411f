package flip.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Test;

class FaultScenariosTest {
    private final List<FaultScenario> scenarios = FaultScenarios.all(Scale.WHOLE);

    @Test
    void noTwoCellsHaveOneName() {
        assertThat(scenarios).extracting(FaultScenario::name).doesNotHaveDuplicates();
        assertThat(FaultScenarios.all(Scale.QUICK))
                .extracting(FaultScenario::name)
                .containsExactlyElementsOf(
                        scenarios.stream().map(FaultScenario::name).toList());
    }

    @Test
    void eachIsRunFiveTimesAndThoseWithLimitsOfTheirOwnTwenty() {
        assertThat(scenarios).allMatch(scenario -> scenario.runs() >= 5);
        assertThat(scenarios.stream().filter(scenario -> scenario.runs() == 20).map(FaultScenario::name))
                .contains("crash", "agent killed", "isolated", "isolated from the servers");
    }

    @Test
    void underStopWithTheDriverNothingIsAllowedButWhatIsFenced() {
        assertThat(scenarios)
                .filteredOn(scenario -> scenario.setups().contains(Setup.STOP_DRIVER))
                .extracting(scenario -> scenario.allowed().apply(Setup.STOP_DRIVER))
                .containsOnly(AllowedOverlap.NOTHING, AllowedOverlap.FENCED);
    }

    @Test
    void sensitiveAndHeavyCellsAreMeasuredAlone() {
        assertThat(scenarios)
                .filteredOn(FaultScenario::alone)
                .extracting(FaultScenario::name)
                .contains("crash", "agent killed", "filtered", "restart under load")
                .contains("20 % loss, shortest timings", "link cut both ways, 5 servers")
                .doesNotContain("20 % loss", "total partition", "link cut one way, 3 servers");
    }

    @Test
    void everyLinkOfAClusterHasItsTurn() {
        assertThat(variants("link cut one way, 3 servers")).isEqualTo(6);
        assertThat(variants("link cut both ways, 4 servers")).isEqualTo(6);
        assertThat(variants("link cut one way, 5 servers")).isEqualTo(20);
    }

    @Test
    void theEstimateGrowsWithRunsAndSetups() {
        FaultScenario scenario = scenarios.get(0);
        Duration one = scenario.estimate(EnumSet.of(Setup.STOP_DRIVER), 5);

        assertThat(scenario.estimate(EnumSet.of(Setup.STOP_DRIVER), 10)).isEqualTo(one.multipliedBy(2));
        assertThat(scenario.estimate(EnumSet.of(Setup.STOP_DRIVER, Setup.KEEPALIVED), 5))
                .isEqualTo(one.multipliedBy(2));
        assertThat(scenario.estimate(EnumSet.noneOf(Setup.class), 5)).isZero();
    }

    private int variants(String name) {
        return scenarios.stream()
                .filter(scenario -> scenario.name().equals(name))
                .findFirst()
                .orElseThrow()
                .variants();
    }
}
