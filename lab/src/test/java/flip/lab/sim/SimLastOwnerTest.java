package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import flip.lab.check.Hold;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.FailbackPolicy;
import flip.systems.catalog.HealthCheck;
import flip.systems.catalog.Order;
import flip.systems.catalog.SystemSpec;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** I13: a script of the user has started a service on a. The copy on b is out of date, and c is an arbiter. */
class SimLastOwnerTest {
    private static final long A_WHILE = 20_000;

    private final SimConfig plain = SimFixture.simConfig(3, 2, Swarm.timing(1000, 1500, 375, 0, 3), "x");
    private final SystemSpec spec = plain.systems().get(0).with(SimConfigs.health(false, FailbackPolicy.MANUAL));
    private final HealthCheck inSync = spec.supervision().health().get(0);
    private final SimFixture stage =
            SimFixture.stopped(SimConfig.of(1, plain.timing(), plain.servers(), ImmutableList.of(spec)));

    @BeforeEach
    void theOwnerCrashes() {
        stage.host("b").health().kill(spec.name(), inSync);
        stage.cluster().hosts().forEach(SimHost::start);
        awaitOn("a");
        stage.run(A_WHILE);

        stage.host("a").crash();
        stage.run(A_WHILE);

        assertThat(holders()).isEmpty();
    }

    @Test
    void theLastOwnerTakesItBackAfterAPowerFailureAlthoughItIsUnhealthy() {
        stage.host("a").health().kill(spec.name(), inSync);
        for (String server : List.of("b", "c")) {
            stage.host(server).crash();
        }
        stage.host("b").start();
        stage.host("c").start();
        stage.run(A_WHILE);
        assertThat(holders()).isEmpty();

        stage.host("a").start();

        awaitOn("a");
    }

    @Test
    void aLastOwnerWithANewDiskHasToBeHealthy() {
        stage.host("a").health().kill(spec.name(), inSync);
        stage.host("a").loseDisk();
        stage.host("a").start();
        stage.run(3 * A_WHILE);
        assertThat(stage.host("c")
                        .status()
                        .orElseThrow()
                        .view()
                        .isUp(stage.host("a").id()))
                .isTrue();
        assertThat(holders()).isEmpty();

        stage.host("a").health().recover(spec.name(), inSync);

        awaitOn("a");
    }

    @Test
    void aStandbyThatRecoversStartsIt() {
        stage.host("b").health().recover(spec.name(), inSync);

        awaitOn("b");
    }

    @Test
    void aMoveStartsItOnTheUnhealthyStandby() {
        Order move = new Order(Order.Kind.MOVE, "b", spec.name(), "x", new Order.Metadata("operator", 1, 0, ""));

        stage.cluster().proposer().propose(stage.host("c"), it -> it.add(move));

        awaitOn("b");
    }

    private void awaitOn(String server) {
        stage.until(() -> holders().equals(List.of(server)));
    }

    private List<String> holders() {
        return stage.cluster().holds().of(new DatumName(spec.name(), "x")).stream()
                .map(Hold::server)
                .map(Object::toString)
                .toList();
    }
}
