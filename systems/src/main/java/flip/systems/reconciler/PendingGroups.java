package flip.systems.reconciler;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Maps;
import flip.membership.protocol.Exclusion;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServiceRole;
import flip.membership.protocol.View;
import flip.systems.catalog.DataGroupName;
import flip.systems.catalog.SystemSpec;
import flip.systems.placement.Candidates;
import flip.systems.placement.PlacedGroup;
import flip.systems.placement.Plan;
import flip.systems.placement.Primaries;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Groups that this server waits for, or failed to acquire. */
public final class PendingGroups {
    private final ServerId self;
    private final Map<DataGroupName, PendingGroup> pendingGroups = new LinkedHashMap<>();

    private View view = View.NONE;

    PendingGroups(ServerId self) {
        this.self = self;
    }

    /** Entry of a group, which is made when there is none. */
    PendingGroup of(PlacedGroup placed) {
        return pendingGroups.computeIfAbsent(placed.name(), name -> new PendingGroup(placed));
    }

    Optional<PendingGroup> find(DataGroupName name) {
        return Optional.ofNullable(pendingGroups.get(name));
    }

    /**
     * Notes that {@code alive} failed for a group. If it came from a server that can take it back, there is no retry
     * here.
     */
    void failed(Moment now, PlacedGroup placed, List<ServerId> previousOwners) {
        int retries = canAnotherHave(placed, previousOwners) ? 0 : placed.spec().retries();
        of(placed).failed(now, retries);
    }

    /** Asks that this server is not given the group, although its {@code alive} has not failed. */
    void exclude(Moment now, PlacedGroup placed) {
        PendingGroup pendingGroup = of(placed);
        pendingGroup.failedWhileHeld(now, 1, true);
        planned(pendingGroup, placed);
    }

    /**
     * Returns whether one of these servers could serve the group in place of this one. That is never so for a
     * replicated group, which is on all servers anyway.
     */
    private boolean canAnotherHave(PlacedGroup placed, List<ServerId> servers) {
        return placed.spec().kind() != SystemSpec.Kind.REPLICATE
                && servers.stream()
                        .filter(server -> !server.equals(self) && view.isAvailable(server))
                        .filter(server ->
                                !view.health(server, placed.spec().name()).isOutOfService())
                        .filter(server ->
                                view.health(server, placed.spec().name()).role() != ServiceRole.STANDBY)
                        .filter(server -> !Primaries.stale(placed.spec(), view).contains(server))
                        .anyMatch(server -> !view.isExcluded(
                                server, placed.spec().name(), placed.group().name()));
    }

    /** Forgets a group that is held now. */
    void succeeded(PlacedGroup placed) {
        pendingGroups.remove(placed.name());
    }

    /** Clears the failures of all groups of a system, so that this server tries them again. */
    void forgetFailures(String system) {
        pendingGroups.keySet().removeIf(name -> name.system().equals(system));
    }

    /** Returns whether the group may be acquired now, under a lease until that moment. */
    boolean isDue(PlacedGroup placed, Moment now, Moment leaseUntil) {
        return find(placed.name())
                .map(pendingGroup -> pendingGroup.isDue(now, leaseUntil))
                .orElse(true);
    }

    /**
     * Takes a new plan. A group that was removed, changed or disabled is forgotten, along with its failures. If a group
     * now belongs to another server, this one stops waiting for its release.
     */
    void planned(Moment now, Plan plan) {
        view = plan.view();
        pendingGroups.values().removeIf(pendingGroup -> !isUnchanged(pendingGroup.placed(), plan));
        for (PendingGroup pendingGroup : pendingGroups.values()) {
            PlacedGroup placed = Objects.requireNonNull(
                    plan.groups().get(pendingGroup.placed().name()));
            planned(pendingGroup, placed);
            if (placed.owners().contains(self)) {
                pendingGroup.givenHere(now);
            } else {
                pendingGroup.stopWaiting();
            }
        }
    }

