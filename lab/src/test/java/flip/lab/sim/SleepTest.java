package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.check.Violation;
import flip.membership.protocol.Timing;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Hosts that slept still keep their promises when they wake up. */
class SleepTest {
    private static final Timing TIMING = Swarm.timing(100, 1000, 500, 0, 3);
    private static final String[] DATA = {"k", "l", "m", "n", "o", "p", "q", "r", "s", "t"};

    /** I10: b and c wake up, and grant to a for the last time. */
    @ParameterizedTest
    @ValueSource(longs = {240, 800})
    void aVoterThatSleptKeepsItsGrants(long millis) {
        SimFixture stage = SimFixture.with(SimFixture.simConfig(3, 1, TIMING, DATA));
        long guard = TIMING.guard().toNanos();
        ScriptBehavior slow = new ScriptBehavior(guard / 4, guard * 9 / 10, guard / 10, 0, 0, 0);
        stage.host("a").scripts().scriptBehavior(slow);

        Optional<Violation> violation = stage.violatedBy(() -> {
            stage.host("b").sleep(Sleep.SUSPENDED, true);
            stage.host("c").sleep(Sleep.SUSPENDED, true);
            stage.run(millis);
            stage.host("b").resume();
            stage.host("c").resume();
            stage.run(3); // Their answers arrive.
            stage.part("a", "bc", true);
            stage.run(10_000);
        });

        assertThat(violation).isEmpty();
    }

    /**
     * I3, seed 71001307: a is cut off while it sleeps. After it wakes up, no message comes, and its next ping is due
     * only in up to two seconds.
     */
    @ParameterizedTest
    @ValueSource(longs = {0, 500, 1000, 1500})
    void aServerThatIsCutOffNoticesASleepWithinTheGuard(long offset) {
        Timing slow = Swarm.timing(2000, 6000, 500, 0, 0);
        SimFixture stage = SimFixture.with(SimFixture.simConfig(3, 3, slow, DATA));
        stage.cluster().segment().share(false);
        stage.run(offset);

        Optional<Violation> violation = stage.violatedBy(() -> {
            stage.part("a", "bc", true);
            stage.host("a").sleep(Sleep.SUSPENDED, true);
            stage.run(20_000);
            stage.host("a").resume();
            stage.run(5_000);
        });

        assertThat(violation).isEmpty();
    }

    /** I3: each suspension is below g / 2, but together they are longer than g. */
    @Test
    void shortSuspensionsDoNotStretchALease() {
        SimFixture stage = SimFixture.with(SimFixture.simConfig(3, 3, TIMING, DATA));
        stage.cluster().segment().share(false);

        Optional<Violation> violation = stage.violatedBy(() -> {
            stage.part("a", "bc", true);
            for (int times = 0; times < 10; times++) {
                stage.host("a").sleep(Sleep.SUSPENDED, false);
                stage.run(100);
                stage.host("a").resume();
                stage.run(50);
            }
            stage.run(5_000);
        });

        assertThat(violation).isEmpty();
    }

    /** Seed 9000805: the clock of the host got another rate during the pause. */
    @Test
    void aPauseIsAsLongAsItWasAlsoWhenTheClockDriftsMeanwhile() {
        RandomGenerator random = new SplittableRandom(1);
        Clock clock = new Clock(0, random);

        clock.sleep(1_000, Sleep.PAUSED);
        clock.drift(4_000, Clock.anyRate(random));

        assertThat(clock.wake(5_000)).isEqualTo(4_000);
    }
}
