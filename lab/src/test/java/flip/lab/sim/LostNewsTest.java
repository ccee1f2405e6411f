package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import flip.systems.catalog.SystemSpec;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The only packet gets lost in which a server says that it has released its data. */
class LostNewsTest {
    private static final ServerId X = new ServerId("x");
    private static final ServerId Y = new ServerId("y");

    /** Timing in which only voters are pinged. Neither of the two servers votes. */
    private static final Timing TIMING = Swarm.timing(1000, 1500, 375, 0, 0);

    private static final Duration ONE_WAY = Duration.ofMillis(20);

    /** The answer to an earlier ping does not prove that the one with the news arrived. */
    @Test
    void aServerRepeatsThatItReleasedUntilItIsHeard() {
        SimFixture stage = SimFixture.with(simConfig());
        stage.cluster().network().lengthen(X, Y, ONE_WAY.toNanos());
        stage.cluster().network().lengthen(Y, X, ONE_WAY.toNanos());
        long before = stage.host("x").status().orElseThrow().view().epoch();
        AtomicInteger lost = new AtomicInteger();
        stage.cluster()
                .network()
                .judge((from, to, message) -> from.equals(X)
                                && to.equals(Y)
                                && message.header().settled() > before
                                && lost.getAndIncrement() == 0
                        ? Network.Delivery.DROP
                        : Network.Delivery.DELIVER);

        stage.cluster().offer(stage.host("a"), simConfig().with(ImmutableList.of(system(Y))));
        stage.run(5_000);

        assertThat(lost.get()).as("it was said more than once").isGreaterThan(1);
        assertThat(stage.cluster().checks().noLoss().missing(stage.cluster().servers()))
                .isEmpty();
        assertThat(stage.cluster().holds().byServer(Y)).hasSize(2);
    }

    private static SimConfig simConfig() {
        ImmutableList.Builder<Server> all = ImmutableList.builder();
        for (String id : ImmutableList.of("a", "b", "c", "x", "y")) {
            all.add(new Server(new ServerId(id), "10.0.0.1", 2200, Server.LAST, id.charAt(0) < 'x'));
        }
        return SimConfig.of(1, TIMING, all.build(), ImmutableList.of(system(X, Y)));
    }

    private static SystemSpec system(ServerId... carriers) {
        return SimFixture.system(
                "lock",
                SystemSpec.NoQuorumPolicy.STOP,
                ImmutableList.copyOf(carriers),
                ImmutableList.of(Swarm.group("p"), Swarm.group("q")));
    }
}
