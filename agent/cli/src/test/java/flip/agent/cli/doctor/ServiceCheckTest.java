package flip.agent.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The unit of an agent is found by its control group. */
class ServiceCheckTest {
    @ParameterizedTest
    @ValueSource(strings = {"flip.service", "flip-web.service", "flip@a\\x2db.service"})
    void theUnitIsFoundAboveItsOwnGroups(String unit) {
        assertThat(ServiceCheck.unitIn("0::/system.slice/" + unit + "/jobs\n")).hasValue(unit);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-Hhost", "--host=x", "$(reboot)", "a;b", "a b", "*"})
    void anOptionOrShellSyntaxIsNoUnit(String name) {
        assertThat(ServiceCheck.unitIn("0::/users/" + name + ".service\n")).isEmpty();
    }
}
