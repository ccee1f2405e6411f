package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.protocol.Message;
import flip.membership.protocol.Timing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * After a total partition, nobody has a lease. A server that is pinged first answers, and the echo of that ends its own
 * probe. So it must ask for a grant at once. Otherwise it would wait for its next period, up to G.
 */
class HealTest {
    private static final Timing TIMING = Swarm.timing(1000, 1500, 375, 0, 3);

    /** Longest time between two repeats of a ping. */
    private static final Duration REPEAT = TIMING.pingTimeout().dividedBy(5);

    /** Time for some round trips and an {@code alive} script. */
    private static final Duration TAKING = Duration.ofMillis(150);

    @ParameterizedTest
    @ValueSource(ints = {0, 90, 180, 270, 360, 450, 540, 630, 720, 810, 900, 990})
    void allIsInItsPlaceSoonAfterATotalPartition(int phase) {
        SimFixture stage = SimFixture.with(SimFixture.simConfig(3, 2, TIMING, "x", "y"));
        stage.run(5_000 + phase);

        partition(stage, true);
        stage.run(TIMING.longestBinding().multipliedBy(3).toMillis());
        assertThat(stage.cluster().holds().byServer(stage.host("a").id())).isEmpty();
        partition(stage, false);
        stage.run(REPEAT.plus(TAKING).toMillis());

        assertThat(stage.cluster().checks().noLoss().missing(stage.cluster().servers()))
                .isEmpty();
    }

    /**
     * A kernel that cannot resolve an address keeps the packets for it, and sends them when the cut has healed. No
     * voter grants anything for the old echoes in them. So a server must ask again until it has its grant.
     */
    @ParameterizedTest
    @ValueSource(ints = {300, 600, 900, 1200, 1500, 1800, 2100, 2400, 2700, 3000})
    void packetsThatWereKeptDuringTheCutDoNotDelayThat(int keptFor) {
        SimFixture stage = SimFixture.with(SimFixture.simConfig(3, 2, TIMING, "x", "y"));
        Network network = stage.cluster().network();
        stage.run(5_000);
        network.judge((from, to, message) -> Network.Delivery.DROP);
        stage.run(6_000);
        List<Runnable> kept = new ArrayList<>();
        network.judge((from, to, message) -> {
            kept.add(() -> network.send(from, to, message));
            return Network.Delivery.DROP;
        });
        stage.run(keptFor);

        network.judge((from, to, message) -> Network.Delivery.DELIVER);
        kept.forEach(Runnable::run);
        stage.run(REPEAT.plus(TAKING).toMillis());

        assertThat(stage.cluster().checks().noLoss().missing(stage.cluster().servers()))
                .isEmpty();
    }

    /** Its grant is missing, too. Asking for that would cost each server some pings a second. */
    @Test
    void aVoterThatIsDownIsPingedOnceInAPeriod() {
        SimFixture stage = SimFixture.with(SimFixture.simConfig(3, 2, TIMING, "x", "y"));
        stage.run(5_000);
        stage.cluster().turnOff(stage.host("c").id());
        stage.run(5_000);
        List<Message> pings = new ArrayList<>();

        stage.cluster().network().judge((from, to, message) -> {
            if (to.value().equals("c")) {
                pings.add(message);
            }
            return Network.Delivery.DELIVER;
        });
        stage.run(10 * TIMING.gossipInterval().toMillis());

        assertThat(pings).hasSizeBetween(18, 22);
    }

    private static void partition(SimFixture stage, boolean cut) {
        stage.part("a", "bc", cut);
        stage.part("b", "c", cut);
    }
}
