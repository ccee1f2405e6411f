package flip.agent.runtime;

import flip.agent.net.KeyRing;
import flip.membership.protocol.Message;
import flip.membership.protocol.ServerId;
import java.util.Optional;

/** The keys of this server, as far as the node's event loop needs them. */
public interface KeyService {
    /** Keys with which packets are sealed and opened now. */
    KeyRing ring();

    /** Handles a message about keys, and returns the answer if there is one. */
    Optional<Message.Body> received(ServerId from, Message.Body body);

    /** Reason why no new cluster may form with the stored keys; empty if one may. */
    Optional<String> unsafeForNewCluster();
}
