package flip.agent.net;

import com.google.common.net.InetAddresses;
import flip.agent.host.HostNames;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;

/** Address on which an agent listens. */
public final class ListenAddress {
    private ListenAddress() {}

    /**
     * Returns the address itself, or all addresses if the host has a name. A name may get another
     * address. And on the host itself it may mean a loopback address, as the installer of Debian
     * writes it.
     */
    public static InetAddress of(String host) throws UnknownHostException {
        List<InetAddress> found = HostNames.SYSTEM.lookUp(host);
        if (InetAddresses.isInetAddress(host) || host.equals("localhost")) {
            return found.get(0);
        }
        boolean ipv4 = found.stream().anyMatch(Inet4Address.class::isInstance);
        return InetAddresses.forString(ipv4 ? "0.0.0.0" : "::");
    }
}
