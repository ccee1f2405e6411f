package flip.systems.placement;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedSet;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.HealthCondition.Flag;
import flip.membership.protocol.PrimaryHistory;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServiceRole;
import flip.membership.protocol.View;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.SystemSpec;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Works out, for one system and one new view, which servers must get nothing even if they pass the role check (I26).
 *
 * <p>Suppose that db1 crashes, db2 is promoted, and db1 then boots with its old data, still as a primary. Both pass the
 * role check, and if db1 got the address when db2 is away for a moment, clients would lose all writes since the crash.
 * A server therefore becomes <em>stale</em> in three cases:
 *
 * <ul>
 *   <li>It turns up as a primary beside the owner, without just having been a live replica. A replica that is promoted
 *       before the old primary is demoted is thus not stale, and the address follows that switchover.
 *   <li>It has been a primary beside the owner for longer than a switchover takes, as after a failover that was called
 *       off. The owner measures that time, and reports {@link Flag#SWITCHOVER_OVERDUE}.
 *   <li>It was the owner, and a promoted replica has taken its place. This covers a db1 that boots while db2 is away,
 *       as after a power failure, when there is no owner beside which it could turn up. Servers that share their
 *       storage are never live replicas and could not lose the mark, so there a former owner gets it only if it is
 *       still a primary.
 * </ul>
 *
 * <p>A server stays stale until a new {@code flip move} names it, or until it is a live replica while the owner is a
 * primary. Without such an owner, a replica has nobody from whom it could fetch the missing writes. An owner is never
 * stale, and nobody becomes stale merely because the system has no owner. So the address returns to a primary that has
 * restarted, and in a new cluster it goes to the first primary that appears. During a pause the plan changes but
 * nothing moves, so an owner counts as replaced only in the view that ends the pause.
 */
final class StalePrimaries {
    private final SystemSpec spec;

    /** Owners in the previous view or, if it has none, the last ones before it. */
    private final Set<ServerId> lastOwners;

    /** The same, except that changes of the plan during a pause do not count. */
    private final Set<ServerId> lastHolders;

    /** Servers that have been live replicas since they last were owners. */
    private final Set<ServerId> replicas;

    private final Set<ServerId> primaries;
    private final boolean isPaused;

    /** Servers that have turned up as primaries in this view, without just having been live replicas. */
    private final Set<ServerId> arrivals;

    private final Set<ServerId> liveReplicas;

    /** Servers that a new move names, which cannot be stale in this view. */
    private final Set<ServerId> named;

    /** Whether one of the {@link #lastOwners} is a primary in this view. */
    private final boolean isOwnerPrimary;

    private final Set<ServerId> stale;

    /**
     * Compares a view with the one before. The system must have a {@link SystemSpec#hasSinglePrimary single primary}.
     */
    StalePrimaries(SystemSpec spec, ClusterSpec former, View before, ClusterSpec document, View view) {
        this.spec = spec;
        SystemSpec was = former.systems().get(spec.name());
        Set<ServerId> owners = was == null ? ImmutableSet.of() : Placement.allOwners(was, before);
        Set<ServerId> wereStale = was == null ? ImmutableSet.of() : Primaries.stale(was, before);
        Set<ServerId> recorded = was == null ? ImmutableSet.of() : Primaries.lastOwners(was, before);
        Set<ServerId> wereReplicas = was == null ? ImmutableSet.of() : Primaries.replicas(was, before);
        lastOwners = owners.isEmpty() ? recorded : owners;
        lastHolders = recorded.isEmpty() ? owners : recorded;
        isPaused = document.revision().isPaused();
        primaries = serversThat(it -> isPrimary(health(view, it)));
        replicas = serversThat(
                it -> wereReplicas.contains(it) || health(before, it).isLiveReplica());
        arrivals = serversThat(it -> primaries.contains(it)
                && !isPrimary(health(before, it))
                && !health(before, it).isLiveReplica()
                && !lastOwners.contains(it));
        liveReplicas = serversThat(it -> health(view, it).isLiveReplica());
        named = serversThat(server -> document.revision().orders().stream()
                .anyMatch(it -> it.system().equals(spec.name())
                        && it.isNewMoveTo(server, former.revision().orders())));
        isOwnerPrimary = lastOwners.stream().anyMatch(primaries::contains);
        // A proposer of version 2.0 ignores the report, so it may still be open when the owner goes.
        boolean isOverdue = lastOwners.stream()
                .anyMatch(it -> health(view.isUp(it) ? view : before, it).has(Flag.SWITCHOVER_OVERDUE));
        stale = serversThat(it -> !named.contains(it)
                && (wereStale.contains(it)
                        || (isOwnerPrimary && arrivals.contains(it))
                        || (isOverdue && isPrimary(health(before, it)) && !lastOwners.contains(it))));
    }

    /** Servers to which this view must give nothing. */
    Set<ServerId> stale() {
        return stale;
    }

    /** Returns what the view has to remember, once it has these owners. */
    PrimaryHistory.Entry history(Set<ServerId> owners) {
        boolean isSettled = !owners.isEmpty() && !isPaused;
        boolean isPromotion = owners.stream().anyMatch(replicas::contains);
        Predicate<ServerId> isReplaced =
                it -> isSettled && lastHolders.contains(it) && (isPromotion || primaries.contains(it));
        Predicate<ServerId> isPassedOver = it -> !owners.isEmpty() && arrivals.contains(it);
        boolean hasSource = isOwnerPrimary || owners.stream().anyMatch(primaries::contains);
        Predicate<ServerId> isCleared = it -> named.contains(it) || (hasSource && liveReplicas.contains(it));
        return new PrimaryHistory.Entry(
                indexes(it -> !owners.contains(it)
                        && !isCleared.test(it)
                        && (stale.contains(it) || isReplaced.test(it) || isPassedOver.test(it))),
                indexes(it -> !isSettled && lastHolders.contains(it)),
                indexes(it -> replicas.contains(it) && !(isSettled && owners.contains(it))));
    }

    private ImmutableSortedSet<Integer> indexes(Predicate<ServerId> test) {
        return Placement.indexes(spec, spec.servers().stream().filter(test));
    }

    private Set<ServerId> serversThat(Predicate<ServerId> test) {
        return spec.servers().stream().filter(test).collect(ImmutableSet.toImmutableSet());
    }

    private HealthCondition health(View view, ServerId server) {
        return view.health(server, spec.name());
    }

    private static boolean isPrimary(HealthCondition health) {
        return health.role() == ServiceRole.PRIMARY;
    }
}
