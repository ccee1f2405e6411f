package flip.agent.host;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSetMultimap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Iterables;
import com.google.common.collect.Multimaps;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import flip.agent.address.AddressSpec;
import flip.agent.address.Route;
import flip.agent.address.Subnet;
import flip.agent.api.Problem;
import flip.agent.config.value.WatchedAddresses;
import flip.agent.config.value.WatchedAddresses.Watched;
import flip.agent.os.Interfaces;
import flip.agent.os.IpAddress;
import flip.agent.os.ShellQuoting;
import flip.membership.protocol.Roster;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.membership.wire.Wire;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DatumName;
import flip.systems.diagnosis.ProblemCode;
import flip.systems.health.HostFacts.Defect;
import flip.systems.health.HostFacts.Kind;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Interfaces and addresses of this host at one moment, beside those of the configuration. */
final class LocalNetwork {
    private final ServerId self;
    private final ImmutableSet<Watched> configured;
    private final ImmutableSetMultimap<String, InetAddress> addresses;
    private final Map<String, NetworkInterface> devices;

    /** Main name of each interface of the configuration that this host has. */
    private final ImmutableMap<String, String> mainNames;

    /** Interfaces over which the other servers reach this one; empty if that is not known. */
    private final List<String> own;

    /** The configured addresses that are on their interface, whoever put them there. */
    private final ImmutableSet<Watched> here;

    private LocalNetwork(
            ServerId self,
            ImmutableSet<Watched> configured,
            ImmutableSetMultimap<String, InetAddress> addresses,
            Map<String, NetworkInterface> devices,
            List<InetAddress> own) {
        this.self = self;
        this.configured = configured;
        this.addresses = addresses;
        this.devices = devices;
        this.own = own.stream()
                .flatMap(it -> addresses.inverse().get(it).stream().limit(1))
                .distinct()
                .toList();
        ImmutableMap.Builder<String, String> names = ImmutableMap.builder();
        configured.stream()
                .map(Watched::interfaceName)
                .distinct()
                .forEach(name -> Interfaces.primaryName(name).ifPresent(main -> names.put(name, main)));
        mainNames = names.buildOrThrow();
        here = ImmutableSet.copyOf(Iterables.filter(configured, this::isHere));
    }

    /**
     * Reads the network of this host.
     *
     * @param own address on which this agent listens
     */
    static LocalNetwork read(ClusterSpec clusterSpec, ServerId self, InetAddress own) throws SocketException {
        ImmutableSetMultimap.Builder<String, InetAddress> here = ImmutableSetMultimap.builder();
        ImmutableSet<Watched> configured = WatchedAddresses.all(clusterSpec, self);
        Map<String, NetworkInterface> devices = new TreeMap<>();
        if (!configured.isEmpty()) {
            for (NetworkInterface each : NetworkInterface.networkInterfaces().toList()) {
                devices.put(each.getName(), each);
                each.inetAddresses().forEach(it -> here.put(each.getName(), withoutScope(it)));
            }
        }
        List<InetAddress> paths = clusterSpec.configuration().roster().find(self).filter(Server::isMultihomed).stream()
                .flatMap(server -> server.hosts().stream())
                .map(host -> IpAddress.parse(host).orElseThrow().inetAddress())
                .toList();
        return new LocalNetwork(self, configured, here.build(), devices, paths.isEmpty() ? List.of(own) : paths);
    }

    /** The address without the scope, as in %eth0, that Java appends. */
    private static InetAddress withoutScope(InetAddress address) {
        try {
            return InetAddress.getByAddress(address.getAddress());
        } catch (UnknownHostException e) {
            throw new AssertionError("neither 4 nor 16 bytes: " + address, e);
        }
    }

    /** Data whose address is on its interface here, whoever put it there. */
    ImmutableSet<DatumName> present() {
        return here.stream().map(Watched::name).collect(ImmutableSet.toImmutableSet());
    }

    /** Data whose address is not on its interface. */
    ImmutableSet<DatumName> absent() {
        return Sets.difference(configured, here).stream().map(Watched::name).collect(ImmutableSet.toImmutableSet());
    }

    private boolean isHere(Watched each) {
        return addresses.containsEntry(main(each), each.address())
                || each.macLink()
                        .filter(it -> addresses.containsEntry(it, each.address()))
                        .isPresent();
    }

    /** Interfaces from which a release removes the address. */
    private Stream<String> releaseInterfaces(Watched each) {
        return Stream.concat(Stream.of(main(each)), each.macLink().stream());
    }

    /** Whether the address brings routes, or a subnet on the link of its virtual MAC. */
    private static boolean isRouted(Watched each) {
        return each.routed()
                || each.mac()
                        .filter(it -> Interfaces.hasRoute(it.linkName(), isIpv4(each.address())))
                        .isPresent();
    }

