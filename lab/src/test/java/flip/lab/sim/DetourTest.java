package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.Rules;
import flip.membership.protocol.Message;
import flip.membership.protocol.ServerId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A member that answers through relays is not suspected. */
class DetourTest {
    /** I8, seed 1400001022: pings to silent members had used up all relayed pings of a period. */
    @Test
    void silentMembersLeaveRelaysForOneThatAnswers() {
        SimFixture stage =
                SimFixture.with(
                        SimFixture.simConfig(9, 1, Swarm.timing(1000, 1500, 375, 0, 3), "x"),
                        Rules.ALL);
        stage.part("a", "i", true);
        stage.run(5_000);

        // They stay up, because all others reach them. Their answers to a get lost on every way.
        List<ServerId> silent = SimFixture.ids("bcde");
        ServerId a = new ServerId("a");
        stage.cluster()
                .network()
                .judge(
                        (from, to, message) -> {
                            ServerId target =
                                    message.body() instanceof Message.Relay relay
                                            ? relay.target()
                                            : to;
                            return silent.contains(from) && target.equals(a)
                                    ? Network.Delivery.DROP
                                    : Network.Delivery.DELIVER;
                        });
        stage.run(30_000);

        assertThat(stage.lines())
                .anyMatch(line -> line.contains("b is suspected"))
                .noneMatch(line -> line.contains("i is suspected"));
    }
}
