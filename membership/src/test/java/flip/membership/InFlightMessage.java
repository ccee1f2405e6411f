package flip.membership;

import flip.membership.protocol.Message;
import flip.membership.wire.Wire;
import flip.membership.wire.WireException;

/** Message on its way from one process to another. */
record InFlightMessage(String from, String to, Message message) {
    /** Makes a letter with the message as it is after encoding and decoding. */
    static InFlightMessage sent(String from, String to, Message message) {
        try {
            return new InFlightMessage(from, to, Wire.decode(Wire.encode(message)));
        } catch (WireException wrong) {
            throw new AssertionError("our own message cannot be read: " + message, wrong);
        }
    }

    Message.Body body() {
        return message.body();
    }

    boolean isBetween(String one, String other) {
        return (from.equals(one) && to.equals(other)) || (from.equals(other) && to.equals(one));
    }
}
