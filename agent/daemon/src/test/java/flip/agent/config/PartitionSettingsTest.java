package flip.agent.config;

import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.config.guarantees.Guarantees;
import flip.agent.config.json.Problem;
import flip.agent.config.json.Problems;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.SystemSpec.NoQuorumPolicy;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a system does by default when its owner is cut off. */
class PartitionSettingsTest {
    private static final String OWN = "'alive': 'start', 'down': 'stop', 'data': ['billing']";

    private static String file(String clusterKeys, String systemKeys) {
        return """
                {'key': 'a key of sixteen or more', %s
                 'servers': {'a': {'ip': '127.0.0.1', 'port': 1, 'systems': ['s']},
                             'b': {'ip': '127.0.0.1', 'port': 2, 'systems': ['s']},
                             'c': {'ip': '127.0.0.1', 'port': 3}},
                 'cluster': {'config': {'interface': 'eth0'}, 'system': {'s': {%s}}}}
                """.formatted(clusterKeys, systemKeys.replace("OWN", OWN)).replace('\'', '"');
    }

    private static ClusterSpec read(String clusterKeys, String systemKeys) {
        return AgreedSpecReader.forAnyServer().read(file(clusterKeys, systemKeys));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
        OWN                                                                             | STOP
        OWN, 'type': 'singleton'                                                        | STOP
        OWN, 'type': 'replicate'                                                        | FREEZE
        OWN, 'no_quorum_policy': 'freeze'                                               | FREEZE
        'alive': 'ip_up', 'down': 'ip_down', 'data': ['10.0.0.1/24', '2001:db8::1']     | FREEZE
        'alive': 'ip_up.sh', 'down': 'ip_down.sh', 'data': ['10.0.0.1']                 | FREEZE
        'alive': 'ip_up', 'down': 'ip_down', 'data': ['10.0.0.1'], 'conflict': 'defend' | STOP
        'alive': 'ip_up', 'down': 'ip_down', 'data': ['10.0.0.1', 'billing']            | STOP
        'alive': 'ip_up', 'down': 'ip_down', 'data': ['10.0.0.1'], 'run': 'worker'      | STOP
        'alive': 'ip_up', 'down': 'stop', 'data': ['10.0.0.1']                          | STOP
        'alive': 'start', 'down': 'ip_down', 'data': ['10.0.0.1']                       | STOP
        'driver': 'ip_driver', 'data': ['10.0.0.1'], 'type': 'replicate'                | STOP
        """)
    void anOwnerThatIsCutOffStopsUnlessNothingIsAtStake(String keys, NoQuorumPolicy policy) {
        assertThat(Objects.requireNonNull(read("", keys).systems().get("s")).policy())
                .isEqualTo(policy);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
        ~~                | OWN                                                                                 | 10000
        ~~                | OWN, 'timeout': '3 s'                                                               | 3000
        ~~                | OWN, 'timeout': '3 s', 'script_timeout': '2 min'                                    | 120000
        ~~                | OWN, 'guard': '2 s'                                                                 | 2000
        ~~                | OWN, 'guard': 100                                                                   | 375
        ~~                | OWN, 'no_quorum_policy': 'freeze'                                                   | 375
        'profile': 'wan', | OWN                                                                                 | 10000
        'guard': 500,     | OWN                                                                                 | 10000
        'guard': '30 s',  | OWN                                                                                 | 30000
        'guard': 500,     | OWN, 'guard': '2 s'                                                                 | 2000
        'guard': 500,     | OWN, 'guard': '1 min'                                                               | 60000
        ~~                | 'driver': 'ip_driver', 'alive': 'promote', 'down': 'demote', 'data': ['10.0.0.1']   | 10000
        ~~                | 'driver': 'ip_driver', 'alive': 'route', 'down': '/bin/true', 'data': ['10.0.0.1']  | 375
        ~~                | 'driver': 'ip_driver', 'data': ['10.0.0.1']                                         | 375
        ~~                | 'alive': 'ip_up', 'down': 'ip_down', 'data': ['10.0.0.1'], 'no_quorum_policy': 'stop' | 375
        ~~                | 'run': 'worker'                                                                     | 375
        """)
    void aDownScriptOfTheUserGetsItsTimeLimitUnlessItsSystemHasAGuard(String clusterKeys, String keys, long millis) {
        ClusterSpec cluster = read(clusterKeys, keys);

        SystemSpec system = Objects.requireNonNull(cluster.systems().get("s"));

        assertThat(system.guardTime(cluster.configuration().timing())).hasMillis(millis);
    }

    @ParameterizedTest
    @ValueSource(strings = {"'no_quorum_policy': 'freeze'", "'type': 'replicate'"})
    void aGuardWithoutEffectGetsAWarning(String keys) {
        Problems problems = Problems.ignoringUnknownKeys("flip.json", file("", "OWN, 'guard': '2 s', " + keys));

        AgreedSpecReader.forAnyServer().check(problems);

        assertThat(problems.all())
                .extracting(Problem::toString)
                .singleElement()
                .asString()
                .contains("has no effect");
    }

    @Test
    void validateNamesNoWaitIfNothingCanFailOver() {
        assertThat(Guarantees.of(read("'quorum': 3,", "OWN")).sentences())
                .anyMatch(it -> it.contains("There is no failover"))
                .noneMatch(it -> it.contains("they wait"));
    }

    @Test
    void validateNamesTheDefaultWaitAndTheSetting() {
        assertThat(Guarantees.of(read("", "OWN")).sentences())
                .anySatisfy(it -> assertThat(it)
                        .contains("For s they wait 11 s", "\"guard\" of 10 s", "such as \"guard\": \"2 s\""));
        assertThat(Guarantees.of(read("", "OWN, 'guard': '2 s'")).sentences())
                .anySatisfy(it -> assertThat(it).contains("For s they wait 3 s").doesNotContain("default"));
    }

    @Test
    void validatePointsOutADefaultAboveTenSeconds() {
        assertThat(Guarantees.of(read("", "OWN, 'script_timeout': '2 min'")).sentences())
                .anySatisfy(it -> assertThat(it).contains("For s they wait", "unusually long", "time limit"));
        assertThat(Guarantees.of(read("", "OWN")).sentences()).noneMatch(it -> it.contains("unusually long"));
        assertThat(Guarantees.of(read("", "OWN, 'guard': '2 min'")).sentences())
                .noneMatch(it -> it.contains("unusually long"));
    }
}
