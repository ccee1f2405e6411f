package flip.systems.placement;

import static java.util.Comparator.comparingLong;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import com.google.common.primitives.Longs;
import flip.membership.protocol.Exclusion;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.HealthCondition.Flag;
import flip.membership.protocol.ServerConditions;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.View;
import flip.membership.wire.Wire;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.SystemSpec;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Placement of the groups of one system (docs/reference/configuration.md). It depends only on the system and the view.
 * So every server computes the same result, and nobody has to send it.
 *
 * <p>The document gives each group an order of servers: the one that it was moved to, its home, its stand-ins, and then
 * all others. The first that may have the group gets it. So a server that goes loses only what it had, and nothing else
 * moves. {@link Balancer} deals those orders.
 */
public final class Placement {
    private final SystemSpec spec;
    private final View view;
    private final ImmutableMap<ServerId, HealthCondition> health;
    private final ImmutableList<ServerId> up;

    /** Groups from which a server is excluded. */
    private final ImmutableSet<String> excludedGroups;

    /** Eligible servers of each group without an order or an exclusion of its own. */
    private final ImmutableList<ServerId> usuallyEligible;

    /** Results of {@link #fittest}. A drain is an order for each of thousands of groups. */
    private final Map<ImmutableList<ServerId>, ImmutableList<ServerId>> fittestAmong = new LinkedHashMap<>();

    Placement(SystemSpec spec, View view) {
        this.spec = spec;
        this.view = view;
        health = Maps.toMap(spec.servers(), server -> view.health(server, spec.name()));
        up = only(spec.servers(), server -> view.isAvailable(server) && !mustRelease(server));
        excludedGroups = view.exclusions().stream()
                .filter(it -> it.system().equals(spec.name()))
                .map(Exclusion::group)
                .collect(ImmutableSet.toImmutableSet());
        usuallyEligible = eligible(up, "");
    }

    private boolean mustRelease(ServerId server) {
        return Leadership.rulesOut(spec, view, server)
                || Primaries.rulesOut(spec, view, server)
                || (spec.supervision().releasesWhenAllFail()
                        && health(server).fitness().compareTo(Fitness.RISING) >= 0);
    }

    private HealthCondition health(ServerId server) {
        return Objects.requireNonNull(health.get(server));
    }

    /** Servers that should hold each group, by the name of the group; an empty list where no server is up. */
    public static ImmutableSortedMap<String, ImmutableList<ServerId>> of(SystemSpec spec, View view) {
        Placement placement = new Placement(spec, view);
        return spec.groups().stream()
                .collect(
                        ImmutableSortedMap.toImmutableSortedMap(String::compareTo, DataGroup::name, placement::owners));
    }

    /** All servers of the system, in the order in which they get the group. */
    public static ImmutableList<ServerId> candidates(SystemSpec spec, DataGroup group) {
        Map<ServerId, Long> ranks = Maps.toMap(spec.servers(), server -> rank(spec, group, server));
        return Streams.concat(
                        group.movedTo().stream(),
                        group.preferenceList().stream(),
                        spec.servers().stream().sorted(comparingLong(it -> Objects.requireNonNull(ranks.get(it)))))
                .distinct()
                .collect(ImmutableList.toImmutableList());
    }

    /**
     * Beyond the stand-ins, a hash spreads the groups (Thaler and Ravishankar, 1998). Servers of equal rank keep their
     * order.
     */
    private static long rank(SystemSpec spec, DataGroup group, ServerId server) {
        return spec.kind() == SystemSpec.Kind.SHARD ? Wire.digest(spec.name() + "/" + group.name() + " " + server) : 0;
    }

    private ServerId lowestRank(DataGroup group, List<ServerId> servers) {
        long[] ranks = servers.stream().mapToLong(it -> rank(spec, group, it)).toArray();
        return servers.get(Longs.indexOf(ranks, Longs.min(ranks)));
    }

    /** Handover of a group from its owner to the next server that is as fit; empty if there is none. */
    public static ImmutableList<Move> toStandIn(SystemSpec spec, View view, DataGroup group) {
        ImmutableList<ServerId> eligible = new Placement(spec, view).eligible(group);
        ImmutableList<ServerId> order = only(candidates(spec, group), eligible::contains);
        return spec.kind() == SystemSpec.Kind.REPLICATE || order.size() < 2
                ? ImmutableList.of()
                : group.data().stream()
                        .map(it ->
                                new Move(new DatumName(spec.name(), it.id()), order.subList(0, 1), order.subList(1, 2)))
                        .collect(ImmutableList.toImmutableList());
    }

