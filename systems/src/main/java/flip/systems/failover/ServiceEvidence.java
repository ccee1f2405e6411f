package flip.systems.failover;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.DataGroupName;
import flip.systems.catalog.Datum;
import flip.systems.placement.PlacedGroup;
import flip.systems.status.OwnerReports;
import flip.systems.status.OwnerReports.Confirmation;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * For each group, the latest moment at or after which this server knows that its owner held it. An outage cannot have
 * begun before that moment, so a downtime that is counted from it is an upper bound.
 *
 * <p>The owner's silence would not do as the start. A crashed server that boots again answers pings long before it
 * holds anything, and a server without a quorum keeps answering after it has released its addresses. So only a
 * {@link Confirmation} counts. These are kept by server, and applied to a group only when that group moves, so that the
 * groups that stay where they are cost nothing.
 */
final class ServiceEvidence {
    /** A server needs several confirmations only while it lacks groups. Dropping one can only lengthen a downtime. */
    private static final int MAX_CONFIRMATIONS = 32;

    /** When a former owner last held a group. That says nothing about a datum which has joined the group since. */
    private record FormerService(List<Datum> data, Moment at) {}

    private final ListMultimap<ServerId, Confirmation> byOwner =
            MultimapBuilder.treeKeys().arrayListValues().build();
    private final Map<DataGroupName, FormerService> byGroup = new LinkedHashMap<>();
    private OwnerReports reports;
    private Moment validFrom = Moment.NEVER;

    ServiceEvidence(OwnerReports reports) {
        this.reports = reports;
    }

    /** Returns whether it is time for {@link #update}, which takes too long to do it after each step. */
    boolean isOld(Moment now) {
        return reports.isOld(now);
    }

    /**
     * Takes what the other servers have stated last.
     *
     * @param moved the groups that have got other owners since the last call
     */
    void update(OwnerReports next, Stream<DataGroupName> moved) {
        boolean isSameCluster =
                next.plan().view().clusterId() == reports.plan().view().clusterId();
        if (isSameCluster) {
            next.forEachConfirmation(this::confirm); // The last word before a move may not have been read yet.
            moved.forEach(this::keep);
        } else {
            // A recovered cluster counts its own epochs, to which the earlier confirmations cannot be compared.
            reports.plan().groups().keySet().forEach(this::keep);
            byOwner.clear();
        }
        reports = next;
        next.forEachConfirmation(this::confirm);
        if (byGroup.size() > 2 * next.plan().groups().size()) {
            byGroup.keySet().retainAll(next.plan().groups().keySet());
        }
    }

    /** Takes the word of a server, which may be this one. */
    void confirm(ServerId owner, Confirmation confirmation) {
        if (confirmation.viewEpoch() <= reports.plan().epoch()) {
            List<Confirmation> known = byOwner.get(owner);
            known.removeIf(confirmation::replaces);
            known.add(confirmation);
            if (known.size() > MAX_CONFIRMATIONS) {
                known.remove(1); // The oldest one is the only evidence for the group that has been missing longest.
            }
        }
    }

    /** Discards all that is known so far, because this server's clock may have stood still since then. */
    void invalidate(Moment now) {
        validFrom = now;
    }

    /** Discards what is known of the former owners of these groups. */
    void forget(Collection<DataGroupName> groups) {
        groups.forEach(byGroup::remove);
    }

    /** Returns the earliest of the moments of these groups, or nothing if one of them was never seen with an owner. */
    Optional<Moment> lastHeld(Collection<DataGroupName> groups) {
        return moments(groups).reduce(Moment::earlier).filter(it -> it.isAfter(validFrom));
    }

    /** Returns whether these groups all have the same moment. */
    boolean isSameFor(Collection<DataGroupName> groups) {
        return moments(groups).distinct().count() <= 1;
    }

    private Stream<Moment> moments(Collection<DataGroupName> groups) {
        return groups.stream().map(reports.plan().groups()::get).map(it -> it == null ? Moment.NEVER : lastHeld(it));
    }

    private void keep(DataGroupName name) {
        PlacedGroup placed = reports.plan().groups().get(name);
        if (placed != null) {
            byGroup.put(name, new FormerService(placed.group().data(), lastHeld(placed)));
        }
    }

    private Moment lastHeld(PlacedGroup placed) {
        FormerService former = byGroup.get(placed.name());
        Moment at = former != null && former.data().equals(placed.group().data()) ? former.at() : Moment.NEVER;
        for (ServerId owner : placed.owners()) {
            for (Confirmation confirmation : byOwner.get(owner)) {
                if (reports.covers(confirmation, placed)) {
                    at = Moment.later(at, confirmation.at());
                }
            }
        }
        return at;
    }
}
