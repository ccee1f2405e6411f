package flip.systems.command;

import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.protocol.ClusterConfig;
import flip.systems.Given;
import flip.systems.catalog.ClusterSpec;
import flip.systems.command.ConfigPolicy.Trigger;
import flip.systems.command.ConfigPolicy.Verdict;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What becomes of a configuration while version 5 is in force. */
class ConfigPolicyTest {
    @ParameterizedTest
    @CsvSource({
        "START,  5,                     , NOT_NEWER",
        "START,  6,                     , PROPOSE",
        "START,  6, DATUM_REMOVED,        NEEDS_FORCE",
        "START,  6, KERNEL_LEASE_REMOVED, NEEDS_FORCE",
        "START,  6, HEALTH_CHECK_REMOVED, PROPOSE",
        "RELOAD, 5,                     , NOT_NEWER",
        "RELOAD, 6, DATUM_REMOVED,        PROPOSE",
        "RELOAD, 6, SERVER_REMOVED,       PROPOSE",
        "RELOAD, 6, HEALTH_CHECK_REMOVED, PROPOSE",
        "RELOAD, 6, KERNEL_LEASE_REMOVED, NEEDS_FORCE",
        "RELOAD, 6, GATEWAY_WITNESS,      NEEDS_FORCE",
        "APPLY,  0,                     , PROPOSE",
        "APPLY,  6, DATUM_REMOVED,        NEEDS_FORCE",
        "APPLY,  6, HEALTH_CHECK_REMOVED, NEEDS_FORCE",
        "FORCE,  0, KERNEL_LEASE_REMOVED, PROPOSE"
    })
    void theTriggerTheVersionAndTheEffectDecide(
            Trigger trigger, long version, Risk.@Nullable Kind risk, Verdict verdict) {
        List<Risk> risks = risk == null ? List.of() : List.of(new Risk(risk, "any"));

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
