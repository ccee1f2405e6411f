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

/**
 * Exchanges datagrams with all hosts on one interface, in one version of IP. It uses the all-hosts group, which
 * switches always flood and routers never forward. Never blocks.
 */
public final class LinkSocket implements AutoCloseable {
    private static final byte[] ALL_HOSTS = {(byte) 224, 0, 0, 1};
    private static final byte[] ALL_NODES = {(byte) 0xff, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1};

    /** Most reads in one call, about what the kernel's buffer holds. */
    private static final int MAX_READS = 512;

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
                    .bind(group)
                    .configureBlocking(false);
            receiver.join(group.getAddress(), device);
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
        // Not earlier: an IPv6 address cannot be bound for a second after the carrier came.
        if (sender.getLocalAddress() == null) {
            sender.setOption(StandardSocketOptions.IP_MULTICAST_LOOP, false)
                    .bind(source)
                    .configureBlocking(false);
        }
        sender.send(ByteBuffer.wrap(datagram), group);
    }

    /** Returns at most so many waiting datagrams. Drops the rest, which would be stale later. */
    public List<byte[]> receive(int limit) throws IOException {
        List<byte[]> datagrams = new ArrayList<>();
        for (int i = 0; i < MAX_READS && receiver.receive(buffer.clear()) != null; i++) {
            if (i < limit) {
                byte[] datagram = new byte[buffer.flip().remaining()];
                buffer.get(datagram);
                datagrams.add(datagram);
            }
        }
        return datagrams;
    }

    @Override
    public void close() throws IOException {
        try (sender) {
            receiver.close();
        }
    }
}