    /**
     * Whether the address is link-local, and has a route to its clients. They are all on its link, so fe80::/64 is
     * enough. That route comes with the address, or with the interface's own link-local address.
     */
    private boolean hasLinkLocalRoute(Watched each) {
        if (!isLinkLocalIpv6(each.address())) {
            return false;
        }
        AddressSpec spec =
                new AddressSpec.Parser().parse(each.name().system(), each.name().datum(), each.configJson());
        return each.mac().isPresent()
                || spec.prefix() < Subnet.maxPrefix(each.address())
                || addresses.get(main(each)).stream().anyMatch(it -> isLinkLocalIpv6(it) && !it.equals(each.address()));
    }

    private String main(Watched each) {
        return mainNames.getOrDefault(each.interfaceName(), each.interfaceName());
    }

    /**
     * Interfaces that need link probes, and have an address to send them from. The only interface of the heartbeats
     * needs none: if its port is dead, this server is voted down.
     */
    ImmutableList<ProbedInterface> probed(Roster roster, ServerId self) {
        List<String> hosts =
                roster.find(self).stream().flatMap(it -> it.hosts().stream()).toList();
        int port = roster.servers().stream().mapToInt(Server::port).min().orElseThrow();
        ImmutableSet<InetAddress> moving = moving();
        ImmutableListMultimap<String, Watched> byInterface = Multimaps.index(configured, this::main);
        ImmutableList.Builder<ProbedInterface> probed = ImmutableList.builder();
        for (String name : byInterface.keySet()) {
            boolean onlyPath = own.equals(List.of(name)) || hosts.stream().allMatch(host -> isOn(name, host));
            if (onlyPath || !Interfaces.answersArp(name)) {
                continue;
            }
            ImmutableList<InetAddress> sources = sources(Sets.difference(addresses.get(name), moving));
            NetworkInterface device = devices.get(name);
            if (device != null && !sources.isEmpty()) {
                List<Watched> data = byInterface.get(name);
                DatumName first =
                        Collections.min(data.stream().map(Watched::name).toList());
                List<String> systems = data.stream()
                        .filter(Watched::ours)
                        .map(it -> it.name().system())
                        .toList();
                probed.add(new ProbedInterface(
                        device,
                        port,
                        Wire.digest(first.toString()),
                        ImmutableSortedSet.copyOf(systems),
                        sources,
                        moving));
            }
        }
        return probed.build();
    }

    private boolean isOn(String name, String host) {
        return IpAddress.parse(host)
                .map(it -> addresses.containsEntry(name, it.inetAddress()))
                .orElse(false);
    }

    private static ImmutableList<InetAddress> sources(Set<InetAddress> fixed) {
        return Stream.concat(
                        fixed.stream().filter(LocalNetwork::isIpv4).limit(1),
                        fixed.stream().filter(LocalNetwork::isLinkLocalIpv6).limit(1))
                .collect(ImmutableList.toImmutableList());
    }

    /** Systems whose addresses this server may get. */
    ImmutableSet<String> systems() {
        return configured.stream()
                .filter(Watched::ours)
                .map(it -> it.name().system())
                .collect(ImmutableSet.toImmutableSet());
    }

    /** Interfaces whose carrier matters. */
    ImmutableSet<String> interfaces() {
        return Stream.concat(mainNames.values().stream(), own.stream()).collect(ImmutableSet.toImmutableSet());
    }

    /** Returns the interfaces that a system needs, and that are missing or have no carrier or route. */
    ImmutableList<Defect> defects() {
        Map<String, Boolean> carriers = new HashMap<>();
        Map<String, Boolean> routes = new HashMap<>();
        ImmutableSet.Builder<Defect> defects = ImmutableSet.builder();
        defects.addAll(unsetRoutes());
        Set<String> disconnected = new TreeSet<>(systems());
        for (Watched each : configured) {
            String system = each.name().system();
            if (!each.ours()) {
                continue;
            }
            if (!mainNames.containsKey(each.interfaceName())) {
                defects.add(new Defect(system, Kind.NO_INTERFACE, missing("interface", each)));
                continue;
            }
            if (!hasLinkLocalRoute(each)
                    && !routes.computeIfAbsent(
                            main(each) + isIpv4(each.address()), key -> canRoute(main(each), isIpv4(each.address())))) {
                defects.add(new Defect(
                        system,
                        Kind.NO_ROUTE,
                        missing("address or route of its own on interface", each),
                        main(each) + (isIpv4(each.address()) ? " IPv4" : " IPv6")));
            }
            if (!carriers.computeIfAbsent(main(each), Interfaces::hasCarrier)) {
                defects.add(new Defect(system, Kind.NO_CARRIER, missing("carrier on interface", each)));
            } else {
                disconnected.remove(system);
            }
        }
        disconnected.forEach(it -> defects.add(new Defect(it, Kind.NO_CARRIER_AT_ALL, self + " has no carrier")));
        return defects.build().asList();
    }

