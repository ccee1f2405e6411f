package flip.agent.config;

import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.config.guarantees.Guarantees;
import flip.agent.script.ProgramAllowlist;
import flip.systems.catalog.Step;
import flip.systems.catalog.SystemSpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Systems with scripts or a job beside the driver. */
class StepsConfigTest {
    private static final String SCRIPTS = "'alive': '/opt/up', 'down': '/opt/down'";

    private static String file(String keys) {
        return """
    {'key': 'a key of sixteen or more', 'servers': {
      'a': {'ip': '10.0.0.1', 'port': 1, 'systems': ['ip']},
      'b': {'ip': '10.0.0.2', 'port': 1, 'systems': ['ip']},
      'c': {'ip': '10.0.0.3', 'port': 1}},
     'cluster': {'system': {'ip': {
      'data': ['10.0.0.50'], 'config': {'interface': 'eth0', 'database': 'shop'},
      'driver': 'ip_driver', 'kernel_lease': true, 'no_quorum_policy': 'stop', %s}}}}
    """.formatted(keys).replace('\'', '"');
    }

    private static SystemSpec read(String keys) {
        return Fixtures.clusterSpec(file(keys)).systems().values().asList().get(0);
    }

    @Test
    void scriptsHaveTheirOwnLimits() {
        SystemSpec spec = read(SCRIPTS + ", 'script_timeout': '1 h'");

        assertThat(spec.timeout(Step.SCRIPTS)).hasHours(1);
        assertThat(spec.timeout(Step.DRIVER)).hasSeconds(10);
        assertThat(spec.handoverTimeout()).hasSeconds(3630);
        assertThat(spec.parallel()).isEqualTo(8);
    }

    @Test
    void aScriptTimeoutWithoutScriptsIsReported() {
        assertThat(Fixtures.problems(file("'run': 'job', 'script_timeout': '1 h'")))
                .contains("script_timeout is only for");
    }

    @ParameterizedTest
    @ValueSource(strings = {SCRIPTS, "'run': 'job'"})
    void aFenceRunsDespiteTheKernelLease(String step) {
        assertThat(read(step + ", 'fence': 'off', 'fence_timeout': 1000")
                        .supervision()
                        .fence()
                        .isPresent())
                .isTrue();
    }

    @Test
    void theScriptsOfALaterStepAreOffered() {
        assertThat(ProgramAllowlist.pathsIn(Fixtures.clusterSpec(file(SCRIPTS))))
                .containsExactly("/opt/down", "/opt/up");
    }

    @Test
    void theGuaranteesNameEachStep() {
        Guarantees guarantees = Guarantees.of(Fixtures.clusterSpec(file(SCRIPTS + ", 'run': 'job'")));

        assertThat(String.join("\n", guarantees.sentences()))
                .containsSubsequence(
                        "\"down\" fails or takes longer than 10 s",
                        "the kernel lease blocks the address",
                        "a second one still starts \"down\"",
                        "The job is killed",
                        "the driver cannot tell the others",
                        "at most 11 s");
    }
}
