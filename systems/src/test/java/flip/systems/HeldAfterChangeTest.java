package flip.systems;

import static flip.systems.OperatedCluster.A_WHILE;
import static flip.systems.OperatedCluster.IDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.Datum;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Order;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.Step;
import flip.systems.catalog.SystemSpec;
import flip.systems.event.Event;
import flip.systems.event.RunOutcome;
import flip.systems.placement.Move;
import flip.systems.reconciler.HoldingState;
import flip.systems.status.NodeStatus;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the servers know about a group that stays on server a while its configuration changes. */
class HeldAfterChangeTest {
    private static final DatumName OLD = new DatumName("ip", "old");
    private static final DatumName ADDED = new DatumName("ip", "added");
    private static final RunOutcome FAILED = new RunOutcome.Failed(Duration.ZERO, "another machine has this address");

    /** Otherwise the next owner would take it without asking who has it. */
    @Test
    void anAddedAddressIsHeldOnlyOnceItsAliveHasSucceeded() {
        OperatedCluster cluster = new OperatedCluster(onA(Given.group("web", "old")));
        NodeCluster.TestNode a = cluster.all.testNode("a");
        NodeCluster.TestNode b = cluster.all.testNode("b");
        a.runOutcomes.put("alive added", FAILED);
        b.afterStep = () -> assertThat(b.node().held(Set.of(ADDED))).isEmpty();

        cluster.configure(onA(Given.group("web", "old", "added")));
        cluster.configure(onA(Given.group("web", "old", "added"))); // Each revision brings another try.

        assertThat(b.node().held(Set.of(OLD, ADDED))).containsExactly(OLD);
        b.afterStep = () -> {};
        a.runOutcomes.clear();
        cluster.all.until(() -> b.node().held(Set.of(OLD, ADDED)).size() == 2);
    }

    @Test
    void aServerThatStartsAfterTheFailureDoesNotTakeTheAddedAddressForHeld() {
        OperatedCluster cluster = new OperatedCluster(onA(Given.group("web", "old")));
        cluster.all.testNode("a").runOutcomes.put("alive added", FAILED);
        cluster.configure(onA(Given.group("web", "old", "added")));

        cluster.restart("b");

        Node b = cluster.all.testNode("b").node();
        assertThat(b.isUp()).isTrue();
        assertThat(b.held(Set.of(ADDED))).isEmpty();
    }

    @Test
    void aGroupThatHasFailedElsewhereIsNoOutageWhileItGoesOnWithoutAnAddedAddress() {
        OperatedCluster cluster = new OperatedCluster(on(List.of("a", "b"), Given.group("web", "old")));
        NodeCluster.TestNode first = cluster.all.testNode("a");
        NodeCluster.TestNode second = cluster.all.testNode("b");
        first.runOutcomes.put("alive old", FAILED);
        first.step(new Event.Reported(ImmutableList.of(new Event.Lost("ip", "old", Step.SCRIPTS, "it is gone"))));
        cluster.all.until(() -> second.node().stateOf(OLD) == HoldingState.ALIVE);
        assertThat(second.node().view().exclusions()).isNotEmpty();
        second.runOutcomes.put("alive added", FAILED);

        cluster.change(it -> it.add(Order.drain("a", new Order.Metadata("ann", 0, 0, ""))));
        cluster.configure(on(List.of("a", "b"), Given.group("web", "old", "added")));
        cluster.all.until(() -> second.node().view().exclusions().isEmpty());

        assertThat(second.status().systems().values())
                .flatMap(it -> it.groups().values())
                .extracting("outage")
                .containsExactly(NodeStatus.Outage.NONE);
    }

    @ParameterizedTest
    @CsvSource({"job, a", "job, b", "script, a", "script, b"})
    void aResumeEndsOnlyOnceTheNewSettingsAreInUse(String kind, String asked) {
        ResourceAgent step = kind.equals("job")
                ? new ResourceAgent.Driver(ResourceAgent.JOBS)
                : new ResourceAgent.Scripts("start", "stop");
        OperatedCluster cluster = new OperatedCluster(withSettings(step, "{}"));
        NodeCluster.TestNode a = cluster.all.testNode("a");
        Node observer = cluster.all.testNode(asked).node();
        cluster.pause();
        cluster.configure(withSettings(step, "{\"port\": 2}"));

        cluster.resume();

        // The owner has not checked the new settings against its host yet.
        assertThat(cluster.runs("a")).isEmpty();
        assertThat(hasResumed(observer)).isFalse();

        a.runOutcomes.put("down old", FAILED);
        a.step(new Event.Validated(a.node().view().configVersion().version(), ImmutableSortedSet.of()));
        IDS.forEach(id -> cluster.all.testNode(id).afterStep =
                () -> assertThat(hasResumed(observer)).isFalse());
        cluster.all.passes(A_WHILE);
        IDS.forEach(id -> cluster.all.testNode(id).afterStep = () -> {});

        a.runOutcomes.clear();
        cluster.all.until(() -> hasResumed(observer));
        assertThat(cluster.runs("a")).endsWith("down old", "alive old");
    }

    /** Asks what {@code flip resume} asks. */
    private static boolean hasResumed(Node node) {
        return node.status(node.lastStep()).behind(node.view().epoch()).isEmpty()
                && node.hasArrivedAsConfigured(Move.ofAll(node.plan().clusterSpec(), node.view()));
    }

    private static SystemSpec withSettings(ResourceAgent step, String configJson) {
        Datum datum = new Datum(OLD.datum(), configJson, ImmutableSortedMap.of());
        return Given.withSteps(onA(new DataGroup("web", ImmutableList.of(datum), ImmutableList.of())), step);
    }

    private static SystemSpec onA(DataGroup group) {
        return on(List.of("a"), group);
    }

    private static SystemSpec on(List<String> servers, DataGroup group) {
        return OperatedCluster.scripted(Given.spec(SystemSpec.Kind.SHARD, servers, List.of(group)));
    }
}
