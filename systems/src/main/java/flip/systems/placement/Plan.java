package flip.systems.placement;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import flip.membership.protocol.Ownership;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import flip.membership.protocol.View;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.ConfiguredDatum;
import flip.systems.catalog.DataGroupName;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.HealthCheck;
import flip.systems.catalog.Order;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.Revision;
import flip.systems.catalog.SystemSpec;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Plan of one epoch: which server should hold which group and datum. */
public final class Plan {
    private final ClusterSpec clusterSpec;
    private final View view;
    private final Timing timing;
    private final ImmutableSet<ServerId> servers;
    private final Revision revision;
    private final ImmutableSortedMap<String, SystemSpec> systems;

    /** In the order of their names, but hashed, because each step of a large move looks up thousands. */
    private final ImmutableMap<DataGroupName, PlacedGroup> groups;

    private final ImmutableListMultimap<String, PlacedGroup> bySystem;

    /** Groups by the id of a datum. Two systems may have data with the same id. */
    private final ImmutableListMultimap<String, PlacedGroup> byDatum;

    /** The position of each group in {@link #groups}. A waiting group needs it for each server at each check. */
    private final ImmutableMap<DataGroupName, Integer> indexes;

    private final ImmutableList<PlacedGroup> ours;
    private final ImmutableSet<ResourceAgent> resourceAgents;
    private final boolean drained;
    private final ImmutableSet<String> followedPaths;
    private final ImmutableSet<String> unservedPaths;

    /** Makes the plan of a view, as this server sees it. The cluster spec must be that of the view's configuration. */
    public Plan(ClusterSpec clusterSpec, View view, ServerId self) {
        this.clusterSpec = clusterSpec;
        this.view = view;
        timing = clusterSpec.configuration().timing();
        servers = ImmutableSet.copyOf(clusterSpec.configuration().roster().ids());
        systems = clusterSpec.systems();
        revision = clusterSpec.revision();
        drained = revision.orders().stream()
                        .anyMatch(it ->
                                it.kind() == Order.Kind.DRAIN && it.server().equals(self.value()))
                || (revision.rebootOf(self).isPresent() && Candidates.hasStandIns(clusterSpec, view, self));
        followedPaths = systems.values().stream()
                .flatMap(it -> it.supervision().ownership().follow().stream())
                .collect(ImmutableSet.toImmutableSet());
        unservedPaths = systems.values().stream()
                .filter(it -> it.isFollower() && !Leadership.canServe(it, view, self))
                .flatMap(it -> it.supervision().ownership().follow().stream())
                .collect(ImmutableSet.toImmutableSet());
        String text = clusterSpec.configuration().text();
        ImmutableListMultimap.Builder<String, PlacedGroup> all = ImmutableListMultimap.builder();
        for (SystemSpec spec : systems.values()) {
            Placement placement = new Placement(spec, view);
            for (int at = 0; at < spec.groups().size(); at++) {
                all.put(spec.name(), new PlacedGroup(text, spec, spec.groups().get(at), placement.owners(at)));
            }
        }
        bySystem = all.build();
        groups = Maps.uniqueIndex(bySystem.values(), PlacedGroup::name);
        ImmutableMap.Builder<DataGroupName, Integer> positions = ImmutableMap.builderWithExpectedSize(groups.size());
        int position = 0;
        for (DataGroupName name : groups.keySet()) {
            positions.put(name, position++);
        }
        indexes = positions.buildOrThrow();
        ImmutableListMultimap.Builder<String, PlacedGroup> index = ImmutableListMultimap.builder();
        groups.values().forEach(placed -> placed.group().data().forEach(datum -> index.put(datum.id(), placed)));
        byDatum = index.build();
        ours = groups.values().stream()
                .filter(placed -> placed.owners().contains(self))
                .collect(ImmutableList.toImmutableList());
        resourceAgents =
                ours.stream().flatMap(placed -> placed.spec().steps().stream()).collect(ImmutableSet.toImmutableSet());
    }

    /** The document of the view. */
    public ClusterSpec clusterSpec() {
        return clusterSpec;
    }

    public View view() {
        return view;
    }

    public Timing timing() {
        return timing;
    }

    /** Number of configured servers. */
    public int serverCount() {
        return servers.size();
    }

    /** The configured servers. */
    public ImmutableSet<ServerId> servers() {
        return servers;
    }

    public Revision revision() {
        return revision;
    }

    /** Returns whether this server is drained. */
    public boolean isDrained() {
        return drained;
    }

