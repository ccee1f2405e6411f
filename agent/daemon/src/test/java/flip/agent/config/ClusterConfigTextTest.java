package flip.agent.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import flip.agent.config.read.ScriptConfigs;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.Document;
import flip.systems.catalog.RefusedChangeException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The canonical text of the cluster's part, however the file is written. */
class ClusterConfigTextTest {
    static List<Path> good() {
        return Fixtures.good();
    }

    @ParameterizedTest
    @MethodSource("good")
    void theTextGivesEachServerTheSameCatalogAsTheFile(Path file) {
        for (Server server : Fixtures.clusterSpec(Fixtures.text(file))
                .configuration()
                .roster()
                .servers()) {
            ClusterSpec clusterSpec = Fixtures.accepted(
                            Fixtures.text(file),
                            new LocalIdSource.Named(server.id().value()))
                    .clusterSpec();

            ClusterSpec again = new AgreedSpecReader(server.id())
                    .read(clusterSpec.configuration().text());

            assertThat(again).isEqualTo(clusterSpec);
        }
    }

    @Test
    void aServerMaySpellItsSystemsAsTheAncestorDocumentsIt() {
        String singular = Fixtures.documented().replaceFirst("\"systems\"", "\"system\"");

        assertThat(text(singular)).isEqualTo(text(Fixtures.documented()));
        assertThat(Fixtures.problems(singular.replaceFirst("\"port\"", "\"systems\": [], \"port\"")))
                .contains("Keep only one");
    }

    @Test
    void theDocumentedFileHasThisText() {
        assertThat(Document.filePart(text(Fixtures.documented())))
                .isEqualTo("{\"cluster\":{\"config\":{},\"system\":{\"ip\":{\"alive\":\"ip_up\","
                        + "\"config\":{\"interface\":\"lo0\"},"
                        + "\"data\":[\"192.168.0.2\",\"192.168.0.1\"],"
                        + "\"down\":\"ip_down\",\"type\":\"shard\"}}},"
                        + "\"gossip_interval\":1000,\"ping_per_interval\":3,"
                        + "\"ping_timeout\":1500,\"quorum\":2,\"servers\":{"
                        + "\"flip\":{\"ip\":\"127.0.0.1\",\"port\":2200,"
                        + "\"systems\":[\"ip\"]},"
                        + "\"flip1\":{\"ip\":\"127.0.0.1\",\"port\":2201,"
                        + "\"priority\":1,\"systems\":[\"ip\"]},"
                        + "\"flip2\":{\"ip\":\"127.0.0.1\",\"port\":2202}}}");
    }

    @Test
    void theDigestDoesNotChangeUnnoticed() {
        ClusterConfig first = Fixtures.clusterSpec(Fixtures.documented()).configuration();

        assertThat(first.file().digest()).isEqualTo(-3577944787459893294L);
        assertThat(first.digest()).isEqualTo(4043784029232022555L);
        assertThat(first.text()).endsWith("\n--\nrevision\t0\t\t\nhomes\tip\t0001\t0100\n");
    }

    @Test
    void blanksOrderAndSpellingDoNotChangeTheText() {
        String text = Fixtures.documented()
                .replaceAll("[\t\n]", " ")
                .replace("\"quorum\" : 2", "\"quorum\" : 2.0")
                .replace(": 1500", ": 1.5e3")
                .replace("lo0", "l\\u006f0")
                .replace("\"ip\" : \"127.0.0.1\",\"port\" : 2202", "\"port\": 2202 , \"ip\" : \"127.0.0.1\"");

        assertThat(digest(text)).isEqualTo(digest(Fixtures.documented()));
    }

    @Test
    void keysOfOneServerDoNotChangeTheText() {
        JsonObject file = JsonParser.parseString(Fixtures.documented()).getAsJsonObject();
        file.addProperty("id", "flip2");
        file.addProperty("key", "another key than the other one");
        file.addProperty("log_level", "error");
        file.addProperty("data_dir", "/somewhere");
        file.addProperty("scripts_dir", "/elsewhere");
        file.addProperty("bind", "0.0.0.0");
        file.addProperty("$schema", "flip-configuration.schema.json");

        assertThat(digest(file.toString())).isEqualTo(digest(Fixtures.documented()));
    }

    @Test
    void keysOfTheClusterChangeTheText() {
        String documented = Fixtures.documented();

        assertThat(List.of(
                        digest(documented),
                        digest(documented.replace(": 1500", ": 1501")),
                        digest(documented.replace("2202", "2203")),
                        digest(documented.replace("lo0", "lo1")),
                        digest(documented.replace("192.168.0.2", "192.168.0.3"))))
                .doesNotHaveDuplicates();
    }

