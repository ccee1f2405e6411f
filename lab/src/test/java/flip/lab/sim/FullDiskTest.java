package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.protocol.Timing;
import flip.systems.event.Event;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** An agent is asked to stop while its disk takes no writes. */
class FullDiskTest {
    private static final Timing TIMING = Swarm.timing(1000, 1500, 375, 0, 3);

    private final SimFixture stage = SimFixture.with(SimFixture.simConfig(3, 3, TIMING, "x", "y", "z"));

    /** It cannot write the view in which it is leaving. It once kept its place until systemd killed it. */
    @Test
    void itHandsOverAfterOneLease() {
        stage.host("b").disk().stall(Duration.ofHours(1).toNanos());

        assertThat(stop()).isLessThan(TIMING.longestBinding().toMillis());
    }

    @Test
    void itEndsWhenItHoldsNothing() {
        stage.host("b").crash();
        stage.settle(SimFixture.ids("ac"));
        stage.host("b").disk().stall(Duration.ofHours(1).toNanos());
        stage.host("b").start();
        stage.run(100);

        assertThat(stop()).isLessThan(2 * TIMING.pingTimeout().toMillis());
    }

    /** Returns how many milliseconds pass until b has ended and the others hold everything. */
    private long stop() {
        stage.host("b").deliver(new Event.Leave());
        long millis = 0;
        while (stage.host("b").isRunning()
                || stage.cluster()
                        .checks()
                        .noLoss()
                        .missing(SimFixture.ids("ac"))
                        .isPresent()) {
            stage.run(1);
            millis++;
            assertThat(millis).as("milliseconds").isLessThan(60_000);
        }
        return millis;
    }
}
