package flip.agent.control.command;

import static flip.systems.catalog.ClusterSpec.MAX_DATA;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonPrimitive;
import flip.agent.config.AgreedSpecReader;
import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.membership.protocol.ServerId;
import flip.systems.placement.DocumentDraft;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No change grows a cluster beyond its limit, and the limit does nothing else to a cluster. */
class SizeLimitTest {
    private static final String REFUSAL = "addresses and jobs, but a cluster may have at most";

    private final Path folder;
    private final InstantCluster cluster;

    SizeLimitTest(@TempDir Path folder) {
        this.folder = folder;
        cluster = new InstantCluster(folder);
    }

    @Test
    void aClusterGrowsUpToTheLimitAndNoFurther() {
        activate(MAX_DATA - 1);

        assertThat(cluster.order("'command': 'data add', 'data': ['last']").message())
                .contains("added");
        assertThatThrownBy(() -> cluster.order("'command': 'data add', 'data': ['more']"))
                .hasMessageContaining(REFUSAL);
        assertThatThrownBy(() -> cluster.order(
                        "'command': 'apply', 'force': true, 'configuration': " + new JsonPrimitive(file(MAX_DATA + 1))))
                .hasMessageContaining(REFUSAL);
    }

    @Test
    void aLargerClusterShrinksButDoesNotGrow() {
        activate(MAX_DATA + 5);

        assertThat(cluster.order("'command': 'data remove', 'data': ['j1']").message())
                .contains("removed");
        assertThatThrownBy(() -> cluster.order("'command': 'data add', 'data': ['j1']"))
                .hasMessageContaining(REFUSAL);
    }

    @Test
    void anAgentStartsWithALargerFile() {
        ReadResult read = ConfigurationFile.read(
                file(MAX_DATA + 5), folder.resolve("flip.json"), new LocalIdSource.Named("a"), false);

        assertThat(read)
                .isInstanceOfSatisfying(
                        ReadResult.Accepted.class,
                        it -> assertThat(it.settings().unsafe()).isEmpty());
    }

    private void activate(int size) {
        cluster.document = DocumentDraft.first(new AgreedSpecReader(new ServerId("a")).read(file(size)));
    }

    private String file(int size) {
        String data =
                IntStream.range(0, size).mapToObj(it -> "\"j" + it + "\"").collect(joining(",", "\"data\": [", "]"));
        return InstantCluster.FILE.formatted(folder).replaceFirst("\"data\": \\[.*]", data);
    }
}
