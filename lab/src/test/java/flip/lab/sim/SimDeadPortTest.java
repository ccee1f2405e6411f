package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedSet;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.FailbackPolicy;
import flip.systems.catalog.Order;
import flip.systems.catalog.SystemSpec;
import flip.systems.event.Event;
import flip.systems.health.LinkProbe;
import flip.systems.placement.DocumentDraft;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Heartbeats pass, while ports of the clients' switch forward nothing. a holds, b stands by. */
class SimDeadPortTest {
    private static final SimConfig CONFIG = SimFixture.simConfig(3, 2, Swarm.timing(250, 1000, 375, 0, 3), "x");

    private SimFixture stage = SimFixture.with(CONFIG);

    /** Servers whose port is dead, a letter for each. */
    private String dead = "";

    /** Lets these servers probe each other, each at its own phase. */
    private void attach(String servers) {
        for (ServerId server : SimFixture.ids(servers)) {
            probe(server, servers);
            stage.run(70);
        }
        assertStaysOn("a");
    }

    private void probe(ServerId server, String servers) {
        endRound(
                server,
                SimFixture.ids(servers).stream()
                        .filter(it -> !it.equals(server) && forwards(it) && forwards(server))
                        .toList());
        stage.cluster().simulation().after(LinkProbe.PERIOD.toNanos(), () -> probe(server, servers));
    }

    private void endRound(ServerId server, List<ServerId> heard) {
        LinkProbe result =
                new LinkProbe("eth0", 1, ImmutableSortedSet.of("lock"), true, ImmutableSortedSet.copyOf(heard), true);
        stage.cluster().host(server).deliver(new Event.LinksProbed(ImmutableList.of(result)));
    }

    private boolean forwards(ServerId server) {
        return !dead.contains(server.value()) && stage.cluster().host(server).isRunning();
    }

    private boolean holds(String server) {
        return !stage.cluster().holds().byServer(new ServerId(server)).isEmpty();
    }

    private void assertStaysOn(String server) {
        for (int millis = 0; millis < 15_000; millis++) {
            assertThat(holds(server)).as("%s holds after %d ms", server, millis).isTrue();
            stage.run(1);
        }
    }

    private void restartA() {
        stage.host("a").crash();
        stage.until(() -> holds("b"));
        stage.host("a").start();
        endRound(new ServerId("a"), List.of());
    }

    private void order(UnaryOperator<DocumentDraft> change) {
        stage.cluster().proposer().propose(stage.host("c"), change);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ab", "abc"})
    void aFailbackAfterAPulledCableWaitsUntilItsTargetIsHeard(String servers) {
        attach(servers);
        dead = "a";
        stage.host("a").health().hostBecomes("lock", Fitness.UNFIT);
        stage.run(1100);

        stage.host("a").health().hostBecomes("lock", Fitness.FIT);
        assertStaysOn("b");

        dead = "";
        stage.until(() -> holds("a"));
    }

    @ParameterizedTest
    @CsvSource({"ab, a", "ab, b", "abc, b", "abc, c", "abc, abc"})
    void silenceMovesNothingWithoutAWitnessAgainstTheOwner(String servers, String ports) {
        attach(servers);

        dead = ports;
        assertStaysOn("a");

        dead = "";
        assertStaysOn("a");
    }

    @Test
    void aDeadPortLosesTheAddressButNotToNobody() {
        SystemSpec releasing = CONFIG.systems().get(0).with(SimConfigs.health(true, FailbackPolicy.IMMEDIATE));
        stage = SimFixture.with(CONFIG.with(ImmutableList.of(releasing)));
        stage.until(() -> holds("a"));
        attach("abc");

        dead = "a";
        stage.until(() -> holds("b"));
        stage.host("b").health().hostBecomes("lock", Fitness.UNFIT);

        stage.until(() -> holds("a"));
        assertStaysOn("a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"drain", "stop", "check", "crash", "failback"})
    void aServerThatRestartsUnheardGetsTheAddressOnlyForAReason(String reason) {
        attach("ab");
        dead = "a";
        restartA();
        assertStaysOn("b");

        stage.cluster().servesLeavers(false);
        Order.Metadata metadata = new Order.Metadata("operator", 0, 0, "");
        switch (reason) {
            case "drain" -> order(it -> it.add(new Order(Order.Kind.DRAIN, "b", "", "", metadata)));
            case "stop" -> stage.host("b").deliver(new Event.Leave());
            case "check" -> stage.host("b").health().hostBecomes("lock", Fitness.UNFIT);
            case "crash" -> stage.host("b").crash();
            default -> order(it -> it.add(new Order(Order.Kind.FAILBACK, "", "", "", metadata)));
        }

        stage.run(reason.equals("crash") ? 2000 : 500);
        assertStaysOn("a");
    }

    @Test
    void probesThatNeverPassedHoldNoFailbackUp() {
        dead = "abc";
        attach("abc");

        restartA();

        stage.until(() -> holds("a"));
    }
}
