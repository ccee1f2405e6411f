package flip.systems;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import flip.membership.Notice;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Document;
import flip.systems.catalog.FailbackPolicy;
import flip.systems.catalog.Order;
import flip.systems.catalog.Order.Kind;
import flip.systems.catalog.Program;
import flip.systems.catalog.Supervision;
import flip.systems.catalog.SystemSpec;
import flip.systems.command.Handover;
import flip.systems.event.RunOutcome;
import flip.systems.placement.DocumentDraft;
import flip.systems.placement.Move;
import flip.systems.status.NodeStatus;
import flip.systems.status.NodeStatus.Outage;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Orders to three running nodes. The home of x is a, and that of y is b. */
class OrderPlacementTest {
    private static final Duration A_WHILE = Duration.ofSeconds(5);
    private static final List<String> IDS = List.of("a", "b", "c");

    private ClusterSpec file = Given.documented();
    private ClusterSpec inForce = file;
    private NodeCluster all = new NodeCluster(file, this::read);

    private ClusterSpec read(String text) {
        return Document.read(text, part -> file);
    }

    private void start(FailbackPolicy failback) {
        Supervision supervision = Supervision.of(ImmutableList.of(), false, failback, Program.NONE);
        file = Given.clusterSpec(
                IDS.stream().map(Given::server).toList(),
                Given.stopping(Given.spec(IDS, "x", "y")).with(supervision));
        inForce = DocumentDraft.first(file);
        all = new NodeCluster(inForce, this::read);
        all.allStart();
        all.passes(A_WHILE.multipliedBy(2));
    }

    private static Order order(Kind kind, String server, String system, String group) {
        return new Order(kind, server, system, group, new Order.Metadata("root@c", 1, 0, ""));
    }

    private void change(UnaryOperator<DocumentDraft> change) {
        DocumentDraft draft =
                new DocumentDraft(inForce, all.testNode("c").node().view());
        inForce = change.apply(draft).build("root@c", "a change");
        all.testNode("c").proposes(inForce.configuration().text());
        all.passes(A_WHILE);
    }

    private void give(Kind kind, String server, String system, String group) {
        change(draft -> draft.add(order(kind, server, system, group)));
    }

    private void endOrders() {
        change(draft -> draft.removeIf(order -> true));
    }

    private void crash(String server) {
        all.testNode(server).dies();
        all.testNode(server).held.clear();
        all.passes(A_WHILE.multipliedBy(2));
    }

    private void restart(String server) {
        all.testNode(server).starts(DocumentDraft.first(file), this::read);
        all.passes(A_WHILE.multipliedBy(2));
    }

    private void assertTable(String... rows) {
        assertThat(all.table()).containsExactly(rows);
        assertThat(all.mostHolders.values()).containsOnly(1);
    }

    private void putIntoOneGroup(String name) {
        file = Given.clusterSpec(
                IDS.stream().map(Given::server).toList(),
                Given.ip(file).with(ImmutableList.of(Given.group(name, "x", "y"))));
        change(draft -> draft.configure(file));
    }

    @Test
    void noConfigurationStopsAnAddressByPuttingItIntoADisabledGroup() {
        start(FailbackPolicy.IMMEDIATE);
        give(Kind.DISABLE, "", "ip", "x");

        for (String name : List.of("x", "both")) {
            assertThatThrownBy(() -> putIntoOneGroup(name))
                    .hasMessage("ip/y would stop, because it would be in a disabled group: first run `flip enable`");
        }
    }

    @Test
    void anEnabledDatumGetsTheTimeForItsAlive() {
        Move enabled = new Move(new DatumName("ip", "x"), ImmutableList.of(), ImmutableList.of(Given.id("a")));

        assertThat(new Handover(file, View.NONE, List.of(enabled)).timeout())
                .isEqualTo(Given.ip(file).totalTimeout());
    }

    @Test
    void theLogBlamesNoDrainForADisable() {
        start(FailbackPolicy.IMMEDIATE);
        all.testNode("c").notices.clear();

        give(Kind.DISABLE, "", "ip", "x");
        endOrders();

        assertThat(Iterables.filter(all.testNode("c").notices, Notice.Assigned.class))
                .extracting(Notice.Assigned::reason)
                .containsExactly("an operator has disabled it", "it is no longer disabled");
    }

