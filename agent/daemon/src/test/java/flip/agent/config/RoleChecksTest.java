package flip.agent.config;

import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.config.json.Problem;
import flip.agent.config.json.Problems;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RoleChecksTest {
    private static final String FILE = """
            {'key': 'correct horse battery', 'servers': {'a': {'ip': '10.0.0.1', 'port': 2200, 'systems': ['db']}},
             'cluster': {'system': {'db': {'driver': 'ip_driver', 'config': {'interface': 'eth0'}, 'data': ['10.0.0.50'],
                                           'health': [{'command': 'is_primary', 'role': true} %s]}}}}
            """;

    @ParameterizedTest
    @ValueSource(strings = {"", ", {'tcp': '127.0.0.1:5432'}", ", {'ping': '10.0.0.254', 'penalty': 5}"})
    void aRoleCheckNeedsACheckThatFailsDuringACrashRecovery(String otherChecks) {
        assertThat(problems(otherChecks))
                .singleElement()
                .asString()
                .contains("unsafe", "old data", "pg_isready", "\"authoritative\": true");
    }

    @Test
    void anAuthoritativeRoleCheckMayStandAlone() {
        assertThat(problems(", {'command': 'is_leader', 'role': true, 'authoritative': true}"))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {", {'command': 'is_ready'}", ", {'http': 'http://127.0.0.1:8008/health'}"})
    void aRequestToTheServiceIsSuchACheck(String otherChecks) {
        assertThat(problems(otherChecks)).isEmpty();
    }

    private static List<String> problems(String otherChecks) {
        Problems problems =
                new Problems("flip.json", FILE.formatted(otherChecks).replace('\'', '"'), false);
        assertThat(ConfigurationFile.checkOffline(problems)).isPresent();
        return problems.all().stream().map(Problem::line).toList();
    }
}
