package flip.agent.net;

import java.net.InetSocketAddress;

/** Receives each payload that was opened. */
@FunctionalInterface
public interface PayloadReceiver {
    /** Way by which a payload arrived. */
    enum Transport {
        /** As a datagram, from the port on which the sender listens. */
        DATAGRAM,
        /** Over TCP, from a port that means nothing. */
        CONNECTION
    }

    /**
     * Called on the event loop for each payload. An exception counts as a fault in flip, and goes to the thread's
     * handler of uncaught exceptions.
     *
     * @param from address of the sender
     * @param way by which the payload arrived
     * @param payload may be kept
     */
    void received(InetSocketAddress from, Transport way, byte[] payload);
}
