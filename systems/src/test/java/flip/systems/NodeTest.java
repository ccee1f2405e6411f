package flip.systems;

import static flip.systems.Given.clusterSpec;
import static flip.systems.Given.documented;
import static flip.systems.Given.spec;
import static flip.systems.Given.stopping;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flip.membership.Notice;
import flip.membership.protocol.Ballot;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.PossibleHoldings;
import flip.membership.protocol.RecoveryOrder;
import flip.membership.protocol.Server;
import flip.membership.protocol.View;
import flip.membership.protocol.WitnessState;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.ClusterSpecReader;
import flip.systems.catalog.SystemSpec;
import flip.systems.event.Event;
import flip.systems.event.RunOutcome;
import flip.systems.reconciler.HoldingState;
import flip.systems.status.NodeStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Whole nodes with their real membership. */
class NodeTest {
    private static final List<String> ALL_UP = List.of("192.168.0.1 flip1", "192.168.0.2 flip");
    private static final List<String> FLIP_HAS_BOTH = List.of("192.168.0.1 flip", "192.168.0.2 flip");

    private static final ClusterSpec STOPPING =
            clusterSpec(documented().configuration().roster().servers(), stopping(Given.ip(documented())));

    private static ClusterSpec read(String text) {
        if (!text.equals("configuration 1")) {
            throw new IllegalArgumentException("line 1 is no configuration");
        }
        return clusterSpec(
                1,
                documented().configuration().roster().servers(),
                spec(List.of("flip1", "flip"), "192.168.0.2", "192.168.0.1", "192.168.0.3"));
    }

    private static NodeCluster formed(ClusterSpec clusterSpec) {
        NodeCluster all = new NodeCluster(clusterSpec, NodeTest::read);
        all.allStart();
        all.until(() -> all.table().equals(ALL_UP));
        all.passes(Duration.ofSeconds(5));
        return all;
    }

    @Test
    void theDocumentedClusterFormsAndHoldsWhatItShould() {
        NodeCluster all = formed(documented());

        assertThat(all.table()).isEqualTo(ALL_UP);
        assertThat(all.mostHolders.values()).containsOnly(1);
        NodeStatus status = all.testNode("flip1").status();
        assertThat(status.phase()).isEqualTo(NodeStatus.Phase.RUNNING);
        assertThat(status.leased()).isTrue();
        assertThat(status.leaseLeft()).isPositive();
        assertThat(status.reachedVoters()).isEqualTo(3);
        assertThat(status.settled()).isEqualTo(status.view().epoch());
        assertThat(status.servers().values()).allMatch(each -> each.isUp());
        assertThat(status.waitingFor()).isEmpty();
        assertThat(status.persistedBehind()).isZero();
        assertThat(status.systems().get("ip"))
                .extracting(system -> system.groups().get("192.168.0.1"))
                .extracting(NodeStatus.GroupStatus::data)
                .extracting(data -> data.get("192.168.0.1"))
                .extracting(NodeStatus.DatumStatus::state)
                .isEqualTo(HoldingState.ALIVE);
    }

    @Test
    void beforeAClusterFormsTheStatusShowsTheFile() {
        NodeCluster all = new NodeCluster(documented(), NodeTest::read);
        NodeCluster.TestNode flip = all.testNode("flip");

        flip.starts(documented(), NodeTest::read);
        all.passes(Duration.ofSeconds(30));

        NodeStatus status = flip.status();
        assertThat(status.phase()).isEqualTo(NodeStatus.Phase.RUNNING);
        assertThat(status.waitingFor()).isPresent();
        assertThat(status.quorum()).isEqualTo(2);
        assertThat(status.voters()).isEqualTo(3);
        assertThat(status.leased()).isFalse();
        assertThat(status.settled()).isEqualTo(-1);
        assertThat(status.servers().values()).allMatch(each -> each.state() == NodeStatus.AgreedState.UNKNOWN);
        assertThat(status.systems()).containsOnlyKeys("ip");
        assertThat(all.table()).isEmpty();
        assertThat(flip.runs).isEmpty();
    }

