package flip.agent.net;

import flip.agent.net.PayloadReceiver.Transport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** Border of the agent: opens packets from the network, and passes on the valid ones. */
final class PacketHandler {
    /** Room for a sealed ping or ack, whatever the id of its sender. Leases need nothing else. */
    static final int MAX_CHEAP_BYTES = 320;

    private final Opener opener;
    private final PayloadReceiver payloadReceiver;
    private final NetworkEventLog eventLog;

    private Set<InetSocketAddress> servers = Set.of();

    /** When the last datagram came from a server's address, if no key of this server has opened it. */
    private final Map<InetSocketAddress, Long> otherKeyNanos = new HashMap<>();

    PacketHandler(Opener opener, PayloadReceiver payloadReceiver, NetworkEventLog eventLog) {
        this.opener = opener;
        this.payloadReceiver = payloadReceiver;
        this.eventLog = eventLog;
    }

    /** Takes the addresses of the servers. Nothing is remembered of other senders. */
    void expect(Set<InetSocketAddress> addresses) {
        servers = addresses;
        otherKeyNanos.keySet().retainAll(addresses);
    }

    /** Addresses of servers whose last datagram was sealed with another key, and is not older than this. */
    Set<InetSocketAddress> withOtherKey(Duration maxAge) {
        otherKeyNanos.values().removeIf(at -> System.nanoTime() - at > maxAge.toNanos());
        return Set.copyOf(otherKeyNanos.keySet());
    }

    /** Tells whether a datagram costs more than a ping: it is long, or it needs a new key. */
    boolean isCostly(byte[] sealed) {
        return sealed.length > MAX_CHEAP_BYTES || !opener.hasKnownSalt(sealed);
    }

    /** Takes a datagram, and tells whether its seal was valid. Frames go to the {@link FrameOpener} first. */
    boolean received(InetSocketAddress from, byte[] sealed) {
        OpenResult openResult = opener.open(sealed, Sealer.MAX_DATAGRAM_BYTES);
        opened(from, Transport.DATAGRAM, openResult);
        return openResult instanceof OpenResult.Payload;
    }

    void opened(InetSocketAddress from, Transport way, OpenResult openResult) {
        boolean datagram = way == Transport.DATAGRAM;
        if (openResult instanceof OpenResult.Refused refused) {
            eventLog.count(refused.why(), from);
            boolean isOtherKey = refused.why() == NetworkEvent.REFUSED_UNKNOWN_KEY
                    || refused.why() == NetworkEvent.REFUSED_NOT_AUTHENTIC;
            if (isOtherKey && servers.contains(from)) {
                otherKeyNanos.put(from, System.nanoTime());
            }
        } else if (openResult instanceof OpenResult.Payload payload) {
            otherKeyNanos.remove(from);
            eventLog.count(datagram ? NetworkEvent.DATAGRAM_RECEIVED : NetworkEvent.TRANSFER_RECEIVED);
            payloadReceiver.received(from, way, payload.bytes());
        }
    }

    /**
     * Tells whether an exception on a channel is an error of the network. Any other exception is a fault in flip. Netty
     * would log it and go on, so it goes to the thread's handler of uncaught exceptions, which stops the agent.
     */
    static boolean isNetworkError(Throwable thrown) {
        if (thrown instanceof IOException) {
            return true;
        }
        Thread self = Thread.currentThread();
        self.getUncaughtExceptionHandler().uncaughtException(self, thrown);
        return false;
    }

    /** Wraps a task of the event loop, so that its exceptions are not lost, either. */
    static Runnable guarded(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                Thread self = Thread.currentThread();
                self.getUncaughtExceptionHandler().uncaughtException(self, e);
            }
        };
    }
}