    @Test
    void keysWithoutAnEffectAreNotInTheText() {
        String agreed = Fixtures.text(Fixtures.resource("config/bad/unknown-keys.json"));

        assertThat(new AgreedSpecReader(new ServerId("flip"))
                        .read(agreed)
                        .configuration()
                        .text())
                .doesNotContain("ping_timout")
                .doesNotContain("prio\"")
                .doesNotContain("prefers")
                .doesNotContain("colour");
    }

    @Test
    void theTextIsAscii() {
        String text = text(Fixtures.documented().replace("lo0", "löö\\u0007\\uD83D\\uDE00"));

        assertThat(text)
                .contains("\"interface\":\"l\\u00f6\\u00f6\\u0007\\ud83d\\ude00\"")
                .matches("[ -~\t\n]*");
    }

    @Test
    void aServerThatIsNotInTheTextCanReadIt() {
        String text = text(Fixtures.documented());

        ClusterSpec clusterSpec = new AgreedSpecReader(new ServerId("newcomer")).read(text);

        assertThat(clusterSpec).isEqualTo(Fixtures.clusterSpec(Fixtures.documented()));
    }

    @Test
    void anInvalidTextIsRefusedWithAllItsErrors() {
        AgreedSpecReader reader = new AgreedSpecReader(new ServerId("flip"));

        assertThatThrownBy(() -> reader.read("{\"quorum\": 0, \"servers\": {\"a\": {}}}"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("the cluster's configuration:1:")
                .hasMessageContaining("$.quorum: quorum")
                .hasMessageContaining("$.servers.a: \"port\" is missing");
        assertThatThrownBy(() -> reader.read("nonsense")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> reader.read("[]")).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aConfigurationThatIsTooLongIsRefused() {
        String large = Fixtures.documented()
                .replace("\"config\": {}", "\"config\": {\"a\":\"" + "x".repeat(ClusterConfig.MAX_BYTES) + "\"}");

        assertThat(Fixtures.problems(large)).contains("a merged config may have at most 32768 characters");
    }

    /** Such a text may come from the network, or from a damaged disk. */
    @Test
    void aDamagedDocumentIsReadOrRefusedWithAReason() {
        ClusterSpec first = Fixtures.clusterSpec(Fixtures.documented());
        String lines = "key\tab\norder\tBAN\tflip\tip\t\troot\t1\t2\twhy\nhomes";
        String text = first.configuration().text().replace("homes", lines);
        int begin = Document.filePart(text).length();
        ClusterSpec file = new AgreedSpecReader(new ServerId("flip")).read(text.substring(0, begin));
        ClusterSpec whole = Document.read(text, part -> file);
        assertThat(whole.configuration().text()).isEqualTo(text);

        for (int at = begin; at < text.length(); at++) {
            for (String other : List.of("", "\t", "\n", "-", "f", "+", "\0", "9".repeat(20))) {
                String damaged = text.substring(0, at) + other + text.substring(at + 1);
                Throwable thrown = catchThrowable(() -> Document.read(damaged, part -> file));
                if (thrown != null) {
                    assertThat(thrown.getClass())
                            .as(damaged)
                            .isIn(IllegalArgumentException.class, RefusedChangeException.class);
                    assertThat(thrown).as(damaged).hasMessageNotContaining("enum");
                }
            }
        }
    }

    private static String text(String file) {
        return Fixtures.clusterSpec(file).configuration().text();
    }

    private static long digest(String file) {
        return Fixtures.clusterSpec(file).configuration().digest();
    }

    @Test
    void theTotalSizeOfAllConfigsIsLimited() {
        int most = ScriptConfigs.MAX_CHARACTERS / 20_000;

        assertThat(Fixtures.problems(withLargeConfigs(most - 10))).isEmpty();
        assertThat(Fixtures.problems(withLargeConfigs(2000)))
                .containsOnlyOnce("have more than 2097152 characters")
                .contains("put long values into a file");
    }

    private static String withLargeConfigs(int data) {
        String each = IntStream.range(0, data)
                .mapToObj(at -> "{\"id\": \"d" + at + "\", \"config\": {\"prefix\": 24}}")
                .collect(Collectors.joining(","));
        return "{\"key\": \"correct horse battery\", \"servers\": {\"flip\": {\"ip\": \"10.0.0.1\","
                + " \"port\": 2200, \"systems\": [\"ip\"]}}, \"cluster\": {\"system\": {\"ip\":"
                + " {\"alive\": \"a\", \"down\": \"b\", \"config\": {\"much\": \""
                + "x".repeat(19_960)
                + "\"}, \"data\": ["
                + each
                + "]}}}}";
    }
}
