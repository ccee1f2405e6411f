package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.check.Hold;
import flip.lab.sim.DegradedPhase.Trigger;
import flip.membership.protocol.Header;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** I15 with the default timings: a and b carry data, and c only votes. All times are virtual. */
class ProgressTest {
    private static final Timing TIMING = Swarm.timing(1000, 1500, 375, 0, 3);

    private final SimFixture fixture = SimFixture.with(SimFixture.simConfig(3, 2, TIMING, "w", "x", "y", "z"));
    private final DegradedPhase phase = new DegradedPhase(fixture.cluster());

    @ParameterizedTest
    @CsvSource({"c, 3", "b, 5", "bc, 7"})
    void aSlowDiskDelaysAFailoverOnlyByItsWrites(String slow, int writes) {
        fixture.run(5000);
        slowDisks(slow);

        Duration took = phase.requireProgress(fixture.host("a"), Trigger.CRASH);

        assertThat(took).isLessThan(TIMING.longestBinding().plus(DegradedPhase.MAX_WRITE.multipliedBy(writes)));
    }

    @Test
    void aCommandGetsThroughOnSlowDisks() {
        slowDisks("abc");

        phase.requireProgress(fixture.host("a"), Trigger.DRAIN);
    }

    @Test
    void aCommandGetsThroughOnSlowLinks() {
        SimFixture distant = SimFixture.with(SimFixture.simConfig(5, 2, Swarm.timing(500, 2000, 400, 0, 3), "x", "y"));
        DegradedPhase slow = new DegradedPhase(distant.cluster());
        slow.slowLinks(Duration.ofMillis(1300));

        slow.requireProgress(distant.host("a"), Trigger.DRAIN);
    }

    @Test
    void aSlowDiskThatNoQuorumNeedsDelaysNothing() {
        slowDisks("c");
        fixture.run(20_000);

        assertThat(phase.requireProgress(fixture.host("a"), Trigger.STOP)).isLessThan(Duration.ofMillis(300));
    }

    @ParameterizedTest
    @CsvSource({"STOP, true", "STOP, false", "DRAIN, true", "DRAIN, false"})
    void onlyTheStuckGroupWaits(Trigger trigger, boolean hangs) {
        Hold stuck = fixture.cluster().holds().byServer(new ServerId("a")).get(0);
        phase.breakDown(stuck, hangs);

        Duration took = phase.requireProgress(fixture.host("a"), trigger);
        fixture.run(30_000);

        assertThat(took).isPositive().isLessThan(Duration.ofMillis(300));
        assertThat(fixture.cluster().holds().of(stuck.datum())).containsExactly(stuck);
    }

    @Test
    void everyServerKnowsOfASlowDisk() {
        slowDisks("c");

        fixture.run(30_000);

        for (SimHost host : fixture.cluster().hosts()) {
            host.status()
                    .orElseThrow()
                    .servers()
                    .forEach((id, server) -> assertThat(server.flags().contains(Header.Flag.SLOW_DISK))
                            .isEqualTo(id.value().equals("c")));
        }
    }

    private void slowDisks(String servers) {
        SimFixture.ids(servers).forEach(it -> phase.slowDisk(fixture.cluster().host(it), DegradedPhase.MAX_WRITE));
    }
}
