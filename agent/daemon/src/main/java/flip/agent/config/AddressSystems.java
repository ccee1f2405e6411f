package flip.agent.config;

import com.google.common.base.Splitter;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimap;
import com.google.common.net.InetAddresses;
import com.google.common.primitives.Ints;
import flip.agent.address.AddressSpec;
import flip.agent.address.Subnet;
import flip.agent.config.AddressConfig.OtherKeys;
import flip.agent.config.json.CanonicalJson;
import flip.agent.config.json.Json;
import flip.agent.config.json.ProblemText;
import flip.agent.config.json.Problems;
import flip.agent.config.json.SourcePosition;
import flip.agent.os.HostSyntax;
import flip.agent.os.IpAddress;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.AddressTools;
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
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Check of the systems whose data are addresses, because {@code ip_up} or {@code ip_driver} holds them. Addresses are
 * compared by value: two spellings of one address would get two owners.
 *
 * <p>Only the file of this server is checked. A configuration that is in force already stays readable.
 */
final class AddressSystems {
    /** Only digits and dots, or hexadecimal digits with several colons. */
    private static final Pattern MISTYPED_ADDRESS =
            Pattern.compile("\\d*\\.[\\d.]*|(\\p{XDigit}*:){2}[\\p{XDigit}:.]*(%.*)?");

    /** Most addresses for scripts. On two cores, three servers acquired 300 in five seconds, and 1,000 in minutes. */
    private static final int MAX_SCRIPTED_ADDRESSES = 200;

    /** Processor time of one {@code ip_down}. On a busy host, 50 of them took 0.9 s. */
    private static final Duration SCRIPT_RELEASE_TIME = Duration.ofMillis(20);

    /** Stands for all interfaces on which an address must be unique. No interface has this name. */
    private static final String SHARED_LINK = "";

    private static final String USE_THE_DRIVER =
            "Write \"driver\": \"ip_driver\" in place of \"alive\" and \"down\". The driver moves"
                    + " thousands of addresses in a few seconds.";

    private final Json.ObjectNode root;
    private final Problems problems;
    private final VirtualMacCheck macs;
    private final ImmutableList<ServerEntry> servers;
    private final Multimap<InetAddress, Use> uses = ArrayListMultimap.create();
    private final Set<String> withoutInterface = new HashSet<>();

    /** Systems whose config also goes to a program of the user. */
    private final Set<String> withUserPrograms = new HashSet<>();

    /** Systems without a driver. Their ip_up may be a script of the user. */
    private final Set<String> withoutDriver = new HashSet<>();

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

    AddressSystems(JsonFields file, ImmutableList<ServerEntry> servers) {
        this.root = file.object();
        this.problems = file.problems();
        this.servers = servers;
        this.macs = new VirtualMacCheck(problems);
    }

    /** Checks all systems, also in a file with other errors. */
    void check() {
        // An agent would remove its server's own address at the start, and lose its network.
        for (Json.Member server : root.object("servers").members()) {
            server.value().as(Json.ObjectNode.class).flatMap(keys -> keys.find("ip")).stream()
                    .flatMap(ip -> ip instanceof Json.ArrayNode list ? list.items().stream() : Stream.of(ip))
                    .flatMap(ip -> ip.scalar().flatMap(IpAddress::parse).stream())
                    .forEach(ip -> uses.put(
                            ip.inetAddress(),
                            new Use(new ServerIp(server.key()), server.position(), ImmutableSet.of())));
        }
        Json.ObjectNode cluster = root.object("cluster");
        for (Json.Member system : cluster.object("system").members()) {
            if (system.value() instanceof Json.ObjectNode spec && hasUserProgram(spec)) {
                withUserPrograms.add(system.key());
            }
            if (system.value() instanceof Json.ObjectNode spec
                    && spec.find("driver").isEmpty()) {
                withoutDriver.add(system.key());
            }
        }
        for (Json.Member system : cluster.object("system").members()) {
            if (system.value() instanceof Json.ObjectNode spec
                    && spec.find("driver")
                            .or(() -> spec.find("alive"))
                            .flatMap(Json::scalar)
                            .filter(AddressTools::acquires)
                            .isPresent()) {
                int before = uses.size();
                checkSystem(system.key(), spec, cluster.object("config"));
                int count = uses.size() - before;
                spec.find("alive")
                        .filter(alive -> spec.find("driver").isEmpty())
                        .ifPresent(alive -> checkCount(new Scripted(system.key(), count, alive.position())));
            }
        }
    }

    private static boolean hasUserProgram(Json.ObjectNode spec) {
        return !SupervisionReader.programs(spec).isEmpty()
                || Stream.of("alive", "down", "driver")
                        .flatMap(key -> spec.find(key).flatMap(Json::scalar).stream())
                        .anyMatch(name -> !AddressTools.contains(name));
    }

    private OtherKeys otherKeys(String system) {
        if (withUserPrograms.contains(system)) {
            return OtherKeys.ALLOWED;
        }
        return withoutDriver.contains(system) ? OtherKeys.WARNED : OtherKeys.REFUSED;
    }

