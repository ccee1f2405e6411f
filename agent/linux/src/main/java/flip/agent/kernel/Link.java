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
    /** The index of lo in every namespace (net/flow.h). */
    public static final int LOOPBACK_IFINDEX = 1;

    static final int IFINFOMSG_SIZE = 16;
    static final int IFLA_ADDRESS = 1;
    static final int IFLA_IFNAME = 3;
    static final int IFLA_PERM_ADDRESS = 54;
    private static final int IFLA_EVENT = 44;
    private static final int IFLA_EVENT_BONDING_FAILOVER = 3;
    private static final int IFLA_EVENT_NOTIFY_PEERS = 4;

    // linux/if.h
    private static final int IFF_LOOPBACK = 0x8;
    private static final int IFF_RUNNING = 0x40;
    private static final int IFF_NOARP = 0x80;

    /** Reads RTM_NEWLINK or RTM_DELLINK. Returns nothing for other messages. */
    public static Optional<Link> decode(NetlinkMessage message) throws IOException {
        if (message.type() != Rtnetlink.RTM_NEWLINK && message.type() != Rtnetlink.RTM_DELLINK) {
            return Optional.empty();
        }
        Attributes attributes = message.attributes(IFINFOMSG_SIZE);
        return Optional.of(new Link(
                message.u32(4),
                attributes.string(IFLA_IFNAME),
                message.u16(2),
                message.u32(8),
                mac(attributes, IFLA_ADDRESS),
                mac(attributes, IFLA_PERM_ADDRESS)));
    }

    public boolean isLoopback() {
        return (flags & IFF_LOOPBACK) != 0;
    }

    /** Returns whether the interface is up, and has a carrier. */
    public boolean isRunning() {
        return (flags & IFF_RUNNING) != 0;
    }

    public boolean hasArp() {
        return (flags & IFF_NOARP) == 0;
    }

    /**
     * Returns whether a notification asks to tell the neighbours, as after the failover of a bond or the migration of a
     * virtual machine.
     */
    public static boolean asksToNotifyPeers(NetlinkMessage message) throws IOException {
        int event = message.attributes(IFINFOMSG_SIZE).u32(IFLA_EVENT, 0);
        return event == IFLA_EVENT_BONDING_FAILOVER || event == IFLA_EVENT_NOTIFY_PEERS;
    }

    private static String mac(Attributes attributes, int type) throws IOException {
        return HexFormat.ofDelimiter(":").formatHex(attributes.bytes(type).orElse(new byte[0]));
    }
}