    /** Paths of the elections that any system follows. */
    public ImmutableSet<String> followedPaths() {
        return followedPaths;
    }

    /** Followed paths whose data this server could not hold, even if it had the leader. */
    public ImmutableSet<String> unservedPaths() {
        return unservedPaths;
    }

    public long epoch() {
        return view.epoch();
    }

    public ImmutableSortedMap<String, SystemSpec> systems() {
        return systems;
    }

    /** All groups, by system name, then group name. */
    public ImmutableMap<DataGroupName, PlacedGroup> groups() {
        return groups;
    }

    /**
     * Returns the data that are new in this plan and belong to other servers. A person or another program may have put
     * them on this host, so this server has to release them.
     *
     * @param foreign whether the host may have any configured data that flip did not acquire. If so, data that had no
     *     owner in the former plan count as new, too
     */
    public ImmutableList<ConfiguredDatum> newlyOwnedElsewhere(Plan former, ServerId self, boolean foreign) {
        return groups.values().stream()
                .filter(placed -> placed.spec().servers().contains(self))
                .filter(placed -> !placed.owners().isEmpty() && !placed.owners().contains(self))
                .flatMap(placed -> placed.configuredData().stream())
                .filter(datum -> former.groupsWith(datum.name().datum()).stream()
                        .allMatch(placed -> foreign && placed.owners().isEmpty()))
                .collect(ImmutableList.toImmutableList());
    }

    /** Returns whether nobody has a group that the server could have. */
    public boolean needs(ServerId server) {
        return groups.values().stream()
                .filter(placed -> placed.spec().servers().contains(server))
                .anyMatch(placed -> placed.owners().isEmpty());
    }

    /** Servers that should hold a datum; empty if there are none, or if it is not configured. */
    public ImmutableList<ServerId> owners(DatumName name) {
        return find(name).map(PlacedGroup::owners).orElse(ImmutableList.of());
    }

    /** Groups of one system. */
    public Stream<PlacedGroup> groups(String system) {
        return bySystem.get(system).stream();
    }

    /** Servers that should hold any datum of a system. */
    public ImmutableSet<ServerId> owners(String system) {
        return groups(system).flatMap(placed -> placed.owners().stream()).collect(ImmutableSet.toImmutableSet());
    }

    /** Index of a group of this plan. It is the same on all servers. */
    public int indexOf(PlacedGroup placed) {
        return Objects.requireNonNull(indexes.get(placed.name()));
    }

    /** Returns whether this plan has another resource agent or config for a held datum. */
    public boolean isOutdated(ConfiguredDatum held) {
        return configured(held.name()).filter(it -> !it.worksLike(held)).isPresent();
    }

    /** Finds the group of a datum. */
    public Optional<PlacedGroup> find(DatumName name) {
        // No stream, because this runs several times for each datum of each full reconciliation.
        for (PlacedGroup placed : byDatum.get(name.datum())) {
            if (placed.spec().name().equals(name.system())) {
                return Optional.of(placed);
            }
        }
        return Optional.empty();
    }

    /** Finds a datum as this plan's configuration has it. */
    public Optional<ConfiguredDatum> configured(DatumName name) {
        return find(name).flatMap(placed -> placed.configured(name.datum()));
    }

    /** Groups of all systems that have a datum with that id. */
    public ImmutableList<PlacedGroup> groupsWith(String datum) {
        return byDatum.get(datum);
    }

    /** Checks that a server runs for a system; none if it does not carry that system. */
    public ImmutableList<HealthCheck> healthChecks(String system, ServerId server) {
        SystemSpec spec = systems.get(system);
        return spec != null && spec.servers().contains(server)
                ? spec.supervision().health()
                : ImmutableList.of();
    }

    public ImmutableSet<String> systemNames() {
        return systems.keySet();
    }

    /** Groups of this server, by system name, then group name. */
    public ImmutableList<PlacedGroup> ours() {
        return ours;
    }

    /** Resource agents of those groups. */
    public ImmutableSet<ResourceAgent> resourceAgents() {
        return resourceAgents;
    }

    /** Share of the data that this plan gives to this server, compared with the others. */
    public Ownership ownership() {
        if (ours.isEmpty() && drained) {
            return Ownership.DRAINED;
        }
        if (ours.isEmpty()) {
            // A cluster without data is there for elections, and each server may have a leader.
            return groups.isEmpty() ? Ownership.SOME : Ownership.NONE;
        }
        int given = groups.values().stream().mapToInt(it -> it.owners().size()).sum();
        return given == ours.size() ? Ownership.ALL : Ownership.SOME;
    }
}
