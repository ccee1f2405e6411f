package flip.systems.placement;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import flip.membership.protocol.Exclusion;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.Grade;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.HealthCondition.Flag;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Order;
import flip.systems.catalog.SystemSpec;
import flip.systems.health.Routing;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/** The servers of one system, as a view reports them: which can hold a group, and which of those are the fittest. */
public final class Candidates {
    private static final Comparator<HealthCondition> FITTEST_FIRST = Comparator.comparing(HealthCondition::worst)
            .thenComparing(HealthCondition::now)
            .thenComparing(it -> !it.ready());

    private final SystemSpec spec;
    private final View view;
    private final ImmutableMap<ServerId, HealthCondition> health;
    private final ImmutableSet<ServerId> allowed;
    private final ImmutableSet<ServerId> unstable;

    /** Groups from which a server is excluded. */
    private final ImmutableSet<String> excludedGroups;

    /** Result of {@link #eligible} for each group without an order or an exclusion of its own. */
    private final ImmutableSet<ServerId> eligibleByDefault;

    /** Results of {@link #fittest}. Thousands of groups have the same candidates. */
    private final Map<ImmutableSet<ServerId>, ImmutableSet<ServerId>> fittestAmong = new LinkedHashMap<>();

    /**
     * Reads the reports, and passes each through {@code adjustment}.
     *
     * @param stale primaries that get nothing
     */
    Candidates(
            SystemSpec spec,
            View view,
            Set<ServerId> stale,
            BiFunction<ServerId, HealthCondition, HealthCondition> adjustment) {
        this.spec = spec;
        this.view = view;
        health = Maps.toMap(spec.servers(), it -> adjustment.apply(it, comparedHealth(spec, view, it)));
        allowed = only(
                spec.servers(),
                it -> isUsable(it)
                        && !Leadership.lacksLock(spec, view, it)
                        && !Primaries.lacksRole(spec, view, it)
                        && !stale.contains(it));
        unstable = only(allowed, it -> health(it).isUnstable());
        excludedGroups = view.exclusions().stream()
                .filter(it -> it.system().equals(spec.name()))
                .map(Exclusion::group)
                .collect(ImmutableSet.toImmutableSet());
        eligibleByDefault =
                withoutExcluded(allowed, it -> view.conditionsOf(it).failed().contains(spec.name()));
    }

    Candidates(SystemSpec spec, View view) {
        this(spec, view, ImmutableSet.of(), (server, report) -> report);
    }

    /**
     * Returns the report of a server, which is deprioritized for a missing route only if another server has better
     * routes. If all servers lack the route, flip may just be unable to see their routing.
     */
    public static HealthCondition health(SystemSpec spec, View view, ServerId server) {
        HealthCondition own = view.health(server, spec.name());
        Routing routing = Routing.of(own);
        // A server that has only begun to fail is not compared yet, because the others may be about to find the same
        // fault.
        if (routing == Routing.COMPLETE
                || spec.isFollower()
                || (own.fitness() == Fitness.FALLING && own.next().isFailed())
                || spec.servers().stream()
                        .filter(view::isAvailable)
                        .noneMatch(
                                it -> Routing.of(view.health(it, spec.name())).compareTo(routing) < 0)) {
            return own;
        }
        return own.withGrades(own.now().plus(Grade.AVOIDED), own.next().plus(Grade.AVOIDED))
                .with(Flag.HOLD_DOWN, false)
                .with(Flag.CHECK_FAILS, false)
                .withReason(own.isWaiting() ? server + " lacks a route that another server has" : own.reason());
    }

    /**
     * Returns the report as placement compares it. While the service is dead on some server, a missed try of an
     * advisory check, such as a ping, is ignored. Otherwise it could keep the group from moving to a server that works.
     */
    public static HealthCondition comparedHealth(SystemSpec spec, View view, ServerId server) {
        HealthCondition own = health(spec, view, server);
        boolean isNeeded = own.has(Flag.ADVISORY_PENDING)
                && spec.servers().stream()
                        .anyMatch(it -> view.health(it, spec.name()).has(Flag.ALL_CHECKS_FAIL));
        return isNeeded ? own.withGrades(own.now(), own.now()) : own;
    }