    @Test
    void aDrainedServerHoldsNothingEvenAfterItsRestartAndStillVotes() {
        start(FailbackPolicy.IMMEDIATE);

        give(Kind.DRAIN, "a", "", "");
        assertTable("x c", "y b");
        crash("a");
        restart("a");
        crash("b");
        assertTable("x c", "y c");

        endOrders();
        assertTable("x a", "y c");
    }

    @Test
    void aMovedDatumFailsOverAndReturns() {
        start(FailbackPolicy.IMMEDIATE);

        give(Kind.MOVE, "b", "ip", "x");
        assertTable("x b", "y b");
        crash("b");
        assertThat(all.table()).hasSize(2).noneMatch(row -> row.endsWith("b"));
        restart("b");
        assertTable("x b", "y b");
    }

    @Test
    void aManualFailbackWaitsForTheOperator() {
        start(FailbackPolicy.MANUAL);
        crash("a");

        restart("a");
        all.passes(Duration.ofSeconds(30));
        assertTable("x c", "y b");

        give(Kind.FAILBACK, "", "", "");
        assertTable("x a", "y b");
    }

    @ParameterizedTest
    @CsvSource({"DRAIN, ''", "BAN, ip"})
    void aManualFailbackAlsoWaitsAfterADrain(Kind kind, String system) {
        start(FailbackPolicy.MANUAL);
        give(kind, "a", system, "");

        endOrders();
        all.passes(Duration.ofSeconds(30));
        assertTable("x c", "y b");

        give(Kind.FAILBACK, "", "", "");
        assertTable("x a", "y b");
    }

    @Test
    void aDrainBeginsNoFailbackDelay() {
        start(new FailbackPolicy.Automatic(Duration.ofMinutes(5)));
        give(Kind.DRAIN, "a", "", "");

        endOrders();

        assertTable("x a", "y b");
    }

    @Test
    void nothingRunsDuringAPause() {
        start(FailbackPolicy.IMMEDIATE);
        give(Kind.PAUSE, "", "", "");
        IDS.forEach(id -> all.testNode(id).runs.clear());

        give(Kind.MOVE, "c", "ip", "y");
        crash("a");
        assertThat(IDS).allMatch(id -> all.testNode(id).runs.isEmpty());

        change(draft -> draft.removeIf(order -> order.kind() == Kind.PAUSE));
        assertThat(all.table()).hasSize(2).contains("y c");
    }

    /** I3: the others may resume without this server. */
    @Test
    void aPausedServerThatLosesItsLeaseStillReleases() {
        start(FailbackPolicy.IMMEDIATE);
        give(Kind.PAUSE, "", "", "");

        all.cut("a");
        all.passes(A_WHILE);
        assertTable("y b");

        endOrders();
        assertTable("x c", "y b");
    }

    @Test
    void anOrderThatCannotBeKeptIsRefused() {
        start(FailbackPolicy.IMMEDIATE);
        give(Kind.DRAIN, "a", "", "");
        give(Kind.BAN, "b", "ip", "");

        assertThatThrownBy(() -> give(Kind.DRAIN, "c", "", ""))
                .hasMessageStartingWith("no other server is ready to take ip/x from c");
        assertThatThrownBy(() -> give(Kind.MOVE, "a", "ip", "x"))
                .hasMessage("a cannot take ip/x now, because it is drained");
        assertThatThrownBy(() -> give(Kind.MOVE, "c", "ip", "z")).hasMessage("system ip has no address or job z");
        assertThatThrownBy(() -> give(Kind.DRAIN, "d", "", ""))
                .hasMessage("there is no server d; the servers are [a, b, c]");
    }

    @Test
    void aPauseRefusesWhatWouldLeaveDataOnNoServer() {
        start(FailbackPolicy.IMMEDIATE);
        give(Kind.PAUSE, "", "", "");
        List<String> fewer = List.of("b", "c");
        ClusterSpec withoutA =
                Given.clusterSpec(1, fewer.stream().map(Given::server).toList(), Given.spec(fewer, "x", "y"));

        assertThatThrownBy(() -> give(Kind.DRAIN, "a", "", "")).hasMessageContaining("is paused");
        assertThatThrownBy(() -> change(draft -> draft.configure(withoutA)))
                .hasMessageStartingWith("flip is paused, so no server would take ip/x");
    }

    @Test
    void anOrderFollowsItsGroupToAnotherName() {
        start(FailbackPolicy.IMMEDIATE);
        give(Kind.BAN, "a", "ip", "x");
        file = Given.clusterSpec(
                1,
                IDS.stream().map(Given::server).toList(),
                Given.spec(SystemSpec.Kind.SHARD, IDS, List.of(Given.group("w", "w", "x"))));

        change(draft -> draft.configure(file));

        assertTable("w c", "x c");
    }

