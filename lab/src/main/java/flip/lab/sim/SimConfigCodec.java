package flip.lab.sim;

import static java.util.stream.Collectors.joining;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedMap;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.ConfigVersion;
import flip.membership.protocol.Roster;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import flip.membership.protocol.Witness;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.ClusterSpecReader;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.Datum;
import flip.systems.catalog.Document;
import flip.systems.catalog.FailbackPolicy;
import flip.systems.catalog.Guard;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.Revision;
import flip.systems.catalog.Supervision;
import flip.systems.catalog.SystemSpec;
import flip.systems.placement.DocumentDraft;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Text of a configuration in the simulator. Each line begins with a word that says what it is about. Its parts follow
 * in a fixed order, separated by blanks, and the items of a list by commas. The groups of a system follow that system.
 */
final class SimConfigCodec implements ClusterSpecReader {
    /** Word for a manual failback. Another word would change the digests, and so the runs of the stored seeds. */
    private static final String MANUAL = "-1000";

    private static final Splitter WORDS = Splitter.on(' ');
    private static final Splitter COMMAS = Splitter.on(',').omitEmptyStrings();
    private static final String SCRIPTED = "scripts";

    /** Cluster specs that were read before, by their text. */
    private final Map<String, ClusterSpec> read = new LinkedHashMap<>();

    private final Map<ConfigVersion, ClusterSpec> byVersion = new LinkedHashMap<>();

    /** Writes a layout as text. */
    static String write(SimConfig simConfig) {
        StringBuilder text = new StringBuilder();
        text.append("version ").append(simConfig.version()).append('\n');
        text.append("quorum ").append(simConfig.quorum()).append('\n');
        Timing timing = simConfig.timing();
        line(
                text,
                "timing",
                timing.gossipInterval().toMillis(),
                timing.pingTimeout().toMillis(),
                timing.guard().toMillis(),
                timing.mature().toMillis(),
                timing.pingPerInterval());
        if (!simConfig.witness().equals(Witness.NONE) && simConfig.voters().size() == 2) {
            line(text, "witness", simConfig.witness().equals(SimWitness.STORE) ? "store" : "gateway");
        }
        if (!simConfig.maxTtl().equals(SimConfig.USUAL_MAX_TTL)) {
            line(text, "max_ttl", simConfig.maxTtl().toMillis());
        }
        for (Server it : simConfig.servers()) {
            line(text, "server", it.id(), it.port(), it.priority(), it.voter());
        }
        for (SystemSpec it : simConfig.systems()) {
            line(
                    text,
                    "system",
                    it.name(),
                    it.kind(),
                    it.policy(),
                    it.timeout().toMillis(),
                    it.retries(),
                    it.retryDelay().toMillis(),
                    it.failureTimeout().toMillis(),
                    it.handoverTimeout().toMillis(),
                    it.parallel(),
                    it.conflict(),
                    "," + it.servers().stream().map(ServerId::value).collect(joining(",")),
                    it.steps().stream().map(SimConfigCodec::word).collect(joining(",")));
            if (!it.supervision().health().isEmpty()) {
                line(
                        text,
                        "health",
                        it.supervision().ownership().releasesWhenAllFail(),
                        it.supervision().ownership().failback() instanceof FailbackPolicy.Automatic automatic
                                ? automatic.delay().toMillis()
                                : MANUAL);
            }
            it.supervision().health().stream()
                    .filter(check -> check.role() || check.penalty() > 0)
                    .forEach(check -> line(text, "check", check.penalty(), check.role()));
            if (it.supervision().fence().isPresent()) {
                line(text, "fence", it.supervision().fence().timeout().toMillis());
            }
            it.supervision().ownership().follow().ifPresent(path -> line(text, "follow", path));
            if (!it.supervision().linger().isZero()) {
                line(text, "linger", it.supervision().linger().toMillis());
            }
            if (!it.guard().equals(Guard.NONE)) {
                line(text, "guard", it.guard().time().toMillis());
            }
            for (DataGroup group : it.groups()) {
                line(
                        text,
                        "group",
                        group.name(),
                        "," + group.preferred().stream().map(ServerId::value).collect(joining(",")),
                        group.data().stream().map(Datum::id).collect(joining(",")));
            }
        }
        return text.toString();
    }

    private static void line(StringBuilder text, Object... words) {
        text.append(ImmutableList.copyOf(words).stream().map(Object::toString).collect(joining(" ")))
                .append('\n');
    }

    @Override
    public ClusterSpec read(String text) {
        ClusterSpec clusterSpec = read.computeIfAbsent(text, it -> Document.read(it, SimConfigCodec::parse));
        byVersion.put(clusterSpec.configuration().configVersion(), clusterSpec);
        return clusterSpec;
    }

    /** The first document of a file. */
    ClusterSpec first(String file) {
        return read(DocumentDraft.first(read(file)).configuration().text());
    }

    /** A document that was read before. */
    ClusterSpec find(ConfigVersion version) {
        return Objects.requireNonNull(byVersion.get(version));
    }

