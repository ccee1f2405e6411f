package flip.agent.address;

import com.google.common.primitives.Longs;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;

/**
 * A hardware address that moves with a datum or group. Its owner has a macvlan link for it.
 *
 * <p>The index and the name of that link follow from the MAC. So a kernel lease can guard the link before it exists,
 * and any process finds a link that a killed one has left.
 *
 * @param bits the 48 bits of the MAC
 */
public record VirtualMac(long bits) {
    public static final String EXAMPLE = "02:00:00:00:00:50";

    private static final int BYTES = 6;
    private static final long MULTICAST_BIT = 1L << 40;

    /** The kernel numbers other links from 1 upwards, and never gets here. */
    private static final int FIRST_INDEX = 0x4000_0000;

    private static final int HASH_BITS = 28;
    private static final int HASH_MASK = (1 << HASH_BITS) - 1;

    /** Reads a MAC. The result is empty for a multicast or zero one, and for any other text. */
    public static Optional<VirtualMac> parse(String text) {
        if (!text.matches("\\p{XDigit}{2}(:\\p{XDigit}{2}){5}")) {
            return Optional.empty();
        }
        long bits = Long.parseLong(text.replace(":", ""), 16);
        return bits == 0 || (bits & MULTICAST_BIT) != 0 ? Optional.empty() : Optional.of(new VirtualMac(bits));
    }

    /** Returns whether an interface index is that of a virtual MAC's link. */
    public static boolean isLinkIndex(int index) {
        return (index & ~HASH_MASK) == FIRST_INDEX;
    }

    /** Returns the name of the link with such an index. */
    public static String linkName(int index) {
        return "flip" + Integer.toHexString(index).substring(1);
    }

    public String linkName() {
        return linkName(linkIndex());
    }

    /** Returns the index of the link. MACs with the same first three bytes never share one. */
    public int linkIndex() {
        long hash = bits ^ ((bits >> HASH_BITS) << Byte.SIZE);
        return FIRST_INDEX | ((int) hash & HASH_MASK);
    }

    public byte[] bytes() {
        return Arrays.copyOfRange(Longs.toByteArray(bits), Long.BYTES - BYTES, Long.BYTES);
    }

    @Override
    public String toString() {
        return HexFormat.ofDelimiter(":").formatHex(bytes());
    }
}
