package flip.systems.status;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import flip.membership.MemberStatus;
import flip.membership.protocol.ReleaseProgress;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.DataGroupName;
import flip.systems.catalog.DatumName;
import flip.systems.placement.PlacedGroup;
import flip.systems.placement.Plan;
import flip.systems.reconciler.HoldingState;
import flip.systems.reconciler.Reconciler;
import flip.systems.status.NodeStatus.DatumStatus;
import flip.systems.status.NodeStatus.Outage;
import flip.systems.status.NodeStatus.ServerStatus;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Tells who holds each group at one moment, and which are on no server, as far as this server can know. */
final class OutageDetector {

    private static final DatumStatus NOT_HELD =
            new DatumStatus(HoldingState.DOWN, 0, Optional.empty(), false, ImmutableSortedMap.of());

    /**
     * What the answers depend on, apart from this server's holdings and the owners' reports.
     *
     * @param overdueHere groups that this server has lacked for longer than a handover takes
     * @param servers those that have a status
     * @param late suspected servers whose groups should have moved by now
     * @param behind servers that have not acted on the view in time
     * @param releases groups that each server still releases
     */
    record Facts(
            ServerId self,
            List<PlacedGroup> overdueHere,
            Set<DataGroupName> unrecovered,
            boolean hasQuorum,
            Set<ServerId> servers,
            Set<ServerId> unheard,
            Set<ServerId> late,
            Set<ServerId> behind,
            Map<ServerId, ReleaseProgress> releases) {
        static Facts of(
                ServerId self,
                Plan plan,
                List<PlacedGroup> overdue,
                Set<DataGroupName> unrecovered,
                boolean hasQuorum,
                Map<ServerId, MemberStatus> members,
                Map<ServerId, ServerStatus> servers) {
            Duration failoverLimit = plan.timing().longestBinding().plus(Reconciler.OUTAGE_GRACE);
            Map<ServerId, ReleaseProgress> releases = new TreeMap<>();
            members.forEach((id, member) -> {
                if (plan.view().isUp(id)
                        && member.settled() < member.releaseProgress().epoch()) {
                    releases.put(id, member.releaseProgress());
                }
            });
            return new Facts(
                    self,
                    overdue,
                    unrecovered,
                    hasQuorum,
                    servers.keySet(),
                    NodeStatus.unheardNonVoters(self, plan.view(), servers, hasQuorum, plan.timing()),
                    select(servers, it -> it.suspected() && it.silent().compareTo(failoverLimit) > 0),
                    select(servers, it -> it.behind().minus(it.silent()).compareTo(Reconciler.OUTAGE_GRACE) > 0),
                    releases);
        }

        private static Set<ServerId> select(Map<ServerId, ServerStatus> servers, Predicate<ServerStatus> test) {
            return ImmutableSet.copyOf(Maps.filterValues(servers, test::test).keySet());
        }
    }

    private final ServerId self;
    private final ReconcilerSnapshot snapshot;
    private final Plan plan;
    private final Facts facts;
    private final OwnerReports owners;
    private final Map<DatumName, DatumStatus> here = new LinkedHashMap<>();
    private final Set<DataGroupName> overdueHere;

    OutageDetector(ReconcilerSnapshot snapshot, Facts facts, OwnerReports owners) {
        this.snapshot = snapshot;
        this.facts = facts;
        this.owners = owners;
        self = facts.self();
        plan = snapshot.plan();
        overdueHere = facts.overdueHere().stream().map(PlacedGroup::name).collect(ImmutableSet.toImmutableSet());
        snapshot.holdings().forEach(it -> here.put(it.datum().name(), ReconcilerSnapshot.status(it, plan)));
    }

