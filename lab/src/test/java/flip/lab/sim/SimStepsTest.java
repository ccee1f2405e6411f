package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import flip.lab.check.DatumStep;
import flip.lab.check.Hold;
import flip.lab.check.Violation;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import flip.mutant.Mutant;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.Datum;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.Step;
import flip.systems.catalog.SystemSpec;
import flip.systems.event.Event;
import java.io.Serializable;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A group of two data with a driver, scripts and a job. Each scenario is also the control of a checker. */
@Tag("slow")
class SimStepsTest {
    private static final Timing TIMING = Swarm.timing(100, 250, 60, 0, 3);

    /** What happens to a cluster that has converged. */
    private interface Script extends Consumer<SimFixture>, Serializable {}

    private static Arguments control(String mistake, String invariant, Mutant mutant, Script script) {
        return Arguments.of(mistake, invariant, mutant, script);
    }

    static Stream<Arguments> controls() {
        return Stream.of(
                control(
                        "the job starts before the last script",
                        "I17",
                        Mutant.of(
                                "flip.systems.reconciler.Acquirer",
                                "candidate.isBefore(next)",
                                "next.isBefore(candidate)"),
                        SimStepsTest::move),
                control(
                        "a move ends all steps side by side",
                        "I17",
                        Mutant.of("flip.systems.reconciler.Releaser", "entitled && (leaving || !all)", "false"),
                        SimStepsTest::move),
                control(
                        "an address waits for a script beyond the lease",
                        "I10",
                        Mutant.of("flip.systems.reconciler.Releaser", "entitled && (leaving || !all)", "true"),
                        SimStepsTest::isolateWithHungScript),
                control(
                        "each datum gets a job",
                        "I18",
                        Mutant.of("flip.systems.catalog.SystemSpec", "position > 0 &&", "false &&"),
                        SimStepsTest::move),
                control(
                        "a group with other data ignores its former job",
                        "I18",
                        Mutant.of(
                                "flip.systems.placement.PlanHistory",
                                "!jobGroups.entrySet().containsAll(formerJobGroups.entrySet())",
                                "false"),
                        SimStepsTest::replaceData),
                control(
                        "a last will speaks for scripts and the job",
                        "I10",
                        MutantControlsTest.WILL_COVERS_LESS,
                        SimStepsTest::killAgent));
    }

    private static void move(SimFixture stage) {
        SimConfig config = stage.cluster().simConfig();
        SystemSpec moved = SimConfigs.withServers(config.systems().get(0), ImmutableList.of(new ServerId("b")));
        offer(stage, moved);
        awaitTakeover(stage);
        assertThat(steps(stage, "a")).isEmpty();
    }

    /** The group gets only a datum that b holds already, while its job on a does not stop. */
    private static void replaceData(SimFixture stage) {
        SimConfig config = stage.cluster().simConfig();
        SystemSpec spec = config.systems().get(0);
        ImmutableList<Datum> data = ImmutableList.of(SimConfigCodec.datum("z"));
        ImmutableList<ServerId> onB = ImmutableList.of(new ServerId("b"));
        offer(stage, spec.with(ImmutableList.of(spec.groups().get(0), new DataGroup("web", data, onB))));
        awaitTakeover(stage);
        stage.run(1_000);
        stage.host("a").scripts().breakDown(new DatumStep(new DatumName("lock", "x"), Step.JOB), true);

        offer(stage, spec.with(ImmutableList.of(new DataGroup("db", data, onB), Swarm.group("web"))));
        stage.run(2_000);

        assertThat(steps(stage, "a")).contains(Step.JOB);
    }

    private static void offer(SimFixture stage, SystemSpec spec) {
        stage.cluster().offer(stage.host("a"), stage.cluster().simConfig().with(ImmutableList.of(spec)));
    }

    private static void isolateWithHungScript(SimFixture stage) {
        stage.host("a").scripts().breakDown(new DatumStep(new DatumName("lock", "x"), Step.SCRIPTS), true);
        // The next driver knows no address, so only the agent can release them.
        stage.host("a").deliver(new Event.Lost("lock", "x", Step.SCRIPTS, "gone"));
        stage.host("a").drivers().of(Drivers.NAMES.get(0)).kill();
        stage.part("a", "bc", true);
        awaitTakeover(stage);
        assertThat(steps(stage, "a")).containsExactly(Step.SCRIPTS);
    }

    private static void killAgent(SimFixture stage) {
        stage.run(2_000);
        stage.host("a").kill();
        awaitTakeover(stage);
        assertThat(steps(stage, "a")).isEmpty();
    }

    private static void awaitTakeover(SimFixture stage) {
        stage.until(() -> steps(stage, "b").contains(Step.JOB));
    }

    private static List<Step> steps(SimFixture stage, String server) {
        return stage.cluster().holds().byServer(new ServerId(server)).stream()
                .map(Hold::step)
                .toList();
    }

    /** Starts a cluster in which the server a holds the group. */
    private static SimFixture start() {
        SimConfig plain = SimFixture.simConfig(3, 2, TIMING);
        DataGroup group = new DataGroup(
                "db",
                ImmutableList.of(SimConfigCodec.datum("x"), SimConfigCodec.datum("y")),
                ImmutableList.of(new ServerId("a")));
        SystemSpec spec = SimConfigs.withSteps(
                plain.systems().get(0).with(ImmutableList.of(group)),
                ImmutableList.of(
                        new ResourceAgent.Driver(Drivers.NAMES.get(0)),
                        SimConfigCodec.scripts(),
                        new ResourceAgent.Driver(ResourceAgent.JOBS)));
        return SimFixture.with(plain.with(ImmutableList.of(spec)));
    }

    private static Optional<String> violatedIn(Script script) {
        try {
            script.accept(start());
            return Optional.empty();
        } catch (Violation violation) {
            return Optional.of(violation.invariant());
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("controls")
    void onlyTheMistakeBreaksTheInvariant(String mistake, String invariant, Mutant mutant, Script script)
            throws Exception {
        script.accept(start());

        assertThat(mutant.run(() -> violatedIn(script))).as(mistake).contains(invariant);
    }
}
