package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.check.Violation;
import flip.membership.protocol.Message;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import flip.mutant.Mutant;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Controls of R1. A relay that answers from memory keeps a lease alive that is over. */
@Tag("slow")
class RelayControlsTest {
    private static final Timing TIMING = Swarm.timing(100, 1000, 250, 0, 3);

    /** Core whose relays answer a ping with the last ack of its target, grant included. */
    private static final Mutant ANSWERS_FROM_MEMORY = Mutant.of(
                    "flip.membership.MessageReceiver", "    private final ForeignViews foreignViews;", """
                            private final java.util.Map<ServerId, Message> acks =
                                new java.util.TreeMap<>();
                            private final ForeignViews foreignViews;
                            """)
            .and("flip.membership.MessageReceiver", "        requestNews(now, member, header, effects);", """
                            if (message.body() instanceof Message.Ack) {
                                acks.put(header.sender(), message);
                            }
                            requestNews(now, member, header, effects);
                            """)
            .and("flip.membership.MessageReceiver", "            effects.send(relay.target(), relay);", """
                            Message last = acks.get(relay.target());
                            if (last == null || !(relay.inner().body() instanceof Message.Ping)) {
                                effects.send(relay.target(), relay);
                                return Optional.empty();
                            }
                            Header said = last.header();
                            long ping = relay.inner().header().sequenceNumber();
                            Header echoing = new Header(
                                said.sender(), said.identity(), said.incarnation(),
                                said.sequenceNumber(), ping, said.clusterId(),
                                said.generation(), said.epoch(), said.settled(),
                                said.configVersion(),
                                said.wants(), said.leased(), said.flags(),
                                said.writeLatency(), said.releaseProgress(), said.overdueGroups(), said.version(),
                                said.unreleased());
                            Message.Ack ack =
                                new Message.Ack(ping, ((Message.Ack) last.body()).grant());
                            ServerId asker = message.header().sender();
                            effects.send(
                                asker, new Message.Relay(asker, new Message(echoing, ack)));
                            """);

    /** Servers b, c and d hear nothing of a. Server e hears everybody, and answers for them. */
    private static Optional<String> aVoterRelays() {
        SimFixture stage = SimFixture.with(SimFixture.simConfig(5, 5, TIMING, "x", "y", "z"));
        return stage.violatedBy(() -> {
                    stage.cluster().network().judge(onlyServing("e"));
                    stage.part("a", "bcd", true);
                    stage.run(10_000);
                })
                .map(Violation::invariant);
    }

    /** Loses pings to a through relays, except those of one server. */
    private static Network.DeliveryPolicy onlyServing(String relay) {
        return (from, to, message) -> message.body() instanceof Message.Relay relayed
                        && relayed.target().value().equals("a")
                        && !from.value().equals(relay)
                ? Network.Delivery.DROP
                : Network.Delivery.DELIVER;
    }

    /**
     * The relay d has no vote. It does not hear b and c any more, but remembers their answers. The owner a is cut off
     * from all. It reaches d again just before the others vote.
     */
    private static Optional<String> aRelayIsCutOff() {
        SimFixture stage = SimFixture.with(SimFixture.withNonVoter(SimFixture.simConfig(4, 3, TIMING, "x", "y", "z")));
        Network network = stage.cluster().network();
        return stage.violatedBy(() -> {
                    network.judge(onlyServing("d"));
                    network.cut(new ServerId("b"), new ServerId("d"));
                    network.cut(new ServerId("c"), new ServerId("d"));
                    stage.part("a", "bcd", true);
                    stage.run(1_200);
                    stage.part("a", "d", false);
                    stage.run(10_000);
                })
                .map(Violation::invariant);
    }

    @Test
    void aVoterThatRelaysDoesNotAnswerForOthers() throws Exception {
        assertThat(ANSWERS_FROM_MEMORY.run(RelayControlsTest::aVoterRelays)).contains("I10");
        assertThat(aVoterRelays()).isEmpty();
    }

    @Test
    void aRelayThatIsCutOffDoesNotAnswerForOthers() throws Exception {
        assertThat(ANSWERS_FROM_MEMORY.run(RelayControlsTest::aRelayIsCutOff))
                .get()
                .isIn("I3", "I10");
        assertThat(aRelayIsCutOff()).isEmpty();
    }
}