    /** What keeps the group away from a server, to follow "X is"; empty if nothing does. */
    public static Optional<String> obstacle(SystemSpec spec, View view, ServerId server, DataGroup group) {
        if (!view.isUp(server)) {
            return view.stateOf(server).map(it -> it.state() == ServerState.State.DOWN ? "down" : "out: it has left");
        }
        if (!view.isAvailable(server)) {
            return Optional.of("leaving");
        }
        if (group.blockingConstraint(server).isPresent()) {
            return group.blockingConstraint(server).map(it -> "drained");
        }
        if (Leadership.rulesOut(spec, view, server)) {
            return spec.supervision().follow().map(path -> "not the leader of " + path);
        }
        if (Primaries.rulesOut(spec, view, server)) {
            return Optional.of("a standby");
        }
        if (spec.hasRoleCheck()
                && view.fitness(server, spec.name()) == Fitness.FIT
                && view.isStandby(server, spec.name())) {
            return Optional.of("a second primary")
                    .filter(it -> !new Placement(spec, view).eligible(group).contains(server));
        }
        if (view.fitness(server, spec.name()) == Fitness.FIT
                && view.health(server, spec.name()).has(Flag.HOLD_DOWN_STANDBY)) {
            return Optional.of("waiting for the end of a hold-down");
        }
        return switch (view.fitness(server, spec.name())) {
            case UNFIT, RISING -> Optional.of("unfit");
            case AVOIDED -> Optional.of("avoided");
            case WAITING -> Optional.of("waiting for the failback");
            case FIT ->
                view.isExcluded(server, spec.name(), group.name())
                        ? Optional.of("excluded after a failure")
                        : Optional.of("a standby").filter(it -> view.isStandby(server, spec.name()));
            case FALLING ->
                view.isExcluded(server, spec.name(), group.name())
                        ? Optional.of("excluded after a failure")
                        : Optional.of("not known to be fit").filter(it -> view.isStandby(server, spec.name()));
        };
    }

    /**
     * Servers that may hold the group: the fittest of those that are up (I13), unless they are excluded. If that leaves
     * none, exclusions do not count. Orders always do.
     */
    ImmutableList<ServerId> eligible(DataGroup group) {
        if (group.constraints().isEmpty() && !excludedGroups.contains(group.name())) {
            return usuallyEligible;
        }
        return eligible(only(up, server -> group.blockingConstraint(server).isEmpty()), group.name());
    }

    private ImmutableList<ServerId> eligible(ImmutableList<ServerId> allowed, String group) {
        ImmutableList<ServerId> able = only(allowed, server -> !view.isExcluded(server, spec.name(), group));
        return able.isEmpty() ? allowed : fittestAmong.computeIfAbsent(able, this::fittest);
    }

    private ImmutableList<ServerId> fittest(ImmutableList<ServerId> able) {
        if (view.conditions().isEmpty()) {
            return able;
        }
        if (able.stream().anyMatch(server -> health(server).has(Flag.HOLD_DOWN_OWNER))) {
            return only(able, server -> keepsInHoldDown(health(server)));
        }
        ImmutableSortedSet<HealthCondition> found = able.stream()
                .map(this::health)
                .collect(ImmutableSortedSet.toImmutableSortedSet(HealthCondition.BEST_FIRST));
        ImmutableList<ServerId> active = only(
                able,
                server -> !view.isStandby(server, spec.name())
                        && found.stream().noneMatch(it -> it.isBetterThan(health(server))));
        if (!active.isEmpty()) {
            return active;
        }
        // A switch that comes back reaches the servers one by one, so a rising server is no better
        // yet.
        return found.first().fitness() == Fitness.RISING
                ? able
                : only(able, server -> HealthCondition.BEST_FIRST.compare(health(server), found.first()) == 0);
    }

    /** In a hold-down its owner counts as fit, and a server without data gets none. */
    private static boolean keepsInHoldDown(HealthCondition health) {
        return health.has(Flag.HOLD_DOWN_OWNER)
                || !(health.has(Flag.HOLD_DOWN_STANDBY)
                        || health.standby()
                        || HealthCondition.FIT.isBetterThan(health));
    }

    /** Returns the view as it will be after an order: each one ends all hold-downs. */
    public static View withoutHoldDowns(View view) {
        Set<Flag> ended = EnumSet.of(Flag.HOLD_DOWN_OWNER, Flag.HOLD_DOWN_STANDBY);
        return view.with(
                view.exclusions(),
                Maps.transformValues(
                        view.conditions(),
                        it -> new ServerConditions(
                                ImmutableSortedMap.copyOf(Maps.transformValues(
                                        it.health(),
                                        health -> health.withFlags(Sets.difference(health.flags(), ended)))),
                                it.failed(),
                                it.fenced())));
    }

    /** Returns whether a server gets the group if it is the fittest: no order, role or failure keeps it away. */
    public static boolean isAble(SystemSpec spec, View view, ServerId server, DataGroup group) {
        return group.blockingConstraint(server).isEmpty()
                && !Primaries.lacksRole(spec, view, server)
                && !view.isExcluded(server, spec.name(), group.name());
    }

    private static ImmutableList<ServerId> only(List<ServerId> servers, Predicate<ServerId> test) {
        return servers.stream().filter(test).collect(ImmutableList.toImmutableList());
    }

    private ImmutableList<ServerId> owners(DataGroup group) {
        ImmutableList<ServerId> eligible = eligible(group);
        if (spec.kind() == SystemSpec.Kind.REPLICATE || eligible.size() <= 1) {
            return eligible;
        }
        // Without all candidates where possible: a failover may place thousands of groups.
        return ImmutableList.of(group.movedTo()
                .filter(eligible::contains)
                .or(() -> first(group.preferenceList(), eligible))
                .orElseGet(() -> lowestRank(group, eligible)));
    }

    private static Optional<ServerId> first(List<ServerId> servers, List<ServerId> among) {
        for (ServerId server : servers) {
            if (among.contains(server)) {
                return Optional.of(server);
            }
        }
        return Optional.empty();
    }
}
