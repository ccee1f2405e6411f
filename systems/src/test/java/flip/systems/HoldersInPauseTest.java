package flip.systems;

import static flip.systems.OperatedCluster.A_WHILE;
import static org.assertj.core.api.Assertions.assertThat;

import flip.systems.catalog.DatumName;
import flip.systems.catalog.SystemSpec;
import flip.systems.forecast.Observations;
import flip.systems.status.NodeStatus;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whom the status lists as holders during a pause. The servers a, b and c have a vote, and d and e have none. */
@Tag("slow")
class HoldersInPauseTest {
    /** Without a quorum, no view says that the server is down. */
    @ParameterizedTest
    @CsvSource({"a, c", "a, e", "d, c", "d, e"})
    void aDeadFormerOwnerIsNoHolder(String former, String asked) {
        OperatedCluster cluster = paused(former);
        cluster.configure(on("b"));
        assertThat(seenBy(cluster, asked).holders()).containsExactly(Given.id(former));

        List.of("a", "b", "d").forEach(it -> cluster.all.testNode(it).dies());
        cluster.all.passes(A_WHILE);

        assertThat(seenBy(cluster, asked).holders()).isEmpty();
        assertThat(seenBy(cluster, asked).releasing()).containsExactly(Given.id(former));
    }

    /** A server without a vote never suspects another one. */
    @Test
    void aDeadOwnerWithoutAVoteIsNoHolder() {
        OperatedCluster cluster = paused("d");
        assertThat(seenBy(cluster, "e").holders()).containsExactly(Given.id("d"));

        List.of("a", "b", "d").forEach(it -> cluster.all.testNode(it).dies());
        cluster.all.passes(A_WHILE);

        assertThat(seenBy(cluster, "e").holders()).isEmpty();
    }

    @Test
    void aForecastDoesNotCountOnAFormerOwnerOnceItIsSuspected() {
        OperatedCluster cluster = paused("a");
        cluster.configure(on("b"));
        NodeCluster.TestNode c = cluster.all.testNode("c");

        List.of("a", "b").forEach(it -> cluster.all.testNode(it).dies());
        cluster.all.until(() ->
                Objects.requireNonNull(c.status().servers().get(Given.id("a"))).suspected());

        assertThat(Observations.of(c.status(), Given.TIMING, List.of()).holders(new DatumName("ip", "x")))
                .isEmpty();
    }

    private static OperatedCluster paused(String owner) {
        OperatedCluster cluster = new OperatedCluster(on(owner), List.of("d", "e"));
        cluster.pause();
        return cluster;
    }

    private static SystemSpec on(String server) {
        return OperatedCluster.scripted(Given.spec(List.of(server), "x"));
    }

    private static NodeStatus.GroupStatus seenBy(OperatedCluster cluster, String server) {
        NodeStatus status = cluster.all.testNode(server).status();
        return Objects.requireNonNull(
                Objects.requireNonNull(status.systems().get("ip")).groups().get("x"));
    }
}
