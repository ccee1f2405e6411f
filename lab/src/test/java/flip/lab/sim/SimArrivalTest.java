package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import flip.lab.check.Hold;
import flip.lab.check.Violation;
import flip.membership.protocol.Timing;
import flip.mutant.Mutant;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Step;
import flip.systems.catalog.SystemSpec;
import flip.systems.placement.Move;
import flip.systems.reconciler.HoldingState;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** I31: a command reports the arrival of an item only when its new owner serves it. */
class SimArrivalTest {
    private static final String REPORTS = "flip.systems.status.OwnerReports";
    private static final Timing TIMING = Swarm.timing(250, 1000, 375, 5000, 3);
    private static final DatumName X = new DatumName("lock", "x");

    /** Returns the invariant that is broken, if there is one. */
    private static String successorIsSlow() {
        SimFixture sim = SimFixture.with(SimFixture.simConfig(3, 2, TIMING, "x", "y"));
        new ArrivalMonitor(sim.cluster());
        return failOverToSlowScripts(sim);
    }

    private static String failOverToSlowScripts(SimFixture sim) {
        long slowNanos = Duration.ofSeconds(4).toNanos();
        return sim.violatedBy(() -> {
                    sim.run(5000);
                    sim.host("b")
                            .scripts()
                            .scriptBehavior(new ScriptBehavior(slowNanos, 1_000_000, 1_000_000, 0, 0, 0));
                    sim.host("a").crash();
                    sim.run(10_000);
                })
                .map(Violation::invariant)
                .orElse("");
    }

    static Stream<Mutant> mistakes() {
        return Stream.of(
                Mutant.of(REPORTS, "confirmation.epoch() >= ownedSince.get(index)", "true"),
                Mutant.of(REPORTS, "return member.flags().contains(Header.Flag.DATA_MISSING);", "return false;"));
    }

    @Test
    void nothingIsReportedBeforeItHasArrived() {
        assertThat(successorIsSlow()).isEmpty();
    }

    /** The server e is cut off, and later learns of the move and of the new driver in one view. */
    @Test
    void anItemThatIsServedWithItsFormerSettingsHasArrived() {
        SimFixture sim = SimFixture.with(SimFixture.simConfig(5, 2, TIMING, "x"));
        new ArrivalMonitor(sim.cluster());
        sim.part("e", "abcd", true);
        sim.host("a").crash();
        sim.until(() -> isAlive(sim.host("b")));

        sim.host("b").scripts().breakAlive(X);
        sim.cluster()
                .offer(
                        sim.host("b"),
                        SimFixture.driven(sim.cluster()
                                .simConfig()
                                .with(sim.cluster().simConfig().systems())));
        sim.until(() -> sim.cluster().holds().of(X).stream().anyMatch(it -> it.step() == Step.DRIVER));
        sim.host("b").scripts().repair();
        sim.until(() -> isAlive(sim.host("b")));
        sim.part("e", "abcd", false);

        Move move = new Move(
                X,
                ImmutableList.of(sim.host("a").id()),
                ImmutableList.of(sim.host("b").id()));
        assertThat(sim.violatedBy(
                        () -> sim.until(() -> sim.host("e").node().orElseThrow().hasArrived(List.of(move)))))
                .isEmpty();
        assertThat(sim.cluster().holds().of(X)).map(Hold::step).containsExactly(Step.SCRIPTS);
    }

    /** The server b has held x with the driver alone, but has worked with the added script since then. */
    private static String successorHasHadFewerSteps() {
        SimConfig driven = SimFixture.driven(SimFixture.simConfig(3, 2, TIMING, "x"));
        SimFixture sim = SimFixture.with(driven);
        new ArrivalMonitor(sim.cluster());
        sim.host("a").crash();
        sim.until(() -> isAlive(sim.host("b")));
        SystemSpec system = driven.systems().getFirst();
        SystemSpec scripted =
                SimConfigs.withSteps(system, ImmutableList.of(system.firstStep(), SimConfigCodec.scripts()));
        sim.cluster().offer(sim.host("b"), driven.with(ImmutableList.of(scripted)));
        sim.run(5000);
        sim.host("a").start();
        sim.until(() -> isAlive(sim.host("a")));
        // Without another view, the time in which b still served x would count for the next move.
        sim.host("c").crash();
        sim.host("c").start();
        return failOverToSlowScripts(sim);
    }

    @Test
    @Tag("slow")
    void formerSettingsExcuseNothingOnceTheNewOnesHaveWorked() {
        Mutant onlyBLacksNothingOnceItHasTheAddress = Mutant.of(
                "flip.systems.reconciler.Acquirer",
                "boolean lacksRequired = nextRequired(placed).isPresent();",
                "boolean lacksRequired = nextRequired(placed)"
                        + ".filter(it -> it.position() == 0 || !self.value().equals(\"b\")).isPresent();");

        assertThat(successorHasHadFewerSteps()).isEmpty();
        assertThat(onlyBLacksNothingOnceItHasTheAddress.run(SimArrivalTest::successorHasHadFewerSteps))
                .isEqualTo("I31");
    }

    /** The owner goes on without the new item, and reports that it lacks nothing. */
    @Test
    void anItemThatWasAddedToAWorkingGroupAndFailsHasNotArrived() {
        SimConfig config = SimFixture.simConfig(3, 2, TIMING, "x");
        SimFixture sim = SimFixture.with(config);
        new ArrivalMonitor(sim.cluster());
        sim.host("a").scripts().breakAlive(new DatumName("lock", "y"));
        DataGroup grown = new DataGroup(
                "x", ImmutableList.of(SimConfigCodec.datum("x"), SimConfigCodec.datum("y")), ImmutableList.of());

        sim.cluster()
                .offer(
                        sim.host("a"),
                        config.with(ImmutableList.of(config.systems().getFirst().with(ImmutableList.of(grown)))));

        assertThat(sim.violatedBy(() -> sim.run(5000))).isEmpty();
        assertThat(sim.lines()).anyMatch(it -> it.contains("runs ALIVE lock/y"));
    }

    private static boolean isAlive(SimHost host) {
        return host.node().orElseThrow().stateOf(X) == HoldingState.ALIVE;
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    @Tag("slow")
    void aMistakeIsCaught(Mutant mutant) {
        assertThat(mutant.run(SimArrivalTest::successorIsSlow)).isEqualTo("I31");
    }
}
