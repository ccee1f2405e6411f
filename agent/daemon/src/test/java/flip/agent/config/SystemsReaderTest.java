package flip.agent.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.Fitness;
import flip.systems.catalog.HealthCheck;
import flip.systems.catalog.HttpOptions;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.SystemSpec.NoQuorumPolicy;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The defaults of a system of addresses, and the mistakes that would end its protection. */
class SystemsReaderTest {
    private static final String DRIVER = "'driver': 'ip_driver'";
    private static final String FILE = """
            {'key': 'a key of sixteen or more',
             'servers': {'a': {'ip': '127.0.0.1', 'port': 1, 'systems': ['ip'], 'config': {'ip': {$server}}}},
             'cluster': {'config': {$cluster}, 'system': {'ip': {%s,
               'config': {'interface': 'eth0'},
               'data': ['10.0.0.1/24', {'id': '2001:db8::2', 'config': {$datum}}]}}}}
            """;

    /** The file with these keys in its system, and with a config in one place. */
    private static String file(String keys, String place, String config) {
        return FILE.formatted(keys)
                .replace(place, config)
                .replaceAll("\\$\\w+", "")
                .replace('\'', '"');
    }

    private static String file(String keys) {
        return file(keys, "$datum", "");
    }

    private static SystemSpec system(String file) {
        return Fixtures.clusterSpec(file).systems().values().asList().get(0);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
        'driver': 'ip_driver'                               | STOP   | true
        'driver': 'ip_driver.sh'                            | STOP   | true
        'driver': 'ip_driver', 'no_quorum_policy': 'freeze' | FREEZE | true
        'driver': 'ip_driver', 'kernel_lease': false        | STOP   | false
        'driver': 'own'                                     | STOP   | false
        'alive': 'ip_up', 'down': 'ip_down'                 | FREEZE | false
        """)
    void ipDriverHasSafeDefaultsAndWrittenValuesWin(String keys, NoQuorumPolicy policy, boolean leased) {
        SystemSpec system = system(file(keys));

        assertThat(system.policy()).isEqualTo(policy);
        assertThat(system.kernelLeases()).containsExactly(leased);
    }

    @ParameterizedTest
    @ValueSource(strings = {"'interface': 'lo'", "'interface': 'lo0'", "'kernel_lease': false"})
    void theDefaultKernelLeaseIsDecidedForEachDatumAndServer(String config) {
        assertThat(system(file(DRIVER, "$datum", config)).kernelLeases()).containsExactly(true, false);
        assertThat(system(file(DRIVER, "$server", config)).kernelLeases()).containsExactly(false);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ", 'kernel_lease': true, 'no_quorum_policy': 'stop'"})
    void noOtherKeySwitchesOffAFence(String written) {
        SystemSpec system = system(file(DRIVER + ", 'fence': 'off', 'fence_timeout': '1 min'" + written));

        assertThat(system.supervision().fence().isPresent()).isTrue();
    }

    @Test
    void aScriptCalledIpUpGetsUnknownKeysAndOtherDataWithAWarning() {
        String own = Fixtures.documented()
                .replace("\"interface\"", "\"netmask\": \"255.255.255.0\", \"interface\"")
                .replace("\"192.168.0.2\"", "\"backup\"");

        assertThat(Fixtures.problems(own))
                .contains("\"netmask\" is passed on", "\"backup\" is passed on")
                .doesNotContain("error");
        assertThat(Fixtures.problems(own.replace("backup", "192.168.0.256")))
                .contains("error: ", "is not an IPv4 or IPv6 address");
        assertThat(Fixtures.problems(own.replace("backup", "127.0.0.1"))).contains("error: ", "is the ip of server");
    }

    @Test
    void aMisspeltKeyIsAnError() {
        assertThat(Fixtures.problems(file(DRIVER + ", 'no_quorum_polcy': 'stop'")))
                .contains("error: ", "Did you mean \"no_quorum_policy\"?");
    }

    @ParameterizedTest
    @ValueSource(strings = {"$cluster", "$server", "$datum"})
    void anUnknownKeyInAConfigIsAnErrorIfOnlyFlipReadsIt(String place) {
        assertThat(Fixtures.problems(file(DRIVER, place, "'prefx': 24")))
                .contains("error: ", "Did you mean \"prefix\"?");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'driver': 'own'",
                "'alive': 'ip_up', 'down': 'own'",
                DRIVER + ", 'fence': 'own', 'fence_timeout': 1000",
                DRIVER + ", 'health': [{'command': 'own'}]"
            })
    void programsOfTheUserMayHaveTheirOwnKeys(String keys) {
        assertThat(Fixtures.problems(file(keys, "$cluster", "'outlet_number': 3")))
                .isEmpty();
        assertThat(Fixtures.problems(file(keys, "$datum", "'outlet_number': 3")))
                .isEmpty();
    }

    @Test
    void aLikelyMistakeInAConfigThatBothReadIsAWarning() {
        assertThat(Fixtures.problems(file(DRIVER + ", 'change': 'own'", "$datum", "'prefx': 24")))
                .contains("warning: ", "Did you mean \"prefix\"?");
    }

    @ParameterizedTest
    @ValueSource(strings = {"'http': 'http://10.0.0.1/ok'", "'tcp': '[2001:DB8:0::2]:80'", "'ping': '10.0.0.1'"})
    void aHealthCheckOfTheMovingAddressIsRefused(String check) {
        for (String tool : List.of(DRIVER, "'alive': 'own', 'down': 'own'")) {
            assertThat(Fixtures.problems(file(tool + ", 'health': [{" + check + "}]")))
                    .contains("error: ", "moves with system ip");
        }
    }

    @Test
    void aCommandThatNamesTheMovingAddressGetsAWarning() {
        assertThat(Fixtures.problems(file(DRIVER + ", 'health': [{'command': 'curl http://10.0.0.1:80/'}]")))
                .contains("warning: ", "moves with system ip");
    }

    @Test
    void aHealthCheckMayAimAtAnotherAddress() {
        assertThat(Fixtures.problems(file(DRIVER + ", 'health': [{'http': 'http://10.0.0.11/10.0.0.1'}]")))
                .isEmpty();
    }

    @Test
    void aCheckMayHaveARoleOrAPenaltyAndOptionsForHttp() {
        String role = "{'http': 'https://db/', 'role': true, 'status': 200, 'ca_file': '/ca'}";
        String light = "{'http': 'https://db/', 'penalty': 7, 'status': [204, 429], 'insecure': true}";

        List<HealthCheck> checks = system(file(DRIVER + ", 'health': [" + role + ", " + light + "]"))
                .supervision()
                .health();

        assertThat(checks).extracting(HealthCheck::role).containsExactly(true, false);
        assertThat(checks).extracting(HealthCheck::penalty).containsExactly(0, 7);
        assertThat(checks.get(1).failure()).isEqualTo(Fitness.AVOIDED);
        assertThat(checks)
                .extracting(HealthCheck::http)
                .containsExactly(
                        new HttpOptions(ImmutableList.of(200), "/ca", false),
                        new HttpOptions(ImmutableList.of(204, 429), "", true));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
                    'file': '/x', 'penalty': 0                              | from 1 to 1000
                    'file': '/x', 'penalty': 1, 'then': 'release'           | cannot make it unhealthy
                    'file': '/x', 'authoritative': true                     | only a role check
                    'file': '/x', 'role': true, 'penalty': 1                | is a replica
                    'file': '/x', 'role': true, 'then': 'avoid'             | is a replica
                    'file': '/x', 'status': 200                             | only to an "http" check
                    'http': 'http://x/', 'status': [200, 99]                | to 599, not 99
                    'http': 'http://x/', 'status': []                       | from 100 to 599
                    'http': 'http://x/', 'insecure': true                   | only to an https URL
                    'http': 'https://x/', 'ca_file': 'ca.pem'               | an absolute path
                    'http': 'https://x/', 'ca_file': '/c', 'insecure': true | would have no effect
                    """)
    void keysThatDoNotFitACheckAreRefused(String check, String error) {
        assertThat(Fixtures.problems(file(DRIVER + ", 'health': [{" + check + "}]")))
                .contains("error: ", error);
    }

    @Test
    void aFollowerHasNoRoleCheck() {
        String keys = ", 'follow': '/db', 'health': [{'file': '/x', 'role': true}]";

        assertThat(Fixtures.problems(file(DRIVER + keys))).contains("both an election and a role");
    }
}
