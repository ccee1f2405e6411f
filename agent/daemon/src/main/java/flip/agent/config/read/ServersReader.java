package flip.agent.config.read;

import static com.google.common.collect.ImmutableSet.toImmutableSet;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import flip.agent.config.json.Json;
import flip.agent.config.json.ProblemText;
import flip.agent.config.json.Problems;
import flip.agent.config.json.SourcePosition;
import flip.agent.os.HostSyntax;
import flip.agent.os.IpAddress;
import flip.membership.protocol.Roster;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/** Reads {@code servers}. */
final class ServersReader {
    private static final String EXAMPLE =
            "Write \"flip1\": {\"ip\": \"192.168.0.11\", \"port\": 2200, \"systems\": [\"ip\"]}.";

    private static final String BY_SYSTEM =
            "Put each config under the name of its system: {\"ip\": {\"interface\": \"eth1\"}}.";

    /** Port that stands in for a wrong one, so that the rest can still be checked. */
    private static final long PLACEHOLDER_PORT = 1;

    /** Hosts that stand in for a wrong {@code ip}, for the same reason. */
    private static final ImmutableList<String> PLACEHOLDER_HOSTS = ImmutableList.of("");

    private static final long MAX_WEIGHT = 1000;

    /** Most addresses of a server. Each datagram is sent to all of them. */
    private static final int MAX_ADDRESSES = 4;

    private final JsonFields file;
    private final Problems problems;

    /** Names of all systems in the file, valid or not, so that one error is not reported twice. */
    private final ImmutableSet<String> systems;

    private final TreeMap<String, SourcePosition> endpoints = new TreeMap<>();

    ServersReader(JsonFields file, Json.ObjectNode systems) {
        this.file = file;
        this.problems = file.problems();
        this.systems = systems.members().stream().map(Json.Member::key).collect(toImmutableSet());
    }

    /** Reads all servers with a valid id. Other errors in them become problems. */
    ImmutableList<ServerEntry> read() {
        file.require("servers", EXAMPLE);
        Json.ObjectNode servers = file.object("servers", EXAMPLE);
        if (servers.members().size() > Roster.MAX_SERVERS) {
            file.refuse(
                    "servers",
                    "a cluster can have at most "
                            + Roster.MAX_SERVERS
                            + " servers, not "
                            + servers.members().size(),
                    "");
        } else if (file.object().find("servers").equals(Optional.of(servers))
                && servers.members().isEmpty()) {
            file.refuse("servers", "\"servers\" is empty", EXAMPLE);
        }
        ImmutableList.Builder<ServerEntry> entries = ImmutableList.builder();
        for (Json.Member member : servers.members()) {
            Optional<ServerId> id = id(member);
            if (id.isPresent()) {
                JsonFields.of(member.value(), ConfigKeys.SERVER, problems)
                        .ifPresent(fields -> entries.add(entry(id.get(), fields)));
            }
        }
        return entries.build();
    }

    private Optional<ServerId> id(Json.Member member) {
        if (member.key().startsWith("-")) { // A fence would take its argument for an option.
            problems.error(
                    member.position(),
                    "a server's id " + NameSyntax.fault(member.key()).orElseThrow(),
                    "Rename it.");
            return Optional.empty();
        }
        try {
            return Optional.of(new ServerId(member.key()));
        } catch (IllegalArgumentException e) {
            problems.error(member.position(), String.valueOf(e.getMessage()), "Rename it.");
            return Optional.empty();
        }
    }

    private ServerEntry entry(ServerId id, JsonFields fields) {
        fields.require("ip", "Write the address or name at which the others reach this server.");
        fields.require("port", "Write its UDP and TCP port, 1 to 65535. flip's usual port is 2200.");
        ImmutableList<String> hosts = hosts(fields);
        Optional<Long> port = fields.integer("port", 1, 65535);
        if (port.isPresent()) {
            hosts.forEach(host -> checkUniqueEndpoint(id, host, port.get(), fields.position("port")));
        }
        Server server = new Server(
                id,
                hosts.isEmpty() ? PLACEHOLDER_HOSTS : hosts,
                port.orElse(PLACEHOLDER_PORT).intValue(),
                fields.integer("priority", 0, Server.LAST - 1L)
                        .orElse((long) Server.LAST)
                        .intValue(),
                fields.flag("voter").orElse(true));
        int weight = fields.integer("weight", 1, MAX_WEIGHT).orElse(1L).intValue();
        return new ServerEntry(server, weight, systems(fields), overrides(fields));
    }

