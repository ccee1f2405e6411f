package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import flip.lab.check.KnownMisforecast;
import flip.lab.check.Violation;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import flip.membership.protocol.Witness;
import flip.mutant.Mutant;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.FailbackPolicy;
import flip.systems.catalog.Order;
import flip.systems.catalog.SystemSpec;
import flip.systems.forecast.Forecast;
import flip.systems.forecast.Forecaster;
import flip.systems.forecast.Observations;
import flip.systems.status.AddressPings;
import flip.systems.status.NodeStatus;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Forecasts come true (I27), and the checker notices if one forgets something. */
@Tag("slow")
class SimForecastTest {
    private static final Timing TIMING = Swarm.timing(250, 1000, 250, 0, 2);
    private static final String FORECASTER = "flip.systems.forecast.Forecaster";

    /** A calm cluster in which a and b carry two addresses, and the other voters are arbiters. */
    private static final class Stage {
        final SimFixture sim;
        final ForecastChecker checker;
        final SystemSpec spec;

        Stage(int voters, Witness witness) {
            this(SimFixture.simConfig(voters, 2, TIMING, "x", "y").witnessedBy(witness));
        }

        Stage(SimConfig plain) {
            spec = plain.systems().get(0).with(SimConfigs.health(false, FailbackPolicy.IMMEDIATE));
            sim = SimFixture.with(plain.with(ImmutableList.of(spec)));
            checker = new ForecastChecker(sim.cluster());
            checker.awaitCalm();
        }

        void crash(String servers) {
            checker.crash(sim.host("b"), Set.copyOf(SimFixture.ids(servers)));
        }

        void failCheck(String server) {
            sim.host(server).health().kill("lock", spec.supervision().health().get(0));
            checker.awaitCalm();
        }

        void pause() {
            Order pause = Order.pause(new Order.Metadata("operator", 0, 0, ""));
            assertThat(checker.order(sim.host("b"), "a pause", draft -> draft.add(pause)))
                    .isTrue();
        }

        void resume() {
            assertThat(checker.order(sim.host("b"), "a resume", draft -> draft.removeIf(it -> true)))
                    .isTrue();
        }
    }

    /** Something that a forecast could forget, and a scenario in which that matters. */
    private record Control(String forgotten, Mutant mutant, Mutant.Code<String> run) {
        @Override
        public String toString() {
            return forgotten;
        }
    }

    static Stream<Control> controls() {
        return Stream.of(
                new Control(
                        "the quorum",
                        Mutant.of(FORECASTER, "return votes.isQuorum() && ", "return "),
                        () -> brokenBy(3, Witness.NONE, it -> it.crash("ac"))),
                new Control(
                        "half of the voters keep their leases",
                        Mutant.of("flip.systems.forecast.Votes", "have >= forLease", "have >= need"),
                        () -> brokenBy(4, Witness.NONE, it -> it.crash("ac"))),
                new Control(
                        "the health of the last server",
                        Mutant.of(FORECASTER, "health.isOutOfService() &&", "false &&"),
                        () -> brokenBy(3, Witness.NONE, it -> {
                            // An unhealthy server takes nothing over, so b must have the addresses before it fails.
                            it.failCheck("a");
                            it.failCheck("b");
                            it.crash("a");
                        })),
                new Control(
                        "the pause",
                        Mutant.of(
                                FORECASTER, "votes.isQuorum() && !document.revision().isPaused()", "votes.isQuorum()"),
                        () -> brokenBy(3, Witness.NONE, it -> {
                            it.pause();
                            it.crash("a");
                        })),
                new Control(
                        "a failure during the pause",
                        Mutant.of(FORECASTER, "hasQuorum && !document.revision().isPaused()", "hasQuorum"),
                        () -> brokenBy(3, Witness.NONE, it -> {
                            it.pause();
                            it.crash("a");
                            it.resume();
                        })),
                new Control(
                        "the witness is down",
                        Mutant.of("flip.systems.forecast.Observations", "status.witness(),", "Optional.empty(),"),
                        () -> brokenBy(2, SimWitness.STORE, it -> {
                            it.sim.cluster().witness().cutAll(true);
                            it.sim.run(80_000);
                            it.crash("a");
                        })));
    }

    private static String brokenBy(int voters, Witness witness, Consumer<Stage> scenario) {
        Stage stage = new Stage(voters, witness);
        return stage.sim
                .violatedBy(() -> scenario.accept(stage))
                .map(Violation::invariant)
                .orElse("");
    }

    @ParameterizedTest
    @MethodSource("controls")
    void theForecastComesTrue(Control control) {
        control.mutant().checkQuotes();

        assertThat(control.run().get()).isEmpty();
    }

    @Test
    void anUnhealthyStandbyIsNotExpectedToTakeOver() {
        assertThat(brokenBy(3, Witness.NONE, it -> {
                    it.failCheck("b");
                    it.crash("a");
                }))
                .isEmpty();
    }

