package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import flip.systems.event.Event;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A pair whose witness is the gateway. A firewall cuts the owner a off, but its ARP still passes. */
class SimFirewallTest {
    private final SimFixture pair =
            SimFixture.with(SimFixture.driven(SimFixture.simConfig(2, 2, Swarm.timing(250, 1000, 375, 0, 3), "x"))
                    .witnessedBy(SimWitness.GATEWAY));
    private final SimWitness gateway = pair.cluster().witness();
    private final SimHost a = pair.host("a");
    private final SimHost b = pair.host("b");

    @BeforeEach
    void letBothServersTestTheGateway() {
        pair.cluster().checks().disable(); // They do not hold beside the gateway.
        pair.run(10_000);
    }

    private List<String> owners() {
        return pair.cluster().holds().all().stream()
                .map(it -> it.server().value())
                .toList();
    }

    private void dropAllIpPacketsOfA() {
        pair.part("a", "b", true);
        gateway.dropIpPackets(a.id());
        pair.until(() -> owners().equals(List.of("b")));
    }

    private void interruptPortOfB() {
        gateway.arpPasses(false);
        gateway.cut(b.id(), true);
        pair.run(600);
        gateway.arpPasses(true);
        gateway.cut(b.id(), false);
        pair.run(10_000);
    }

    /** After 200 s, a has failed so many tests that it no longer expects the gateway to answer pings. */
    @ParameterizedTest
    @ValueSource(ints = {1000, 10_000, 200_000})
    void theNewOwnerKeepsTheAddressWhenItsPortIsBrieflyDead(int millisAfterTakeover) {
        dropAllIpPacketsOfA();
        pair.run(millisAfterTakeover);

        interruptPortOfB();

        assertThat(owners()).containsExactly("b");
    }

    @Test
    void theNewOwnerServesAgainAfterEachRestart() {
        dropAllIpPacketsOfA();
        pair.cluster().servesLeavers(false);

        for (int restart = 0; restart < 3; restart++) {
            pair.run(10_000);
            b.deliver(new Event.Leave());
            pair.run(90_000);
            b.start();
            pair.run(5000);

            assertThat(owners()).containsExactly("b");
        }
    }

    @Test
    void aServerThatStartsBehindItsFirewallWaitsToo() {
        dropAllIpPacketsOfA();
        a.crash();
        a.start();
        pair.run(10_000);

        interruptPortOfB();

        assertThat(owners()).containsExactly("b");
    }

    @Test
    void aLastWillThatPassesTheFirewallDoesNotEndTheWait() {
        dropAllIpPacketsOfA();
        pair.cluster().cut(b.id(), a.id(), false);
        pair.run(10_000);

        b.kill();
        pair.run(5000);
        b.start();
        pair.run(5000);

        assertThat(owners()).containsExactly("b");
    }

    @Test
    void twoWinnersThatBothStepBackDoNotWaitForEachOther() {
        a.crash();
        pair.until(() -> owners().equals(List.of("b")));
        pair.part("a", "b", true);
        gateway.arpPasses(false);
        gateway.answersPings(false);
        a.start();
        pair.run(20_000);
        assertThat(owners()).containsExactlyInAnyOrder("a", "b");

        gateway.arpPasses(true);
        pair.run(20_000);

        assertThat(owners()).hasSize(1);
    }

    @Test
    void theWaitEndsAsSoonAsPingsPassAgain() {
        dropAllIpPacketsOfA();
        pair.run(10_000);
        b.crash();
        pair.run(10_000);
        assertThat(owners()).isEmpty();

        gateway.cut(a.id(), false);
        pair.run(1000);

        assertThat(owners()).containsExactly("a");
    }

    @Test
    void aGatewayThatHasStoppedAnsweringPingsDelaysTheSurvivorByTwoMinutes() {
        pair.part("a", "b", true);
        gateway.answersPings(false);
        pair.run(10_000);
        assertThat(owners()).containsExactly("a");

        a.crash();
        pair.run(122_000);

        assertThat(owners()).containsExactly("b");
    }

    @Test
    void aGatewayThatIsKnownToIgnorePingsDelaysNobody() {
        gateway.answersPings(false);
        pair.run(125_000);
        pair.part("a", "b", true);
        pair.run(10_000);
        assertThat(owners()).containsExactly("a");

        a.crash();
        pair.run(1000);

        assertThat(owners()).containsExactly("b");
    }
}
