package flip.agent.kernel;

import java.io.IOException;
import java.util.HexFormat;
import java.util.Optional;

/**
 * An interface as the kernel lists it: {@code struct ifinfomsg} of linux/rtnetlink.h.
 *
 * @param type the kind of hardware, ARPHRD_*
 * @param flags the bits IFF_*
 * @param mac its hardware address, such as 02:00:00:00:00:01; empty without one
 * @param permanentMac the hardware address from the factory, likewise
 */
public record Link(int index, String name, int type, int flags, String mac, String permanentMac) {
    static final int IFINFOMSG_SIZE = 16;
    static final int IFLA_ADDRESS = 1;
    static final int IFLA_IFNAME = 3;
    static final int IFLA_PERM_ADDRESS = 54;

    /** Reads RTM_NEWLINK or RTM_DELLINK. Returns nothing for other messages. */
    public static Optional<Link> decode(NetlinkMessage message) throws IOException {
        if (message.type() != Rtnetlink.RTM_NEWLINK && message.type() != Rtnetlink.RTM_DELLINK) {
            return Optional.empty();
        }
        Attributes attributes = message.attributes(IFINFOMSG_SIZE);
        return Optional.of(
                new Link(
                        message.u32(4),
                        attributes.string(IFLA_IFNAME),
                        message.u16(2),
                        message.u32(8),
                        mac(attributes, IFLA_ADDRESS),
                        mac(attributes, IFLA_PERM_ADDRESS)));
    }

    private static String mac(Attributes attributes, int type) throws IOException {
        return HexFormat.ofDelimiter(":").formatHex(attributes.bytes(type).orElse(new byte[0]));
    }
}