    /** Returns a defect for each system with a route that this host cannot set. */
    private List<Defect> unsetRoutes() {
        // An interface that is lost is a defect of its own, and takes the routes with it.
        Map<String, Boolean> carriers = new HashMap<>();
        List<Watched> usable = configured.stream()
                .filter(it -> it.ours() && isIpv4(it.address()) && mainNames.containsKey(it.interfaceName()))
                .toList();
        Set<String> routed = usable.stream()
                .filter(it -> it.routed() && carriers.computeIfAbsent(main(it), Interfaces::hasCarrier))
                .map(it -> it.name().system())
                .collect(ImmutableSet.toImmutableSet());
        if (routed.isEmpty()) {
            return List.of();
        }
        Map<String, Optional<String>> working = new HashMap<>();
        RouteCheck check;
        try {
            check = new RouteCheck(
                    attachedNetworks(),
                    name -> working.computeIfAbsent(
                            name, it -> Interfaces.primaryName(it).filter(Interfaces::isUp)));
        } catch (IOException e) {
            return List.of(); // As elsewhere, a host that does not show its routes counts as having them.
        }
        AddressSpec.Parser parser = new AddressSpec.Parser();
        // Only the addresses of its own group are sure to be on a server with a route.
        ImmutableListMultimap<List<String>, Watched> byGroup =
                Multimaps.index(usable, it -> List.of(it.name().system(), it.group()));
        Map<String, Defect> defects = new TreeMap<>();
        for (List<Watched> group : Multimaps.asMap(byGroup).values()) {
            String system = group.get(0).name().system();
            if (routed.contains(system) && !defects.containsKey(system)) {
                check.firstFailure(group.stream()
                                .map(it -> parser.parse(system, it.name().datum(), it.configJson()))
                                .toList())
                        .ifPresent(reason ->
                                defects.put(system, new Defect(system, Kind.UNSET_ROUTE, self + " " + reason)));
            }
        }
        return List.copyOf(defects.values());
    }

    /** The subnets of fixed addresses count, too: in a VRF, their routes are not in the main table. */
    private SetMultimap<String, Subnet> attachedNetworks() throws IOException {
        SetMultimap<String, Subnet> networks = HashMultimap.create();
        Interfaces.attachedNetworks()
                .forEach(it -> networks.put(it.primaryName(), new Subnet(it.network(), it.prefix())));
        Set<InetAddress> moving = moving();
        devices.forEach((name, device) -> device.getInterfaceAddresses().stream()
                .filter(it -> isIpv4(it.getAddress()) && !moving.contains(it.getAddress()) && Interfaces.isUp(name))
                .forEach(it -> networks.put(name, new Subnet(it.getAddress(), it.getNetworkPrefixLength()))));
        return networks;
    }

    private String missing(String what, Watched each) {
        return self + " has no " + what + " " + each.interfaceName();
    }

    /** Whether no interface towards the other servers has a carrier. */
    boolean isCutOff() {
        return !own.isEmpty() && own.stream().noneMatch(Interfaces::hasCarrier);
    }

    /** Whether at least one interface of this server's addresses has a carrier. */
    boolean canServe() {
        return configured.stream()
                .filter(it -> it.ours() && mainNames.containsKey(it.interfaceName()))
                .map(this::main)
                .distinct()
                .anyMatch(Interfaces::hasCarrier);
    }

    /** Problems of the addresses that are here, and do not work as they should. */
    ImmutableList<Problem> problems(Set<DatumName> outdated) {
        // Few addresses, if any, are on another interface than their own, so the others are sorted out first.
        Set<InetAddress> suspects = new HashSet<>();
        for (Watched each : configured) {
            Set<String> names = addresses.inverse().get(each.address());
            if (names.size() > (names.contains(main(each)) ? 1 : 0)) {
                suspects.add(each.address());
            }
        }
        List<Watched> elsewhere = configured.stream()
                .filter(it -> suspects.contains(it.address()))
                .toList();
        ImmutableSetMultimap<InetAddress, String> expected = elsewhere.stream()
                .collect(ImmutableSetMultimap.flatteningToImmutableSetMultimap(
                        Watched::address, this::releaseInterfaces));
        ImmutableList.Builder<Problem> problems = ImmutableList.builder();
        for (Watched each : elsewhere) {
            Sets.difference(addresses.inverse().get(each.address()), expected.get(each.address())).stream()
                    // An address with former settings may be on its former interface.
                    .filter(name -> isAnswered(each, name) && !outdated.contains(each.name()))
                    // A lingering address leaves lo just before arp_ignore is lowered again, perhaps during this scan.
                    .filter(name -> isStillOn(name, each.address()))
                    .forEach(name -> problems.add(stray(each, name)));
        }
        // One problem for each interface and version of IP is enough: further ones would say the same.
        Map<String, Watched> first = new TreeMap<>();
        here.stream()
                .filter(each -> each.ours() && !isRouted(each) && !hasLinkLocalRoute(each))
                .forEach(each -> first.putIfAbsent(main(each) + isIpv4(each.address()), each));
        for (Watched each : first.values()) {
            boolean ipv4 = isIpv4(each.address());
            if (needsRoute(main(each), ipv4) && !Interfaces.hasRoute(main(each), ipv4)) {
                String reason = "%s may be unable to answer clients, because no route leads out of interface %s"
                        .formatted(each.name(), each.interfaceName());
                problems.add(Problem.of(ProblemCode.ADDRESS_UNROUTABLE, reason).withDatum(each.name()));
            }
        }
        own.stream().filter(it -> isCutOff()).map(LocalNetwork::noCarrier).forEach(problems::add);
        return problems.build();
    }

