package flip.agent.net;

import com.google.common.net.InetAddresses;
import flip.agent.os.HostNameResolver;
import flip.agent.os.IpAddress;
import flip.membership.protocol.Server;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;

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
        return all(found.stream().anyMatch(Inet4Address.class::isInstance));
    }

    /**
     * Returns where a member of a cluster listens. It looks up no name. If the host has no address of the server, that
     * is all addresses: the others may know a new one that this server has not heard of.
     *
     * @param bind the key {@code bind}, which overrides the rest
     * @param self this server in the configuration in force
     * @param present address on which the agent listens now, or the last address of its name
     */
    public static InetSocketAddress select(Optional<String> bind, Server self, InetAddress present) {
        return new InetSocketAddress(
                bind.flatMap(ListenAddress::literal).orElseGet(() -> select(self.hosts(), present)), self.port());
    }

    private static InetAddress select(List<String> hosts, InetAddress present) {
        String first = hosts.get(0);
        if (first.equals("localhost")) {
            return present.isLoopbackAddress() ? present : InetAddress.getLoopbackAddress();
        }
        if (!IpAddress.isLiteral(first)) {
            return all(present instanceof Inet4Address);
        }
        List<InetAddress> addresses =
                hosts.stream().flatMap(it -> literal(it).stream()).toList();
        Optional<InetAddress> here = addresses.stream()
                .filter(it -> it.isLoopbackAddress() || PortBindException.isOfThisHost(it))
                .findFirst();
        if (here.isEmpty()) {
            return all(!first.contains(":"));
        }
        // The other addresses of a list get sockets of their own.
        return addresses.contains(present) ? present : here.get();
    }

    /** Empty for a name, and for an address whose zone is no interface of this host. */
    static Optional<InetAddress> literal(String host) {
        try {
            return IpAddress.isLiteral(host) ? Optional.of(InetAddress.getByName(host)) : Optional.empty();
        } catch (UnknownHostException missingZone) {
            return Optional.empty();
        }
    }

    private static InetAddress all(boolean ipv4) {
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
