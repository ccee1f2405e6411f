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

    /** Takes a datagram. Frames go to the {@link FrameOpener} first. */
    void received(InetSocketAddress from, byte[] sealed) {
        opened(from, Way.DATAGRAM, opener.open(sealed, Sealer.DATAGRAM_LIMIT_BYTES));
    }

    void opened(InetSocketAddress from, Way way, OpenResult openResult) {
        boolean datagram = way == Way.DATAGRAM;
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
