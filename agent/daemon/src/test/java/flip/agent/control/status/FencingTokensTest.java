package flip.agent.control.status;

import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.api.ApiJson;
import flip.agent.api.ElectionReport;
import flip.agent.config.AgreedSpecReader;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FencingTokensTest {
    private static final String FILE = """
            {'servers': {'a': {'ip': '127.0.0.1', 'port': 1, 'systems': ['ip']}},
             'cluster': {'system': {'ip': {'data': ['10.0.0.50'], 'config': {'interface': 'eth0'}, %s}}}}
            """;

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'driver': 'ip_driver'                   | false
            'alive': 'ip_up', 'down': 'ip_down'     | false
            'alive': 'promote', 'down': 'demote'    | true
            'driver': 'ip_driver', 'run': 'job'     | true
            'driver': 'ip_driver', 'notify': 'tell' | true
            'driver': 'ip_driver', 'follow': '/db'  | true
            """)
    void onlyProgramsOfTheUserMayUseTokens(String keys, boolean expected) {
        assertThat(FencingTokens.mayBeUsed(read(keys), ElectionReport.NONE)).isEqualTo(expected);
    }

    @Test
    void aCandidateUsesTokens() {
        ElectionReport elections = ApiJson.read("{path_count: 1}", ElectionReport.class);

        assertThat(FencingTokens.mayBeUsed(read("'driver': 'ip_driver'"), elections))
                .isTrue();
    }

    private static ClusterSpec read(String keys) {
        return new AgreedSpecReader(new ServerId("a")).read(FILE.formatted(keys).replace('\'', '"'));
    }
}
