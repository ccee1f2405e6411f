package flip.agent.net;

import flip.agent.net.PayloadReceiver.Way;
import java.io.IOException;
import java.net.InetSocketAddress;

/** Border of the agent: opens packets from the network, and passes on the valid ones. */
final class PayloadIntake {
    private final Opener opener;
    private final PayloadReceiver payloadReceiver;
    private final NetworkEventLog counts;

    PayloadIntake(Opener opener, PayloadReceiver payloadReceiver, NetworkEventLog counts) {
        this.opener = opener;
        this.payloadReceiver = payloadReceiver;
        this.counts = counts;
    }

    boolean hasKnownSalt(byte[] sealed) {
        return opener.hasKnownSalt(sealed);
    }

    void received(InetSocketAddress from, Way way, byte[] sealed) {
        boolean datagram = way == Way.DATAGRAM;
        OpenResult openResult =
                opener.open(
                        sealed, datagram ? Sealer.DATAGRAM_LIMIT_BYTES : Sealer.FRAME_LIMIT_BYTES);
        if (openResult instanceof OpenResult.Refused refused) {
            counts.count(refused.why(), from);
        } else if (openResult instanceof OpenResult.Payload payload) {
            counts.count(
                    datagram ? NetworkEvent.DATAGRAM_RECEIVED : NetworkEvent.TRANSFER_RECEIVED);
            payloadReceiver.received(from, way, payload.bytes());
        }
    }

    /**
     * Tells whether an exception on a channel is an error of the network. Any other exception is a
     * fault in flip. Netty would log it and go on, so it goes to the thread's handler of uncaught
     * exceptions, which stops the agent.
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
