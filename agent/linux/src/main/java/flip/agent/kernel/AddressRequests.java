package flip.agent.kernel;

import static flip.agent.kernel.NetlinkMessage.NLM_F_CREATE;
import static flip.agent.kernel.NetlinkMessage.NLM_F_REPLACE;

import flip.agent.address.AddressOptions;
import java.net.Inet6Address;
import java.util.Optional;

/** The requests that add and delete an address (linux/if_addr.h). */
public final class AddressRequests {
    // linux/rtnetlink.h
    static final int RT_SCOPE_UNIVERSE = 0;
    static final int RT_SCOPE_SITE = 200;
    static final int RT_SCOPE_LINK = 253;
    static final int RT_SCOPE_HOST = 254;

    private static final int IFA_LABEL = 3;
    private static final int IFA_CACHEINFO = 6;
    private static final int IFA_RT_PRIORITY = 9;
    private static final int IFA_F_NOPREFIXROUTE = 0x200;
    private static final int IFA_CACHEINFO_SIZE = 16;

    /** The lifetime of an address that never expires. */
    public static final int INFINITY_LIFE_TIME = -1;

    /**
     * The route to an IPv6 subnet expires with the address that was set last. With the usual metric, 256, that would
     * also end the route that a router has advertised.
     */
    private static final int EXPIRING_SUBNET_METRIC = 257;

    /** The subnet on the link of a virtual MAC comes after the same subnet on a real interface. */
    static final int VIRTUAL_MAC_METRIC = 65_535;

    private AddressRequests() {}

    /** Returns the request that adds an address, or updates it. */
    public static NetlinkMessage add(
            AddressKey key, int prefix, AddressOptions options, Optional<String> label, int validSeconds) {
        // No takeover can wait for duplicate address detection. The quorum has decided.
        int flags = key.address() instanceof Inet6Address ? InterfaceAddress.IFA_F_NODAD : 0;
        int scope = key.address().isLoopbackAddress() ? RT_SCOPE_HOST : scope(options.scope());
        NetlinkMessage.Builder request = NetlinkMessage.builder(Rtnetlink.RTM_NEWADDR, NLM_F_CREATE | NLM_F_REPLACE);
        putAddress(request, key, prefix, flags, scope);
        if (label.isPresent()) {
            request.attribute(IFA_LABEL, label.get());
        }
        boolean expiringIpv6 = key.address() instanceof Inet6Address && validSeconds != INFINITY_LIFE_TIME;
        // The route of an expiring address outlasts its removal. A single address needs none.
        if (options.noPrefixRoute() || (expiringIpv6 && prefix == 128)) {
            request.attribute(InterfaceAddress.IFA_FLAGS, flags | IFA_F_NOPREFIXROUTE);
        }
        if (options.mac().isPresent()) {
            request.attribute(IFA_RT_PRIORITY, VIRTUAL_MAC_METRIC);
        } else if (expiringIpv6) {
            request.attribute(IFA_RT_PRIORITY, EXPIRING_SUBNET_METRIC);
        }
        // The host's own IPv6 connections would come from a preferred address.
        int preferredSeconds = options.source() ? validSeconds : 0;
        request.attribute(
                IFA_CACHEINFO,
                Structs.allocate(IFA_CACHEINFO_SIZE)
                        .putInt(preferredSeconds)
                        .putInt(validSeconds)
                        .array());
        return request.build();
    }

    /** Returns the request that deletes an address, if it has this prefix. */
    public static NetlinkMessage delete(AddressKey key, int prefix) {
        NetlinkMessage.Builder request = NetlinkMessage.builder(Rtnetlink.RTM_DELADDR, 0);
        putAddress(request, key, prefix, 0, RT_SCOPE_UNIVERSE);
        return request.build();
    }

    private static void putAddress(NetlinkMessage.Builder request, AddressKey key, int prefix, int flags, int scope) {
        byte[] address = key.address().getAddress();
        request.u8(key.address() instanceof Inet6Address ? Kernel.AF_INET6 : Kernel.AF_INET)
                .u8(prefix)
                .u8(flags)
                .u8(scope)
                .u32(key.index())
                .attribute(InterfaceAddress.IFA_LOCAL, address)
                .attribute(InterfaceAddress.IFA_ADDRESS, address);
    }

    private static int scope(AddressOptions.Scope scope) {
        return switch (scope) {
            case GLOBAL -> RT_SCOPE_UNIVERSE;
            case SITE -> RT_SCOPE_SITE;
            case LINK -> RT_SCOPE_LINK;
            case HOST -> RT_SCOPE_HOST;
        };
    }
}
