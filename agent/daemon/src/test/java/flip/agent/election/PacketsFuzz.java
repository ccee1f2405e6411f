package flip.agent.election;

import com.google.common.collect.ImmutableList;
import flip.agent.fuzz.Limits;
import flip.membership.protocol.ServerId;
import flip.membership.wire.WireException;
import flip.systems.election.ClientRequest;
import flip.systems.election.ElectionEvent;
import flip.systems.election.ElectionLimits;
import flip.systems.election.NodeState;
import flip.systems.election.Packet;
import flip.systems.election.PacketCodec;
import flip.systems.election.Update;
import java.util.Optional;

/** Fuzz test: no packet of a server with the key breaks the coordinator, or another server. */
public final class PacketsFuzz {
    private static final int BYTES_EACH = 50_000;
    private static final NodeState NODE = NodeStates.up(NodeStates.A, NodeStates.B);

    /** A digest, which no fuzzer would guess. */
    private static final long TERM = new FuzzElector(NodeStates.B, NODE).term();

    private PacketsFuzz() {}

    /** Called by the fuzzer. */
    public static void fuzzerTestOneInput(byte[] input) {
        Limits.hold(input, BYTES_EACH, () -> {
            try {
                Packet packet = PacketCodec.decode(input);
                deliver(packet, NodeStates.A, NodeStates.B);
                deliver(packet, NodeStates.B, NodeStates.A);
            } catch (WireException e) {
                Limits.tell(e);
            }
        });
    }

    private static void deliver(Packet packet, ServerId from, ServerId to) {
        FuzzElector elector = new FuzzElector(to, NODE);
        elector.step(
                new ElectionEvent.Requested(1, new ClientRequest.Join(1, "/db", "", "", ElectionLimits.DEFAULT_TTL)));
        long sequence = 0;
        for (Update update : packet.updates()) {
            sequence++;
            elector.step(new ElectionEvent.Received(
                    new Packet(TERM, from, to, Optional.empty(), sequence, sequence, ImmutableList.of(update))));
        }
        elector.step(new ElectionEvent.Received(new Packet(
                TERM, packet.from(), packet.to(), packet.relay(), packet.ack(), packet.sequence(), packet.updates())));
        elector.step(new ElectionEvent.Disconnected(1));
        elector.advance(ElectionLimits.lockDelay(ElectionLimits.DEFAULT_TTL));
    }
}
