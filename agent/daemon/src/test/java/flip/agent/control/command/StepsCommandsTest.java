package flip.agent.control.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flip.agent.config.AgreedSpecReader;
import flip.agent.config.guarantees.Guarantees;
import flip.agent.control.change.HostValidator;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import flip.systems.placement.DocumentDraft;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes of a system that has a driver, scripts and a job. */
public class StepsCommandsTest {
    private static final String CONFIGURATION = """
            {"servers": {"a": {"ip": "127.0.0.1", "port": 1, "systems": ["ip"]},
                         "b": {"ip": "127.0.0.1", "port": 2, "systems": ["ip"]},
                         "c": {"ip": "127.0.0.1", "port": 3}},
             "cluster": {"system": {"ip": {"type": "shard", "data": ["x"], "retries": 2,
               "driver": "own", "alive": "promote", "down": "demote", "run": "worker"}}}}
            """;
    public static final ClusterSpec WITH_STEPS = changed("", "");
    private static final ClusterSpec TWO_GROUPS = changed("\"x\"", "\"x\", \"z\"");
    private static final String ADD = "'command': 'data add', 'system': 'ip', 'data': ['y']";

    private final InstantCluster cluster;

    StepsCommandsTest(@TempDir Path folder) {
        cluster = new InstantCluster(folder);
    }

    private static ClusterSpec changed(String from, String to) {
        return new AgreedSpecReader(new ServerId("a")).read(CONFIGURATION.replace(from, to));
    }

    @Test
    void aSecondGroupIsRefused() {
        cluster.document = DocumentDraft.first(WITH_STEPS);

        assertThatThrownBy(() -> cluster.order(ADD))
                .hasMessageContainingAll("two servers at once", "singleton", "flip apply");
    }

    @Test
    void aSingletonAndASpreadSystemTakeMoreData() {
        for (ClusterSpec spec : List.of(changed("shard", "singleton"), TWO_GROUPS)) {
            cluster.document = DocumentDraft.first(spec);

            assertThat(cluster.order(ADD).message()).startsWith("y is added to ip");
        }
    }

    @Test
    void validateSaysThatEachGroupHasItsOwnSteps() {
        assertThat(Guarantees.of(TWO_GROUPS).sentences()).anyMatch(it -> it.contains("its own scripts"));
        assertThat(Guarantees.of(WITH_STEPS).sentences()).noneMatch(it -> it.contains("its own scripts"));
    }

    @Test
    void thePreviewNamesWhatIsInterrupted() {
        assertThat(warnings("demote", "other")).containsExactly("all steps of ip/x are released and acquired again");
        assertThat(warnings("worker", "other")).containsExactly("the job of ip/x restarts");
        assertThat(warnings("retries", "parallel")).isEmpty();
    }

    private static List<String> warnings(String from, String to) {
        return MoveText.restartWarnings(List.of(), WITH_STEPS, changed(from, to));
    }

    @Test
    void anUnknownUserIsRefusedWhenItIsNew() {
        HostValidator host = cluster.host;
        ClusterSpec next = changed("\"retries\": 2", "\"user\": \"flip-unknown\"");

        assertThat(host.whyNotOffered(WITH_STEPS, next).orElseThrow()).contains("no such user");
        assertThat(host.whyNotOffered(next, next)).isEmpty();
    }
}