    HealthCondition health(ServerId server) {
        return Objects.requireNonNull(health.get(server));
    }

    /**
     * Returns the servers that can hold the group. If all of them are excluded, the exclusions are ignored, so that the
     * group is tried again. A drain applies even to the last server, unless that is the {@link #isLastResort last
     * resort}.
     */
    ImmutableSet<ServerId> eligible(DataGroup group) {
        return group.orders().isEmpty() && !excludedGroups.contains(group.name())
                ? eligibleByDefault
                : eligibleAmong(allowed, group);
    }

    /** Returns the same, but without the unhealthy servers that fail the test. */
    ImmutableSet<ServerId> eligible(DataGroup group, Predicate<ServerId> mayBeUnhealthy) {
        ImmutableSet<ServerId> left = only(allowed, it -> !health(it).now().isFailed() || mayBeUnhealthy.test(it));
        return left.size() == allowed.size() ? eligible(group) : eligibleAmong(left, group);
    }

    private ImmutableSet<ServerId> eligibleAmong(Set<ServerId> servers, DataGroup group) {
        return withoutExcluded(
                only(servers, it -> !isBlocked(it, group) || isLastResort(it, servers, group)),
                it -> view.isExcluded(it, spec.name(), group.name()));
    }

    /**
     * Returns whether a server that is drained only for a reboot may have the group anyway, because no other server
     * works in its place.
     */
    private boolean isLastResort(ServerId server, Set<ServerId> servers, DataGroup group) {
        if (group.isBarredFrom(server)) {
            return false;
        }
        Set<ServerId> others =
                only(servers, it -> !isBlocked(it, group) && !view.isExcluded(it, spec.name(), group.name()));
        return others.isEmpty()
                || (!health(server).isOutOfService()
                        && others.stream().noneMatch(it -> worksInPlaceOf(spec, view, it, server)));
    }

    /** Returns whether an owner may stay although it reports no role yet. It may until a primary or leader is known. */
    boolean mayStayWithoutRole(ServerId owner, DataGroup group) {
        return (spec.isFollower() || spec.hasRoleCheck())
                && health.containsKey(owner)
                && isUsable(owner)
                && !isBlocked(owner, group)
                && !Leadership.rulesOut(spec, view, owner)
                && !Primaries.rulesOut(spec, view, owner);
    }

    /** Returns the servers that come first by their worst grade, their present grade, and their readiness. */
    ImmutableSet<ServerId> fittest(ImmutableSet<ServerId> servers) {
        return servers.size() <= 1
                ? servers
                : fittestAmong.computeIfAbsent(servers, all -> {
                    HealthCondition best =
                            all.stream().map(this::health).min(FITTEST_FIRST).orElseThrow();
                    return only(all, it -> FITTEST_FIRST.compare(health(it), best) == 0);
                });
    }

    /**
     * Returns the fittest of the owner and the servers that may take over from it. An unstable server may do so only if
     * the owner is failing. Otherwise each of its recoveries would take the group from a lasting penalty.
     */
    ImmutableSet<ServerId> fittestBeside(ImmutableSet<ServerId> servers, ServerId owner) {
        return fittest(
                unstable.isEmpty() || health(owner).isFailing()
                        ? servers
                        : only(servers, it -> it.equals(owner) || !unstable.contains(it)));
    }

    private boolean isUsable(ServerId server) {
        return view.isAvailable(server)
                && !(spec.supervision().ownership().releasesWhenAllFail()
                        && health(server).now().isFailed());
    }

    /**
     * Returns whether an order keeps the group off the server. If the system follows a leader, a drain of the whole
     * server does not, because it ends the leader there, and the data then leave with the leader.
     */
    private boolean isBlocked(ServerId server, DataGroup group) {
        return spec.isFollower()
                ? group.orders().stream()
                        .anyMatch(
                                it -> it.kind() == Order.Kind.BAN && it.server().equals(server.value()))
                : group.blockingOrder(server).isPresent();
    }

    private static ImmutableSet<ServerId> withoutExcluded(
            ImmutableSet<ServerId> servers, Predicate<ServerId> isExcluded) {
        ImmutableSet<ServerId> left = only(servers, isExcluded.negate());
        return left.isEmpty() ? servers : left;
    }

