package flip.agent.config.read;

import static com.google.common.collect.ImmutableList.toImmutableList;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import flip.agent.config.json.CanonicalJson;
import flip.agent.config.json.Json;
import flip.agent.config.json.ProblemText;
import flip.agent.config.json.Problems;
import flip.agent.config.value.WrittenCluster.WrittenCheck;
import flip.agent.config.value.WrittenCluster.WrittenSystem;
import flip.membership.protocol.Roster;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.Supervision;
import flip.systems.catalog.SystemSpec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Reads {@code cluster.system}, as it is for one server. */
final class SystemsReader {
    static final ImmutableMap<String, SystemSpec.Kind> KINDS = ImmutableMap.of(
            "shard", SystemSpec.Kind.SHARD,
            "sharded", SystemSpec.Kind.SHARD,
            "replicate", SystemSpec.Kind.REPLICATE,
            "replicated", SystemSpec.Kind.REPLICATE,
            "singleton", SystemSpec.Kind.SINGLETON);

    private static final ImmutableMap<String, SystemSpec.Conflict> CONFLICTS = ImmutableMap.of(
            "yield", SystemSpec.Conflict.YIELD,
            "defend", SystemSpec.Conflict.DEFEND,
            "report", SystemSpec.Conflict.REPORT);

    private static final Duration MIN_DURATION = Duration.ofMillis(1);

    private static final long MAX_PARALLEL = 1024;

    /**
     * Default of {@code parallel} for a driver, which handles many requests together. The limit is for the agent: it
     * answers no ping while it builds the requests.
     */
    private static final long PARALLEL_REQUESTS = 128;

    private static final String OBJECT = "Write an object, such as {\"interface\": \"eth0\"}.";

    private final JsonFields cluster;
    private final Problems problems;
    private final ImmutableList<ServerEntry> servers;
    private final Optional<ServerId> self;
    private final ScriptConfigs configs;

    SystemsReader(JsonFields cluster, ImmutableList<ServerEntry> servers, Optional<ServerId> self) {
        this.cluster = cluster;
        this.problems = cluster.problems();
        this.servers = servers;
        this.self = self;
        this.configs = new ScriptConfigs(problems);
    }

    /** Returns the systems, sorted by name. */
    List<WrittenSystem> read() {
        Json.ObjectNode shared = cluster.object("config", OBJECT);
        Json.ObjectNode named = cluster.object("system", "Write the systems by name: {\"ip\": { ... }}.");
        TreeMap<String, WrittenSystem> systems = new TreeMap<>();
        for (Json.Member member : named.members()) {
            if (isName(member)) {
                JsonFields.of(member.value(), ConfigKeys.SYSTEM, problems)
                        .ifPresent(fields -> systems.put(member.key(), system(member, fields, shared)));
            }
        }
        return List.copyOf(systems.values());
    }

    private boolean isName(Json.Member member) {
        Optional<String> fault = NameSyntax.fault(member.key());
        fault.ifPresent(it -> problems.error(member.position(), "a system's name " + it, "Rename it."));
        return fault.isEmpty();
    }

    private WrittenSystem system(Json.Member member, JsonFields fields, Json.ObjectNode shared) {
        String name = member.key();
        ImmutableList<ServerId> carriers = carriers(name);
        if (carriers.isEmpty()) {
            problems.warning(
                    member.position(),
                    "no server lists system " + name + ", so no server can hold its addresses or jobs",
                    "Add " + ProblemText.quoted(name) + " to the \"systems\" of some servers.");
        }
        ResourceAgentReader agentReader = new ResourceAgentReader(fields);
        SystemSpec.Kind kind = fields.choice("type", KINDS).orElse(SystemSpec.Kind.SHARD);
        Json.ObjectNode common = Stream.of(agentReader.config(), shared, fields.object("config", OBJECT))
                .reduce(CanonicalJson::merged)
                .orElseThrow();
        Json.ObjectNode config = servers.stream()
                .filter(entry -> self.equals(Optional.of(entry.id())))
                .map(entry -> CanonicalJson.merged(common, entry.overrides().object(name)))
                .findFirst()
                .orElse(common);
        DataReader data = new DataReader(
                problems,
                name,
                kind,
                ResourceAgentReader.holdsAddresses(fields.object()),
                carriers.stream().map(ServerId::value).toList(),
                servers.stream().map(entry -> entry.id().value()).toList(),
                config,
                merged -> configs.of(merged, agentReader::withDefaults, agentReader.changeableKeys(merged)));
        boolean job = agentReader.hasJob();
        ImmutableList<DataGroup> groups = data.read(
                job && !fields.has("data") && !agentReader.isDriver()
                        ? ImmutableList.of(new Json.TextNode(member.position(), name))
                        : fields.items("data", "Write a list."));
        if (fields.has("follow")
                && groups.stream().anyMatch(it -> !it.preferred().isEmpty())) {
            fields.refuse(
                    "follow",
                    "a system that follows a leader cannot prefer a server",
                    "Remove \"prefer\" from the \"data\" of system " + name + ".");
        }
        List<WrittenCheck> health = new HealthCheckReader(fields).read();
        Supervision supervision = new SupervisionReader(fields)
                .read(kind, health.stream().map(WrittenCheck::check).collect(toImmutableList()));
        Duration handoverTimeout =
                supervision.execution().scriptTimeout().orElse(Duration.ZERO).plusSeconds(30);
        ImmutableList<ResourceAgent> steps = agentReader.read();
        SystemSpec.Conflict conflict = fields.choice("conflict", CONFLICTS).orElse(SystemSpec.Conflict.YIELD);
        SystemSpec spec = new SystemSpec(
                name,
                kind,
                groups,
                carriers,
                steps,
                PartitionSettings.policy(fields, kind, steps, conflict, groups),
                conflict,
                fields.duration("timeout", MIN_DURATION).orElse(Duration.ofSeconds(10)),
                fields.integer("retries", 0, 1000).orElse(3L).intValue(),
                fields.duration("retry_delay", MIN_DURATION).orElse(Duration.ofSeconds(1)),
                fields.duration("failure_timeout", Duration.ZERO).orElse(Duration.ofSeconds(60)),
                fields.duration("handover_timeout", Duration.ZERO).orElse(handoverTimeout),
                fields.integer("parallel", 1, MAX_PARALLEL)
                        .orElse(agentReader.isDriver() && !agentReader.hasScripts() ? PARALLEL_REQUESTS : 8L)
                        .intValue(),
                supervision);
        return new WrittenSystem(
                spec.with(PartitionSettings.guard(fields, spec)),
                fields.positions(),
                health,
                ResourceAgentReader.names(fields.object()),
                ProgramReader.ofSystem(fields.object()));
    }

    /** Servers that carry the system, in the order of the roster. */
    private ImmutableList<ServerId> carriers(String name) {
        ImmutableList<Server> carriers = servers.stream()
                .filter(entry -> entry.systems().contains(name))
                .map(ServerEntry::server)
                .limit(Roster.MAX_SERVERS)
                .collect(toImmutableList());
        return carriers.isEmpty()
                ? ImmutableList.of()
                : Roster.of(carriers).servers().stream().map(Server::id).collect(toImmutableList());
    }
}
