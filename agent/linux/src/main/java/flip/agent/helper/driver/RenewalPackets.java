package flip.agent.helper.driver;

import flip.agent.helper.driver.NftRunner.UnsupportedException;
import flip.agent.helper.net.Ethernet;
import flip.agent.kernel.ErrnoException;
import flip.agent.kernel.Kernel;
import flip.agent.kernel.Link;
import flip.agent.kernel.Nftables;
import flip.membership.protocol.Moment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HexFormat;

/**
 * Sends each order to the {@link LeaseTables} as two frames on the loopback interface, one IP and one ARP, and reads
 * the tables' counters to confirm that they have arrived. Neither takes the lock of nftables.
 *
 * <p>Only a process with CAP_NET_RAW can send such frames, and it would need the tables' random token as well. Both
 * frames have the order at byte 32, where {@link LeaseRules} looks for it.
 */
final class RenewalPackets implements Renewals, AutoCloseable {
    /** Both numbers are reserved for experiments: see RFC 3692 and RFC 5494. */
    static final int IP_PROTOCOL = 253;

    static final int ARP_OPERATION = 24;

    private static final int ORDER_OFFSET = 32;
    private static final int PACKET_SIZE = 48;

    /** From 127.0.0.1 to itself, with that size and protocol. */
    private static final byte[] IP_HEADER = HexFormat.of().parseHex("450000300000000001fdbacf7f0000017f000001");

    /** For Ethernet and IPv4, with that operation. */
    private static final byte[] ARP_HEADER = HexFormat.of().parseHex("0001080006040018");

    /** A frame usually arrives before the call returns, but a busy host may leave it in a queue for ksoftirqd. */
    private static final Duration TIMEOUT = Duration.ofMillis(150);

    /** A driver that starts has time, and a busy host must not make it begin without kernel leases. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration POLL = Duration.ofMillis(1);

    private final Kernel kernel;
    private final Nftables nftables;
    private int socket = Kernel.CLOSED;

    RenewalPackets(Kernel kernel, Nftables nftables) {
        this.kernel = kernel;
        this.nftables = nftables;
    }

    @Override
    public void send(LeaseTables tables, Order order) throws IOException {
        send(tables, order, TIMEOUT);
    }

    /** Tries tables that have no lease yet, and throws an {@link UnsupportedException} if frames cannot reach them. */
    void tryOut(LeaseTables tables) throws IOException {
        send(tables, Order.NOTHING, START_TIMEOUT);
    }

    /** Sends the frames of an order without waiting for them. */
    void sendUnconfirmed(LeaseTables tables, Order order) throws IOException {
        send(Ethernet.ETH_P_IP, packet(IP_HEADER, tables.token(), order));
        send(Ethernet.ETH_P_ARP, packet(ARP_HEADER, tables.token(), order));
    }

    private void send(LeaseTables tables, Order order, Duration timeout) throws IOException {
        long inet = nftables.counter(tables.inet(), LeaseRules.COUNTER);
        long arp = nftables.counter(tables.arp(), LeaseRules.COUNTER);
        sendUnconfirmed(tables, order);
        Moment deadline = kernel.now().plus(timeout);
        while (true) {
            // The clock is read first, so that a stall of this process is not taken for a lost frame.
            boolean isLastTry = kernel.now().isAfter(deadline);
            if (nftables.counter(tables.inet(), LeaseRules.COUNTER) == inet + 1
                    && nftables.counter(tables.arp(), LeaseRules.COUNTER) == arp + 1) {
                return;
            }
            if (isLastTry) {
                throw new UnsupportedException(
                        "its renewals do not arrive: does the interface lo have a filter, or the flag NOARP?");
            }
            kernel.sleep(POLL);
        }
    }

    private static byte[] packet(byte[] header, long token, Order order) {
        return ByteBuffer.allocate(PACKET_SIZE)
                .put(header)
                .position(ORDER_OFFSET)
                .putLong(token)
                .putShort((short) order.timer())
                .putShort((short) (order.isReplacing() ? 1 : 0))
                .putInt(Math.toIntExact(order.millis()))
                .array();
    }

    private void send(int protocol, byte[] packet) throws IOException {
        try {
            if (socket == Kernel.CLOSED) {
                socket = kernel.socket(Kernel.AF_PACKET, Kernel.SOCK_RAW, 0);
            }
            kernel.sendto(
                    socket,
                    Ethernet.frame(Ethernet.UNSPECIFIED, Ethernet.UNSPECIFIED, protocol, packet),
                    Ethernet.socketAddress(Link.LOOPBACK_IFINDEX, protocol));
        } catch (ErrnoException e) {
            throw switch (e.errno()) {
                case ErrnoException.EPERM -> new UnsupportedException("run the agent as root or give it CAP_NET_RAW");
                case ErrnoException.ENETDOWN -> new UnsupportedException("the interface lo is down");
                case ErrnoException.ENOBUFS ->
                    new UnsupportedException("its renewals are dropped: does the interface lo have an egress filter?");
                default -> e.isTransient() ? e : new UnsupportedException("cannot send a renewal: " + e.getMessage());
            };
        }
    }

    @Override
    public void close() {
        if (socket != Kernel.CLOSED) {
            kernel.close(socket);
            socket = Kernel.CLOSED;
        }
    }
}
