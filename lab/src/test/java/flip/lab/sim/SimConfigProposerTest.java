package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.Order;
import org.junit.jupiter.api.Test;

/** Changes that no command asks for. */
class SimConfigProposerTest {
    private final SimFixture stage = SimFixture.with(config(1, "x"));
    private final SimConfigProposer proposer = stage.cluster().proposer();

    private static SimConfig config(long version, String... data) {
        SimConfig it = SimFixture.simConfig(3, 3, Swarm.TIMINGS.get(0), data);
        return SimConfig.of(version, it.timing(), it.servers(), it.systems());
    }

    private ClusterSpec inForce() {
        return proposer.inForce(stage.host("c")).orElseThrow();
    }

    private long versionAfterReload(String host, SimConfig file) {
        proposer.reload(stage.host(host), SimConfigCodec.write(file));
        stage.run(5_000);
        return inForce().configuration().file().version();
    }

    private long versionAfterStart(String host, SimConfig file) {
        stage.host(host).crash();
        stage.host(host).file(SimConfigCodec.write(file));
        stage.host(host).start();
        stage.run(10_000);
        return inForce().configuration().file().version();
    }

    @Test
    void aStartRemovesNothingThatACommandHasAddedButAReloadDoes() {
        proposer.command(stage.host("a"), SimConfigCodec.write(config(2, "x", "y")));
        stage.run(5_000);

        assertThat(versionAfterStart("b", config(3, "x", "z"))).isEqualTo(2);
        assertThat(versionAfterStart("b", config(3, "x", "y", "z"))).isEqualTo(3);
        assertThat(versionAfterReload("b", config(3, "x"))).isEqualTo(3);
        assertThat(versionAfterReload("b", config(4, "x"))).isEqualTo(4);
    }

    @Test
    void anOrderExpiresOnTimeAlthoughItsServerHasCrashed() {
        long now = stage.cluster().elapsed().toMillis();
        Order drain = new Order(Order.Kind.DRAIN, "b", "", "", new Order.Metadata("operator", now, now + 10_000, ""));
        proposer.propose(stage.host("a"), draft -> draft.add(drain));
        stage.run(1_000);

        stage.host("a").crash();

        stage.run(8_900);
        assertThat(inForce().revision().orders()).containsExactly(drain);
        stage.run(1_500);
        assertThat(inForce().revision().orders()).isEmpty();
    }
}
