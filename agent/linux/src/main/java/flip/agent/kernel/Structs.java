package flip.agent.kernel;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/** Makes and reads the C structures that several interfaces of the kernel share. */
public final class Structs {
    private Structs() {}

    /** Returns so many zero bytes, in the host's byte order. */
    public static ByteBuffer allocate(int size) {
        return wrap(new byte[size]);
    }

    /** Returns a view of these bytes, in the host's byte order. */
    public static ByteBuffer wrap(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder());
    }

    /** Returns AF_INET or AF_INET6. */
    public static int family(InetAddress address) {
        return address instanceof Inet6Address ? Kernel.AF_INET6 : Kernel.AF_INET;
    }

    /**
     * Returns a {@code struct sockaddr_in} or {@code sockaddr_in6}.
     *
     * @param scope index of the interface for a link-local IPv6 address, otherwise 0
     */
    public static byte[] socketAddress(InetAddress address, int port, int scope) {
        boolean ipv6 = address instanceof Inet6Address;
        ByteBuffer struct = allocate(ipv6 ? 28 : 16);
        struct.putShort((short) family(address)).put((byte) (port >> 8)).put((byte) port);
        return ipv6
                ? struct.putInt(0).put(address.getAddress()).putInt(scope).array()
                : struct.put(address.getAddress()).array();
    }

    /** Reads an address of 4 or 16 bytes. An IPv4 address that is mapped to IPv6 becomes plain IPv4. */
    public static InetAddress addressAt(byte[] bytes, int offset, int size) {
        try {
            return InetAddress.getByAddress(Arrays.copyOfRange(bytes, offset, offset + size));
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("an address has 4 or 16 bytes, not " + size, e);
        }
    }

    /** Returns a text in UTF-8, with a zero byte at its end. */
    public static byte[] cString(String text) {
        byte[] bytes = text.getBytes(UTF_8);
        return Arrays.copyOf(bytes, bytes.length + 1);
    }

    /** Returns the text before the first zero byte. */
    public static String text(byte[] bytes) {
        int end = 0;
        while (end < bytes.length && bytes[end] != 0) {
            end++;
        }
        return new String(bytes, 0, end, UTF_8);
    }
}