    @Test
    void newViewsDoNotHideHowLongAServerIsBehind() {
        NodeCluster all = formed(documented());
        NodeCluster.TestNode flip = all.testNode("flip");
        all.testNode("flip2").gets = it -> it instanceof Message.Ping || it instanceof Message.Ack;

        for (Fitness fitness : List.of(Fitness.UNFIT, Fitness.FIT, Fitness.UNFIT)) {
            long epoch = flip.node().view().epoch();
            all.passes(Duration.ofSeconds(3));
            flip.step(new Event.Checked("ip", fitness, "a reason"));
            all.until(() -> flip.node().view().epoch() > epoch);
        }

        assertThat(flip.status().servers())
                .hasEntrySatisfying(
                        Given.id("flip2"), it -> assertThat(it.behind()).isGreaterThan(Duration.ofSeconds(6)))
                .hasEntrySatisfying(
                        Given.id("flip1"), it -> assertThat(it.behind()).isLessThan(Duration.ofSeconds(1)));
    }

    /** Without a lease, a server does not acquire its data again with their new config. */
    @Test
    void aServerWithoutALeaseIsBehindAlthoughItHasSettled() {
        NodeCluster all = formed(documented());
        NodeCluster.TestNode flip = all.testNode("flip");
        all.passes(Duration.ofSeconds(3));
        long epoch = flip.node().view().epoch();
        assertThat(flip.status().behind(epoch)).isEmpty();

        all.testNode("flip1").gets = it -> !(it instanceof Message.Ack || it instanceof Message.Relay);
        all.passes(Duration.ofSeconds(3));

        assertThat(flip.status().behind(epoch)).containsExactly(Given.id("flip1"));
    }

    /** R20. A check that flaps makes the views. */
    @Test
    void aServerWithoutTheConfigurationGivesWayAlthoughNewViewsKeepComing() {
        NodeCluster all = formed(documented());
        NodeCluster.TestNode flip = all.testNode("flip");
        all.testNode("flip1").gets = it -> !(it instanceof Message.ConfigurationOffered);
        flip.proposes("configuration 1");

        for (int turn = 0; turn < 6; turn++) {
            flip.step(new Event.Checked("ip", turn % 2 == 0 ? Fitness.UNFIT : Fitness.FIT, "a reason"));
            all.passes(Duration.ofSeconds(3));
        }

        assertThat(flip.node().view().isUp(Given.id("flip1"))).isFalse();
    }

    @Test
    void nothingMovesWhileNothingHappens() {
        NodeCluster all = formed(documented());
        int runs = all.testNode("flip").runs.size();
        long epoch = all.testNode("flip").status().view().epoch();

        all.passes(Duration.ofMinutes(1));

        assertThat(all.testNode("flip").runs).hasSize(runs);
        assertThat(all.testNode("flip").status().view().epoch()).isEqualTo(epoch);
    }

    @Test
    void dataOfADeadServerAreTakenOverAndHandedBack() {
        NodeCluster all = formed(documented());

        all.testNode("flip1").dies();
        all.testNode("flip1").held.clear();
        Duration takeover = all.until(() -> all.table().equals(FLIP_HAS_BOTH));

        assertThat(takeover).isLessThan(Duration.ofMillis(2200));
        all.testNode("flip1").starts(documented(), NodeTest::read);
        all.until(() -> all.table().equals(ALL_UP));
        assertThat(all.mostHolders.values()).containsOnly(1);
    }

    @Test
    void aServerThatLeavesHandsOverAtOnceAndEnds() {
        NodeCluster all = formed(documented());
        NodeCluster.TestNode flip1 = all.testNode("flip1");

        flip1.step(new Event.Leave());
        Duration handover = all.until(() -> all.table().equals(FLIP_HAS_BOTH));
        all.until(() -> !flip1.nodeExits.isEmpty());

        assertThat(handover).isLessThan(Duration.ofMillis(200));
        assertThat(flip1.nodeExits).containsExactly(new NodeExit.Left());
        assertThat(all.mostHolders.values()).containsOnly(1);
    }

