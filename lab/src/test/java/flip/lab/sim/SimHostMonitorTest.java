package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flip.membership.protocol.ServerId;
import flip.mutant.Mutant;
import flip.systems.health.HostFitness;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Heartbeats pass, while the interface of the address loses its carrier or its route. a holds, b stands by. */
class SimHostMonitorTest {
    private static final SimConfig CONFIG = SimFixture.simConfig(3, 2, Swarm.timing(250, 1000, 375, 0, 3), "x");

    private final SimFixture stage = SimFixture.with(CONFIG);

    private SimHostMonitor interfaceOf(String server) {
        return stage.host(server).health().monitor();
    }

    private boolean holds(String server) {
        return !stage.cluster().holds().byServer(new ServerId(server)).isEmpty();
    }

    private void assertStaysOn(String server, int millis) {
        for (int passed = 0; passed < millis; passed++) {
            stage.run(1);
            assertThat(holds(server)).as("%s holds after %d ms", server, passed).isTrue();
        }
    }

    @Test
    void aCarrierThatFlapsQuicklyMovesNothing() {
        for (int flap = 0; flap < 20; flap++) {
            interfaceOf("a").setCarrier("lock", false);
            assertStaysOn("a", 80);
            interfaceOf("a").setCarrier("lock", true);
            assertStaysOn("a", 200);
        }
    }

    @Test
    void aCarrierThatFlapsSlowlyCostsOneMoveUntilItStays() {
        interfaceOf("a").setCarrier("lock", false);
        stage.until(() -> holds("b"));

        for (int flap = 0; flap < 20; flap++) {
            interfaceOf("a").setCarrier("lock", true);
            assertStaysOn("b", 800);
            interfaceOf("a").setCarrier("lock", false);
            assertStaysOn("b", 200);
        }
        interfaceOf("a").setCarrier("lock", true);

        stage.until(() -> holds("a"));
    }

    /** The owner notices the failure first, and the repair last. */
    @Test
    void aSwitchThatFailsAndComesBackMovesNothing() {
        interfaceOf("a").setCarrier("lock", false);
        assertStaysOn("a", 50);
        interfaceOf("b").setCarrier("lock", false);
        assertStaysOn("a", 5000);

        interfaceOf("b").setCarrier("lock", true);
        assertStaysOn("a", 500);
        interfaceOf("a").setCarrier("lock", true);
        assertStaysOn("a", 5000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"CARRIER_CONFIRM_DELAY = Duration.ofMillis(100)", " CONFIRM_DELAY = Duration.ofSeconds(1)"})
    @Tag("slow")
    void withoutAConfirmationThatSwitchMovesTheAddress(String delay) {
        Mutant hasty = Mutant.of(HostFitness.class.getName(), delay, delay.replaceAll("Duration.*", "Duration.ZERO"));

        assertThatThrownBy(() -> hasty.run(() -> {
                    new SimHostMonitorTest().aSwitchThatFailsAndComesBackMovesNothing();
                    return true;
                }))
                .hasMessageContaining("a holds after");
    }

    @Test
    void aLostRouteMovesTheAddressUntilItIsBack() {
        interfaceOf("a").setRoute("lock", false);
        stage.until(() -> holds("b"));
        assertStaysOn("b", 20_000);

        interfaceOf("a").setRoute("lock", true);

        stage.until(() -> holds("a"));
    }

    @Test
    void aRouteThatAllLoseLeavesTheAddressOnOneServer() {
        interfaceOf("a").setRoute("lock", false);
        interfaceOf("b").setRoute("lock", false);
        stage.run(30_000);

        assertStaysOn(holds("a") ? "a" : "b", 30_000);
    }

    @Test
    void aServerThatStartsWithoutACarrierTakesNothing() {
        stage.host("a").crash();
        stage.until(() -> holds("b"));
        interfaceOf("a").setCarrier("lock", false);

        stage.host("a").start();

        assertStaysOn("b", 10_000);
    }
}
