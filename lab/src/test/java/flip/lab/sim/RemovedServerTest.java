package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedSet;
import flip.membership.protocol.Message;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.SystemSpec.Conflict;
import flip.systems.catalog.SystemSpec.NoQuorumPolicy;
import flip.systems.event.Event;
import flip.systems.status.NodeStatus;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * A server is taken out of the configuration while it holds something under {@code freeze}. It must hear of that, or
 * its data have two owners for ever.
 */
class RemovedServerTest {
    private static final ServerId B = new ServerId("b");
    private static final ServerId X = new ServerId("x");
    private static final Timing TIMING = Swarm.timing(1000, 1500, 375, 0, 3);

    /** Time in which periodic messages are repeated, and the data are handed over. */
    private static final Duration BOUND =
            TIMING.longestBinding().multipliedBy(2).plus(TIMING.gossipInterval());

    private final SimFixture stage = SimFixture.with(simConfig());
    private int lost;

    /** Three voters and the non-voter x. Server x holds p, and b holds q. */
    private static SimConfig simConfig() {
        ImmutableList.Builder<Server> servers = ImmutableList.builder();
        for (String id : ImmutableList.of("a", "b", "c", "x")) {
            boolean voter = !id.equals("x");
            servers.add(new Server(new ServerId(id), "10.0.0.1", 2200, Server.LAST, voter));
        }
        SystemSpec system = SimConfigs.withConflict(
                SimFixture.system(
                        "lock",
                        NoQuorumPolicy.FREEZE,
                        ImmutableList.of(B, X),
                        ImmutableList.of(Swarm.group("p"), Swarm.group("q"))),
                Conflict.REPORT);
        return SimConfig.of(1, TIMING, servers.build(), ImmutableList.of(system));
    }

    @Test
    void aRemovedServerGivesUpWhatItHasThoughTheOneWordOfItIsLost() {
        stage.cluster()
                .network()
                .judge((from, to, message) ->
                        to.equals(X) && isFirstDecided(message) ? Network.Delivery.DROP : Network.Delivery.DELIVER);

        remove();
        stage.run(BOUND.toMillis());

        assertThat(lost).isEqualTo(1);
        assertThat(isReleased()).isTrue();
    }

    @Test
    void aRemovedServerGetsTheConfigurationThoughItIsFartherAwayThanTheOthers() {
        lengthen(Duration.ofMillis(20));

        remove();
        stage.run(BOUND.toMillis());

        assertThat(version(X)).contains(2L);
        assertThat(isReleased()).isTrue();
    }

    /** It once stayed up. A server that did not know its address waited for it for ever. */
    @Test
    void aRemovedServerGoesOutAndIsNotListedAnyMore() {
        remove();
        stage.run(BOUND.toMillis());

        assertThat(stage.cluster().status(X).orElseThrow().waitingFor())
                .contains("this server was removed from the configuration: stop its agent");
        assertThat(stage.cluster().status(B).orElseThrow().servers()).doesNotContainKey(X);
    }

    /** The others have forgotten the address of x, so x must speak first. */
    @Test
    void aRemovedServerGivesUpWhatItHasThoughTheOthersHaveForgottenWhereItIs() {
        stage.cluster().part(ImmutableList.of(X), others(), true);
        SimConfig without = remove();
        stage.until(() -> version(B).filter(it -> it == 2).isPresent());
        for (ServerId other : others()) {
            stage.cluster().host(other).file(SimConfigCodec.write(without));
            stage.cluster().host(other).crash();
            stage.cluster().host(other).start();
        }
        stage.run(BOUND.toMillis());
        assertThat(isReleased()).isFalse();

        stage.cluster().part(ImmutableList.of(X), others(), false);
        stage.run(BOUND.toMillis());

        assertThat(isReleased()).isTrue();
        assertThat(stage.host("a").unaddressed()).isPositive();
    }

    /** Seed 81000096: the new cluster does not know x, and did not answer it. */
    @Test
    void aRemovedServerHearsThatItsClusterWasReplaced() {
        ImmutableList<ServerId> lost = ImmutableList.of(B, new ServerId("c"));
        stage.cluster().part(ImmutableList.of(X), others(), true);
        SimConfig without = remove();
        stage.until(() -> version(B).filter(it -> it == 2).isPresent());
        others().forEach(other -> stage.host(other.value()).file(SimConfigCodec.write(without)));
        lost.forEach(stage.cluster()::turnOff);
        stage.run(BOUND.toMillis());
        stage.host("a").deliver(new Event.Recover(ImmutableSortedSet.copyOf(lost), 0));
        stage.settle(ImmutableList.of(new ServerId("a")));
        lost.forEach(stage.cluster()::turnOn);
        stage.settle(others());
        assertThat(isReleased()).isFalse();

        stage.cluster().part(ImmutableList.of(X), others(), false);
        stage.run(BOUND.toMillis());

        assertThat(isReleased()).isTrue();
    }

    /** The control: an agent that knows only the addresses of the configuration in force. */
    @Test
    void aRemovedServerThatNobodyAnswersKeepsWhatOthersHaveByNow() {
        stage.cluster()
                .network()
                .judge((from, to, message) ->
                        to.equals(X) && version(from).filter(it -> it == 2).isPresent()
                                ? Network.Delivery.DROP
                                : Network.Delivery.DELIVER);
        lengthen(Duration.ofMillis(20));

        remove();
        stage.run(100 * BOUND.toMillis());

        assertThat(isReleased()).isFalse();
        assertThat(stage.cluster().holds().byServer(B)).hasSize(2);
    }

    /** Non-voters may come back. Then x gets data again. */
    @Test
    void aRemovedServerThatIsThereAgainIsGivenDataAgain() {
        SimConfig without = remove();
        stage.until(this::isReleased);

        SimConfig again = simConfig();
        stage.cluster().offer(stage.host("a"), without.with(again.servers(), again.systems()));
        stage.until(() -> version(X).filter(it -> it == 3).isPresent());
        stage.settle(stage.cluster().servers());

        assertThat(stage.cluster().holds().byServer(X)).hasSize(1);
    }

    private boolean isFirstDecided(Message message) {
        boolean first = message.body() instanceof Message.Chosen && lost == 0;
        lost += first ? 1 : 0;
        return first;
    }

    private void lengthen(Duration length) {
        for (ServerId other : others()) {
            stage.cluster().network().lengthen(other, X, length.toNanos());
            stage.cluster().network().lengthen(X, other, length.toNanos());
        }
    }

    private static ImmutableList<ServerId> others() {
        return ImmutableList.of(new ServerId("a"), B, new ServerId("c"));
    }

    /** Gives a the file without x. */
    private SimConfig remove() {
        SimConfig now = simConfig();
        SimConfig without = now.with(
                ImmutableList.copyOf(
                        now.servers().stream().filter(Server::voter).toList()),
                ImmutableList.of(SimConfigs.withServers(now.systems().get(0), ImmutableList.of(B))));
        stage.cluster().offer(stage.host("a"), without);
        return without;
    }

    private Optional<Long> version(ServerId server) {
        return stage.cluster().status(server).map(NodeStatus::configurationVersion);
    }

    /** Whether x has nothing, and b everything. */
    private boolean isReleased() {
        return stage.cluster().holds().byServer(X).isEmpty()
                && stage.cluster().holds().byServer(B).size() == 2;
    }
}
