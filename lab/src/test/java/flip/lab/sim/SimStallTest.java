package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedSet;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.Timing;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.FailbackPolicy;
import flip.systems.event.Event;
import flip.systems.reconciler.HoldingState;
import flip.systems.reconciler.OldConnections;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Stalls of an owner with {@code linger}. The servers a and b can hold one address, which begins on a. */
class SimStallTest {
    private static final Timing TIMING = Swarm.timing(250, 1000, 375, 0, 3);
    private static final Duration LINGER = Duration.ofSeconds(20);
    private static final String HOLD = "";

    private DatumName address = new DatumName("lock", "10.0.0.50");
    private Duration linger = LINGER;
    private FailbackPolicy failback = FailbackPolicy.MANUAL;

    @SuppressWarnings("NullAway.Init") // Each test begins with start(), which sets it.
    private SimFixture sim;

    @ParameterizedTest
    @CsvSource({"false, SUSPENDED", "false, PAUSED", "true, SUSPENDED", "true, PAUSED"})
    void theConnectionsOutliveAStallOfUpToFiveSeconds(boolean hasWitness, Sleep kind) {
        for (long millis = 1700; millis <= 5000; millis += 660) {
            start(hasWitness);

            stall(kind, millis);

            assertThat(state("b")).isEqualTo(HoldingState.ALIVE);
            sim.until(() -> !sim.host("b").passesTo(address).equals(Optional.of(HOLD)));
            assertThat(sim.host("b").passesTo(address))
                    .as("after %d ms", millis)
                    .contains("a");
            assertThat(state("a")).isEqualTo(HoldingState.LINGERING);
            assertThat(oldConnections())
                    .isEqualTo(new OldConnections(ImmutableSortedSet.of(), ImmutableSortedSet.of(address)));
        }
    }

    @Test
    void anAddressThatComesStraightBackResumesItsConnections() {
        failback = FailbackPolicy.IMMEDIATE;
        start(false);

        stall(Sleep.SUSPENDED, 2000);

        sim.until(() -> state("b") == HoldingState.LINGERING && state("a") == HoldingState.ALIVE);
        assertThat(isSuspended()).isTrue();
        assertThat(sim.host("a").passesTo(address)).contains("b");
    }

    @Test
    void afterACrashThePacketsAreHeldFromBeforeTheTakeoverUntilFiveSecondsAfterTheLease() {
        start(false);

        sim.host("a").crash();

        sim.until(() -> state("b") != HoldingState.DOWN);
        assertThat(sim.host("b").passesTo(address)).contains(HOLD);
        assertThat(sim.host("b").status().orElseThrow().lingering()).isEmpty();
        assertThat(oldConnections().undecided()).containsExactly(sim.host("a").id());
        sim.run(4500);
        assertThat(sim.host("b").passesTo(address)).contains(HOLD);
        sim.run(200);
        assertThat(oldConnections()).isEqualTo(OldConnections.NONE);
        assertThat(sim.host("b").passesTo(address)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"last will", "no linger", "IPv6"})
    void nothingIsHeldIfNoConnectionCanComeBack(String reason) {
        linger = reason.equals("no linger") ? Duration.ZERO : LINGER;
        address = reason.equals("IPv6") ? new DatumName("lock", "fd00::50") : address;
        start(false);

        if (reason.equals("last will")) {
            sim.host("a").kill();
        } else {
            sim.host("a").crash();
        }

        sim.until(() -> state("b") == HoldingState.ALIVE);
        assertThat(sim.host("b").passesTo(address)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"late", "unhealthy", "stopping"})
    void aServerThatIsNotBackInGoodOrderEndsItsConnections(String reason) {
        start(false);
        sim.part("a", "bc", true);
        sim.run(2000);
        assertThat(isSuspended()).isTrue();

        switch (reason) {
            case "late" -> sim.run(4000);
            case "unhealthy" -> sim.host("a").deliver(new Event.Checked("lock", Fitness.UNFIT, "no carrier"));
            default -> sim.host("a").deliver(new Event.Leave());
        }
        sim.part("a", "bc", false);

        sim.run(4100);
        assertThat(isSuspended()).isFalse();
        assertThat(sim.lines()).noneMatch(it -> it.contains("runs LINGER"));
    }

    @ParameterizedTest
    @CsvSource({"3000, 0", "5800, 1", "9000, 1"})
    void theFormerOwnerSaysOnceThatAStallWasTooLong(long millis, int notices) {
        start(false);

        sim.host("a").pause(true);
        sim.run(millis);
        sim.host("a").resume();
        sim.run(10_000);

        assertThat(sim.lines())
                .filteredOn(it -> it.contains("has lost the open connections of lock/10.0.0.50"))
                .hasSize(notices);
    }

    private void start(boolean hasWitness) {
        SimConfig plain = SimFixture.driven(SimFixture.simConfig(hasWitness ? 2 : 3, 2, TIMING, address.datum()));
        SimConfig config = plain.with(ImmutableList.of(
                plain.systems().get(0).with(SimConfigs.health(false, failback).withLinger(linger))));
        sim = SimFixture.with(hasWitness ? config.witnessedBy(SimWitness.STORE) : config);
        sim.cluster().hosts().forEach(it -> it.connections().makeEndless());
        sim.run(10_000);
        assertThat(state("a")).isEqualTo(HoldingState.ALIVE);
    }

    private void stall(Sleep kind, long millis) {
        sim.host("a").sleep(kind, true);
        sim.run(millis);
        sim.host("a").resume();
    }

    private OldConnections oldConnections() {
        return sim.host("b").status().orElseThrow().oldConnections();
    }

    private boolean isSuspended() {
        return sim.host("a").node().filter(it -> it.isSuspended(address)).isPresent();
    }

    private HoldingState state(String server) {
        return sim.host(server).node().orElseThrow().stateOf(address);
    }
}
