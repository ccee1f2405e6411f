package flip.agent.kernel;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds the routers behind an interface, in all routing tables, so that policy routing and VRFs count too. */
public final class NextHops {
    // linux/rtnetlink.h
    private static final int RTM_GETROUTE = 26;
    private static final int RTMSG_SIZE = 12;
    private static final int RTA_MULTIPATH = 9;
    private static final int RTNEXTHOP_SIZE = 8;
    private static final int RTNH_IFINDEX_OFFSET = 4;

    /** Most routes that are read for one version of IP, because a host that runs BGP may have a million. */
    private static final int MAX_ROUTES = 10_000;

    private final int index;
    private final Set<InetAddress> found = new LinkedHashSet<>();
    private int routesLeft;

    private NextHops(int index) {
        this.index = index;
    }

    /** Returns the next hops of the routes out of the interface with that index, those of IPv4 first. */
    public static List<InetAddress> of(NetlinkSocket socket, int index) throws IOException {
        NextHops hops = new NextHops(index);
        for (int family : List.of(Kernel.AF_INET, Kernel.AF_INET6)) {
            hops.routesLeft = MAX_ROUTES;
            socket.dump(
                    NetlinkMessage.builder(RTM_GETROUTE, 0)
                            .u8(family)
                            .zeros(RTMSG_SIZE - 1)
                            .build(),
                    hops::visit);
        }
        return List.copyOf(hops.found);
    }

    private boolean visit(NetlinkMessage route) throws IOException {
        Attributes attributes = route.attributes(RTMSG_SIZE);
        add(attributes.u32(RouteRequests.RTA_OIF, RouteRequests.ANY_INTERFACE), attributes);

        // A route with several next hops has a struct rtnexthop for each, which is followed by its attributes.
        ByteBuffer paths = Structs.wrap(attributes.bytes(RTA_MULTIPATH).orElse(new byte[0]));
        for (int at = 0; at + RTNEXTHOP_SIZE <= paths.limit(); ) {
            int length = Short.toUnsignedInt(paths.getShort(at));
            if (length < RTNEXTHOP_SIZE || at + length > paths.limit()) {
                throw NetlinkMessage.damaged();
            }
            add(paths.getInt(at + RTNH_IFINDEX_OFFSET), new Attributes(paths, at + RTNEXTHOP_SIZE, at + length));
            at += NetlinkMessage.align(length);
        }
        return --routesLeft > 0;
    }

    private void add(int outgoingIndex, Attributes path) throws IOException {
        Optional<byte[]> gateway = path.bytes(RouteRequests.RTA_GATEWAY);
        if (outgoingIndex == index && gateway.isPresent()) {
            found.add(InetAddress.getByAddress(gateway.get()));
        }
    }
}