    @Test
    void underStopAnIsolatedServerReleasesBeforeAnotherTakesOver() {
        NodeCluster all = formed(STOPPING);

        all.cut("flip1");
        all.until(() -> all.testNode("flip1").held.isEmpty());
        assertThat(all.table()).containsExactly("192.168.0.2 flip");
        all.until(() -> all.table().equals(FLIP_HAS_BOTH));
        all.heal();
        all.until(() -> all.table().equals(ALL_UP));

        assertThat(all.mostHolders.values()).containsOnly(1);
    }

    @Test
    void underFreezeAnIsolatedServerKeepsItsDataUntilItHearsTheNewView() {
        NodeCluster all = formed(documented());

        all.cut("flip1");
        all.passes(Duration.ofSeconds(30));
        assertThat(all.table()).contains("192.168.0.1 flip", "192.168.0.1 flip1");
        all.heal();

        all.until(() -> all.table().equals(FLIP_HAS_BOTH));
        all.until(() -> all.table().equals(ALL_UP));
    }

    @Test
    void inATotalPartitionNothingMoves() {
        NodeCluster all = formed(documented());
        int runs = all.testNode("flip1").runs.size();

        all.cut("flip");
        all.cut("flip1");
        all.cut("flip2");
        all.passes(Duration.ofSeconds(30));

        assertThat(all.table()).isEqualTo(ALL_UP);
        assertThat(all.testNode("flip1").runs).hasSize(runs);
        assertThat(all.testNode("flip1").status().leased()).isFalse();
    }

    @Test
    void aServerWithAFailingScriptIsExcludedUntilItIsNeeded() {
        NodeCluster all = new NodeCluster(documented(), NodeTest::read);
        all.testNode("flip1").runOutcomes.put("alive 192.168.0.1", new RunOutcome.Failed(Duration.ZERO, "exit code 3"));
        all.allStart();

        all.until(() -> all.table().equals(FLIP_HAS_BOTH));
        all.testNode("flip1").runOutcomes.clear();
        all.passes(Duration.ofMinutes(10));
        assertThat(all.table()).isEqualTo(FLIP_HAS_BOTH);

        all.cut("flip");
        all.until(() -> all.testNode("flip1").held.size() == 2);
    }

    @Test
    void anOfferedConfigurationComesIntoForceEverywhere() {
        NodeCluster all = formed(documented());

        all.testNode("flip2").proposes("configuration 1");
        all.until(() -> all.table().size() == 3);

        assertThat(all.table()).contains("192.168.0.3 flip1");
        assertThat(all.testNode("flip").status().configurationVersion()).isEqualTo(1);
    }

    @Test
    void aNewServerIsSilentOnlySinceItWasAdded() {
        List<Server> servers = List.of(Given.server("a"), Given.server("b"), Given.server("c"), Given.server("new"));
        SystemSpec spec = Given.spec(List.of("a", "b"), "x");
        ClusterSpec larger = Given.clusterSpec(1, servers, spec);
        NodeCluster all = new NodeCluster(Given.clusterSpec(servers.subList(0, 3), spec), text -> larger);
        all.allStart();
        all.passes(Duration.ofMinutes(4));

        all.testNode("a").proposes(larger.configuration().text());
        all.passes(Duration.ofSeconds(3));

        assertThat(all.testNode("a").node().members())
                .hasEntrySatisfying(
                        Given.id("new"),
                        it -> assertThat(it.silent()).isBetween(Duration.ofSeconds(2), Duration.ofSeconds(3)));
    }