    Outage of(PlacedGroup placed) {
        if (placed.group().isDisabled() || isHere(placed, HoldingState.ALIVE)) {
            return Outage.NONE;
        }
        if (!facts.hasQuorum() || !plan.view().isFormed()) {
            return Outage.POSSIBLE; // Other servers may act on a later view.
        }
        Outage outage = placed.owners().stream()
                .map(owner -> atOwner(owner, placed))
                .min(Comparator.naturalOrder())
                .orElse(Outage.CERTAIN);
        if (outage == Outage.NONE && holders(placed).isEmpty() && hasFailedSomewhere(placed)) {
            // If alive fails on every server, the group keeps moving on. Each new owner gets OUTAGE_GRACE, during which
            // the outage would otherwise seem to be over.
            return Outage.POSSIBLE;
        }
        if (outage == Outage.NONE || releasing(placed).isEmpty()) {
            return outage;
        }
        // A former owner has not released the group yet. During a pause it still serves the group, but otherwise its
        // down has begun.
        return snapshot.paused() ? Outage.NONE : Outage.POSSIBLE;
    }

    /**
     * Returns whether a server is excluded from the group, or was so since the group was last held, or an owner is
     * overdue with it. The last matters for a replicated group, where one owner may keep failing while another has only
     * just got the group back.
     */
    private boolean hasFailedSomewhere(PlacedGroup placed) {
        return placed.owners().stream().anyMatch(it -> atOwner(it, placed) == Outage.CERTAIN)
                || UnrecoveredGroups.isExcludedSomewhere(plan.view(), placed)
                || facts.unrecovered().contains(placed.name());
    }

    private Outage atOwner(ServerId owner, PlacedGroup placed) {
        if (snapshot.paused() && !plan.view().isUp(owner)) {
            return Outage.CERTAIN; // A pause leaves the group with an owner that is down.
        }
        if (owner.equals(self)) {
            return overdueHere.contains(placed.name()) ? Outage.CERTAIN : Outage.NONE;
        }
        if (!facts.servers().contains(owner)) {
            return Outage.NONE;
        }
        if (owners.about(owner, placed) == OwnerReports.Answer.MISSING) {
            return Outage.CERTAIN;
        }
        // An owner that cannot act on the view, for example with a failed disk, does not know that it should have the
        // group, and so never reports it as missing (R20).
        boolean isUnaware = facts.behind().contains(owner) && !owners.isAware(owner, placed);
        return facts.late().contains(owner) || isUnaware ? Outage.POSSIBLE : Outage.NONE;
    }

    /** Former owners that have not released the group yet. */
    ImmutableList<ServerId> releasing(PlacedGroup placed) {
        ImmutableList.Builder<ServerId> former = ImmutableList.builder();
        if (!placed.owners().contains(self) && isHere(placed, HoldingState.RELEASING)) {
            former.add(self);
        }
        facts.releases().forEach((id, progress) -> {
            if (progress.pending().contains(plan.indexOf(placed))) {
                former.add(id);
            }
        });
        return former.build();
    }

    /** Servers that are known to hold the group. */
    ImmutableList<ServerId> holders(PlacedGroup placed) {
        Set<ServerId> holders = new TreeSet<>();
        if (isHere(placed, HoldingState.ALIVE)) {
            holders.add(self);
        }
        for (ServerId owner : placed.owners()) {
            if (!owner.equals(self) && owners.about(owner, placed) == OwnerReports.Answer.HELD) {
                holders.add(owner);
            }
        }
        if (snapshot.paused()) {
            // A former owner serves until the pause ends. If it dies, only a quorum can take it out of the view.
            releasing(placed).stream()
                    .filter(it -> it.equals(self) || owners.isCredible(it))
                    .forEach(holders::add);
        }
        holders.removeAll(facts.unheard());
        return ImmutableList.copyOf(holders);
    }

    private boolean isHere(PlacedGroup placed, HoldingState state) {
        return placed.configuredData().stream()
                .allMatch(datum -> statusHere(datum.name()).state() == state);
    }

    DatumStatus statusHere(DatumName name) {
        return here.getOrDefault(name, NOT_HELD);
    }
}
