package flip.agent.config.host;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSetMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import com.google.common.net.InetAddresses;
import flip.agent.address.AddressSpec;
import flip.agent.address.Subnet;
import flip.agent.config.value.WatchedAddresses;
import flip.agent.config.value.WatchedAddresses.Watched;
import flip.agent.os.Interfaces;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds floating IPs that lie outside the subnets of their interface. flip can hold such an address, and reports it as
 * healthy, but announces it where no client listens.
 */
public final class HostSubnets {
    /** Subnets of the host's own addresses, by interface. */
    private final ImmutableSetMultimap<String, Subnet> own;

    /** Those, and what each interface reaches by a route without a gateway. */
    private final ImmutableSetMultimap<String, Subnet> attached;

    private final AddressSpec.Parser parser = new AddressSpec.Parser();

    private HostSubnets(Set<InetAddress> floating) throws IOException {
        ImmutableSetMultimap.Builder<String, Subnet> found = ImmutableSetMultimap.builder();
        for (NetworkInterface card : Collections.list(NetworkInterface.getNetworkInterfaces())) {
            card.getInterfaceAddresses().stream()
                    .filter(it -> !floating.contains(it.getAddress()))
                    .forEach(it -> found.put(card.getName(), new Subnet(it.getAddress(), it.getNetworkPrefixLength())));
        }
        own = found.build();
        Iterables.concat(Interfaces.attachedNetworks(), Interfaces.attachedNetworksOfIpv6())
                .forEach(it -> found.put(it.primaryName(), new Subnet(it.network(), it.prefix())));
        attached = found.build();
    }

    /**
     * Checks the addresses that this server may get. A mismatch is an error if another interface has its subnet.
     * Otherwise a router may well send it here.
     */
    public static ImmutableSet<HostFault> mismatches(ClusterSpec clusterSpec, ServerId self) {
        Set<Watched> all = WatchedAddresses.all(clusterSpec, self);
        return mismatches(all, all);
    }

    private static ImmutableSet<HostFault> mismatches(Set<Watched> checked, Set<Watched> all) {
        if (checked.isEmpty()) {
            return ImmutableSet.of();
        }
        HostSubnets host;
        try {
            host = new HostSubnets(all.stream().map(Watched::address).collect(Collectors.toSet()));
        } catch (IOException e) {
            return ImmutableSet.of(); // Without a list of networks, nothing speaks against an address.
        }
        ImmutableSet.Builder<HostFault> found = ImmutableSet.builder();
        checked.stream()
                .filter(it -> it.ours() && !it.address().isLinkLocalAddress())
                .collect(Collectors.groupingBy(Watched::interfaceName))
                // A missing interface is reported elsewhere, and one without ARP gets its packets by routing.
                .forEach((name, addresses) -> Interfaces.primaryName(name)
                        .filter(Interfaces::answersArp)
                        .ifPresent(card ->
                                addresses.forEach(it -> host.check(it, card).ifPresent(found::add))));
        return found.build();
    }

    /** Returns the mismatches that a change of the configuration brings. */
    public static List<HostFault> added(ClusterSpec before, ClusterSpec next, ServerId self) {
        Set<Watched> former = WatchedAddresses.all(before, self);
        Set<Watched> present = WatchedAddresses.all(next, self);
        // Only what differs is checked, because a drain must not wait for a list of the host's addresses.
        Set<HostFault> found = mismatches(Sets.difference(present, former), present);
        return List.copyOf(
                found.isEmpty() ? found : Sets.difference(found, mismatches(Sets.difference(former, present), former)));
    }

    private Optional<HostFault> check(Watched watched, String card) {
        InetAddress address = watched.address();
        if (attached.get(card).stream().anyMatch(it -> it.contains(address))) {
            return Optional.empty();
        }
        String datum = watched.name().datum();
        int prefix = prefixOf(watched);
        boolean bringsSubnet = prefix < Subnet.maxPrefix(address);
        // A narrower subnet that comes with the address wins over a wide one, such as that of a VPN.
        Optional<Map.Entry<String, Subnet>> other = own.entries().stream()
                .filter(it -> it.getValue().contains(address)
                        && !(bringsSubnet && prefix > it.getValue().prefix()))
                .filter(it -> Interfaces.answersArp(it.getKey()))
                .findFirst();
        if (other.isPresent()) {
            return Optional.of(new HostFault(
                    HostFault.Kind.SUBNET,
                    watched.name().system(),
                    datum,
                    true,
                    "%s is in the subnet of %s (%s), but its interface is %s, where clients would not find it"
                            .formatted(
                                    datum,
                                    other.get().getKey(),
                                    text(other.get().getValue()),
                                    watched.interfaceName()),
                    "correct the address or `interface`"));
        }
        boolean isUnnumbered = own.get(card).stream()
                .map(Subnet::address)
                .noneMatch(it -> it.getClass() == address.getClass() && !it.isLinkLocalAddress());
        return bringsSubnet && isUnnumbered
                ? Optional.empty()
                : Optional.of(new HostFault(
                        HostFault.Kind.SUBNET,
                        watched.name().system(),
                        datum,
                        false,
                        "%s is in no subnet of %s, so clients reach it only if it is routed to its owner"
                                .formatted(datum, watched.interfaceName()),
                        "if it is not, correct the address or `interface`"));
    }

    private int prefixOf(Watched watched) {
        try {
            return parser.parse(watched.name().system(), watched.name().datum(), watched.configJson())
                    .prefix();
        } catch (IllegalArgumentException reportedByAlive) {
            return Subnet.maxPrefix(watched.address());
        }
    }

    private static String text(Subnet subnet) {
        return InetAddresses.toAddrString(subnet.address()).replaceFirst("%.*", "") + "/" + subnet.prefix();
    }
}
