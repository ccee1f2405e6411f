package flip.agent.kernel;

import java.io.IOException;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.Optional;

/**
 * The kernel's route to a neighbour, as {@code ip route get} shows it: {@code struct rtmsg} of linux/rtnetlink.h.
 *
 * @param index the kernel's index of the interface
 * @param source the address from which this host sends; empty if it has none
 */
public record DirectRoute(int index, Optional<InetAddress> source) {
    private static final int RTM_GETROUTE = 26;
    private static final int RTMSG_SIZE = 12;
    private static final int RTM_TYPE_OFFSET = 7;
    private static final int RTA_VIA = 18;

    /**
     * Looks the route up. Returns nothing if it passes another router, or ends on this host.
     *
     * @throws IOException also if there is no route at all
     */
    public static Optional<DirectRoute> to(NetlinkSocket socket, InetAddress neighbour) throws IOException {
        byte[] address = neighbour.getAddress();
        NetlinkMessage request = NetlinkMessage.builder(RTM_GETROUTE, 0)
                .u8(Structs.family(neighbour))
                .u8(address.length * Byte.SIZE)
                .zeros(RTMSG_SIZE - 2)
                .attribute(RouteRequests.RTA_DST, address)
                .build();
        NetlinkMessage route = socket.get("the route to " + neighbour.getHostAddress(), request);
        Attributes attributes = route.attributes(RTMSG_SIZE);
        // With "onlink", the route to a gateway leads through that gateway.
        byte[] nextHop = attributes.bytes(RouteRequests.RTA_GATEWAY).orElse(address);
        if (route.u8(RTM_TYPE_OFFSET) != RouteRequests.RTN_UNICAST
                || !Arrays.equals(nextHop, address)
                || attributes.bytes(RTA_VIA).isPresent()) {
            return Optional.empty();
        }
        Optional<byte[]> source = attributes.bytes(RouteRequests.RTA_PREFSRC);
        return Optional.of(new DirectRoute(
                attributes.u32(RouteRequests.RTA_OIF, 0),
                source.isPresent() ? Optional.of(InetAddress.getByAddress(source.get())) : Optional.empty()));
    }
}
