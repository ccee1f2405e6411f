package flip.agent.config.rules;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Multimap;
import com.google.common.net.InetAddresses;
import com.google.common.primitives.Ints;
import flip.agent.address.AddressSpec;
import flip.agent.address.Subnet;
import flip.agent.config.json.Durations;
import flip.agent.config.json.ProblemText;
import flip.agent.config.json.Problems;
import flip.agent.config.json.SourcePosition;
import flip.agent.config.value.WatchedAddresses;
import flip.agent.config.value.WrittenAddresses;
import flip.agent.config.value.WrittenAddresses.AddressSystem;
import flip.agent.config.value.WrittenAddresses.FloatingIp;
import flip.systems.catalog.AddressSettings;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.SystemSpec;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Check of the systems whose data are addresses, because {@code ip_up} or {@code ip_driver} holds them. Addresses are
 * compared by value: two spellings of one address would get two owners.
 */
final class AddressCheck {
    /** Most addresses for scripts. On two cores, three servers acquired 300 in five seconds, and 1,000 in minutes. */
    private static final int MAX_SCRIPTED_ADDRESSES = 200;

    /** Processor time of one {@code ip_down}. On a busy host, 50 of them took 0.9 s. */
    private static final Duration SCRIPT_RELEASE_TIME = Duration.ofMillis(20);

    /** Stands for all interfaces on which an address must be unique. No interface has this name. */
    private static final String SHARED_LINK = "";

    private static final String USE_THE_DRIVER =
            "Write \"driver\": \"ip_driver\" in place of \"alive\" and \"down\". The driver moves"
                    + " thousands of addresses in a few seconds.";

    private final int servers;
    private final Problems problems;
    private final VirtualMacCheck macs;
    private final Multimap<InetAddress, Use> uses = ArrayListMultimap.create();
    private final Set<String> withoutInterface = new HashSet<>();

    /** Systems whose addresses scripts move, in the order of the file. */
    private final List<Scripted> scripted = new ArrayList<>();

    private record Scripted(String system, int addresses, SourcePosition position) {}

    /**
     * Use of an address.
     *
     * @param links on which the address must be unique; empty for all of them
     */
    private record Use(User by, SourcePosition position, ImmutableSet<String> links) {}

    /** The part of the file that names an address. */
    private sealed interface User {
        /** Returns the words that follow "is" in an error. */
        String description();
    }

    private record ServerIp(String server) implements User {
        @Override
        public String description() {
            return "the ip of server " + server;
        }
    }

    private record DataEntry(String system, String id) implements User {
        @Override
        public String description() {
            return "the same address as " + ProblemText.quoted(id) + " of system " + system;
        }
    }

    AddressCheck(int servers, Problems problems) {
        this.servers = servers;
        this.problems = problems;
        this.macs = new VirtualMacCheck(problems);
    }

    /** Checks all systems, also in a file with other errors. */
    void check(WrittenAddresses addresses) {
        // An agent would remove its server's own address at the start, and lose its network.
        for (WrittenAddresses.ServerIp ip : addresses.serverIps()) {
            uses.put(ip.address(), new Use(new ServerIp(ip.server()), ip.position(), ImmutableSet.of()));
        }
        for (AddressSystem system : addresses.systems()) {
            int before = uses.size();
            system.addresses().forEach(datum -> checkDatum(system, datum));
            system.scripts().ifPresent(alive -> checkCount(new Scripted(system.name(), uses.size() - before, alive)));
        }
    }

    /** Warns of more addresses than scripts can handle. */
    private void checkCount(Scripted it) {
        if (it.addresses() > MAX_SCRIPTED_ADDRESSES) {
            problems.warning(
                    it.position(),
                    it.addresses() + " addresses of system " + it.system() + " are too many for scripts",
                    USE_THE_DRIVER);
        } else if (servers > 1) {
            scripted.add(it);
        }
    }

    /** Warns of more addresses than scripts release within the guard. Follows {@link #check}. */
    void checkGuard(ClusterSpec clusterSpec) {
        int released = 0;
        for (Scripted each : scripted) {
            SystemSpec spec = clusterSpec.systems().get(each.system());
            if (spec == null || spec.policy() != SystemSpec.NoQuorumPolicy.STOP) {
                continue;
            }
            released += each.addresses();
            Duration guard = spec.guardTime(clusterSpec.configuration().timing());
            if (SCRIPT_RELEASE_TIME.multipliedBy(released).compareTo(guard) > 0) {
                problems.warning(
                        each.position(),
                        ("scripts may not release %d addresses within the guard time of %s, which risks"
                                        + " a split brain")
                                .formatted(released, Durations.spelled(guard)),
                        USE_THE_DRIVER);
            }
        }
    }