    private static ClusterSpec parse(String text) {
        long version = 0;
        int quorum = 0;
        Optional<Timing> timing = Optional.empty();
        List<Server> servers = new ArrayList<>();
        TreeMap<String, SystemSpec> systems = new TreeMap<>();
        String system = "";
        Witness witness = Witness.NONE;
        Duration maxTtl = SimConfig.USUAL_MAX_TTL;
        for (String line : text.lines().toList()) {
            List<String> words = WORDS.splitToList(line);
            switch (words.get(0)) {
                case "version" -> version = number(words, 1);
                case "quorum" -> quorum = (int) number(words, 1);
                case "timing" -> timing = Optional.of(timing(words));
                case "witness" -> witness = words.get(1).equals("store") ? SimWitness.STORE : SimWitness.GATEWAY;
                case "max_ttl" -> maxTtl = millis(words, 1);
                case "server" -> servers.add(server(words));
                case "system" -> {
                    system = words.get(1);
                    systems.put(system, system(words, Roster.of(servers)));
                }
                case "health" ->
                    systems.computeIfPresent(
                            system,
                            (name, it) ->
                                    it.with(SimConfigs.health(Boolean.parseBoolean(words.get(1)), failback(words, 2))));
                case "check" ->
                    systems.computeIfPresent(
                            system,
                            (name, it) -> SimConfigs.withCheck(
                                    it, Boolean.parseBoolean(words.get(2)), (int) number(words, 1)));
                case "fence" ->
                    systems.computeIfPresent(system, (name, it) -> SimConfigs.withFence(it, millis(words, 1)));
                case "follow" ->
                    systems.computeIfPresent(
                            system, (name, it) -> it.with(it.supervision().following(words.get(1))));
                case "linger" ->
                    systems.computeIfPresent(
                            system, (name, it) -> it.with(it.supervision().withLinger(millis(words, 1))));
                case "guard" ->
                    systems.computeIfPresent(system, (name, it) -> it.with(new Guard(millis(words, 1), false)));
                case "group" -> systems.computeIfPresent(system, (name, it) -> with(it, group(words)));
                default -> throw new IllegalArgumentException("no such line: " + line);
            }
        }
        ClusterConfig configuration = new ClusterConfig(
                version,
                digest(text),
                quorum,
                Roster.of(servers),
                timing.orElseThrow(() -> new IllegalArgumentException("no timing")),
                text);
        return new ClusterSpec(
                configuration.with(witness),
                ImmutableSortedMap.copyOfSorted(systems),
                ImmutableSortedMap.of(),
                maxTtl,
                Revision.FIRST);
    }

    private static long digest(String text) {
        long hash = 0xcbf29ce484222325L;
        for (int at = 0; at < text.length(); at++) {
            hash = (hash ^ text.charAt(at)) * 0x100000001b3L;
        }
        return hash;
    }

    private static long number(List<String> words, int at) {
        return Long.parseLong(words.get(at));
    }

    private static Duration millis(List<String> words, int at) {
        return Duration.ofMillis(number(words, at));
    }

    private static Timing timing(List<String> words) {
        return new Timing(
                millis(words, 1), millis(words, 2), millis(words, 3), millis(words, 4), (int) number(words, 5));
    }

    private static Server server(List<String> words) {
        return new Server(
                new ServerId(words.get(1)),
                "10.0.0." + (number(words, 2) % 250),
                (int) number(words, 2),
                (int) number(words, 3),
                Boolean.parseBoolean(words.get(4)));
    }

    private static SystemSpec system(List<String> words, Roster roster) {
        List<String> carriers = COMMAS.splitToList(words.get(11));
        return new SystemSpec(
                words.get(1),
                SystemSpec.Kind.valueOf(words.get(2)),
                ImmutableList.of(),
                roster.servers().stream()
                        .map(Server::id)
                        .filter(id -> carriers.contains(id.value()))
                        .collect(ImmutableList.toImmutableList()),
                COMMAS.splitToStream(words.get(12))
                        .map(SimConfigCodec::resourceAgent)
                        .collect(ImmutableList.toImmutableList()),
                SystemSpec.NoQuorumPolicy.valueOf(words.get(3)),
                SystemSpec.Conflict.valueOf(words.get(10)),
                millis(words, 4),
                (int) number(words, 5),
                millis(words, 6),
                millis(words, 7),
                millis(words, 8),
                (int) number(words, 9),
                Supervision.NONE);
    }

    private static FailbackPolicy failback(List<String> words, int at) {
        return words.get(at).equals(MANUAL) ? FailbackPolicy.MANUAL : new FailbackPolicy.Automatic(millis(words, at));
    }

    private static DataGroup group(List<String> words) {
        return new DataGroup(
                words.get(1),
                COMMAS.splitToStream(words.get(3)).map(SimConfigCodec::datum).collect(ImmutableList.toImmutableList()),
                COMMAS.splitToStream(words.get(2)).map(ServerId::new).collect(ImmutableList.toImmutableList()));
    }

    private static String word(ResourceAgent tool) {
        return tool instanceof ResourceAgent.Driver driver ? driver.named() : SCRIPTED;
    }

    private static ResourceAgent resourceAgent(String word) {
        return word.equals(SCRIPTED) ? scripts() : new ResourceAgent.Driver(word);
    }

    /** Tool that consists of two scripts. */
    static ResourceAgent scripts() {
        return new ResourceAgent.Scripts("raise", "lower");
    }

    /** Random driver of a host. */
    static ResourceAgent anyDriver(RandomGenerator random) {
        return new ResourceAgent.Driver(Drivers.NAMES.get(random.nextInt(Drivers.NAMES.size())));
    }

    /** Datum of that name, without a configuration of its own. */
    static Datum datum(String id) {
        return new Datum(id, "{}", ImmutableSortedMap.of());
    }

    private static SystemSpec with(SystemSpec it, DataGroup group) {
        return SimConfigs.withLots(
                it,
                ImmutableList.<DataGroup>builder()
                        .addAll(it.groups())
                        .add(group)
                        .build());
    }
}
