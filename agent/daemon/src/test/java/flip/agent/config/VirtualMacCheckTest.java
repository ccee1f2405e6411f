package flip.agent.config;

import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.config.value.WatchedAddresses;
import flip.systems.catalog.SystemSpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class VirtualMacCheckTest {
    private static final String DRIVER = "'driver': 'ip_driver', ";
    private static final String ONE = "'data': ['10.0.0.50'], MAC";

    /** Returns the errors of a file with the systems a and b. MAC stands for a config with one. */
    private static String errors(String a, String configOfB, String configOfServer) {
        String file = """
                {'key': 'u5Qm0rT8vXc2LpZ7aKd9sWf3HjN6bYe1', 'servers': {
                   'one': {'ip': '10.0.0.1', 'port': 2200, 'systems': ['a', 'b']},
                   'two': {'ip': '10.0.0.2', 'port': 2200, 'systems': ['a', 'b'], 'config': {%s}},
                   'three': {'ip': '10.0.0.3', 'port': 2200, 'systems': []}},
                 'cluster': {'config': {'interface': 'eth0'}, 'system': {
                   'a': {%s},
                   'b': {'driver': 'ip_driver', 'data': ['10.0.0.60'], 'config': {%s}}}}}
                """.formatted(configOfServer, a, configOfB);
        return Fixtures.read(
                        file.replace("MAC", "'config': {'mac': '02:00:00:00:00:5a'}")
                                .replace('\'', '"'),
                        new LocalIdSource.Anyone())
                .errors();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ONE,
                "'data': [{'id': '10.0.0.50', MAC}, '10.0.0.51']",
                "'data': [{'group': ['10.0.0.50', 'fd00::50'], MAC}]",
                "'type': 'singleton', 'data': ['10.0.0.50', '10.0.0.51'], MAC"
            })
    void dataThatMoveTogetherMayShareAMac(String system) {
        assertThat(errors(DRIVER + system, "'mac': '02:00:00:00:00:60'", "'a': {'interface': 'eth1'}"))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            on two servers | 'data': ['10.0.0.50', '10.0.0.51', '10.0.0.52'], MAC
            on two servers | 'data': [{'group': ['10.0.0.50'], MAC}, {'id': '10.0.0.51', MAC}]
            every server   | 'type': 'replicated', 'data': ['10.0.0.50'], MAC
            two interfaces | 'data': [{'group': ['10.0.0.50', {'id': 'fd00::5', 'config': {'interface': 'e'}}]}], MAC
            on a loopback  | 'data': [{'id': '10.0.0.50', 'config': {'interface': 'lo'}}], MAC
            used with      | 'data': [{'id': '10.0.0.50', 'config': {'label': 'eth0:a'}}], MAC
            """)
    void aMacWithoutOnePlaceIsRefusedOnce(String error, String system) {
        assertThat(errors(DRIVER + system, "", "")).containsOnlyOnce(error);
    }

    @Test
    void twoSystemsCannotShareAMacHoweverItIsWritten() {
        assertThat(errors(DRIVER + ONE, "'mac': '02:00:00:00:00:5A'", ""))
                .contains("on two servers at once, with \"10.0.0.50\" of system a and \"10.0.0.60\" of system b");
    }

    @Test
    void twoMacsCannotShareALink() {
        assertThat(errors(DRIVER + ONE, "'mac': '02:00:10:00:01:5a'", "")).contains("the same macvlan interface");
    }

    @ParameterizedTest
    @ValueSource(strings = {"'a': {'mac': '02:00:00:00:00:51'}", "'b': {'mac': '02:00:00:00:00:5a'}"})
    void aServerCannotHaveAMacOfItsOwn(String config) {
        assertThat(errors(DRIVER + ONE, "", config)).contains("would not move to server");
    }

    @Test
    void theWatchDoesNotGetTheMacOfAUsersOwnScript() {
        String config = "{\"interface\":\"eth0\",\"mac\":\"random\"}";
        SystemSpec shipped = Fixtures.clusterSpec(Fixtures.documented())
                .systems()
                .values()
                .asList()
                .get(0);
        SystemSpec own = Fixtures.clusterSpec(Fixtures.documented().replace("ip_up", "own_up"))
                .systems()
                .values()
                .asList()
                .get(0);

        assertThat(WatchedAddresses.configForWatch(shipped, config)).isEqualTo(config);
        assertThat(WatchedAddresses.configForWatch(own, config)).isEqualTo("{\"interface\":\"eth0\"}");
    }

    @Test
    void scriptsCannotMoveAMac() {
        assertThat(errors("'alive': 'ip_up', 'down': 'ip_down', " + ONE, "", ""))
                .contains("cannot be moved by the scripts", "ip_driver");
    }

    @ParameterizedTest
    @ValueSource(strings = {"01:00:5e:00:00:12", "ff:ff:ff:ff:ff:ff", "00:00:00:00:00:00", "02:00:00:00:50"})
    void onlyAUnicastMacIsAccepted(String mac) {
        assertThat(errors(DRIVER + ONE, "'mac': '" + mac + "'", "")).contains("is not a valid value for mac");
    }
}
