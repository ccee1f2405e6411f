package flip.lab.sim;

import flip.lab.check.Violation;
import flip.membership.protocol.Message;
import flip.membership.protocol.PersistentState;
import flip.membership.wire.Wire;
import flip.membership.wire.WireException;
import flip.systems.election.Packet;
import flip.systems.election.PacketCodec;

/** Reads messages and state files from bytes. What a server of this version wrote can always be read. */
final class MessageDecoder {
    private MessageDecoder() {}

    static Message message(byte[] bytes) {
        try {
            return Wire.decode(bytes);
        } catch (WireException e) {
            throw broken(e);
        }
    }

    static Packet packet(byte[] bytes) {
        try {
            return PacketCodec.decode(bytes);
        } catch (WireException e) {
            throw broken(e);
        }
    }

    static PersistentState promise(byte[] bytes) {
        try {
            return Wire.decodeState(bytes);
        } catch (WireException e) {
            throw broken(e);
        }
    }

    private static Violation broken(WireException cause) {
        Violation violation = new Violation("wire", "unreadable: " + cause.getMessage());
        violation.initCause(cause);
        return violation;
    }
}
