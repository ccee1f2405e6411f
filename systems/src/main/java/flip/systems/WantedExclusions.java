package flip.systems;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Maps;
import com.google.common.collect.Streams;
import flip.membership.protocol.Exclusion;
import flip.membership.protocol.Fence;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerConditions;
import flip.membership.protocol.View;
import flip.systems.catalog.SystemSpec;
import flip.systems.health.Links;
import flip.systems.health.LocalFitness;
import flip.systems.health.LocalFitness.Standing;
import flip.systems.placement.Plan;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Groups that this server asks not to be given: those whose {@code alive} fails here, and those with a datum that
 * cannot be released. The conditions of this server go with them.
 */
final class WantedExclusions {
    /**
     * Most groups of one system that are excluded one by one. If more fail, the whole system is excluded: a view has no
     * room for the thousands of addresses that one missing interface takes along.
     */
    private static final int MAX_PER_SYSTEM = 16;

    private final DesiredState desiredState;
    private final Holdings holdings;
    private final PendingGroups pendingGroups;
    private final Map<String, LocalFitness> fitness = new TreeMap<>();
    private final Map<String, HealthCondition> health = new TreeMap<>();
    private ServerConditions conditions = ServerConditions.NONE;
    private ImmutableList<Exclusion> latest = ImmutableList.of();

    /** Followed paths whose leader is on this server. */
    private ImmutableSet<String> locks = ImmutableSet.of();

    /** Set while this server is up for a leader, and too young for data. */
    private Moment matureAt = Moment.NEVER;

    WantedExclusions(DesiredState desiredState, Holdings holdings, PendingGroups pendingGroups) {
        this.desiredState = desiredState;
        this.holdings = holdings;
        this.pendingGroups = pendingGroups;
    }

    LocalFitness fitness(String system) {
        return fitness.computeIfAbsent(system, it -> new LocalFitness(desiredState.self(), it));
    }

    void locksChanged(ImmutableSet<String> paths) {
        locks = paths;
    }

    void awaitMaturity(Moment moment) {
        matureAt = Moment.later(matureAt, moment);
    }

    /** Takes the health checks of the plan in force. */
    void configureChecks(boolean isStarting) {
        Plan plan = desiredState.plan();
        plan.systemNames().forEach(this::fitness);
        fitness.forEach(
                (system, each) -> each.health().configure(plan.healthChecks(system, desiredState.self()), isStarting));
    }

    ImmutableListMultimap<String, HealthCondition> healthProblems() {
        return fitness.entrySet().stream()
                .collect(ImmutableListMultimap.flatteningToImmutableListMultimap(
                        Map.Entry::getKey, it -> it.getValue().health().problems()));
    }

    /**
     * Decides what the fitness of this server means under the present plan. Returns when that is due again.
     *
     * @param knownEpoch epoch of the newest view that is known to be chosen
     */
    Moment weighFitness(Moment now, boolean up, long knownEpoch, Links links) {
        // A voter with a new disk remembers nothing, but it has begun a generation.
        boolean isNew = holdings.isForeignPossible() && desiredState.view().generation() <= 1;
        Standing absent = isNew ? Standing.NEW : Standing.RETURNING;

        health.clear();
        Moment wake = Moment.FOREVER;
        for (Map.Entry<String, LocalFitness> each : fitness.entrySet()) {
            each.getValue().setPlanCurrent(desiredState.plan().epoch() >= knownEpoch);
            each.getValue()
                    .update(now, desiredState.plan(), up ? Standing.UP : absent, links.verdict(each.getKey()), locks)
                    .ifPresent(condition -> health.put(each.getKey(), condition));
            wake = Moment.earlier(wake, each.getValue().wakeAt());
        }
        if (matureAt.isAfter(now)) {
            desiredState.plan().systems().values().forEach(this::standBy);
            wake = Moment.earlier(wake, matureAt);
        }
        return wake;
    }

    /** A server that is not fit stands by anyway, and data that follow a leader have nowhere else to go. */
    private void standBy(SystemSpec spec) {
        HealthCondition own = health.getOrDefault(spec.name(), HealthCondition.FIT);
        if (own.fitness() == Fitness.FIT && !spec.isFollower() && spec.servers().contains(desiredState.self())) {
            String reason = "its agent has not run for `mature` yet";
            health.put(
                    spec.name(),
                    new HealthCondition(Fitness.WAITING, reason, true, own.penalty(), own.role())
                            .withFlags(own.flags()));
        }
    }

    ImmutableList<Exclusion> latest() {
        return latest;
    }

    ServerConditions conditions() {
        return conditions;
    }

    /**
     * Computes the exclusions and conditions anew. Returns whether they have changed.
     *
     * @param swept false during the start sweep, when a {@code down} may just need another try
     */
    boolean update(Moment now, boolean swept, List<Fence> fenced) {
        Stream<Exclusion> stuck = swept ? ofStuckData() : Stream.of();
        ImmutableSet<Exclusion> groups = Streams.concat(
                        pendingGroups.exclusions(now).stream(), stuck, keptWhileFalling())
                .collect(ImmutableSet.toImmutableSet());
        ImmutableSortedSet<String> failed = failedSystems(groups);
        ImmutableList<Exclusion> wanted =
                groups.stream().filter(it -> !failed.contains(it.system())).collect(ImmutableList.toImmutableList());
        int reasonBytes = share(ServerConditions.MAX_TOTAL_REASON_BYTES) / Math.max(1, health.size());
        ServerConditions next = new ServerConditions(
                ImmutableSortedMap.copyOf(Maps.transformValues(health, it -> it.truncated(reasonBytes))),
                failed,
                ImmutableSortedSet.copyOf(fenced));
        boolean changed = !wanted.equals(latest) || !next.equals(conditions);
        latest = wanted;
        conditions = next;
        return changed;
    }

    /** Systems that fail as a whole, so that the other groups fit into the view. */
    private ImmutableSortedSet<String> failedSystems(Set<Exclusion> groups) {
        ImmutableMultiset<String> systems =
                groups.stream().map(Exclusion::system).sorted().collect(ImmutableMultiset.toImmutableMultiset());
        ImmutableSortedSet.Builder<String> failed = ImmutableSortedSet.naturalOrder();
        int room = share(View.MAX_EXCLUSIONS);
        for (String system : systems.elementSet()) {
            if (systems.count(system) > Math.min(room, MAX_PER_SYSTEM)) {
                failed.add(system);
            } else {
                room -= systems.count(system);
            }
        }
        return failed.build();
    }

    /** This server's part of a limit of the view. So no server can use up the room of another. */
    private int share(int limit) {
        return limit / desiredState.plan().serverCount();
    }

    /** I13: the end of an exclusion may bring its group back, so it waits while a check has begun to fail. */
    private Stream<Exclusion> keptWhileFalling() {
        return latest.stream()
                .filter(it ->
                        health.getOrDefault(it.system(), HealthCondition.FIT).fitness() == Fitness.FALLING);
    }

    private Stream<Exclusion> ofStuckData() {
        return holdings.stuck()
                .flatMap(holding -> desiredState.plan().find(holding.name()).stream())
                .map(pendingGroups::exclusion);
    }
}
