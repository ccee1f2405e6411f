package flip.agent.cli.init;

import com.google.gson.JsonPrimitive;
import flip.agent.os.IpAddress;
import flip.membership.protocol.Witness;
import java.net.Inet6Address;

/**
 * The health check by which a pair with heartbeats on two networks finds a dead switch port even where no link probes
 * pass.
 */
final class GatewayPing {
    private GatewayPing() {}

    /**
     * Writes the check as JSON. It has a penalty, so that a dead gateway makes no server unfit.
     *
     * @param networkInterface on which a gateway in fe80::/64 is pinged
     */
    static String check(Witness.Gateway gateway, String networkInterface) {
        boolean needsZone = IpAddress.parse(gateway.address())
                .map(IpAddress::inetAddress)
                .filter(it -> it instanceof Inet6Address && it.isLinkLocalAddress())
                .isPresent();
        String target = gateway.address() + (needsZone ? "%" + networkInterface : "");
        return "{\"ping\": " + new JsonPrimitive(target) + ", \"penalty\": 100}";
    }
}
