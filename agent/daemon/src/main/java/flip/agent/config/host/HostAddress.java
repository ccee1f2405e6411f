package flip.agent.config.host;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import com.google.common.net.InetAddresses;
import flip.agent.config.value.WatchedAddresses;
import flip.agent.os.Interfaces;
import flip.agent.os.IpAddress;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.SystemSpec;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds floating IPs that do not suit the networks of this host. */
public final class HostAddress {
    private HostAddress() {}

    /**
     * Tells why a datum cannot be held on an interface of this host. Empty if it can, or if there is no such interface.
     */
    public static Optional<String> whyNotUsable(String datum, String interfaceName) {
        return IpAddress.ofDatum(datum)
                .map(IpAddress::inetAddress)
                .filter(broadcastAddresses(interfaceName)::contains)
                .map(it -> broadcastReason(it, interfaceName));
    }

    /**
     * Warns of each new floating IP that this host uses as a gateway. That is no error, because a pair of routers may
     * well move the gateway of the standby.
     */
    public static List<String> gatewayWarnings(ClusterSpec before, ClusterSpec next, ServerId self) {
        Set<InetAddress> added = Sets.difference(addressesOf(next, self), addressesOf(before, self));
        return (added.isEmpty() ? added : Sets.intersection(added, Interfaces.gateways()))
                .stream()
                        .map(it -> "%s is the gateway of %s. If that is the address of your router, choose another one"
                                .formatted(InetAddresses.toAddrString(it), self))
                        .toList();
    }

    private static Set<InetAddress> addressesOf(ClusterSpec clusterSpec, ServerId self) {
        return WatchedAddresses.of(clusterSpec.systems().values(), self).stream()
                .map(WatchedAddresses.Watched::address)
                .collect(ImmutableSet.toImmutableSet());
    }

    /** Maps each address of these systems that this server may get, and cannot hold, to the reason. */
    static ImmutableMap<DatumName, String> unusable(Collection<SystemSpec> systems, ServerId self) {
        Map<String, Set<InetAddress>> broadcasts = new HashMap<>();
        Map<String, Optional<String>> vrfs = new HashMap<>();
        ImmutableMap.Builder<DatumName, String> reasons = ImmutableMap.builder();
        for (SystemSpec spec : systems) {
            if (!WatchedAddresses.isBuiltIn(spec) || !spec.servers().contains(self)) {
                continue;
            }
            for (WatchedAddresses.Watched each : WatchedAddresses.of(List.of(spec), self)) {
                String name = each.interfaceName();
                if (broadcasts
                        .computeIfAbsent(name, HostAddress::broadcastAddresses)
                        .contains(each.address())) {
                    reasons.put(each.name(), broadcastReason(each.address(), name));
                } else if (!spec.supervision().linger().isZero()) {
                    vrfs.computeIfAbsent(name, it -> Interfaces.primaryName(it).flatMap(Interfaces::vrfOf))
                            .ifPresent(vrf -> reasons.put(each.name(), lingerReason(name, vrf)));
                }
            }
        }
        return reasons.buildOrThrow();
    }

    private static String lingerReason(String interfaceName, String vrf) {
        return "linger cannot be used on %s, which is in the VRF %s: remove \"linger\"".formatted(interfaceName, vrf);
    }

    private static String broadcastReason(InetAddress address, String interfaceName) {
        return "%s is the broadcast address of the network on %s: choose another address"
                .formatted(address.getHostAddress(), interfaceName);
    }

    /** The last address of each IPv4 network is its broadcast address, unless the network has only two (RFC 3021). */
    private static Set<InetAddress> broadcastAddresses(String interfaceName) {
        try {
            return Optional.ofNullable(NetworkInterface.getByName(interfaceName)).stream()
                    .flatMap(it -> it.getInterfaceAddresses().stream())
                    .filter(it ->
                            it.getAddress() instanceof Inet4Address && it.getNetworkPrefixLength() < Integer.SIZE - 1)
                    .map(it -> InetAddresses.coerceToInteger(it.getAddress()) | (-1 >>> it.getNetworkPrefixLength()))
                    .map(InetAddresses::fromInteger)
                    .collect(Collectors.toSet());
        } catch (SocketException e) {
            return Set.of(); // Without a list of interfaces, nothing speaks against an address.
        }
    }
}