    private void checkDatum(AddressSystem system, FloatingIp datum) {
        checkPrefix(datum, datum.prefix().map(ImmutableSet::of).orElseGet(() -> datum.values(AddressSettings::prefix)));
        datum.configs().forEach((server, config) -> {
            if (config.settings().interfaceName().isEmpty() && withoutInterface.add(system.name())) {
                problems.error(
                        datum.position(),
                        "no interface is given for " + ProblemText.quoted(datum.id()) + " on server " + server,
                        "Add \"interface\" to the config of system " + system.name() + ".");
            }
        });
        macs.check(system, datum);
        ImmutableSet<String> links = links(datum.address(), datum.values(AddressSettings::interfaceName));
        checkUnique(datum, new Use(new DataEntry(system.name(), datum.id()), datum.position(), links));
    }

    private void checkPrefix(FloatingIp datum, Set<String> prefixes) {
        InetAddress address = datum.address();
        int longest = Subnet.maxPrefix(address);
        for (String prefix : prefixes) {
            if (address instanceof Inet4Address && isNetworkOrBroadcast(address, prefix)) {
                problems.error(
                        datum.position(),
                        InetAddresses.toAddrString(address)
                                + " is not a usable host address in a network with the prefix "
                                + prefix,
                        "It is the network address or the broadcast address. Choose another one.");
            }
            if (AddressSpec.parsePrefix(address, prefix).isEmpty()) {
                problems.error(
                        datum.position(),
                        ProblemText.quoted(prefix)
                                + " is not a prefix length for "
                                + InetAddresses.toAddrString(address),
                        "Write 1 to " + longest + ", after the address or as \"prefix\" in its config.");
            }
        }
    }

    /** Tells whether an IPv4 address is the first or the last one of its network. */
    private static boolean isNetworkOrBroadcast(InetAddress address, String prefix) {
        int length = Optional.ofNullable(Ints.tryParse(prefix)).orElse(Integer.SIZE);
        if (length < 1 || length > Integer.SIZE - 2) {
            return false;
        }
        int host = InetAddresses.coerceToInteger(address) << length;
        return host == 0 || host == -1 << length;
    }

    private void checkUnique(FloatingIp datum, Use use) {
        InetAddress address = datum.address();
        for (Use other : uses.get(address)) {
            boolean everywhere = other.links.isEmpty();
            boolean reported = other.by.equals(use.by); // DataReader reports an entry that is listed twice.
            if (!reported && (everywhere || !Collections.disjoint(other.links, use.links))) {
                problems.duplicate(
                        datum.position(),
                        ProblemText.quoted(datum.id()) + " is " + other.by.description(),
                        "See line "
                                + other.position.line()
                                + ". Write an address that is used nowhere else in this file.");
                return;
            }
        }
        if (address instanceof Inet4Address && address.isLinkLocalAddress()) {
            warnOfOtherLink(datum, uses.get(address), use);
        }
        uses.put(address, use);
    }

    /** The kernel ties only IPv6 addresses to their link. */
    private void warnOfOtherLink(FloatingIp datum, Collection<Use> others, Use use) {
        others.stream()
                .filter(other -> !other.by.equals(use.by))
                .findFirst()
                .ifPresent(
                        other -> problems.warning(
                                datum.position(),
                                ProblemText.quoted(datum.id())
                                        + " is "
                                        + other.by.description()
                                        + ": two servers may answer for it on one network",
                                "Linux answers for an IPv4 address on every interface. Write another address, or set arp_ignore to 1 on each server."));
    }

    /**
     * Returns the links on which an address must be unique. A link-local address may be on each interface, and any
     * address may be on a loopback beside the real one, as for a load balancer.
     */
    private static ImmutableSet<String> links(InetAddress address, Set<String> interfaces) {
        ImmutableSet.Builder<String> links = ImmutableSet.builder();
        for (String name : interfaces) {
            links.add(address.isLinkLocalAddress() || WatchedAddresses.isLoopback(name) ? name : SHARED_LINK);
        }
        return interfaces.isEmpty() ? ImmutableSet.of(SHARED_LINK) : links.build();
    }
}
