package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.protocol.Timing;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A voter pauses again and again, for instance because it has used up its share of the processors. It must still agree
 * that a lost server is down.
 */
class StutterTest {
    @ParameterizedTest
    @CsvSource({"100, 250, 60, 110, 200", "50, 250, 60, 60, 200", "50, 500, 125, 60, 400"})
    void aVoterThatPausesOftenStillVotesDownALostServer(long gossip, long ping, long guard, long still, long every) {
        Timing timing = Swarm.timing(gossip, ping, guard, 0, 3);
        SimFixture stage = SimFixture.with(SimFixture.simConfig(3, 3, timing, "x", "y", "z"));
        stutter(stage, stage.host("b"), Duration.ofMillis(still), Duration.ofMillis(every));
        stage.run(1_000);

        stage.cluster().turnOff(stage.host("a").id());
        // At most 2 L pass before the voter suspects the server.
        stage.run(timing.longestBinding().multipliedBy(6).toMillis());

        assertThat(stage.host("c")
                        .status()
                        .orElseThrow()
                        .view()
                        .isUp(stage.host("a").id()))
                .isFalse();
    }

    /** Without that, a voter suspects everybody right after its own pause. */
    @ParameterizedTest
    @ValueSource(ints = {0, 90, 180, 270, 360, 450, 540, 630, 720, 810, 900, 990})
    void aVoterTakesItsOwnPauseForNobodysSilence(int phase) {
        Timing timing = Swarm.timing(1000, 1500, 375, 0, 3);
        SimFixture stage = SimFixture.with(SimFixture.simConfig(3, 1, timing, "x"));
        stage.run(5_000 + phase);

        stage.host("b").pause(false);
        stage.run(timing.gossipInterval().plus(timing.pingTimeout()).toMillis() + 100);
        stage.host("b").resume();
        stage.run(5_000);

        assertThat(stage.lines()).noneMatch(line -> line.matches(" *[0-9.]+ b +[ac] is suspected.*"));
    }

    private static void stutter(SimFixture stage, SimHost host, Duration still, Duration every) {
        Simulation simulation = stage.cluster().simulation();
        host.pause(false);
        simulation.after(still.toNanos(), host::resume);
        simulation.after(every.toNanos(), () -> stutter(stage, host, still, every));
    }
}
