package flip.systems.election;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.ServerId;
import java.util.Optional;

/**
 * One datagram between a server and the coordinator.
 *
 * @param term id of the {@link Term}. Packets of other terms are ignored
 * @param relay server that passes the packet on; empty for the direct way
 * @param ack last sequence number that the sender has received
 * @param sequence number of these updates, from 1 in each term and direction; 0 if there are none
 */
public record Packet(
        long term,
        ServerId from,
        ServerId to,
        Optional<ServerId> relay,
        long ack,
        long sequence,
        ImmutableList<Update> updates) {
    Packet via(ServerId server) {
        return new Packet(term, from, to, Optional.of(server), ack, sequence, updates);
    }
}
