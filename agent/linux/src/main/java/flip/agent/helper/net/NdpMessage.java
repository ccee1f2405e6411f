package flip.agent.helper.net;

import flip.agent.kernel.Structs;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Optional;

/**
 * A neighbour solicitation or advertisement of IPv6 (RFC 4861, sections 4.3 and 4.4).
 *
 * @param mac the hardware address of the sender
 */
record NdpMessage(int type, int flags, InetAddress target, String mac) {
    // netinet/icmp6.h
    static final int ND_NEIGHBOR_SOLICIT = 135;
    static final int ND_NEIGHBOR_ADVERT = 136;
    private static final int ND_NA_FLAG_ROUTER = 0x80000000;
    private static final int ND_NA_FLAG_OVERRIDE = 0x20000000;
    private static final int ND_OPT_SOURCE_LINKADDR = 1;
    private static final int ND_OPT_TARGET_LINKADDR = 2;

    static final int IPPROTO_ICMPV6 = 58;

    /** Proves that no router has forwarded the message. Hosts ignore any other. */
    static final int HOP_LIMIT = 255;

    static final int ADDRESS_SIZE = 16;
    static final InetAddress ALL_NODES =
            Structs.addressAt(HexFormat.of().parseHex("ff020000000000000000000000000001"), 0, ADDRESS_SIZE);

    private static final int FLAGS_OFFSET = 4;
    private static final int TARGET_OFFSET = 8;
    private static final int HEADER_SIZE = 24;
    private static final int OPTION_UNIT = 8;
    private static final int MAX_OPTIONS = 16;

    static NdpMessage solicitation(InetAddress target, String mac) {
        return new NdpMessage(ND_NEIGHBOR_SOLICIT, 0, target, mac);
    }

    static NdpMessage advertisement(InetAddress target, String mac, boolean router) {
        return new NdpMessage(ND_NEIGHBOR_ADVERT, ND_NA_FLAG_OVERRIDE | (router ? ND_NA_FLAG_ROUTER : 0), target, mac);
    }

    /** Returns the multicast group of the hosts that may have an address (RFC 4291, 2.7.1). */
    static InetAddress solicitedNodes(InetAddress address) {
        byte[] prefix = HexFormat.of().parseHex("ff0200000000000000000001ff");
        return Structs.addressAt(
                ByteBuffer.wrap(address.getAddress()).put(prefix).array(), 0, ADDRESS_SIZE);
    }

    /**
     * Reads an ICMPv6 message. Returns nothing if it is malformed, or of another kind.
     *
     * @param frameSource counts as the sender's MAC if no option names one
     */
    static Optional<NdpMessage> decode(byte[] message, String frameSource) {
        if (message.length < HEADER_SIZE) {
            return Optional.empty();
        }
        int type = Byte.toUnsignedInt(message[0]);
        int code = message[1];
        if (code != 0 || (type != ND_NEIGHBOR_SOLICIT && type != ND_NEIGHBOR_ADVERT)) {
            return Optional.empty();
        }
        String mac = null;
        int at = HEADER_SIZE;
        for (int count = 0; at < message.length; count++) {
            int left = message.length - at;
            int length = left < OPTION_UNIT ? 0 : OPTION_UNIT * Byte.toUnsignedInt(message[at + 1]);
            if (length == 0 || length > left || count == MAX_OPTIONS) {
                return Optional.empty();
            }
            if (mac == null && message[at] == macOption(type) && length == OPTION_UNIT) {
                mac = Ethernet.macAt(message, at + 2);
            }
            at += length;
        }
        return Optional.of(new NdpMessage(
                type,
                ByteBuffer.wrap(message).getInt(FLAGS_OFFSET),
                Structs.addressAt(message, TARGET_OFFSET, ADDRESS_SIZE),
                mac == null ? frameSource : mac));
    }

    /** Returns the ICMPv6 message. The kernel fills in the checksum. */
    byte[] encode() {
        return ByteBuffer.allocate(HEADER_SIZE + OPTION_UNIT)
                .put((byte) type)
                .position(FLAGS_OFFSET)
                .putInt(flags)
                .put(target.getAddress())
                .put(macOption(type))
                .put((byte) 1)
                .put(Ethernet.bytes(mac))
                .array();
    }

    private static byte macOption(int type) {
        return (byte) (type == ND_NEIGHBOR_ADVERT ? ND_OPT_TARGET_LINKADDR : ND_OPT_SOURCE_LINKADDR);
    }
}
