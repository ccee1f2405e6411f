package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.protocol.Message;
import flip.membership.protocol.ServerId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A member that answers through relays is not suspected. */
class DetourTest {
    /** I8, seed 1400001022: pings to silent members had used up all relayed pings of a period. */
    @Test
    void silentMembersLeaveRelaysForOneThatAnswers() {
        SimFixture stage = SimFixture.with(SimFixture.simConfig(9, 1, Swarm.timing(1000, 1500, 375, 0, 3), "x"));
        stage.part("a", "i", true);
        stage.run(5_000);

        // They stay up, because all others reach them. Their answers to a get lost on every way.
        List<ServerId> silent = SimFixture.ids("bcde");
        ServerId a = new ServerId("a");
        stage.cluster().network().judge((from, to, message) -> {
            ServerId target = message.body() instanceof Message.Relay relay ? relay.target() : to;
            return silent.contains(from) && target.equals(a) ? Network.Delivery.DROP : Network.Delivery.DELIVER;
        });
        stage.run(30_000);

        assertThat(stage.lines())
                .anyMatch(line -> line.contains("b is suspected"))
                .noneMatch(line -> line.contains("i is suspected"));
    }

    /** I8: the first relayed ping had waited for a timeout from the time of slow answers. */
    @Test
    void formerSlowAnswersDoNotDelayTheRelays() {
        SimFixture stage = SimFixture.with(SimFixture.simConfig(3, 1, Swarm.timing(1000, 1500, 375, 0, 3), "x"));
        stage.cluster().network().lengthen(new ServerId("a"), new ServerId("b"), 700_000_000);
        stage.run(40_000);
        stage.part("a", "b", true);
        stage.run(3_000);
        List<Message.Body> sent = new ArrayList<>();
        stage.cluster().network().judge((from, to, message) -> {
            if (from.value().equals("a") && to.value().equals("c")) {
                sent.add(message.body());
            }
            return Network.Delivery.DELIVER;
        });
        stage.until(() -> sent.contains(new Message.Ping())); // A period begins.
        sent.clear();

        stage.run(400);

        assertThat(sent)
                .anyMatch(
                        it -> it instanceof Message.Relay relay && relay.inner().body() instanceof Message.Ping);
    }
}
