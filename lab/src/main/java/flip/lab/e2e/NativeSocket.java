package flip.lab.e2e;

import com.google.common.net.InetAddresses;
import com.sun.jna.LastErrorException;
import com.sun.jna.Memory;
import com.sun.jna.NativeLong;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Socket of a kind that Java does not offer, to forge packets. It belongs to the namespace of the thread that opens it.
 * A failed call throws {@link LastErrorException}.
 */
public final class NativeSocket implements AutoCloseable {
    // From linux/socket.h, linux/in.h and linux/udp.h.
    private static final int AF_INET = 2;
    private static final int SOCK_DGRAM = 2;
    private static final int IPPROTO_IP = 0;
    private static final int IPPROTO_UDP = 17;
    private static final int IP_TRANSPARENT = 19;
    private static final int UDP_SEGMENT = 103;

    private static final int MAX_PACKET_BYTES = 1 << 16;

    private final int descriptor;

    private NativeSocket(int family, int type, int protocol) {
        descriptor = Linux.socket(family, type | Linux.SOCK_CLOEXEC, protocol);
    }

    /** Sends whole Ethernet frames on an interface. */
    public static NativeSocket ethernet(String interfaceName) {
        NativeSocket socket = new NativeSocket(Linux.AF_PACKET, Linux.SOCK_RAW, 0);
        ByteBuffer link = ByteBuffer.allocate(20).order(ByteOrder.nativeOrder()); // sockaddr_ll
        link.putShort(0, (short) Linux.AF_PACKET).putInt(4, Linux.if_nametoindex(interfaceName));
        Linux.bind(socket.descriptor, link.array(), link.capacity());
        return socket;
    }

    /** Sends datagrams with the caller's UDP header. Receives all datagrams, with their IP header. */
    public static NativeSocket rawUdp() {
        return new NativeSocket(AF_INET, Linux.SOCK_RAW, IPPROTO_UDP);
    }

    /** Sends datagrams from an IPv4 address, which may be that of another host. */
    public static NativeSocket udpFrom(String address, int port) {
        NativeSocket socket = new NativeSocket(AF_INET, SOCK_DGRAM, 0);
        socket.setOption(IPPROTO_IP, IP_TRANSPARENT, 1);
        byte[] source = sockaddrIn(address, port);
        Linux.bind(socket.descriptor, source, source.length);
        return socket;
    }

    /** Sets the IPv4 address to which this socket sends. */
    public void connect(String address, int port) {
        byte[] target = sockaddrIn(address, port);
        Linux.connect(descriptor, target, target.length);
    }

    public void send(byte[] packet) {
        Linux.send(descriptor, packet, new NativeLong(packet.length), 0);
    }

    /** Sends copies of a datagram with one call, which is much cheaper than one by one. */
    public void sendCopies(byte[] datagram, int count) {
        ByteBuffer all = ByteBuffer.allocate(datagram.length * count);
        while (all.hasRemaining()) {
            all.put(datagram);
        }
        setOption(IPPROTO_UDP, UDP_SEGMENT, datagram.length);
        send(all.array());
    }

    /** Waits for the next packet. */
    public byte[] receive() {
        byte[] packet = new byte[MAX_PACKET_BYTES];
        NativeLong length = Linux.recv(descriptor, packet, new NativeLong(packet.length), 0);
        return Arrays.copyOf(packet, length.intValue());
    }

    @Override
    public void close() {
        Linux.close(descriptor);
    }

    private void setOption(int level, int option, int value) {
        try (Memory memory = new Memory(Integer.BYTES)) {
            memory.setInt(0, value);
            Linux.setsockopt(descriptor, level, option, memory, Integer.BYTES);
        }
    }

    private static byte[] sockaddrIn(String address, int port) {
        return ByteBuffer.allocate(16)
                .order(ByteOrder.nativeOrder())
                .putShort((short) AF_INET)
                .order(ByteOrder.BIG_ENDIAN)
                .putShort((short) port)
                .put(InetAddresses.forString(address).getAddress())
                .array();
    }
}
