package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.protocol.Timing;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Step;
import flip.systems.event.Event;
import org.junit.jupiter.api.Test;

/**
 * I3, I10: a {@code down} began under a lease, and hung or failed. After the end of the lease, the thing is still
 * released within the guard.
 */
class SimHurryTest {
    private static final Timing TIMING = Swarm.timing(100, 500, 400, 0, 3);
    private static final DatumName X = new DatumName("lock", "x");

    private static SimFixture stage(boolean driven) {
        SimConfig simConfig = SimFixture.simConfig(3, 1, TIMING, "x");
        return SimFixture.with(driven ? SimFixture.driven(simConfig) : simConfig);
    }

    /** Its next downs hang for their whole time, or fail, those after them are well. */
    private static void breaksRelease(SimFixture stage, double failures, double hangs) {
        SimHost owner = stage.host("a");
        ScriptBehavior good = ScriptBehavior.good(TIMING.guard().toNanos());
        owner.scripts().scriptBehavior(good.withFaults(failures, hangs, 0));
        long before = owner.scripts().count();
        owner.deliver(new Event.Lost("lock", "x", Step.DRIVER, "somebody took it"));
        stage.until(() -> owner.scripts().count() > before);
        owner.scripts().scriptBehavior(good);
    }

    private static boolean isHeld(SimFixture stage) {
        return !stage.cluster().holds().byServer(stage.host("a").id()).isEmpty();
    }

    private static void cutOff(SimFixture stage) {
        stage.part("a", "bc", true);
        stage.until(() -> !stage.host("a").status().orElseThrow().leased());
    }

    /** The driver releases the thing itself when its lease ends, while the agent waits for its answer. */
    @Test
    void aDriverThatHangsWhenTheLeaseEndsIsAskedAgainSoon() {
        SimFixture stage = stage(true);
        breaksRelease(stage, 0, 1);

        cutOff(stage);
        assertThat(stage.host("a").scripts().isRunning(run -> true)).isTrue();
        stage.run(TIMING.guard().toMillis());

        assertThat(stage.host("a").scripts().isRunning(run -> true)).isFalse();
    }

    @Test
    void aDownThatHasFailedIsTriedAgainWhenTheLeaseEnds() {
        SimFixture stage = stage(false);
        breaksRelease(stage, 1, 0);
        stage.until(() -> stage.host("a").scripts().isFailing(X));

        cutOff(stage);
        assertThat(isHeld(stage)).isTrue();
        stage.run(TIMING.guard().toMillis());

        assertThat(isHeld(stage)).isFalse();
    }
}
