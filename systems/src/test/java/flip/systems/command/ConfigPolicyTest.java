package flip.systems.command;

import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.protocol.ClusterConfig;
import flip.systems.Given;
import flip.systems.catalog.ClusterSpec;
import flip.systems.command.ConfigPolicy.Trigger;
import flip.systems.command.ConfigPolicy.Verdict;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What becomes of a configuration while version 5 is in force. */
class ConfigPolicyTest {
    @ParameterizedTest
    @CsvSource({
        "START,  5, false, NOT_NEWER",
        "START,  6, false, PROPOSE",
        "START,  6, true,  NEEDS_FORCE",
        "RELOAD, 5, false, NOT_NEWER",
        "RELOAD, 6, true,  PROPOSE",
        "APPLY,  0, false, PROPOSE",
        "APPLY,  6, true,  NEEDS_FORCE",
        "FORCE,  0, true,  PROPOSE"
    })
    void theTriggerTheVersionAndTheEffectDecide(Trigger trigger, long version, boolean removes, Verdict verdict) {
        List<Risk> risks = removes ? List.of(new Risk(Risk.Kind.DATUM_REMOVED, "10.0.0.50")) : List.of();

        assertThat(ConfigPolicy.decide(trigger, file(5), file(version), risks)).isEqualTo(verdict);
    }

    @ParameterizedTest
    @CsvSource({"0, 6", "5, 6", "9, 9"})
    void eachChangeRaisesTheVersion(long written, long inForce) {
        assertThat(ConfigPolicy.nextVersion(file(5), file(written))).isEqualTo(inForce);
    }

    private static ClusterSpec file(long version) {
        ClusterSpec base = Given.documented();
        ClusterConfig config = base.configuration();
        return new ClusterSpec(
                new ClusterConfig(version, version, config.quorum(), config.roster(), config.timing(), "any"),
                base.systems());
    }
}