    private void planned(PendingGroup pendingGroup, PlacedGroup placed) {
        List<ServerId> asFit = placed.owners().stream()
                .filter(it -> !isFitterThan(it, placed.spec()))
                .toList();
        pendingGroup.planned(placed, canAnotherHave(placed, asFit));
    }

    /**
     * Returns whether this server is surely healthier than the owner. A deprioritized owner may be of no use to its
     * clients, for example without a route, so an old failure here must not keep the group there.
     */
    private boolean isFitterThan(ServerId owner, SystemSpec spec) {
        return Candidates.health(spec, view, self)
                .worst()
                .isBetterThan(Candidates.health(spec, view, owner).best());
    }

    /** Returns whether {@code alive} would do the same for the group in this plan. */
    private boolean isUnchanged(PlacedGroup former, Plan plan) {
        PlacedGroup placed = plan.groups().get(former.name());
        return placed != null
                // The failures of a disabled group would keep the cluster degraded, and outlast its repair.
                && !placed.group().isDisabled()
                && placed.group().data().equals(former.group().data())
                && placed.spec().steps().equals(former.spec().steps())
                && placed.spec().supervision().equals(former.spec().supervision())
                && placed.spec().servers().contains(self);
    }

    /** Ends all waits, because nothing may be acquired at present. */
    void stopWaiting() {
        pendingGroups.values().forEach(PendingGroup::stopWaiting);
    }

    /**
     * Returns the earliest end, at or after that moment, of a lease that was too short for an {@code alive};
     * {@link Moment#FOREVER} if no group waits for a later lease.
     */
    Moment shortLease(Moment from) {
        return pendingGroups.values().stream()
                .map(PendingGroup::unleasedUntil)
                .filter(until -> !until.isBefore(from))
                .reduce(Moment.FOREVER, Moment::earlier);
    }

    /** Servers that must release something before this one acquires it. */
    ImmutableSet<ServerId> awaited() {
        return pendingGroups.values().stream()
                .flatMap(pendingGroup -> pendingGroup.awaited().stream())
                .collect(ImmutableSet.toImmutableSet());
    }

    /** Servers that must release each group before this one acquires it. */
    public ImmutableMap<DataGroupName, ImmutableSortedSet<ServerId>> awaitedByGroup() {
        return ImmutableMap.copyOf(Maps.transformValues(pendingGroups, PendingGroup::awaited));
    }

    /** Restarts all waits, because the lease has just begun. */
    void restartWaiting(Moment now) {
        pendingGroups.values().forEach(pendingGroup -> pendingGroup.waitFor(now, pendingGroup.awaited(), false));
    }

    /** Exclusions that this server asks for now. */
    ImmutableList<Exclusion> exclusions(Moment now) {
        return pendingGroups.values().stream()
                .filter(pendingGroup -> pendingGroup.isExcluded(now))
                .map(PendingGroup::placed)
                .sorted(Comparator.comparing(PlacedGroup::name))
                .map(this::exclusion)
                .collect(ImmutableList.toImmutableList());
    }

    boolean isExcluded(Moment now, PlacedGroup placed) {
        return find(placed.name())
                .filter(pendingGroup -> pendingGroup.isExcluded(now))
                .isPresent();
    }

    /** Next moment at which a group must be checked again. */
    Moment wakeAt(Moment now) {
        Moment wake = Moment.FOREVER;
        for (PendingGroup pendingGroup : pendingGroups.values()) {
            wake = earlierAfter(now, wake, pendingGroup.retryAt());
            wake = earlierAfter(now, wake, pendingGroup.excludedUntil());
            wake = earlierAfter(now, wake, pendingGroup.overdueAt());
        }
        return wake;
    }

    private static Moment earlierAfter(Moment now, Moment wake, Moment candidate) {
        return candidate.isAfter(now) ? Moment.earlier(wake, candidate) : wake;
    }

    /** Exclusion of this server from a group. */
    Exclusion exclusion(PlacedGroup placed) {
        return new Exclusion(self, placed.spec().name(), placed.group().name());
    }
}
