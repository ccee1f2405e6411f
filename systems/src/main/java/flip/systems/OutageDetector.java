package flip.systems;

import com.google.common.collect.ImmutableSet;
import flip.membership.MemberStatus;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.systems.NodeStatus.HoldingState;
import flip.systems.NodeStatus.Outage;
import flip.systems.NodeStatus.ServerStatus;
import flip.systems.catalog.DataGroupName;
import flip.systems.placement.PlacedGroup;
import flip.systems.placement.Plan;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;

/** Tells which groups are on no server at one moment, as far as this server can know. */
final class OutageDetector {
    /** Time for which an owner may lack a group, before that is an outage and not a handover. */
    static final Duration GRACE = Duration.ofSeconds(2);

    private final Reconciler reconciler;
    private final Plan plan;
    private final Set<DataGroupName> overdueHere;
    private final boolean hasQuorum;
    private final Map<ServerId, MemberStatus> members;
    private final Map<ServerId, ServerStatus> servers;

    OutageDetector(
            Moment now,
            Reconciler reconciler,
            boolean hasQuorum,
            Map<ServerId, MemberStatus> members,
            Map<ServerId, ServerStatus> servers) {
        this.reconciler = reconciler;
        this.plan = reconciler.desiredState().plan();
        this.overdueHere =
                reconciler
                        .overdue(now)
                        .map(PlacedGroup::name)
                        .collect(ImmutableSet.toImmutableSet());
        this.hasQuorum = hasQuorum;
        this.members = members;
        this.servers = servers;
    }

    Outage of(PlacedGroup placed) {
        if (isHere(placed, HoldingState.ALIVE)) {
            return Outage.NONE;
        }
        if (!hasQuorum || !plan.view().isFormed()) {
            return Outage.POSSIBLE; // Other servers may act on a later view.
        }
        Outage outage =
                placed.owners().stream()
                        .map(owner -> atOwner(owner, placed))
                        .min(Comparator.naturalOrder())
                        .orElse(Outage.CERTAIN);
        if (outage == Outage.NONE || !isStillAtFormerOwner(placed)) {
            return outage;
        }
        // In a pause the former owner serves it. Otherwise its down has begun.
        return reconciler.desiredState().isPaused() ? Outage.NONE : Outage.POSSIBLE;
    }

    private Outage atOwner(ServerId owner, PlacedGroup placed) {
        if (owner.equals(reconciler.desiredState().self())) {
            return overdueHere.contains(placed.name()) ? Outage.CERTAIN : Outage.NONE;
        }
        ServerStatus server = servers.get(owner);
        MemberStatus member = members.get(owner);
        if (server == null || member == null) {
            return Outage.NONE;
        }
        if (member.overdueGroups()
                .contains(plan.view().configVersion().version(), plan.indexOf(placed))) {
            return Outage.CERTAIN;
        }
        boolean isFailoverLate =
                server.suspected()
                        && server.silent().compareTo(plan.timing().longestBinding().plus(GRACE))
                                > 0;
        // A server that cannot act on a view does not know what it lacks (R20).
        boolean isUnaware =
                server.behind().minus(server.silent()).compareTo(GRACE) > 0
                        && Math.max(member.settled(), member.releaseProgress().epoch())
                                < reconciler.desiredState().history().ownedSince(placed);
        return isFailoverLate || isUnaware ? Outage.POSSIBLE : Outage.NONE;
    }

    private boolean isStillAtFormerOwner(PlacedGroup placed) {
        int index = plan.indexOf(placed);
        return (!placed.owners().contains(reconciler.desiredState().self())
                        && isHere(placed, HoldingState.RELEASING))
                || members.entrySet().stream()
                        .filter(it -> plan.view().isUp(it.getKey()))
                        .map(Map.Entry::getValue)
                        .anyMatch(
                                it ->
                                        it.settled() < it.releaseProgress().epoch()
                                                && it.releaseProgress().pending().contains(index));
    }

    private boolean isHere(PlacedGroup placed, HoldingState state) {
        return placed.configuredData().stream()
                .allMatch(datum -> reconciler.holdings().state(datum.name()) == state);
    }
}
