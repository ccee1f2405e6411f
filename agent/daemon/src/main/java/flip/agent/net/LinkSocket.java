package flip.agent.net;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Exchanges datagrams with all hosts on one interface, in one version of IP. It uses the all-hosts group, which
 * switches always flood and routers never forward. Never blocks.
 */
public final class LinkSocket implements AutoCloseable {
    private static final byte[] ALL_HOSTS = {(byte) 224, 0, 0, 1};
    private static final byte[] ALL_NODES = {(byte) 0xff, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1};

    /** Receive buffer that is asked for. The kernel limits it to net.core.rmem_max. */
    private static final int BUFFER_BYTES = 512 * 1024;

    /**
     * Share of that buffer that a short datagram takes at most: half a page and the kernel's metadata. The figure is
     * halved, because the kernel doubles the buffer.
     */
    private static final int BYTES_PER_DATAGRAM = 2304 / 2;

    /**
     * Datagrams that have waited.
     *
     * @param complete false if others may have been dropped, here or in the kernel
     * @param busy whether so many have come that the socket should be drained between two batches
     */
    public record Batch(List<byte[]> datagrams, boolean complete, boolean busy) {}

    /** Number of waiting datagrams from which the kernel may drop some. */
    private final int capacity;

    // These three fields cover the time since the last batch.
    private List<byte[]> wanted = new ArrayList<>();
    private boolean hasDropped;
    private int reads;

    private final InetSocketAddress group;
    private final InetSocketAddress source;
    private final DatagramChannel sender;
    private final DatagramChannel receiver;
    private final ByteBuffer buffer = ByteBuffer.allocate(Sealer.MAX_DATAGRAM_BYTES);

    /**
     * Begins to listen.
     *
     * @param own an IPv4 or a link-local IPv6 address of the interface
     */
    public LinkSocket(NetworkInterface device, InetAddress own, int port) throws IOException {
        boolean ipv4 = own instanceof Inet4Address;
        StandardProtocolFamily family = ipv4 ? StandardProtocolFamily.INET : StandardProtocolFamily.INET6;
        group = new InetSocketAddress(ipv4 ? InetAddress.getByAddress(ALL_HOSTS) : scoped(ALL_NODES, device), port);
        source = new InetSocketAddress(ipv4 ? own : scoped(own.getAddress(), device), 0);
        receiver = DatagramChannel.open(family);
        try {
            // The heartbeats may have this port on all addresses.
            receiver.setOption(StandardSocketOptions.SO_REUSEPORT, true)
                    .setOption(StandardSocketOptions.SO_RCVBUF, BUFFER_BYTES)
                    .bind(group)
                    .configureBlocking(false);
            receiver.join(group.getAddress(), device);
            capacity = receiver.getOption(StandardSocketOptions.SO_RCVBUF) / BYTES_PER_DATAGRAM;
            sender = DatagramChannel.open(family);
        } catch (IOException e) {
            receiver.close();
            throw e;
        }
    }

    private static InetAddress scoped(byte[] address, NetworkInterface device) throws IOException {
        return Inet6Address.getByAddress(null, address, device.getIndex());
    }

    /**
     * Sends a datagram. Linux chooses the interface that has the source address.
     *
     * @throws IOException if the source is not usable yet, or a firewall of this host refuses
     */
    public void send(byte[] datagram) throws IOException {
        // The socket binds late, because an IPv6 address cannot be bound for a second after the carrier came.
        if (sender.getLocalAddress() == null) {
            sender.setOption(StandardSocketOptions.IP_MULTICAST_LOOP, false)
                    .bind(source)
                    .configureBlocking(false);
        }
        sender.send(ByteBuffer.wrap(datagram), group);
    }

    /**
     * Reads the waiting datagrams. Keeps at most so many of the wanted ones for the next batch.
     *
     * @param isWanted a quick test. Other clusters may probe on the same network
     */
    public void drain(int limit, Predicate<byte[]> isWanted) throws IOException {
        int count = 0;
        // The shortest datagrams take a third of the usual room.
        while (count < 3 * capacity && receiver.receive(buffer.clear()) != null) {
            count++;
            byte[] datagram = new byte[buffer.flip().remaining()];
            buffer.get(datagram);
            if (!isWanted.test(datagram)) {
                continue;
            }
            if (wanted.size() < limit) {
                wanted.add(datagram);
            } else {
                hasDropped = true;
            }
        }
        hasDropped |= count >= capacity;
        reads += count;
    }

    /** Returns what was kept since the last call. */
    public Batch takeBatch() {
        Batch batch = new Batch(wanted, !hasDropped, reads > capacity / 2);
        wanted = new ArrayList<>();
        hasDropped = false;
        reads = 0;
        return batch;
    }

    @Override
    public void close() throws IOException {
        try (sender) {
            receiver.close();
        }
    }
}
