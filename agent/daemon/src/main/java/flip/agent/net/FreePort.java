package flip.agent.net;

import com.google.common.net.InetAddresses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A port on which an agent can listen later, for UDP and TCP. Port 0 is no way to find one. The kernel checks one
 * protocol only, and may give the port to a client before the agent starts.
 */
public final class FreePort {
    /** Linux gives clients the ports from 32768 on, by default. */
    private static final int LOWEST = 20_000;

    private static final int COUNT = 10_000;

    /** Counts up, so that agents that have not started yet get different ports. */
    private static final AtomicInteger NEXT =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(COUNT));

    private FreePort() {}

    /** Finds a port of 127.0.0.1, as {@link #at} does. */
    public static int onLoopback() {
        return at(InetAddresses.forString("127.0.0.1"));
    }

    /**
     * Finds a port of an address of this host.
     *
     * @throws UncheckedIOException if the address has no free port
     */
    public static int at(InetAddress address) {
        IOException refusal = new BindException();
        for (int attempt = 0; attempt < COUNT; attempt++) {
            int port = LOWEST + NEXT.getAndUpdate(next -> (next + 1) % COUNT);
            try {
                new DatagramSocket(port, address).close();
                new ServerSocket(port, 1, address).close();
                return port;
            } catch (IOException e) {
                refusal = e;
            }
        }
        throw new UncheckedIOException(refusal.getMessage(), refusal);
    }
}
