package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.Timing;
import flip.membership.protocol.Witness;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.FailbackPolicy;
import flip.systems.catalog.SystemSpec;
import flip.systems.event.Event;
import flip.systems.reconciler.HoldingState;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The owner a stops while it has connections that never end, and b is its successor. */
class SimLingeringStopTest {
    private static final Timing TIMING = Swarm.timing(250, 1000, 375, 0, 3);
    private static final Duration LINGER = Duration.ofSeconds(60);
    private static final Duration PROMPTLY = Duration.ofMillis(500);
    private static final DatumName ADDRESS = new DatumName("lock", "x");

    @ParameterizedTest
    @ValueSource(strings = {"arbiter", "store", "gateway"})
    void itHandsOverAtOnceAndEndsAtTheTimeLimit(String tiebreaker) {
        SimFixture sim = start(config(tiebreaker, LINGER));

        Duration handover = stopOwner(sim);

        assertThat(handover).isLessThan(PROMPTLY);
        sim.run(LINGER.minusSeconds(1).toMillis());
        assertThat(sim.host("b").passesTo(ADDRESS)).contains("a");
        assertThat(timeToExit(sim)).isLessThan(PROMPTLY.plusSeconds(1));
        sim.run(5000);
        assertThat(serves(sim, "b")).isTrue();
    }

    @Test
    void itYieldsTheCastingVoteOnlyAfterwardsAndNeedsNoWitnessForThat() {
        SimFixture sim = start(config("store", LINGER));
        stopOwner(sim);
        sim.run(10_000);
        assertThat(sim.lines()).noneMatch(it -> it.contains("has the casting vote"));

        sim.host("a").deliver(new Event.LeaveAtOnce());

        assertThat(timeToExit(sim)).isLessThan(PROMPTLY);
        assertThat(sim.lines()).anyMatch(it -> it.contains("b has the casting vote, because a has stopped"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"arbiter", "store", "gateway"})
    void ifTheSuccessorCrashesItEndsAndServesAfterItsRestart(String tiebreaker) {
        SimFixture sim = start(config(tiebreaker, LINGER));
        stopOwner(sim);
        sim.run(10_000);

        sim.cluster().turnOff(sim.host("b").id());

        assertThat(timeToExit(sim)).isLessThan(TIMING.longestBinding().multipliedBy(2));
        sim.host("a").start();
        sim.until(() -> serves(sim, "a"));
    }

    @ParameterizedTest
    @CsvSource({"arbiter, 0", "store, 0", "gateway, 0", "arbiter, 5000", "store, 5000", "gateway, 5000"})
    void theShutdownOfBothServersTakesNoLongerThanWithoutLinger(String tiebreaker, long apartMillis) {
        Duration without = shutDownBoth(start(config(tiebreaker, Duration.ZERO)), 0);
        SimFixture sim = start(config(tiebreaker, LINGER));

        assertThat(shutDownBoth(sim, apartMillis)).isLessThan(without.plusMillis(50));

        sim.host("b").start();
        sim.until(() -> serves(sim, "b"));
    }

    private static Duration shutDownBoth(SimFixture sim, long apartMillis) {
        sim.host("a").deliver(new Event.Leave());
        sim.run(apartMillis);
        Duration begin = sim.cluster().elapsed();
        sim.host("b").deliver(new Event.Leave());
        sim.until(() -> !sim.host("a").isRunning() && !sim.host("b").isRunning());
        return sim.cluster().elapsed().minus(begin);
    }

    @Test
    void itDoesNotWaitIfOnlyItsRestartCanBringOtherDataBack() {
        SimConfig config = config("arbiter", LINGER);
        SystemSpec own = SimFixture.system(
                "own",
                SystemSpec.NoQuorumPolicy.STOP,
                ImmutableList.copyOf(SimFixture.ids("a")),
                ImmutableList.of(Swarm.group("y")));
        SimFixture sim = start(config.with(ImmutableList.of(config.systems().get(0), own)));

        sim.host("a").deliver(new Event.Leave());

        assertThat(timeToExit(sim)).isLessThan(PROMPTLY);
    }

    @Test
    void itEndsWhenTheServiceOfTheSuccessorFails() {
        SimConfig config = config("arbiter", LINGER);
        SimFixture sim = start(config);
        stopOwner(sim);

        sim.host("b")
                .health()
                .kill(
                        ADDRESS.system(),
                        config.systems().get(0).supervision().health().get(0));

        assertThat(timeToExit(sim)).isLessThan(SimHealthChecks.INTERVAL.multipliedBy(4));
    }

    private static SimConfig config(String tiebreaker, Duration linger) {
        Witness witness = switch (tiebreaker) {
            case "store" -> SimWitness.STORE;
            case "gateway" -> SimWitness.GATEWAY;
            default -> Witness.NONE;
        };
        SimConfig driven =
                SimFixture.driven(SimFixture.simConfig(witness.equals(Witness.NONE) ? 3 : 2, 2, TIMING, "x"));
        return driven.with(ImmutableList.of(driven.systems()
                        .get(0)
                        .with(SimConfigs.health(false, FailbackPolicy.IMMEDIATE).withLinger(linger))))
                .witnessedBy(witness);
    }

    private static SimFixture start(SimConfig config) {
        SimFixture sim = SimFixture.with(config);
        for (SimHost host : sim.cluster().hosts()) {
            host.connections().makeEndless();
            sim.cluster().restartsByItself(host.id(), false);
        }
        if (config.witness().equals(SimWitness.GATEWAY)) {
            sim.cluster().checks().disable(); // Such a pair does not keep the usual invariants.
        }
        sim.run(10_000);
        return sim;
    }

    /** Returns the time until the successor serves. */
    private static Duration stopOwner(SimFixture sim) {
        Duration begin = sim.cluster().elapsed();
        sim.host("a").deliver(new Event.Leave());
        sim.until(() -> serves(sim, "b"));
        return sim.cluster().elapsed().minus(begin);
    }

    private static Duration timeToExit(SimFixture sim) {
        assertThat(sim.host("a").isRunning()).isTrue();
        Duration begin = sim.cluster().elapsed();
        sim.until(() -> !sim.host("a").isRunning());
        return sim.cluster().elapsed().minus(begin);
    }

    private static boolean serves(SimFixture sim, String server) {
        return sim.host(server).node().orElseThrow().stateOf(ADDRESS) == HoldingState.ALIVE;
    }
}
