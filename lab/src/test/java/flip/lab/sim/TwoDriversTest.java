package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.SystemSpec;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Last wills of a server with two drivers. */
class TwoDriversTest {
    private static final Timing TIMING = Swarm.timing(100, 300, 100, 0, 3);
    private static final List<ServerId> LEFT = List.of(new ServerId("b"), new ServerId("c"));

    /** Trace of a cluster whose first server holds x and y with these drivers. Then its agent is killed. */
    private static List<String> afterAKill(String driverOfX, String driverOfY) {
        SimConfig bare = SimFixture.simConfig(3, 2, TIMING, "x");
        ImmutableList<ServerId> carriers = bare.systems().get(0).servers();
        SimConfig simConfig = SimConfig.of(
                1,
                TIMING,
                bare.servers(),
                ImmutableList.of(heldBy("lock", "x", driverOfX, carriers), heldBy("key", "y", driverOfY, carriers)));
        SimFixture stage = SimFixture.with(simConfig);
        stage.run(5_000); // By then there is a will, if there is ever one.
        assertThat(List.of(holders(stage, "lock", "x"), holders(stage, "key", "y")))
                .containsOnly(List.of("a"));
        int before = stage.lines().size();

        stage.host("a").kill();
        stage.settle(LEFT);

        return List.copyOf(stage.lines().subList(before, stage.lines().size()));
    }

    private static SystemSpec heldBy(String system, String datum, String driver, ImmutableList<ServerId> carriers) {
        DataGroup onFirst = new DataGroup(datum, Swarm.group(datum).data(), carriers.subList(0, 1));
        return SimConfigs.withTool(
                SimFixture.system(system, SystemSpec.NoQuorumPolicy.STOP, carriers, ImmutableList.of(onFirst)),
                new ResourceAgent.Driver(driver));
    }

    private static List<String> holders(SimFixture stage, String system, String datum) {
        return stage.cluster().holds().of(new DatumName(system, datum)).stream()
                .map(hold -> hold.server().value())
                .toList();
    }

    private static boolean tellsOfALastWill(List<String> lines) {
        return lines.stream().anyMatch(line -> line.contains(" a    last will:"));
    }

    @Test
    void neitherOfTwoThatHoldSomethingHasTheWill() {
        assertThat(tellsOfALastWill(afterAKill("hold", "ip_driver"))).isFalse();
    }

    @Test
    void theDriverThatHoldsEverythingHasTheLastWill() {
        assertThat(tellsOfALastWill(afterAKill("ip_driver", "ip_driver"))).isTrue();
    }
}
