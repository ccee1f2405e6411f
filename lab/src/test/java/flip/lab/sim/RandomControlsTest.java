package flip.lab.sim;

import static flip.lab.sim.Fault.CRASH;
import static flip.lab.sim.Fault.DRIVER_END;
import static flip.lab.sim.Fault.FORGERY;
import static flip.lab.sim.Fault.ISOLATION;
import static flip.lab.sim.Fault.JITTER;
import static flip.lab.sim.Fault.LATENESS;
import static flip.lab.sim.Fault.LEAVE;
import static flip.lab.sim.Fault.LOSS;
import static flip.lab.sim.Fault.LOST_DISK;
import static flip.lab.sim.Fault.MASS_CRASH;
import static flip.lab.sim.Fault.ONE_WAY;
import static flip.lab.sim.Fault.PARTITION;
import static flip.lab.sim.Fault.PAUSE;
import static flip.lab.sim.Fault.RECONFIGURE;
import static org.assertj.core.api.Assertions.assertThat;

import flip.mutant.Mutant;
import flip.mutant.Rule;
import java.util.EnumSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Controls with random runs (docs/internals/invariants.md). Without the rule, a stored seed breaks an invariant. With
 * the rule, the same seed passes.
 */
class RandomControlsTest {
    static final Swarm SMALL = Swarm.ALL
            .allowing(EnumSet.complementOf(EnumSet.of(Fault.STEPS)))
            .sizes(3)
            .nonVoters(0)
            .chaos(40)
            .timings(Swarm.timing(100, 250, 60, 0, 3));
    private static final Swarm LONG_GUARD = SMALL.timings(Swarm.timing(100, 250, 200, 0, 3));

    /**
     * Control of one rule.
     *
     * @param rule rule that the mutant breaks
     * @param swarm family of the runs
     * @param seed seed that breaks an invariant; see {@link FailingSeed}
     */
    private record Control(Rule rule, Mutant.Code<Swarm> swarm, long seed) {
        @Override
        public String toString() {
            return rule.toString();
        }
    }

    static Stream<Control> controls() {
        return Stream.of(
                of(Rule.LOOK_AGAIN_AT_ACCEPT, () -> SMALL.always(CRASH, LOSS), 5),
                of(Rule.WAIT_AFTER_RESTART, () -> LONG_GUARD.only(CRASH, MASS_CRASH, PARTITION), 2),
                of(Rule.GRANT_NEEDS_ECHO, () -> SMALL.only(ISOLATION, ONE_WAY), 4),
                of(Rule.LEASE_OUTWEIGHS_RIVAL, () -> SMALL.always(FORGERY), 2),
                of(Rule.INCARNATION_ENDS_WITH_ITS_DRIVER, () -> SMALL.always(PAUSE, DRIVER_END), 4));
    }

    /** Controls with more than three servers, which take seconds each. */
    static Stream<Control> largeControls() {
        return Stream.of(
                of(
                        Rule.WAIT_AFTER_GENERATION,
                        () -> LONG_GUARD.sizes(5).always(LOST_DISK, ISOLATION).only(CRASH, PARTITION),
                        3),
                of(Rule.UNCHOSEN_DOWN_IS_UNDONE, RandomControlsTest::halfHeard, 75),
                of(
                        Rule.CHANGE_ONLY_ON_CHOSEN,
                        () -> SMALL.sizes(3, 5).chaos(60).always(CRASH, LOSS, ISOLATION, LOST_DISK),
                        2),
                of(
                        Rule.RELEASE_OF_EXACT_EPOCH,
                        () -> SMALL.sizes(3, 5).chaos(60).always(LEAVE, RECONFIGURE, JITTER),
                        2),
                of(
                        Rule.VOTERS_CHANGE_BY_GENERATION,
                        () -> SMALL.sizes(3, 5).chaos(60).always(LOST_DISK, PARTITION, LOSS),
                        1));
    }

    /** Rules whose absence does visible harm soon, even if nobody counts votes. */
    static Stream<Control> harms() {
        return Stream.of(of(
                Rule.CHANGE_ONLY_ON_CHOSEN,
                () -> SMALL.sizes(3, 5).chaos(60).always(CRASH, LOSS, ISOLATION, LOST_DISK),
                10));
    }

    static Swarm halfHeard() {
        return SMALL.sizes(4)
                .nonVoters(1)
                .chaos(60)
                .always(ONE_WAY, ISOLATION, LOSS, JITTER)
                .only(PARTITION, LATENESS);
    }

    private static Control of(Rule rule, Mutant.Code<Swarm> swarm, long seed) {
        return new Control(rule, swarm, seed);
    }

    @ParameterizedTest
    @MethodSource("controls")
    @Tag("slow")
    void isMissed(Control control) {
        violatedWithout(control, false);
    }

    @ParameterizedTest
    @MethodSource("largeControls")
    @Tag("extras")
    void isMissedInALargeCluster(Control control) {
        violatedWithout(control, false);
    }

    @ParameterizedTest
    @MethodSource("harms")
    @Tag("extras")
    void isMissedForItsHarm(Control control) {
        violatedWithout(control, true);
    }

    private static void violatedWithout(Control control, boolean byHarm) {
        Mutant.Code<Swarm> swarm = control.swarm();
        long stored = control.seed();
        String name = "RandomControlsTest: " + control + (byHarm ? " (harm)" : "");

        long seed = control.rule().mutant().run(() -> FailingSeed.find(name, stored, swarm.get(), byHarm));

        assertThat(Seed.run(seed, swarm.get()).violation())
                .as("the same seed with the rule")
                .isEmpty();
    }
}