    /** The reinstalled server answers, but has no vote until a quorum admits it, and there is none. */
    @Test
    void aVoterWithANewDiskDoesNotCount() {
        assertThat(brokenBy(3, Witness.NONE, it -> {
                    it.crash("ac");
                    it.sim.host("a").loseDisk();
                    it.sim.cluster().turnOn(it.sim.host("a").id());
                    it.checker.awaitCalm();
                    it.crash("");
                }))
                .isEmpty();
    }

    /** Makes a stage on which a and b have no vote, and keep their addresses without a quorum. */
    private static Stage withNonVoters(int pingPerInterval) {
        SimConfig plain = SimFixture.simConfig(5, 2, Swarm.timing(250, 1000, 250, 0, pingPerInterval), "x", "y");
        SystemSpec spec = plain.systems().getFirst();
        ImmutableList<Server> servers = plain.servers().stream()
                .map(it -> new Server(
                        it.id(),
                        it.hosts(),
                        it.port(),
                        it.priority(),
                        !spec.servers().contains(it.id())))
                .collect(ImmutableList.toImmutableList());
        return new Stage(SimConfig.of(
                1,
                plain.timing(),
                servers,
                ImmutableList.of(SimFixture.system(
                        spec.name(), SystemSpec.NoQuorumPolicy.FREEZE, spec.servers(), spec.groups()))));
    }

    /** Servers without a vote ping each other only in turns, and leave the suspecting to the voters. */
    @Test
    void aNonVoterWithoutAQuorumNoticesThatAnotherOneHasDied() {
        Stage stage = withNonVoters(2);
        stage.crash("acd");

        stage.crash("");

        assertThat(stage.checker.excused()).isEmpty();
    }

    @Test
    void aNonVoterKnowsInAPauseThatAnotherOneHasDied() {
        Stage stage = withNonVoters(2);
        stage.pause();
        stage.crash("a");

        stage.crash("");

        assertThat(stage.checker.excused()).isEmpty();
    }

    @Test
    void nonVotersThatNeverPingEachOtherAreAKnownMistake() {
        Stage stage = withNonVoters(0);
        stage.crash("cd");

        stage.crash("");

        assertThat(stage.checker.excused()).containsExactly(KnownMisforecast.NON_VOTERS_NEVER_TALK);
    }

    /** Makes a pair in which b cannot finish its test of the witness, because a has never reached that. */
    private static Stage withUnfinishedTest() {
        Stage stage = new Stage(2, SimWitness.STORE);
        stage.sim.cluster().witness().cut(stage.sim.host("a").id(), true);
        stage.crash("ab");
        stage.checker.excuses().agentStarts();
        SimFixture.ids("ab").forEach(stage.sim.cluster()::turnOn);
        stage.checker.awaitCalm();
        return stage;
    }

    @Test
    void aServerCountsOnAWitnessThatOnlyItsPeerCannotReach() {
        Stage stage = withUnfinishedTest();

        stage.crash("a");

        assertThat(stage.checker.excused()).isEmpty();
    }

    @Test
    void theServerThatCannotReachTheWitnessMakesAKnownMistake() {
        Stage stage = withUnfinishedTest();

        stage.checker.crash(stage.sim.host("a"), Set.of(stage.sim.host("a").id()));

        assertThat(stage.checker.excused()).containsExactly(KnownMisforecast.WITNESS_TEST_UNFINISHED);
    }

    /** The simulator sends no pings to addresses, so the silence is made up. */
    @Test
    void anAddressThatDoesNotAnswerIsNotServedUntilItMoves() {
        SimFixture sim = new Stage(3, Witness.NONE).sim;
        NodeStatus status = sim.host("c").status().orElseThrow();
        DatumName address = new DatumName("lock", "x");
        ServerId owner = sim.cluster().holds().of(address).iterator().next().server();
        Forecaster forecaster = new Forecaster(
                sim.cluster().proposer().inForce(sim.host("c")).orElseThrow(),
                status.view(),
                Observations.of(
                        status,
                        TIMING,
                        List.of(new AddressPings.Silence(address, owner, ImmutableList.of(status.self())))));

        assertThat(forecaster.ifFailed(Set.of(status.self())).unserved())
                .containsOnlyKeys(address)
                .allSatisfy((name, it) -> assertThat(it.service()).isEqualTo(Forecast.Service.NO_ANSWER));
        assertThat(forecaster.ifFailed(Set.of(owner)).isServed()).isTrue();
    }

    @ParameterizedTest
    @MethodSource("controls")
    @Tag("extras")
    void aForecastThatForgetsSomethingIsCaught(Control control) {
        assertThat(control.mutant().run(control.run())).isEqualTo("I27");
    }
}