    private void checkSystem(String system, Json.ObjectNode spec, Json.ObjectNode shared) {
        Json.ObjectNode own = spec.object("config");
        AddressConfig.check(own, otherKeys(system), problems);
        // All systems get cluster.config.
        OtherKeys inShared = withoutDriver.isEmpty() ? OtherKeys.REFUSED : OtherKeys.WARNED;
        AddressConfig.checkInherited(shared, own, withUserPrograms.isEmpty() ? inShared : OtherKeys.ALLOWED, problems);
        Json.ObjectNode config = CanonicalJson.merged(shared, own);
        ImmutableMap.Builder<ServerId, Json.ObjectNode> configs = ImmutableMap.builder();
        for (ServerEntry server : servers) {
            Json.ObjectNode overrides = server.overrides().object(system);
            AddressConfig.check(overrides, otherKeys(system), problems);
            if (server.systems().contains(system)) {
                configs.put(server.id(), CanonicalJson.merged(config, overrides));
            }
        }
        ImmutableMap<ServerId, Json.ObjectNode> byServer = configs.buildOrThrow();
        for (Json item : spec.items("data")) {
            checkData(new VirtualMacCheck.Item(system, spec, item.position()), ImmutableList.of(item), byServer);
        }
    }

    /** Warns of more addresses than scripts can handle. */
    private void checkCount(Scripted it) {
        if (it.addresses() > MAX_SCRIPTED_ADDRESSES) {
            problems.warning(
                    it.position(),
                    it.addresses() + " addresses of system " + it.system() + " are too many for scripts",
                    USE_THE_DRIVER);
        } else if (servers.size() > 1) {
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

    /**
     * Checks data.
     *
     * @param configs config of these data on each server that carries the system
     */
    private void checkData(
            VirtualMacCheck.Item item, ImmutableList<Json> data, Map<ServerId, Json.ObjectNode> configs) {
        for (Json datum : data) {
            if (datum instanceof Json.TextNode text) {
                checkDatum(item, text, configs);
            } else if (datum instanceof Json.ObjectNode members) {
                Json.ObjectNode own = members.object("config");
                AddressConfig.check(own, otherKeys(item.system()), problems);
                Map<ServerId, Json.ObjectNode> merged = own.members().isEmpty()
                        ? configs
                        : ImmutableMap.copyOf(
                                Maps.transformValues(configs, config -> CanonicalJson.merged(config, own)));
                checkData(item, members.items("group"), merged);
                if (members.find("group").isEmpty()
                        && members.find("id").orElse(members) instanceof Json.TextNode text) {
                    checkDatum(item, text, merged);
                }
            }
        }
    }

    private void checkDatum(VirtualMacCheck.Item item, Json.TextNode datum, Map<ServerId, Json.ObjectNode> configs) {
        String system = item.system();
        if (NameSyntax.fault(datum.value()).isPresent()) {
            return; // DataReader has reported the name.
        }
        List<String> parts = Splitter.on('/').limit(2).splitToList(datum.value());
        String written = parts.get(0);
        Optional<IpAddress> parsed = IpAddress.parseVirtual(written);
        if (parsed.isEmpty()
                && withoutDriver.contains(system)
                && !MISTYPED_ADDRESS.matcher(written).matches()) {
            problems.warning(
                    datum.position(),
                    ProblemText.quoted(datum.value()) + " is passed on, but flip's own ip_up takes only addresses",
                    "Write an address, such as \"192.168.0.1\", unless the script is your own.");
            return;
        }
        Optional<String> fault =
                parsed.isPresent() ? HostSyntax.fault(written) : Optional.of("is not an IPv4 or IPv6 address");
        if (fault.isPresent()) {
            problems.error(
                    datum.position(),
                    ProblemText.quoted(datum.value()) + " " + fault.get(),
                    "Write an address, such as \"192.168.0.1\": ip_up and ip_driver accept only IP addresses.");
            return;
        }
        InetAddress address = parsed.orElseThrow().inetAddress();
        checkPrefix(datum, address, parts.size() == 2 ? ImmutableSet.of(parts.get(1)) : values(configs, "prefix"));
        for (Map.Entry<ServerId, Json.ObjectNode> config : configs.entrySet()) {
            if (config.getValue().find("interface").isEmpty() && withoutInterface.add(system)) {
                problems.error(
                        datum.position(),
                        "no interface is given for "
                                + ProblemText.quoted(datum.value())
                                + " on server "
                                + config.getKey(),
                        "Add \"interface\" to the config of system " + system + ".");
            }
        }
        macs.check(item, datum.value(), configs);
        User by = new DataEntry(system, datum.value());
        checkUnique(datum, address, new Use(by, datum.position(), links(address, values(configs, "interface"))));
    }

    private void checkPrefix(Json.TextNode datum, InetAddress address, Set<String> prefixes) {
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

    private void checkUnique(Json.TextNode datum, InetAddress address, Use use) {
        for (Use other : uses.get(address)) {
            boolean everywhere = other.links.isEmpty();
            boolean reported = other.by.equals(use.by); // DataReader reports an entry that is listed twice.
            if (!reported && (everywhere || !Collections.disjoint(other.links, use.links))) {
                problems.duplicate(
                        datum.position(),
                        ProblemText.quoted(datum.value()) + " is " + other.by.description(),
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
    private void warnOfOtherLink(Json.TextNode datum, Collection<Use> others, Use use) {
        others.stream()
                .filter(other -> !other.by.equals(use.by))
                .findFirst()
                .ifPresent(
                        other -> problems.warning(
                                datum.position(),
                                ProblemText.quoted(datum.value())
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

    /** Values of a key in these configs. */
    private static ImmutableSet<String> values(Map<ServerId, Json.ObjectNode> configs, String key) {
        return configs.values().stream()
                .flatMap(config -> config.find(key).stream())
                .map(value -> value.scalar().orElseGet(value::kind))
                .collect(ImmutableSet.toImmutableSet());
    }
}
