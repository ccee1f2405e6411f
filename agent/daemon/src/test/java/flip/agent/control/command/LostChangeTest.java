package flip.agent.control.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonPrimitive;
import flip.agent.config.AgreedSpecReader;
import flip.agent.config.edit.ConfigEdit;
import flip.agent.control.file.ConfigReconciler;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The server a has given way to a second winner, and has joined with the document of that one. */
class LostChangeTest {
    private static final ServerId SELF = new ServerId("a");
    private static final String ADD = "'command': 'data add', 'data': ['5']";
    private static final String DRAIN = "'command': 'drain', 'server': 'c', 'at_once': true";

    private final InstantCluster cluster;
    private final ConfigReconciler reconciler;

    LostChangeTest(@TempDir Path folder) {
        cluster = new InstantCluster(folder);
        cluster.hasPrograms = true;
        reconciler = cluster.commandExecutor.configReconciler();
    }

    @AfterEach
    void close() {
        reconciler.close();
    }

    @Test
    void aLostChangeIsInTheDocumentUntilTheNextApply() {
        rejoinAfter(changedAlone(ADD));
        assertThat(lostChange()).isEqualTo("5 is added to job, by ann@a");

        cluster.order(DRAIN);
        assertThat(lostChange()).isNotEmpty();

        String same = new ConfigEdit(cluster.now().text()).json().toString();
        cluster.order("'command': 'apply', 'configuration': " + new JsonPrimitive(same));
        assertThat(lostChange()).isEmpty();
    }

    @Test
    void aLostOrderCountsToo() {
        rejoinAfter(changedAlone(DRAIN));

        assertThat(lostChange()).contains("drained");
    }

    @Test
    void laterOrdersOnTheOtherSideHideNoChangeOfTheFile() {
        ClusterSpec former = changedAlone(ADD);
        cluster.order(DRAIN);
        cluster.order("'command': 'pause'");

        rejoinAfter(former);

        assertThat(lostChange()).contains("5 is added");
    }

    @Test
    void aServerThatWasOnlyBehindHasLostNothing() {
        ClusterSpec former = cluster.document;
        cluster.order(ADD);

        rejoinAfter(former);

        assertThat(lostChange()).isEmpty();
    }

    @Test
    void aChangeThatWasMadeOnBothSidesIsNotLost() {
        ClusterSpec former = changedAlone(ADD);
        cluster.order(ADD + ", 'author': 'bob'");

        rejoinAfter(former);

        assertThat(lostChange()).isEmpty();
    }

    /** Returns the document after an order, and takes the order back. */
    private ClusterSpec changedAlone(String order) {
        ClusterSpec common = cluster.document;
        cluster.order(order);
        ClusterSpec changed = cluster.document;
        cluster.document = common;
        return changed;
    }

    /** A requested view comes after the search for a lost change, so any new revision shows the end of that. */
    private void rejoinAfter(ClusterSpec former) {
        reconciler.gaveWay(
                former.configuration(),
                cluster.now().view().stateOf(SELF).orElseThrow().identity());
        long before = cluster.now().revision();
        reconciler.requestView();
        await().until(() -> cluster.now().revision() > before);
    }

    private String lostChange() {
        return new AgreedSpecReader(SELF).read(cluster.now().text()).revision().lostChange();
    }
}
