package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import flip.systems.catalog.SystemSpec;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Effects of the end of a driver's lease. */
class DrivenLeaseTest {
    private static final Timing LONG_GUARD = Swarm.timing(100, 1000, 500, 0, 3);

    private final SimFixture stage =
            SimFixture.with(SimFixture.driven(SimFixture.simConfig(3, 3, LONG_GUARD, "x", "y", "z")));
    private final SimHost owner = stage.host("a");

    DrivenLeaseTest() {
        stage.run(5_000); // By then its driver has a will.
    }

    private boolean saidItsWill() {
        return stage.lines().stream().anyMatch(line -> line.contains("last will:"));
    }

    @Test
    void aServerThatLosesItsQuorumForAMomentKeepsItsIncarnation() {
        long life = owner.incarnation();

        stage.part("a", "bc", true);
        stage.until(() -> !owner.status().orElseThrow().leased());
        stage.run(20); // Its driver's lease has ended, too.
        stage.part("a", "bc", false);
        stage.settle(stage.cluster().servers());
        stage.run(5_000);

        assertThat(saidItsWill()).isFalse();
        assertThat(owner.incarnation()).isEqualTo(life);
    }

    @Test
    void theWillOfAnAgentThatHangsIsSaidSoonAfterItsLease() {
        long life = owner.incarnation();

        owner.pause(true);
        stage.until(this::saidItsWill);
        stage.until(() -> !stage.host("b").status().orElseThrow().view().isUp(new ServerId("a")));
        owner.resume();
        stage.settle(stage.cluster().servers());

        assertThat(owner.incarnation()).isGreaterThan(life);
    }

    /**
     * Seeds 900013 and 1000692: a loss was reported before the acquisition, and nobody mended it. The server is alone,
     * so it keeps its lease when it wakes up.
     */
    @Test
    void anAcquisitionBeforeASleepIsReportedBeforeALoss() {
        SimFixture alone = SimFixture.with(SimFixture.driven(freezing()));
        SimHost host = alone.host("a");
        host.crash();
        host.start();
        int before = alone.lines().size();
        alone.until(() -> takes(alone.lines().subList(before, alone.lines().size())));

        host.pause(true);
        alone.run(300); // By then what was asked of its driver is done.
        host.sleep(Sleep.SUSPENDED, true);
        alone.run(3_000); // By then its lease has ended.
        host.resume();

        alone.settle(alone.cluster().servers());
        alone.run(5_000);
        assertThat(alone.cluster().checks().noLoss().missing(alone.cluster().servers()))
                .isEmpty();
    }

    /** Seed 5000351: the {@code down} failed at once, and was tried again only a second later. */
    @Test
    void theNextDriverReleasesWhatAKilledOneHeld() {
        int before = stage.lines().size();

        owner.drivers().of(Drivers.NAMES.get(0)).kill();
        stage.settle(stage.cluster().servers());

        assertThat(stage.lines().subList(before, stage.lines().size()))
                .anyMatch(line -> line.contains(" a    runs DOWN"))
                .noneMatch(line -> line.contains(" failed after"));
    }

    private static boolean takes(List<String> lines) {
        return lines.stream().anyMatch(line -> line.contains(" a    runs ALIVE"));
    }

    /** One server, under {@code freeze}. */
    private static SimConfig freezing() {
        SimConfig stopping = SimFixture.simConfig(1, 1, LONG_GUARD, "x");
        SystemSpec system = SimFixture.system(
                "keep",
                SystemSpec.NoQuorumPolicy.FREEZE,
                stopping.systems().get(0).servers(),
                ImmutableList.of(Swarm.group("x")));
        return SimConfig.of(1, LONG_GUARD, stopping.servers(), ImmutableList.of(system));
    }
}