    /** What these servers say about the outage of a group. */
    private List<Outage> outages(String group, String... servers) {
        return Stream.of(servers)
                .map(id -> all.testNode(id).status().systems().values().asList().get(0))
                .map(system ->
                        Objects.requireNonNull(system.groups().get(group)).outage())
                .toList();
    }

    @Test
    void aHandoverAndAFailoverAreNoOutage() {
        start(FailbackPolicy.IMMEDIATE);
        all.testNode("a").dies();
        untilWithoutOutage(() -> all.table().contains("x c"));

        all.testNode("a").held.clear();
        all.testNode("a").starts(inForce, this::read);
        untilWithoutOutage(() -> all.table().contains("x a"));
    }

    private void untilWithoutOutage(Supplier<Boolean> condition) {
        all.until(() -> {
            assertThat(outages("x", "b", "c")).containsOnly(Outage.NONE);
            return condition.get();
        });
    }

    @Test
    void inAPauseOnlyTheDataOfALostServerHaveAnOutage() {
        start(FailbackPolicy.IMMEDIATE);
        give(Kind.PAUSE, "", "", "");
        give(Kind.MOVE, "c", "ip", "y");

        crash("a");
        all.passes(A_WHILE);

        assertThat(outages("x", "b", "c")).containsOnly(Outage.CERTAIN);
        assertThat(outages("y", "b", "c")).containsOnly(Outage.NONE);
        change(draft -> draft.removeIf(order -> order.kind() == Kind.PAUSE));
        assertThat(outages("x", "b", "c")).containsOnly(Outage.NONE);
    }

    @Test
    void allServersSeeTheOutageOfAGroupWhoseDownFails() {
        start(FailbackPolicy.IMMEDIATE);
        all.testNode("a").runOutcomes.put("down x", new RunOutcome.Failed(Duration.ZERO, "busy"));

        give(Kind.MOVE, "b", "ip", "x");

        assertThat(outages("x", "a", "b", "c")).containsOnly(Outage.POSSIBLE);
        assertThat(outages("y", "a", "b", "c")).containsOnly(Outage.NONE);
    }

    @Test
    void aMoveToAServerThatCannotActIsAnOutage() {
        start(FailbackPolicy.IMMEDIATE);
        all.testNode("b").diskStalled = true;

        give(Kind.MOVE, "b", "ip", "x");

        assertTable("y b");
        assertThat(outages("x", "a", "c")).containsOnly(Outage.POSSIBLE);
        assertThat(outages("y", "a", "c")).containsOnly(Outage.NONE);
    }

    @Test
    void aFailoverThatCannotBeAgreedIsAnOutage() {
        start(FailbackPolicy.IMMEDIATE);
        all.testNode("b").diskStalled = true;

        crash("a");

        assertThat(outages("x", "b", "c")).containsOnly(Outage.POSSIBLE);
    }

    @Test
    void aGroupCountsAsHeldOnlyWhereItHasArrived() {
        start(FailbackPolicy.IMMEDIATE);
        all.testNode("a").runOutcomes.put("down x", new RunOutcome.Failed(Duration.ZERO, "busy"));
        assertThat(seenByC("x").holders()).containsExactly(new ServerId("a"));

        give(Kind.MOVE, "b", "ip", "x");

        assertThat(seenByC("x").holders()).isEmpty();
        assertThat(seenByC("x").releasing()).containsExactly(new ServerId("a"));
        assertThat(seenByC("y").holders()).containsExactly(new ServerId("b"));
    }

    private NodeStatus.GroupStatus seenByC(String group) {
        return Objects.requireNonNull(all.testNode("c")
                .status()
                .systems()
                .values()
                .asList()
                .get(0)
                .groups()
                .get(group));
    }

    @Test
    void aRestartedServerKnowsOnlyItsOwnTimeExactly() {
        start(FailbackPolicy.IMMEDIATE);
        crash("a");

        all.testNode("a").starts(inForce, this::read);
        all.passes(A_WHILE);

        assertThat(all.testNode("a").status().servers().values())
                .extracting(NodeStatus.ServerStatus::sinceExact)
                .containsExactly(true, false, false);
        assertThat(all.testNode("c").status().servers().values()).allMatch(NodeStatus.ServerStatus::sinceExact);
    }
}
