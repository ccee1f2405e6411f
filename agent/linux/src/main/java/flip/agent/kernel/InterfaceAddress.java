package flip.agent.kernel;

import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Optional;

/**
 * An address as the kernel lists it: {@code struct ifaddrmsg} of linux/if_addr.h.
 *
 * @param flags the bits IFA_F_*
 */
public record InterfaceAddress(AddressKey key, int prefix, int flags) {
    static final int IFADDRMSG_SIZE = 8;
    static final int IFA_ADDRESS = 1;
    static final int IFA_LOCAL = 2;
    static final int IFA_FLAGS = 8;
    static final int IFA_F_NODAD = 0x02;
    static final int IFA_F_DADFAILED = 0x08;
    static final int IFA_F_DEPRECATED = 0x20;
    static final int IFA_F_TENTATIVE = 0x40;
    static final int IFA_F_PERMANENT = 0x80;

    /** Reads RTM_NEWADDR or RTM_DELADDR. Returns nothing for other messages, and for other families than IP. */
    public static Optional<InterfaceAddress> decode(NetlinkMessage message) throws IOException {
        if ((message.type() != Rtnetlink.RTM_NEWADDR && message.type() != Rtnetlink.RTM_DELADDR)
                || (message.u8(0) != Kernel.AF_INET && message.u8(0) != Kernel.AF_INET6)) {
            return Optional.empty();
        }
        Attributes attributes = message.attributes(IFADDRMSG_SIZE);
        // On a point-to-point link, IFA_ADDRESS is that of the peer.
        Optional<byte[]> local = attributes.bytes(IFA_LOCAL);
        InetAddress address =
                InetAddress.getByAddress(local.isPresent() ? local.get() : attributes.require(IFA_ADDRESS));
        return Optional.of(new InterfaceAddress(
                new AddressKey(message.u32(4), address), message.u8(1), attributes.u32(IFA_FLAGS, message.u8(2))));
    }

    /** Returns whether duplicate address detection has found another holder. */
    public boolean isDuplicate() {
        return (flags & IFA_F_DADFAILED) != 0;
    }

    /** Returns whether the address never expires. */
    public boolean isPermanent() {
        return (flags & IFA_F_PERMANENT) != 0;
    }

    /** Returns whether the kernel uses the address. */
    public boolean isUsable() {
        return (flags & (IFA_F_DADFAILED | IFA_F_TENTATIVE)) == 0;
    }

    /** Returns whether the address is no preferred source. flip marks its own addresses so. */
    public boolean isDeprecated() {
        return (flags & IFA_F_DEPRECATED) != 0;
    }

    /** Returns whether a router advertisement may have made the address. Those of flip have IFA_F_NODAD. */
    boolean isAutoconfigured() {
        return key.address() instanceof Inet6Address && (flags & (IFA_F_PERMANENT | IFA_F_NODAD)) == 0;
    }
}