    /**
     * Whether other hosts get an answer for an address that is on that interface. Load balancers have addresses on lo
     * on purpose, and nobody answers for them.
     */
    private boolean isAnswered(Watched each, String name) {
        return Interfaces.answersArp(name) || (isIpv4(each.address()) && Interfaces.answersForOthers(main(each)));
    }

    private static boolean isStillOn(String name, InetAddress address) {
        try {
            NetworkInterface device = NetworkInterface.getByName(name);
            return device != null && device.inetAddresses().anyMatch(address::equals);
        } catch (SocketException e) {
            return true; // The scan has just seen it there.
        }
    }

    private static boolean isIpv4(InetAddress address) {
        return address instanceof Inet4Address;
    }

    private static boolean isLinkLocalIpv6(InetAddress address) {
        return !isIpv4(address) && address.isLinkLocalAddress();
    }

    private static Problem noCarrier(String name) {
        return Problem.of(ProblemCode.NO_CARRIER, "the other servers are unreachable: no carrier on interface " + name)
                .with("interface", name);
    }

    private static Problem stray(Watched each, String name) {
        String message = "%s is on interface %s of this host, too, and flip does not remove it there"
                .formatted(each.name(), name);
        String command =
                ShellQuoting.line("ip", "address", "del", each.address().getHostAddress(), "dev", name);
        return Problem.of(ProblemCode.ADDRESS_MISPLACED, message)
                .withRemedy("Run `" + command + "`.")
                .withDatum(each.name())
                .with("interface", name);
    }

    private ImmutableSet<InetAddress> moving() {
        return configured.stream().map(Watched::address).collect(ImmutableSet.toImmutableSet());
    }

    /**
     * Returns whether answers need a route to leave an interface. An address of its own brings one. The IPv4 routes of
     * a VRF cannot be seen here, so it counts as having them.
     */
    private boolean needsRoute(String main, boolean ipv4) {
        Set<InetAddress> moving = moving();
        return addresses.get(main).stream()
                        .noneMatch(it -> isIpv4(it) == ipv4 && !it.isLinkLocalAddress() && !moving.contains(it))
                && Interfaces.answersArp(main)
                && !(ipv4 && Interfaces.vrfOf(main).isPresent());
    }

    /** Returns whether answers can leave an interface by a way that flip has not made. */
    private boolean canRoute(String main, boolean ipv4) {
        if (!needsRoute(main, ipv4)) {
            return true;
        }
        long routes = Interfaces.countRoutes(main, ipv4);
        return routes > 0 && routes > countOwnRoutes(main, ipv4);
    }

    /** Counts the routes in the main table that flip's addresses have brought to an interface. */
    private int countOwnRoutes(String main, boolean ipv4) {
        AddressSpec.Parser parser = new AddressSpec.Parser();
        List<Subnet> subnets = new ArrayList<>();
        Set<Route> routes = new HashSet<>();
        for (Watched each : configured) {
            if (isIpv4(each.address()) != ipv4 || !addresses.containsEntry(main, each.address())) {
                continue;
            }
            AddressSpec spec = parser.parse(each.name().system(), each.name().datum(), each.configJson());
            spec.options().routes().stream()
                    .filter(it -> it.isInMainTable()
                            && Interfaces.isRoutable(it.destination().address())
                            && it.device().orElse(main).equals(main))
                    .forEach(routes::add);
            if (spec.prefix() < Subnet.maxPrefix(spec.address())
                    && !spec.options().noPrefixRoute()
                    && Interfaces.isRoutable(spec.address())
                    && subnets.stream().noneMatch(it -> it.prefix() == spec.prefix() && it.contains(spec.address()))) {
                subnets.add(new Subnet(spec.address(), spec.prefix()));
            }
        }
        return subnets.size() + routes.size();
    }
}
