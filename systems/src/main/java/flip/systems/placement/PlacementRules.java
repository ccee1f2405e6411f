package flip.systems.placement;

import com.google.common.base.Suppliers;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Iterables;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.HealthCondition.Flag;
import flip.membership.protocol.OwnerHistory;
import flip.membership.protocol.Owners;
import flip.membership.protocol.PrimaryHistory;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.Order;
import flip.systems.catalog.Revision;
import flip.systems.catalog.SystemSpec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The rules that decide which server owns each group. Every move of data, whether a failover, a failback or a drain, is
 * a result of {@link #place}.
 *
 * <p>That method is a pure function of the previous owners, the servers' health reports and the document. The proposer
 * of a view calls it, and stores the result in the view, from which all servers read it with {@link Placement}. Since
 * the voters agree on the result and not on the way to it, a later version of flip is free to use other rules.
 *
 * <p>A health report contains two grades: the present one, and the one that the server will have if its pending checks
 * go on as they began. The better of the two is the server's <em>best</em> grade, and the other its <em>worst</em>.
 * These rules are applied to each group (I13):
 *
 * <ol>
 *   <li>The group <b>must move</b> if it has no owner, or if its owner can no longer hold it, for example because that
 *       server is down or drained.
 *   <li>It moves if another server is <b>surely better</b>, meaning that this server's worst grade beats the owner's
 *       best. When a fault hits all servers and the owner merely notices it first, a comparison of the present grades
 *       would move the group for nothing. A server that has recently flapped or stalled is considered only if the owner
 *       is failing.
 *   <li>It <b>fails back</b> to a server that comes earlier in its order of preference, is ready, and is no worse than
 *       the owner, provided that failback is automatic or an operator has asked for it. An automatic failback does not
 *       pass over a server that comes earlier still, and is only waiting.
 *   <li>When a group moves, the servers are ranked by their worst grade, and the first becomes the owner. Ties are
 *       decided by the present grade, then by readiness, and then by preference.
 * </ol>
 *
 * <p>In a system with a role check, only a primary can hold a group, and {@link StalePrimaries} rules out some of
 * those. Where {@code alive} is the user's own, an unhealthy server can hold a group only if it is among its
 * {@link LastOwners}, if the group is new, or if a new move names that server.
 *
 * <p>During a pause nobody carries out a move, so each group keeps its owners, even those that are down. The plan thus
 * goes on naming the server that had a group, which can then take it back after a gap in the network.
 *
 * <p>The rules are stable: applying them again to their own result, with the same facts, moves nothing.
 */
public final class PlacementRules {
    private final SystemSpec spec;
    private final View before;
    private final View view;
    private final Revision revision;
    private final boolean isRevised;

    /** Failbacks that this view orders. */
    private final Revision.Failbacks failbacks;

    /** Present if the system has a single primary. */
    private final Optional<StalePrimaries> primaries;

    private final Candidates candidates;
    private final LastOwners lastOwners;

    private PlacementRules(SystemSpec spec, ClusterSpec former, View before, ClusterSpec document, View view) {
        this.spec = spec;
        this.before = before;
        this.view = view;
        revision = document.revision();
        isRevised = !former.configuration()
                .configVersion()
                .equals(document.configuration().configVersion());
        failbacks = isRevised ? revision.failbacksSince(former.revision(), spec.name()) : Revision.Failbacks.NONE;
        primaries = spec.tracksStalePrimaries()
                ? Optional.of(new StalePrimaries(spec, former, before, document, view))
                : Optional.empty();
        candidates = new Candidates(
                spec, view, primaries.map(StalePrimaries::stale).orElse(ImmutableSet.of()), this::withoutEndedWaits);
        lastOwners = new LastOwners(spec, revision.isPaused());
    }

    /**
     * Treats a server as ready after a failback of the whole system, or at its first start. Both count only in this
     * view, so the group would stay where it is if the rules waited for the server's next report.
     */
    private HealthCondition withoutEndedWaits(ServerId server, HealthCondition health) {
        if (failbacks.isWholeSystem()) {
            return health.withGrades(health.now(), health.has(Flag.RECOVERED) ? health.now() : health.next())
                    .withReady(true);
        }
        return isFirstStart(server) ? health.withReady(true) : health;
    }

    /** Returns a view with the owners of {@link #place}, which takes the {@link JoiningServers} for unhealthy. */
    public static View placed(ClusterSpec former, View before, ClusterSpec document, View view) {
        View next = JoiningServers.unchecked(former, document, view);
        return next.with(place(former, before, document, next));
    }

    /**
     * Returns the owners for a view.
     *
     * @param former document of {@code before}
     * @param before view with the previous owners
     * @param document document of {@code view}
     * @param view servers and their reports. Its own owners are not read
     */
    public static Owners place(ClusterSpec former, View before, ClusterSpec document, View view) {
        Supplier<PreviousPlacement> previous = Suppliers.memoize(() -> new PreviousPlacement(former, before));
        ImmutableSortedMap.Builder<String, Owners.Overrides> systems = ImmutableSortedMap.naturalOrder();
        ImmutableSortedMap.Builder<String, PrimaryHistory.Entry> histories = ImmutableSortedMap.naturalOrder();
        ImmutableSortedMap.Builder<String, ImmutableSortedMap<Integer, ImmutableSortedSet<Integer>>> lastOwners =
                ImmutableSortedMap.naturalOrder();
        for (SystemSpec spec : document.systems().values()) {
            PlacementRules rules = new PlacementRules(spec, former, before, document, view);
            List<ImmutableList<ServerId>> owners = rules.placeAll(previous);
            rules.primaries
                    .map(it -> it.history(ImmutableSet.copyOf(Iterables.concat(owners))))
                    .filter(it -> !it.equals(PrimaryHistory.Entry.NONE))
                    .ifPresent(it -> histories.put(spec.name(), it));
            Optional.of(rules.lastOwners.records())
                    .filter(it -> !it.isEmpty())
                    .ifPresent(it -> lastOwners.put(spec.name(), it));
            Owners.Overrides overrides = Placement.encode(spec, view, owners);
            if (!overrides.equals(Owners.Overrides.NONE)) {
                systems.put(spec.name(), overrides);
            }
        }
        return new Owners(
                systems.buildOrThrow(),
                Optional.empty(),
                PrimaryHistory.of(view.epoch(), histories.buildOrThrow()),
                OwnerHistory.of(view.epoch(), lastOwners.buildOrThrow()));
    }

    private List<ImmutableList<ServerId>> placeAll(Supplier<PreviousPlacement> previous) {
        List<ImmutableList<ServerId>> owners = new ArrayList<>();
        if (isRevised) {
            for (DataGroup group : spec.groups()) {
                // A new group has no last owner. Its index in the previous view's records stands for another group.
                owners.add(previous.get()
                        .find(spec, group)
                        .map(was -> placeGroup(group, was.spec(), was.group(), was.owners()))
                        .orElseGet(() -> choose(group, group, candidates.eligible(group), ImmutableList.of())));
            }
        } else {
            Placement placement = new Placement(spec, before);
            spec.groups().forEach(group -> owners.add(placeGroup(group, spec, group, placement.owners(owners.size()))));
        }
        return owners;
    }

    private ImmutableList<ServerId> placeGroup(
            DataGroup group, SystemSpec formerSpec, DataGroup former, List<ServerId> owners) {
        Optional<List<ServerId>> last =
                spec.needsHealthToTakeOver() ? LastOwners.of(formerSpec, before, former, owners) : Optional.empty();
        if (last.isEmpty()) {
            return choose(group, former, candidates.eligible(group), owners);
        }
        ImmutableSet<ServerId> eligible =
                candidates.eligible(group, it -> last.get().contains(it) || group.hasNewMoveTo(it, former));
        ImmutableList<ServerId> next = choose(group, former, eligible, owners);
        // A move that is ordered during a pause must still count when the pause ends.
        lastOwners.placed(
                group, next, next.stream().anyMatch(it -> group.hasNewMoveTo(it, former)) ? next : last.get());
        return next;
    }

    private ImmutableList<ServerId> choose(
            DataGroup group, DataGroup former, ImmutableSet<ServerId> eligible, List<ServerId> owners) {
        if (revision.isPaused() && staysInPause(group, former, owners)) {
            return spec.servers().stream().filter(owners::contains).collect(ImmutableList.toImmutableList());
        }
        boolean isReplicated = spec.kind() == SystemSpec.Kind.REPLICATE;
        if (eligible.isEmpty()) {
            return owners.stream()
                    .filter(it -> candidates.mayStayWithoutRole(it, group))
                    .limit(isReplicated ? owners.size() : 1)
                    .collect(ImmutableList.toImmutableList());
        }
        return isReplicated ? replicas(eligible, owners) : ImmutableList.of(owner(group, former, eligible, owners));
    }

    /**
     * Returns whether a pause keeps the group with these owners. It does not if the operator sends the group elsewhere
     * in this view, because a later view would not know of that order, nor if a leader or a primary decides where it
     * is.
     */
    private boolean staysInPause(DataGroup group, DataGroup former, List<ServerId> owners) {
        return !spec.isFollower()
                && !spec.hasRoleCheck()
                && (spec.kind() == SystemSpec.Kind.REPLICATE ? !owners.isEmpty() : owners.size() == 1)
                && owners.stream().allMatch(it -> spec.servers().contains(it) && !group.isBarredFrom(it))
                && !failbacks.covers(group.name())
                && group.move().equals(former.move())
                && group.preferenceList().stream()
                        .findFirst()
                        .equals(former.preferenceList().stream().findFirst());
    }

    private ServerId owner(DataGroup group, DataGroup former, ImmutableSet<ServerId> eligible, List<ServerId> owners) {
        Optional<ServerId> origin = endedDrill(group, former).flatMap(it -> candidates.beforeDrill(group, it));
        if (origin.isPresent()) {
            return origin.get();
        }
        if (owners.size() != 1 || !eligible.contains(owners.get(0))) {
            return Placement.first(spec, group, candidates.fittest(eligible)::contains); // Rule 1.
        }
        ServerId owner = owners.get(0);
        ServerId first = Placement.first(spec, group, candidates.fittestBeside(eligible, owner)::contains);
        if (owner.equals(first) || (candidates.health(owner).has(Flag.HOLD_DOWN) && !isRevised)) {
            return owner;
        }
        if (isSurelyBetter(first, owner)) {
            return first; // Rule 2.
        }
        if (spec.needsHealthToTakeOver()
                && group.hasNewMoveTo(first, former)
                && candidates.health(owner).best().isFailed()) {
            return first; // A drain cannot take the group from one unhealthy server to another, so a move has to.
        }
        boolean isPreferred = Placement.first(spec, group, it -> it.equals(first) || it.equals(owner))
                .equals(first);
        boolean isDue = (isAutomatic(first) && !isBehindWaitingServer(first, group, eligible))
                || isOrdered(first, group, former);
        return isPreferred && isReadyBeside(first, owner) && isDue ? first : owner; // Rule 3.
    }

    /**
     * Returns whether a server that comes earlier for the group is up, and waits for its own failback. When servers
     * return one after another, the first to be ready would otherwise take groups that soon move again.
     */
    private boolean isBehindWaitingServer(ServerId server, DataGroup group, ImmutableSet<ServerId> eligible) {
        Predicate<ServerId> isWaiting =
                it -> eligible.contains(it) && candidates.health(it).isWaiting();
        return !Placement.first(spec, group, isWaiting.or(server::equals)).equals(server);
    }

    /**
     * Returns the owners of a replicated group. An owner keeps its copy unless another server is surely better. Any
     * other server gets a copy once it is ready and no worse than the fittest.
     */
    private ImmutableList<ServerId> replicas(ImmutableSet<ServerId> eligible, List<ServerId> owners) {
        ImmutableList<ServerId> fittest = candidates.fittest(eligible).asList();
        ServerId first = fittest.get(0);
        Set<ServerId> staying = owners.stream()
                .filter(it -> eligible.contains(it)
                        && !isSurelyBetter(
                                candidates.fittestBeside(eligible, it).asList().get(0), it))
                .collect(ImmutableSet.toImmutableSet());
        Collection<ServerId> holders = staying.isEmpty() ? fittest : staying;
        return eligible.stream()
                .filter(it -> holders.contains(it) || isReadyBeside(it, first))
                .collect(ImmutableList.toImmutableList());
    }

    private boolean isSurelyBetter(ServerId server, ServerId owner) {
        return candidates
                .health(server)
                .worst()
                .isBetterThan(candidates.health(owner).best());
    }

    /** Returns whether a server is ready, not failing, and no worse than the owner. */
    private boolean isReadyBeside(ServerId server, ServerId owner) {
        HealthCondition health = candidates.health(server);
        return health.ready()
                && !health.worst().isFailed()
                && !candidates.health(owner).best().isBetterThan(health.worst());
    }

    /** Returns whether a group goes home without an order. A tie between two degraded servers moves nothing. */
    private boolean isAutomatic(ServerId home) {
        return !spec.followsRole()
                && (isFirstStart(home)
                        || (!spec.supervision().ownership().failback().isManual()
                                && candidates.health(home).worst().isOk()));
    }

    /**
     * Returns whether a server of a new cluster comes up for the first time. Its groups then go to it even with a
     * manual failback. Otherwise the server that happened to start first would keep them all.
     */
    private boolean isFirstStart(ServerId server) {
        return before.generation() == 1
                && before.stateOf(server)
                        .filter(it -> it.incarnation().number() == 0)
                        .isPresent();
    }

    /** Returns whether this view brings a failback, the start or end of a move, or another home. */
    private boolean isOrdered(ServerId server, DataGroup group, DataGroup former) {
        return failbacks.covers(group.name())
                || !group.movedTo().equals(former.movedTo())
                || !group.move().map(Order::note).equals(former.move().map(Order::note))
                || (!spec.followsRole()
                        && (isNewHome(server, group, former)
                                || isExclusionLifted(server, group)
                                || isDrainAborted(server, former)));
    }

    /**
     * Returns the server to which a drill had moved the group, if that drill ends in this view and failback is manual.
     * The group then returns to its owner before the drill, which need not be its home.
     */
    private Optional<ServerId> endedDrill(DataGroup group, DataGroup former) {
        return former.move()
                .filter(it -> it.kind() == Order.Kind.DRILL && !group.orders().contains(it))
                .filter(it -> spec.supervision().ownership().failback().isManual()
                        && failbacks.equals(Revision.Failbacks.NONE))
                .filter(it -> former.orders().containsAll(group.orders()))
                .map(it -> new ServerId(it.server()));
    }

    /**
     * Returns whether a rolling drain had moved the group off this server, and has been aborted, so that the group
     * should return. The caller passes only eligible servers, so the drain cannot have completed.
     */
    private static boolean isDrainAborted(ServerId server, DataGroup former) {
        return former.orders().stream().anyMatch(it -> it.kind() == Order.Kind.DRAIN_STEP && it.drains(server.value()));
    }

    private boolean isNewHome(ServerId server, DataGroup group, DataGroup former) {
        return group.preferenceList().indexOf(server) == 0
                && former.preferenceList().stream()
                        .limit(1)
                        .anyMatch(it -> !it.equals(server) && spec.servers().contains(it));
    }

    /**
     * Returns whether a failback has ended the server's exclusion in this view. The server withdraws its exclusion only
     * after it has seen the order, so the group could not return in the view that brought the order.
     */
    private boolean isExclusionLifted(ServerId server, DataGroup group) {
        return before.isExcluded(server, spec.name(), group.name())
                && !view.isExcluded(server, spec.name(), group.name())
                && before.stateOf(server).equals(view.stateOf(server))
                && revision.hasFailbackSince(Revision.FIRST, spec.name());
    }
}
