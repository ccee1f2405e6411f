package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.Timing;
import flip.systems.Node;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.FailbackPolicy;
import flip.systems.catalog.Order;
import flip.systems.event.Event;
import flip.systems.placement.DocumentDraft;
import flip.systems.reconciler.FormerOwner;
import flip.systems.reconciler.HoldingState;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Lingering in scenarios made by hand. The servers a, b and c can hold one address, which begins on a. */
class SimLingerTest {
    private static final Timing TIMING = Swarm.timing(250, 1000, 375, 0, 3);
    private static final Duration LINGER = Duration.ofSeconds(20);
    private static final DatumName ADDRESS = new DatumName("lock", "x");
    private static final Order.Metadata NOTE = new Order.Metadata("the test", 0, 0, "");

    private final SimFixture sim = SimFixture.with(config());
    private final SimHost a = sim.host("a");
    private final SimHost b = sim.host("b");

    private static SimConfig config() {
        SimConfig driven = SimFixture.driven(SimFixture.simConfig(3, 3, TIMING, "x"));
        return driven.with(ImmutableList.of(driven.systems()
                .get(0)
                .with(SimConfigs.health(false, FailbackPolicy.IMMEDIATE).withLinger(LINGER))));
    }

    SimLingerTest() {
        sim.cluster().hosts().forEach(it -> it.connections().makeEndless());
        sim.run(10_000);
    }

    @Test
    void theSuccessorPassesPacketsBeforeItAcquiresAndUntilTheTimeIsOver() {
        // Like a single link, a network without jitter delivers the report before the release that follows it.
        sim.cluster().network().networkConditions(new NetworkConditions(100_000, 0, 0, 0, 0, 0));

        moveTo("b");

        assertThat(trace())
                .containsSubsequence("runs LINGER", "passes", "runs ALIVE")
                .doesNotContain("runs DOWN");
        sim.run(LINGER.toMillis() - 1000);
        assertThat(b.passesTo(ADDRESS)).contains("a");
        assertThat(sim.host("c").status().orElseThrow().lingering())
                .extracting(FormerOwner::server)
                .containsExactly(a.id());
        sim.run(2000);
        assertThat(state(a)).isEqualTo(HoldingState.DOWN);
        assertThat(b.passesTo(ADDRESS)).isEmpty();
    }

    @Test
    void aMoveBackSwapsTheRolesWithoutAReset() {
        moveTo("b");

        moveTo("a");

        sim.run(2000);
        assertThat(trace()).doesNotContain("runs DOWN");
        assertThat(state(b)).isEqualTo(HoldingState.LINGERING);
        assertThat(a.passesTo(ADDRESS)).contains("b");
        assertThat(b.passesTo(ADDRESS)).isEmpty();
    }

    @Test
    void aMoveToAThirdServerEndsTheOlderLingering() {
        moveTo("b");

        moveTo("c");

        sim.run(500);
        assertThat(state(a)).isEqualTo(HoldingState.DOWN);
        assertThat(sim.host("c").passesTo(ADDRESS)).contains("b");
    }

    @Test
    void theOwnerStopsPassingToAFormerOwnerThatHasCrashed() {
        moveTo("b");

        a.crash();

        sim.run(TIMING.pingTimeout().toMillis() + 50);
        assertThat(b.passesTo(ADDRESS)).isEmpty();
        assertThat(state(b)).isEqualTo(HoldingState.ALIVE);
    }

    @Test
    void aLostLeaseEndsIt() {
        assertEndsWithin(TIMING.longestBinding(), () -> sim.part("a", "bc", true));
    }

    @Test
    void aStopNeitherEndsNorProlongsIt() {
        moveTo("b");
        sim.run(LINGER.toMillis() / 2);

        a.deliver(new Event.Leave());

        sim.run(LINGER.toMillis() / 2 - 1000);
        assertThat(b.passesTo(ADDRESS)).contains("a");
        sim.run(1500);
        assertThat(sim.cluster().holds().lingering(a.id())).isEmpty();
    }

    @Test
    void aFailedCheckEndsIt() {
        assertEndsWithin(SimHealthChecks.INTERVAL.multipliedBy(4), this::killTheServiceOfA);
    }

    @Test
    void anUnhealthyOwnerDoesNotLinger() {
        int before = sim.lines().size();

        killTheServiceOfA();

        sim.until(() -> state(b) == HoldingState.ALIVE);
        assertThat(sim.lines().subList(before, sim.lines().size())).noneMatch(it -> it.contains("runs LINGER"));
    }

    @Test
    void aPauseDoesNotProlongIt() {
        assertEndsWithin(LINGER, () -> order(Order.pause(NOTE)));
    }

    private void assertEndsWithin(Duration limit, Runnable fault) {
        moveTo("b");
        sim.run(1000);
        assertThat(sim.cluster().holds().lingering(a.id())).isNotEmpty();

        fault.run();

        sim.run(limit.toMillis());
        assertThat(sim.cluster().holds().lingering(a.id())).isEmpty();
        assertThat(state(b)).isEqualTo(HoldingState.ALIVE);
    }

    private void killTheServiceOfA() {
        a.health()
                .kill(
                        ADDRESS.system(),
                        config().systems().get(0).supervision().health().get(0));
    }

    private void moveTo(String server) {
        order(new Order(Order.Kind.MOVE, server, ADDRESS.system(), ADDRESS.datum(), NOTE));
        sim.until(() -> state(sim.host(server)) == HoldingState.ALIVE);
    }

    private void order(Order order) {
        Node node = b.node().orElseThrow();
        ClusterSpec inForce = node.plan().clusterSpec();
        ClusterSpec next = new DocumentDraft(inForce, node.view()).add(order).build("the test", "an order");
        sim.cluster()
                .checks()
                .orders()
                .drafted(
                        sim.cluster()
                                .reader()
                                .read(next.configuration().text())
                                .configuration()
                                .configVersion(),
                        inForce.configuration().configVersion());
        b.deliver(new Event.Propose(
                inForce.configuration().version(), next.configuration().text()));
    }

    private static HoldingState state(SimHost host) {
        return host.node().orElseThrow().stateOf(ADDRESS);
    }

    /** Returns the trace from the first {@code linger} on. */
    private String trace() {
        String all = String.join("\n", sim.lines());
        return all.substring(all.indexOf("runs LINGER"));
    }
}
