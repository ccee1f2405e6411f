package flip.agent.config;

import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.config.edit.ConfigDifferences;
import org.junit.jupiter.api.Test;

/** The keys in which two configurations differ, in words. */
class ConfigDifferencesTest {
    private static String documented(String... replacements) {
        String text =
                Fixtures.clusterSpec(Fixtures.documented()).configuration().text();
        for (int at = 0; at < replacements.length; at += 2) {
            assertThat(text).contains(replacements[at]);
            text = text.replace(replacements[at], replacements[at + 1]);
        }
        return text;
    }

    @Test
    void equalTextsHaveNoDifference() {
        assertThat(ConfigDifferences.between(documented(), documented())).isEmpty();
    }

    @Test
    void aKeyThatDiffersIsNamedWithItsPath() {
        assertThat(ConfigDifferences.between(documented(), documented("lo0", "eth0")))
                .isEqualTo("cluster.system.ip.config.interface");
        assertThat(ConfigDifferences.between(documented(), documented("2202", "2203")))
                .isEqualTo("servers.flip2.port");
    }

    @Test
    void dataDifferOneByOne() {
        assertThat(ConfigDifferences.between(documented("192.168.0.2", "192.168.0.3"), documented()))
                .isEqualTo("cluster.system.ip.data[192.168.0.2], cluster.system.ip.data[192.168.0.3]");
    }

    @Test
    void aKeyThatOnlyOneTextHasDiffers() {
        assertThat(ConfigDifferences.between(documented("\"priority\":1,", ""), documented()))
                .isEqualTo("servers.flip1.priority");
        assertThat(ConfigDifferences.between("{\"a\":{}}", "{\"a\":1,\"b\":null}"))
                .isEqualTo("a, b");
    }

    @Test
    void onlyAFewOfManyKeysAreNamed() {
        assertThat(ConfigDifferences.between("{\"a\":1,\"b\":1,\"c\":1,\"d\":1,\"e\":1,\"f\":1,\"g\":1}", "{\"g\":1}"))
                .isEqualTo("a, b, c, d, e and 1 more");
    }

    @Test
    void aKeyWithADotHidesNoOtherKey() {
        assertThat(ConfigDifferences.between("{\"a\":{\"b\":1}}", "{\"a\":{\"b\":2},\"a.b\":1}"))
                .isEqualTo("\"a.b\", a.b");
    }
}
