package flip.systems;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import flip.membership.MemberStatus;
import flip.membership.protocol.AgentVersion;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.Exclusion;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.Moment;
import flip.membership.protocol.OverdueGroups;
import flip.membership.protocol.ReleaseProgress;
import flip.membership.protocol.Roster;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.Timing;
import flip.membership.protocol.UnreleasedData;
import flip.membership.protocol.View;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.Datum;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.Supervision;
import flip.systems.catalog.SystemSpec;
import flip.systems.placement.DocumentDraft;
import flip.systems.placement.PlacementRules;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/** Configurations and views for tests. */
public final class Given {
    public static final Timing TIMING =
            new Timing(Duration.ofMillis(1000), Duration.ofMillis(1500), Duration.ofMillis(375), Duration.ZERO, 3);

    private Given() {}

    public static ServerId id(String name) {
        return new ServerId(name);
    }

    public static Moment at(long millis) {
        return new Moment(Duration.ofMillis(millis).toNanos());
    }

    public static Datum datum(String id) {
        return new Datum(id, "{}", ImmutableSortedMap.of());
    }

    /** Makes a group of one datum. */
    public static DataGroup group(String datum) {
        return new DataGroup(datum, ImmutableList.of(datum(datum)), ImmutableList.of());
    }

    public static DataGroup group(String name, String... data) {
        return new DataGroup(
                name,
                Arrays.stream(data).map(Given::datum).collect(ImmutableList.toImmutableList()),
                ImmutableList.of());
    }

    public static DataGroup preferring(String datum, String server) {
        return new DataGroup(datum, ImmutableList.of(datum(datum)), ImmutableList.of(id(server)));
    }

    public static Server server(String name, int priority) {
        return new Server(id(name), "192.0.2.1", 2200, priority, true);
    }

    public static Server server(String name) {
        return server(name, Server.LAST);
    }

    /** Makes a sharded system ip of single data, with the policy {@code freeze}. */
    public static SystemSpec spec(List<String> servers, String... data) {
        return spec(
                SystemSpec.Kind.SHARD,
                servers,
                Arrays.stream(data).map(Given::group).toList());
    }

    public static SystemSpec spec(SystemSpec.Kind kind, List<String> servers, List<DataGroup> groups) {
        return new SystemSpec(
                "ip",
                kind,
                ImmutableList.copyOf(groups),
                servers.stream().map(Given::id).collect(ImmutableList.toImmutableList()),
                ImmutableList.of(new ResourceAgent.Scripts("ip_up", "ip_down")),
                SystemSpec.NoQuorumPolicy.FREEZE,
                SystemSpec.Conflict.YIELD,
                Duration.ofSeconds(10),
                3,
                Duration.ofSeconds(1),
                Duration.ofSeconds(60),
                Duration.ofSeconds(30),
                8,
                Supervision.NONE);
    }

    public static SystemSpec stopping(SystemSpec spec) {
        return with(spec, spec.name(), SystemSpec.NoQuorumPolicy.STOP, spec.parallel());
    }

    public static SystemSpec driven(SystemSpec spec, String driver) {
        return with(
                spec, spec.name(), spec.policy(), spec.parallel(), new ResourceAgent.Driver(driver), spec.conflict());
    }

    public static SystemSpec named(SystemSpec spec, String name) {
        return with(spec, name, spec.policy(), spec.parallel());
    }

    public static SystemSpec parallel(SystemSpec spec, int parallel) {
        return with(spec, spec.name(), spec.policy(), parallel);
    }

    private static SystemSpec with(SystemSpec spec, String name, SystemSpec.NoQuorumPolicy policy, int parallel) {
        return with(spec, name, policy, parallel, spec.firstStep(), spec.conflict());
    }

    public static SystemSpec answering(SystemSpec spec, SystemSpec.Conflict conflict) {
        return with(spec, spec.name(), spec.policy(), spec.parallel(), spec.firstStep(), conflict);
    }

    private static SystemSpec with(
            SystemSpec spec,
            String name,
            SystemSpec.NoQuorumPolicy policy,
            int parallel,
            ResourceAgent resourceAgent,
            SystemSpec.Conflict conflict) {
        return new SystemSpec(
                name,
                spec.kind(),
                spec.groups(),
                spec.servers(),
                ImmutableList.of(resourceAgent),
                policy,
                conflict,
                spec.timeout(),
                spec.retries(),
                spec.retryDelay(),
                spec.failureTimeout(),
                spec.handoverTimeout(),
                parallel,
                spec.supervision());
    }

    /** The same document with another {@code mature}. */
    public static ClusterSpec withMature(ClusterSpec clusterSpec, Duration mature) {
        ClusterConfig configuration = clusterSpec.configuration();
        Timing timing = configuration.timing();
        return new ClusterSpec(
                new ClusterConfig(
                        configuration.version(),
                        configuration.digest(),
                        configuration.quorum(),
                        configuration.roster(),
                        new Timing(
                                timing.gossipInterval(),
                                timing.pingTimeout(),
                                timing.guard(),
                                mature,
                                timing.pingPerInterval()),
                        configuration.text()),
                clusterSpec.systems());
    }