    /** Reads {@code ip}. The result is empty only after an error. */
    private ImmutableList<String> hosts(JsonFields fields) {
        if (fields.object().find("ip").filter(Json.ArrayNode.class::isInstance).isPresent()) {
            return addresses(fields);
        }
        Optional<String> ip = fields.text("ip", "Write an address, such as \"192.168.0.11\".");
        Optional<String> fault = ip.flatMap(HostSyntax::fault);
        if (fault.isPresent()) {
            fields.refuse(
                    "ip",
                    "ip " + ProblemText.quoted(ip.orElse("")) + " " + fault.get(),
                    "Write an IPv4 or IPv6 address, or a host name.");
        }
        return ip.map(ImmutableList::of).orElse(ImmutableList.of());
    }

    /** Reads a list of addresses. It takes no names, because a look-up may need the lost path. */
    private ImmutableList<String> addresses(JsonFields fields) {
        String remedy = "Write one address for each network: [\"10.0.0.1\", \"10.1.0.1\"].";
        List<Json> items = fields.items("ip", remedy);
        if (items.isEmpty() || items.size() > MAX_ADDRESSES) {
            fields.refuse("ip", "a server must have 1 to " + MAX_ADDRESSES + " addresses, not " + items.size(), remedy);
        }
        Map<InetAddress, String> addresses = new LinkedHashMap<>();
        for (Json item : items) {
            String text = item.scalar().orElse("");
            Optional<IpAddress> address = IpAddress.parse(text)
                    .filter(it -> it.zone().isEmpty() && HostSyntax.fault(text).isEmpty());
            if (address.isEmpty()) {
                problems.error(
                        item.position(),
                        "a list in ip takes only addresses without a zone, not "
                                + item.scalar().map(ProblemText::quoted).orElse(item.kind()),
                        remedy);
            } else if (addresses.putIfAbsent(address.get().inetAddress(), text) != null) {
                problems.error(item.position(), "ip " + text + " is listed twice", remedy);
            }
        }
        if (addresses.keySet().stream()
                        .map(Inet4Address.class::isInstance)
                        .distinct()
                        .count()
                > 1) {
            fields.refuse("ip", "ip mixes IPv4 and IPv6", "Use the same IP version on all networks.");
        }
        return ImmutableList.copyOf(addresses.values());
    }

    private void checkUniqueEndpoint(ServerId id, String ip, long port, SourcePosition position) {
        String endpoint = HostSyntax.canonical(ip) + " port " + port;
        SourcePosition first = endpoints.putIfAbsent(endpoint, position);
        if (first != null) {
            problems.duplicate(
                    position,
                    "server " + id + " has the same ip and port as another server: " + endpoint,
                    "The other one is on line " + first.line() + ". Give each its own port.");
        }
    }

    private ImmutableList<String> systems(JsonFields fields) {
        ImmutableList.Builder<String> carried = ImmutableList.builder();
        TreeSet<String> seen = new TreeSet<>();
        // The documentation of nanopack/flip has both spellings.
        if (fields.has("system") && fields.has("systems")) {
            fields.refuse("system", "\"system\" is another name for \"systems\"", "Keep only one of them.");
        }
        for (Json item : fields.items(fields.has("system") ? "system" : "systems", "Write [\"ip\"].")) {
            if (!(item instanceof Json.TextNode name)) {
                problems.error(item.position(), "a system's name must be a string, not " + item.kind(), "");
            } else if (!systems.contains(name.value())) {
                problems.error(item.position(), noSystem(name.value()), remedy(name.value()));
            } else if (!seen.add(name.value())) {
                problems.error(item.position(), "system " + name.value() + " is listed twice", "Remove it.");
            } else {
                carried.add(name.value());
            }
        }
        return carried.build();
    }

    private Json.ObjectNode overrides(JsonFields fields) {
        Json.ObjectNode overrides = fields.object("config", BY_SYSTEM);
        for (Json.Member member : overrides.members()) {
            if (!systems.contains(member.key())) {
                problems.error(member.position(), noSystem(member.key()), remedy(member.key()));
            } else if (!(member.value() instanceof Json.ObjectNode)) {
                problems.error(
                        member.value().position(),
                        "a server's config of a system must be an object, not "
                                + member.value().kind(),
                        BY_SYSTEM);
            }
        }
        return overrides;
    }

    private static String noSystem(String name) {
        return "there is no system " + ProblemText.quoted(name);
    }

    private String remedy(String name) {
        return systems.isEmpty()
                ? "No system is configured in cluster.system."
                : problems.didYouMean(name, systems, "systems");
    }
}
