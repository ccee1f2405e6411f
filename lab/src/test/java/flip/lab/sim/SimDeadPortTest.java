package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import flip.lab.sim.SimSwitch.Port;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.FailbackPolicy;
import flip.systems.catalog.Order;
import flip.systems.catalog.SystemSpec;
import flip.systems.event.Event;
import flip.systems.placement.DocumentDraft;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Heartbeats pass, while ports of the clients' switch forward nothing. a holds, b stands by. */
@Tag("slow")
class SimDeadPortTest {
    private static final SimConfig CONFIG = SimFixture.simConfig(3, 2, Swarm.timing(250, 1000, 375, 0, 3), "x");

    private SimFixture stage = SimFixture.with(CONFIG);

    private SimSwitch clients() {
        return stage.cluster().clientSwitch();
    }

    /** Lets these servers probe each other, each at its own phase. */
    private void attach(String servers) {
        for (ServerId server : SimFixture.ids(servers)) {
            clients().attach(server);
            stage.run(70);
        }
        assertStaysOn("a");
    }

    /** Makes the ports of these servers dead, a letter for each, and repairs all others. */
    private void setDead(String servers) {
        for (ServerId server : stage.cluster().servers()) {
            clients().setPort(server, servers.contains(server.value()) ? Port.DEAD : Port.WORKING);
        }
    }

    private void attachPairWithRouter() {
        startPairWithRouter();
        attach("ab");
    }

    private void startPairWithRouter() {
        stage = SimFixture.with(SimFixture.simConfig(2, 2, CONFIG.timing(), "x").witnessedBy(SimWitness.STORE));
        clients().hasRouter(true);
    }

    private boolean holds(String server) {
        return !stage.cluster().holds().byServer(new ServerId(server)).isEmpty();
    }

    private void assertStaysOn(String server) {
        for (int millis = 0; millis < 15_000; millis++) {
            assertThat(holds(server)).as("%s holds after %d ms", server, millis).isTrue();
            stage.run(1);
        }
    }

    private void restartA() {
        stage.host("a").crash();
        stage.until(() -> holds("b"));
        stage.host("a").start();
        clients().endRound(new ServerId("a"));
    }