    public static ClusterSpec clusterSpec(Collection<Server> servers, SystemSpec... specs) {
        return clusterSpec(0, servers, specs);
    }

    public static ClusterSpec clusterSpec(long version, Collection<Server> servers, SystemSpec... specs) {
        ClusterConfig configuration = new ClusterConfig(
                version,
                version * 31 + 7,
                servers.size() / 2 + 1,
                Roster.of(servers),
                TIMING,
                "configuration " + version);
        ClusterSpec file = new ClusterSpec(
                configuration,
                Arrays.stream(specs)
                        .collect(ImmutableSortedMap.toImmutableSortedMap(
                                String::compareTo, SystemSpec::name, spec -> inOrder(spec, configuration.roster()))));
        // With homes, as every document in force has them.
        return new ClusterSpec(configuration, DocumentDraft.first(file).systems());
    }

    /** Sorts the servers of a system, as the reader of a configuration does. */
    private static SystemSpec inOrder(SystemSpec spec, Roster roster) {
        return new SystemSpec(
                spec.name(),
                spec.kind(),
                spec.groups(),
                roster.servers().stream()
                        .map(Server::id)
                        .filter(spec.servers()::contains)
                        .collect(ImmutableList.toImmutableList()),
                spec.steps(),
                spec.policy(),
                spec.conflict(),
                spec.timeout(),
                spec.retries(),
                spec.retryDelay(),
                spec.failureTimeout(),
                spec.handoverTimeout(),
                spec.parallel(),
                spec.supervision(),
                spec.guard());
    }

    /** System of all these cluster specs. */
    public static SystemSpec ip(ClusterSpec clusterSpec) {
        return Objects.requireNonNull(clusterSpec.systems().get("ip"));
    }

    public static ClusterSpec documented() {
        return clusterSpec(
                List.of(server("flip"), server("flip1", 1), server("flip2")),
                spec(List.of("flip1", "flip"), "192.168.0.2", "192.168.0.1"));
    }

    /** Makes a view of the cluster spec's servers. Each one that is up has incarnation 1 and an identity of its own. */
    public static View view(long epoch, ClusterSpec clusterSpec, String... up) {
        List<String> ups = Arrays.asList(up);
        TreeMap<ServerId, ServerState> serverStates = new TreeMap<>();
        for (Server server : clusterSpec.configuration().roster().servers()) {
            ServerState.State state = ups.contains(server.id().value()) ? ServerState.State.UP : ServerState.State.DOWN;
            serverStates.put(
                    server.id(), new ServerState(new Incarnation(identity(server.id()), 1), state, server.voter()));
        }
        return new View(
                17,
                1,
                epoch,
                clusterSpec.configuration().configVersion(),
                Duration.ofMillis(1875),
                clusterSpec.configuration().quorum(),
                ImmutableSortedMap.copyOf(serverStates),
                ImmutableSortedSet.of());
    }

    /** Returns the view with the owners that its reports give, if each group was on its first available server. */
    public static View placed(ClusterSpec document, View view) {
        return view.with(PlacementRules.place(document, view, document, view));
    }

    public static View excluding(View view, Exclusion... exclusions) {
        return new View(
                view.clusterId(),
                view.generation(),
                view.epoch(),
                view.configVersion(),
                view.longestBinding(),
                view.quorum(),
                view.serverStates(),
                ImmutableSortedSet.copyOf(exclusions));
    }

    public static View with(View view, String server, ServerState serverState) {
        TreeMap<ServerId, ServerState> serverStates = new TreeMap<>(view.serverStates());
        serverStates.put(id(server), serverState);
        return new View(
                view.clusterId(),
                view.generation(),
                view.epoch(),
                view.configVersion(),
                view.longestBinding(),
                view.quorum(),
                ImmutableSortedMap.copyOf(serverStates),
                view.exclusions());
    }

    public static long identity(ServerId server) {
        return 1000L + server.value().hashCode();
    }

    /** Makes the status of a member with incarnation 1 that has settled an epoch. */
    public static MemberStatus member(String server, long settled) {
        return member(new Incarnation(identity(id(server)), 1), settled);
    }

    public static MemberStatus member(Incarnation incarnation, long settled) {
        return new MemberStatus(
                incarnation,
                settled,
                settled,
                true,
                ImmutableSet.of(),
                true,
                Duration.ZERO,
                Moment.NEVER,
                Duration.ofMillis(1),
                false,
                false,
                ReleaseProgress.NONE,
                OverdueGroups.NONE,
                false,
                AgentVersion.UNKNOWN,
                UnreleasedData.NONE);
    }

    public static SystemSpec withSteps(SystemSpec it, ResourceAgent... steps) {
        return new SystemSpec(
                it.name(),
                it.kind(),
                it.groups(),
                it.servers(),
                ImmutableList.copyOf(steps),
                it.policy(),
                it.conflict(),
                it.timeout(),
                it.retries(),
                it.retryDelay(),
                it.failureTimeout(),
                it.handoverTimeout(),
                it.parallel(),
                it.supervision());
    }
}
