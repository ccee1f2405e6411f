package flip.agent.address;

import flip.agent.os.IpAddress;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Optional;

/**
 * An IPv4 or IPv6 network.
 *
 * @param address any address in the network, as it was written
 * @param prefix the number of leading bits that its addresses share
 */
public record Subnet(InetAddress address, int prefix) {
    /** Returns the network of a single address. */
    public static Subnet of(InetAddress address) {
        return new Subnet(address, maxPrefix(address));
    }

    /** Returns 32 for IPv4, and 128 for IPv6. */
    public static int maxPrefix(InetAddress address) {
        return address instanceof Inet4Address ? 32 : 128;
    }

    /** Reads an IPv4 address, with or without a prefix. */
    public static Optional<Subnet> parseIpv4(String text) {
        String[] parts = text.split("/", 2);
        Optional<InetAddress> address = Words.ipv4(parts[0]);
        return parts.length == 1
                ? address.map(Subnet::of)
                : Words.number(parts[1], 0, 32).flatMap(prefix -> address.map(it -> new Subnet(it, prefix)));
    }

    /** Returns whether an address is in this network. */
    public boolean contains(InetAddress other) {
        byte[] ours = address.getAddress();
        byte[] theirs = other.getAddress();
        if (ours.length != theirs.length) {
            return false;
        }
        for (int bit = 0; bit < prefix; bit += Byte.SIZE) {
            int difference = (ours[bit / Byte.SIZE] ^ theirs[bit / Byte.SIZE]) & 0xff;
            if (difference >> Math.max(0, bit + Byte.SIZE - prefix) != 0) {
                return false;
            }
        }
        return true;
    }

    @Override
    public String toString() {
        return new IpAddress(address, "") + "/" + prefix;
    }
}