    /** I3: under {@code freeze}, the others do not have to wait until the handover times out. */
    @Test
    void aServerThatCannotReadTheAgreedConfigurationHandsOverItsData() {
        NodeCluster all = new NodeCluster(documented(), NodeTest::read);
        ClusterSpecReader older = text -> {
            throw new IllegalArgumentException("a key of a later version");
        };
        all.testNode("flip").starts(documented(), NodeTest::read);
        all.testNode("flip1").starts(documented(), older);
        all.testNode("flip2").starts(documented(), NodeTest::read);
        all.until(() -> all.table().equals(ALL_UP));

        all.testNode("flip").proposes("configuration 1");
        Duration took = all.until(
                () -> all.table().equals(List.of("192.168.0.1 flip", "192.168.0.2 flip", "192.168.0.3 flip")));

        assertThat(took).isLessThan(Duration.ofSeconds(5));
        assertThat(all.mostHolders.values()).containsOnly(1);
        assertThat(all.testNode("flip1").notices)
                .filteredOn(notice -> notice.sentence().startsWith("this server releases everything"))
                .hasSize(1);
    }

    @Test
    void anInvalidConfigurationIsRefusedWithAReason() {
        NodeCluster all = formed(documented());
        all.testNode("flip").notices.clear();

        all.testNode("flip").proposes("nonsense");

        assertThat(all.testNode("flip").notices)
                .contains(new Notice.Generic(
                        Notice.Code.CONFIG_REFUSED,
                        "a configuration was refused, so nothing changes: line 1 is no" + " configuration"));
    }

    @Test
    void aStalledDiskDelaysVotesAndNothingElse() {
        NodeCluster all = formed(documented());
        all.testNode("flip2").diskStalled = true;
        all.testNode("flip1").dies();
        all.testNode("flip1").held.clear();

        all.passes(Duration.ofSeconds(10));

        assertThat(all.table()).as("two votes are needed").containsExactly("192.168.0.2 flip");
        assertThat(all.testNode("flip2").status().persistedBehind()).isPositive();
        assertThat(all.testNode("flip").status().leased())
                .as("pings are answered")
                .isTrue();
        all.testNode("flip2").diskRecovers();
        all.until(() -> all.table().equals(FLIP_HAS_BOTH));
    }

    @Test
    void allServersGoAndComeBack() {
        NodeCluster all = formed(documented());
        for (String each : List.of("flip", "flip1", "flip2")) {
            all.testNode(each).dies();
        }
        assertThat(all.table()).as("left behind").isEqualTo(ALL_UP);

        all.allStart();
        all.until(() -> all.table().isEmpty());
        all.until(() -> all.table().equals(ALL_UP));

        assertThat(all.mostHolders.values()).containsOnly(1);
    }

    @Test
    void anEndedNodeDoesNothing() {
        NodeCluster all = formed(documented());
        NodeCluster.TestNode flip1 = all.testNode("flip1");
        Node node = flip1.node();
        flip1.step(new Event.Leave());
        all.until(() -> !flip1.nodeExits.isEmpty());
        int told = flip1.notices.size();

        node.step(Given.at(1_000_000), new Event.Ticked(), flip1);

        assertThat(flip1.notices).hasSize(told);
        assertThat(node.wakeAt()).isEqualTo(Moment.FOREVER);
        assertThat(node.status(Given.at(1_000_000)).phase()).isEqualTo(NodeStatus.Phase.ENDED);
    }

    @Test
    void anUnreadableConfigurationInTheStateStopsTheStart() {
        PersistentState persistentState = new PersistentState(
                1,
                1,
                1,
                View.NONE,
                Ballot.ZERO,
                Ballot.ZERO,
                View.NONE,
                "hieroglyphs",
                "",
                PossibleHoldings.NOTHING,
                RecoveryOrder.NONE,
                WitnessState.INITIAL);

        assertThatThrownBy(() -> new Node(
                        Given.id("flip"),
                        "1.2.3",
                        documented(),
                        NodeTest::read,
                        Optional.of(persistentState),
                        new SplittableRandom(1),
                        Given.at(0)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("line 1 is no configuration");
    }
}
