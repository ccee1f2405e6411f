package flip.agent.net;

import com.google.common.net.InetAddresses;
import flip.agent.os.HostNameResolver;
import flip.agent.os.IpAddress;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;

/** Address on which an agent listens. */
public final class ListenAddress {
    private ListenAddress() {}

    /**
     * Returns the address itself, or all addresses if the host has a name. A name may get another address. And on the
     * host itself it may mean a loopback address, as the installer of Debian writes it.
     */
    public static InetAddress of(String host) throws UnknownHostException {
        List<InetAddress> found = HostNameResolver.SYSTEM.lookUp(host);
        if (IpAddress.isLiteral(host) || host.equals("localhost")) {
            return found.get(0);
        }
        boolean ipv4 = found.stream().anyMatch(Inet4Address.class::isInstance);
        return InetAddresses.forString(ipv4 ? "0.0.0.0" : "::");
    }

    /**
     * Returns the address from which an agent sends: its own, if it listens on all addresses and this host has that
     * one. Otherwise the one on which it listens.
     *
     * @param own address that the server's {@code ip} means on this host
     */
    public static InetAddress source(InetAddress listening, InetAddress own) {
        // Loopback reaches no other host. A link-local address reaches only those on its link.
        boolean usable = listening.isAnyLocalAddress()
                && !own.isLoopbackAddress()
                && !own.isLinkLocalAddress()
                && (own instanceof Inet4Address || !(listening instanceof Inet4Address));
        return usable && PortBindException.isOfThisHost(own) ? own : listening;
    }
}
