package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedSet;
import flip.lab.check.Hold;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Guard;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.SystemSpec.NoQuorumPolicy;
import flip.systems.event.Event;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The owner of a worker is cut off, and its {@code down} script takes up to 4 s. */
class SimGuardTest {
    private static final DatumName BILLING = new DatumName("worker", "billing");

    @ParameterizedTest
    @CsvSource({"FREEZE, 10000, 2", "STOP, 0, 2", "STOP, 10000, 1"})
    void onlyStopWithAGuardKeepsItToOneWorker(NoQuorumPolicy policy, long guardMillis, int workers) {
        SimConfig layout = SimFixture.simConfig(3, 2, Swarm.timing(250, 1000, 375, 0, 3));
        SystemSpec system = SimFixture.system(
                        "worker",
                        policy,
                        ImmutableList.copyOf(SimFixture.ids("ab")),
                        ImmutableList.of(Swarm.group("billing")))
                .with(new Guard(Duration.ofMillis(guardMillis), true));
        SimFixture fixture =
                SimFixture.with(SimConfig.of(1, layout.timing(), layout.servers(), ImmutableList.of(system)));
        long millis = 1_000_000;
        fixture.host("a").scripts().scriptBehavior(new ScriptBehavior(10 * millis, 4000 * millis, millis, 0, 0, 0));

        fixture.part("a", "bc", true);
        fixture.cluster().checks().disable();
        fixture.until(() -> holders(fixture).contains("b"));

        assertThat(holders(fixture)).hasSize(workers);
    }

    /** Seed 2: a server without a vote takes no part in a recovery, and serves on the survivor's grants until then. */
    @Test
    void aRecoveredClusterWaitsForTheDownOfAServerWithoutAVote() {
        SimConfig layout = SimFixture.withNonVoter(SimFixture.simConfig(3, 3, Swarm.timing(250, 1000, 375, 0, 3)));
        SystemSpec system = SimFixture.system(
                        "worker",
                        NoQuorumPolicy.STOP,
                        ImmutableList.copyOf(SimFixture.ids("ac")),
                        ImmutableList.of(Swarm.group("audit"), Swarm.group("billing")))
                .with(new Guard(Duration.ofSeconds(10), true));
        SimFixture fixture =
                SimFixture.with(SimConfig.of(1, layout.timing(), layout.servers(), ImmutableList.of(system)));
        long millis = 1_000_000;
        fixture.host("c").scripts().scriptBehavior(new ScriptBehavior(8000 * millis, 8001 * millis, millis, 0, 0, 0));
        fixture.cluster().turnOff(new ServerId("b"));
        fixture.run(3_000);
        assertThat(holders(fixture)).containsExactly("c");

        fixture.host("a").deliver(new Event.Recover(ImmutableSortedSet.of(new ServerId("b")), 0));
        fixture.until(() -> holders(fixture).contains("a"));

        assertThat(holders(fixture)).containsExactly("a");
    }

    private static List<String> holders(SimFixture fixture) {
        return fixture.cluster().holds().of(BILLING).stream()
                .map(Hold::server)
                .map(it -> it.value())
                .toList();
    }
}
