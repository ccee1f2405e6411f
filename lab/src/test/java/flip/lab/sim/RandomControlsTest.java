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

import flip.lab.check.Violation;
import flip.membership.Rule;
import flip.membership.Rules;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Controls with random runs (docs/internals/design.md, "The rules"). Without the rule, an invariant
 * breaks within a number of seeds. With it, the same seeds pass.
 */
class RandomControlsTest {
    static final Swarm SMALL =
            Swarm.ALL.sizes(3).onlookers(0).chaos(40).timings(Swarm.timing(100, 250, 60, 0, 3));
    private static final Swarm LONG_GUARD = SMALL.timings(Swarm.timing(100, 250, 200, 0, 3));
    private static final List<String> HARMS = List.of("I1", "I3", "I10");

    /**
     * Control of one rule.
     *
     * @param rule rule that is switched off
     * @param swarm family of the runs
     * @param seeds most seeds that are run
     */
    private record Control(Rule rule, Swarm swarm, int seeds) {
        @Override
        public String toString() {
            return rule + " is missed within " + seeds + " seeds";
        }
    }

    static Stream<Control> controls() {
        return Stream.of(
                of(Rule.LOOK_AGAIN_AT_ACCEPT, SMALL.always(CRASH, LOSS), 60),
                of(Rule.WAIT_AFTER_RESTART, LONG_GUARD.only(CRASH, MASS_CRASH, PARTITION), 40),
                of(
                        Rule.WAIT_AFTER_GENERATION,
                        LONG_GUARD.sizes(5).always(LOST_DISK, ISOLATION).only(CRASH, PARTITION),
                        60),
                of(Rule.GRANT_NEEDS_ECHO, SMALL.only(ISOLATION, ONE_WAY), 20),
                of(Rule.LEASE_OUTWEIGHS_RIVAL, SMALL.always(FORGERY), 20),
                of(Rule.INCARNATION_ENDS_WITH_ITS_DRIVER, SMALL.always(PAUSE, DRIVER_END), 20),
                of(Rule.UNCHOSEN_DOWN_IS_UNDONE, halfHeard(), 400),
                of(
                        Rule.CHANGE_ONLY_ON_CHOSEN,
                        SMALL.sizes(3, 5).chaos(60).always(CRASH, LOSS, ISOLATION, LOST_DISK),
                        60),
                of(
                        Rule.RELEASE_OF_EXACT_EPOCH,
                        SMALL.sizes(3, 5).chaos(60).always(LEAVE, RECONFIGURE, JITTER),
                        60),
                of(
                        Rule.VOTERS_CHANGE_BY_GENERATION,
                        SMALL.sizes(3, 5).chaos(60).always(LOST_DISK, PARTITION, LOSS),
                        60));
    }

    /** Rules whose absence does visible harm soon, even if nobody counts votes. */
    static Stream<Control> harms() {
        return Stream.of(
                of(
                        Rule.CHANGE_ONLY_ON_CHOSEN,
                        SMALL.sizes(3, 5).chaos(60).always(CRASH, LOSS, ISOLATION, LOST_DISK),
                        60));
    }

    static Swarm halfHeard() {
        return SMALL.sizes(4)
                .onlookers(1)
                .chaos(60)
                .always(ONE_WAY, ISOLATION, LOSS, JITTER)
                .only(PARTITION, LATENESS);
    }

    private static Control of(Rule rule, Swarm swarm, int seeds) {
        return new Control(rule, swarm, seeds);
    }

    @ParameterizedTest
    @MethodSource("controls")
    void isMissed(Control control) {
        violatedWithout(control, false);
    }

    @ParameterizedTest
    @MethodSource("harms")
    void isMissedForItsHarm(Control control) {
        violatedWithout(control, true);
    }

    private static void violatedWithout(Control control, boolean byHarm) {
        Rules without = Rules.without(control.rule());
        Optional<Long> seed = firstViolated(control.swarm(), control.seeds(), without, byHarm);

        assertThat(seed).as("a violation without %s", control.rule()).isPresent();
        assertThat(trial(seed.orElseThrow(), control.swarm(), Rules.ALL).run().violation())
                .as("the same seed with the rule")
                .isEmpty();
    }

    /**
     * Runs seeds until one breaks an invariant, and returns that seed.
     *
     * @param seeds most seeds that are run
     * @param byHarm whether only visible harm counts
     */
    static Optional<Long> firstViolated(Swarm swarm, int seeds, Rules rules, boolean byHarm) {
        for (long seed = 1; seed <= seeds; seed++) {
            Trial trial = trial(seed, swarm, rules);
            Optional<Violation> violation =
                    byHarm
                            // Some seeds break I6 first, because nothing moves any more. That is
                            // not meant here.
                            ? trial.judgedByHarm()
                                    .run()
                                    .violation()
                                    .filter(it -> HARMS.contains(it.invariant()))
                            : trial.run().violation();
            if (violation.isPresent()) {
                System.out.printf("seed %d: %.160s%n", seed, violation.get().getMessage());
                return Optional.of(seed);
            }
        }
        return Optional.empty();
    }

    static Trial trial(long seed, Swarm swarm, Rules rules) {
        return new Trial(seed, swarm, rules, RealCore::new, new Trace());
    }
}