    private void order(UnaryOperator<DocumentDraft> change) {
        stage.cluster().proposer().propose(stage.host("c"), change);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ab", "abc"})
    void aFailbackAfterAPulledCableWaitsUntilItsTargetIsHeard(String servers) {
        attach(servers);
        setDead("a");
        stage.host("a").health().hostBecomes("lock", Fitness.UNFIT);
        stage.run(1100);

        stage.host("a").health().hostBecomes("lock", Fitness.FIT);
        assertStaysOn("b");

        setDead("");
        stage.until(() -> holds("a"));
    }

    @ParameterizedTest
    @CsvSource({"ab, a", "ab, b", "abc, b", "abc, c", "abc, abc"})
    void silenceMovesNothingWithoutAWitnessAgainstTheOwner(String servers, String ports) {
        attach(servers);

        setDead(ports);
        assertStaysOn("a");

        setDead("");
        assertStaysOn("a");
    }

    @Test
    void aDeadPortLosesTheAddressButNotToNobody() {
        SystemSpec releasing = CONFIG.systems().get(0).with(SimConfigs.health(true, FailbackPolicy.IMMEDIATE));
        stage = SimFixture.with(CONFIG.with(ImmutableList.of(releasing)));
        stage.until(() -> holds("a"));
        attach("abc");

        setDead("a");
        stage.until(() -> holds("b"));
        stage.host("b").health().hostBecomes("lock", Fitness.UNFIT);

        stage.until(() -> holds("a"));
        assertStaysOn("a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"drain", "stop", "check", "crash", "failback"})
    void aServerThatRestartsUnheardGetsTheAddressOnlyForAReason(String reason) {
        attach("ab");
        setDead("a");
        restartA();
        assertStaysOn("b");

        stage.cluster().servesLeavers(false);
        Order.Metadata metadata = new Order.Metadata("operator", 0, 0, "");
        switch (reason) {
            case "drain" -> order(it -> it.add(new Order(Order.Kind.DRAIN, "b", "", "", metadata)));
            case "stop" -> stage.host("b").deliver(new Event.Leave());
            case "check" -> stage.host("b").health().hostBecomes("lock", Fitness.UNFIT);
            case "crash" -> stage.host("b").crash();
            default -> order(it -> it.add(new Order(Order.Kind.FAILBACK, "", "", "", metadata)));
        }

        stage.run(reason.equals("crash") ? 2000 : 500);
        assertStaysOn("a");
    }

    @ParameterizedTest
    @EnumSource(names = {"DEAD", "ONLY_SENDS", "ONLY_RECEIVES"})
    void theRouterShowsAPairThatTheOwnersPortIsDead(Port port) {
        attachPairWithRouter();

        clients().setPort(new ServerId("a"), port);
        stage.run(2500);
        assertStaysOn("b");

        setDead("");
        stage.until(() -> holds("a"));
    }

    @Test
    void theRouterAlsoDecidesBesideAnArbiterOnAnotherNetwork() {
        clients().hasRouter(true);
        attach("ab");

        setDead("a");

        stage.until(() -> holds("b"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"b", "ab"})
    void aPairMovesNothingUnlessOnlyTheOwnerLosesTheRouter(String ports) {
        attachPairWithRouter();

        setDead(ports);
        assertStaysOn("a");

        setDead("");
        assertStaysOn("a");
    }

    @Test
    void aRouterThatFailsAndReturnsWhileProbesAreDroppedMovesNothing() {
        attachPairWithRouter();
        clients().passesProbes(false);
        assertStaysOn("a");

        for (int change = 0; change < 10; change++) {
            clients().hasRouter(change % 2 == 1);
            assertStaysOn("a");
        }
    }

    @Test
    void aServerThatIsLeftAloneNoticesTheRepairOfItsPort() {
        attachPairWithRouter();
        setDead("a");
        stage.until(() -> holds("b"));
        stage.host("b").crash();
        stage.until(() -> holds("a"));
        // The system has scripts of its own, so a dead port only deprioritizes its server.
        assertThat(fitnessOfA()).isEqualTo(Fitness.AVOIDED);

        setDead("");

        stage.until(() -> fitnessOfA() == Fitness.FIT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ab", "ba"})
    void aDeadPortIsFoundAgainAfterBothAgentsHaveRestarted(String order) {
        attachPairWithRouter();
        setDead("a");
        stage.until(() -> holds("b"));

        for (ServerId server : SimFixture.ids(order)) {
            stage.host(server.value()).deliver(new Event.Leave());
            stage.run(5000);
            stage.host(server.value()).start();
            clients().endRound(server);
            stage.until(() -> holds("b"));
            assertStaysOn("b");
        }

        assertThat(fitnessOfA()).isEqualTo(Fitness.AVOIDED);
        setDead("");
        stage.until(() -> holds("a"));
    }

    @Test
    void aRouterThatFailsAndReturnsWhereProbesHaveNeverPassedMovesNothing() {
        startPairWithRouter();
        clients().passesProbes(false);
        clients().hasRouter(false);
        attach("ab");

        for (int change = 0; change < 4; change++) {
            clients().hasRouter(change % 2 == 0);
            assertStaysOn("a");
        }
    }

    @Test
    void theRouterShowsADeadPortWhereProbesHaveNeverPassed() {
        startPairWithRouter();
        clients().passesProbes(false);
        attach("ab");

        setDead("a");
        stage.run(65_000);

        assertStaysOn("b");
    }

    private Fitness fitnessOfA() {
        return stage.host("a").status().orElseThrow().view().fitness(new ServerId("a"), "lock");
    }

    @ParameterizedTest
    @ValueSource(longs = {8, 16})
    void someSeedsOfAPairWithAStoreHaveDeadPortsAndKeepAllInvariants(long seed) {
        Report report = Seed.run(seed, Swarm.ALL.withStore());

        assertThat(report.violation()).isEmpty();
        assertThat(report.counts().get(Fault.DEAD_PORT)).isPositive();
    }

    @Test
    void probesThatNeverPassedHoldNoFailbackUp() {
        setDead("abc");
        attach("abc");

        restartA();

        stage.until(() -> holds("a"));
    }
}