    private static ImmutableSet<ServerId> only(Collection<ServerId> servers, Predicate<ServerId> test) {
        return servers.stream().filter(test).collect(ImmutableSet.toImmutableSet());
    }

    /**
     * Returns whether, for each system of this server, another one works in its place. Its turn to reboot ends its
     * leaders only in that case, because nobody could take over otherwise.
     */
    static boolean hasStandIns(ClusterSpec document, View view, ServerId server) {
        Predicate<ServerId> isOther = it -> !it.equals(server) && view.isAvailable(it);
        return view.serverStates().keySet().stream().anyMatch(isOther)
                && document.systems().values().stream()
                        .filter(spec -> spec.servers().contains(server))
                        .allMatch(spec -> spec.servers().stream()
                                .anyMatch(isOther.and(it -> worksInPlaceOf(spec, view, it, server))));
    }

    /**
     * A stand-in must be no worse than the server that it replaces, because a penalty may stand for a dead switch port.
     * A fault that both share, such as a missing route, does not count: flip may just be unable to see their routing.
     */
    private static boolean worksInPlaceOf(SystemSpec spec, View view, ServerId standIn, ServerId server) {
        return !view.health(standIn, spec.name()).isOutOfService()
                && (view.health(server, spec.name()).isOutOfService() || !isSurelyBetter(spec, view, server, standIn));
    }

    /**
     * Returns whether the worst grade of a server beats the best of another, as in rule 2 of {@link PlacementRules}.
     */
    public static boolean isSurelyBetter(SystemSpec spec, View view, ServerId server, ServerId other) {
        return comparedHealth(spec, view, server)
                .worst()
                .isBetterThan(comparedHealth(spec, view, other).best());
    }

    /** Returns whether a server gets the group if it is the fittest: no order, role or failure keeps it away. */
    public static boolean isEligible(SystemSpec spec, View view, ServerId server, DataGroup group) {
        return group.blockingOrder(server).isEmpty()
                && !Primaries.lacksRole(spec, view, server)
                && !Primaries.stale(spec, view).contains(server)
                && !view.isExcluded(server, spec.name(), group.name());
    }

    /**
     * Returns the moves of a drill: from the owner to the next server in the {@link #drillOrder}. They are empty if
     * there is none, or if the group would not return.
     */
    public static ImmutableList<Move> toStandIn(SystemSpec spec, View view, DataGroup group) {
        ImmutableList<ServerId> owners =
                new Placement(spec, view).owners(Collections.binarySearch(spec.groups(), group));
        if (spec.kind() == SystemSpec.Kind.REPLICATE || spec.followsRole() || owners.isEmpty()) {
            return ImmutableList.of();
        }
        ImmutableList<ServerId> order = new Candidates(spec, view).drillOrder(group, it -> false);
        int at = order.indexOf(owners.get(0));
        if (order.size() < 2
                || at < 0
                || (at > 0 && !spec.supervision().ownership().failback().isManual())) {
            return ImmutableList.of();
        }
        ImmutableList<ServerId> standIn = ImmutableList.of(order.get((at + 1) % order.size()));
        return group.data().stream()
                .map(it -> new Move(new DatumName(spec.name(), it.id()), owners, standIn))
                .collect(ImmutableList.toImmutableList());
    }

    /** Returns the server from which a drill has moved the group to that stand-in; empty if none can take it back. */
    Optional<ServerId> beforeDrill(DataGroup group, ServerId standIn) {
        ImmutableList<ServerId> order = drillOrder(group, standIn::equals);
        int at = order.indexOf(standIn);
        return at < 0 || order.size() < 2
                ? Optional.empty()
                : Optional.of(order.get(Math.floorMod(at - 1, order.size())));
    }

    /** Returns the fittest servers that are ready, by preference. A drill goes one step round this ring, and back. */
    private ImmutableList<ServerId> drillOrder(DataGroup group, Predicate<ServerId> isIncluded) {
        Set<ServerId> fittest = fittest(eligible(group));
        return only(
                        Placement.candidates(spec, group),
                        it -> isIncluded.test(it)
                                || (fittest.contains(it)
                                        && health(it).ready()
                                        && !health(it).worst().isFailed()))
                .asList();
    }
}
