package flip.agent.runtime;

import flip.membership.protocol.Header;
import flip.membership.protocol.Message;
import flip.membership.protocol.Roster;
import flip.membership.protocol.ServerId;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Messages about keys and validation. They bypass the node, because a dump records all that the node sees, and must
 * have no key. Their header names only the sender. Only on the event loop.
 *
 * @param roster servers in force. A server that was removed gets no key
 * @param network sends a message to the configured address of a server
 */
record ControlMessageHandler(
        ServerId self,
        KeyService keys,
        BiConsumer<ServerId, Message.Body> validator,
        Supplier<Roster> roster,
        BiConsumer<ServerId, Message> network) {
    /** Handles a message about keys or validation. Returns false for any other. */
    boolean handle(Message message) {
        if (!(message.body() instanceof Message.KeysWanted
                || message.body() instanceof Message.KeysOffered
                || message.body() instanceof Message.ValidationRequest
                || message.body() instanceof Message.ValidationResult)) {
            return false;
        }
        ServerId from = message.header().sender();
        if (roster.get().find(from).isPresent()) {
            keys.received(from, message.body()).ifPresent(answer -> send(from, answer));
            validator.accept(from, message.body());
        }
        return true;
    }

    void send(ServerId to, Message.Body body) {
        network.accept(to, new Message(Header.ofSender(self), body));
    }
}
