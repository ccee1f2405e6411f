package flip.systems.failover;

import flip.membership.MemberStatus;
import flip.membership.protocol.Header;
import flip.membership.protocol.Moment;
import flip.membership.protocol.OverdueGroups;
import flip.membership.protocol.ServerId;
import flip.systems.Node;
import flip.systems.catalog.DataGroupName;
import flip.systems.placement.PlacedGroup;
import flip.systems.placement.Plan;
import flip.systems.reconciler.HoldingState;
import flip.systems.reconciler.Reconciler;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * For each group, the latest moment at or after which this server knows that its owner held it. An outage cannot have
 * begun before that moment, so a downtime that is counted from it is an upper bound.
 *
 * <p>The owner's silence would not do as the start. A crashed server that boots again answers pings long before it
 * holds anything, and a server without a quorum keeps answering after it has released its addresses. So only a positive
 * statement counts: the owner has a lease, acts on the same view as this server, and does not lack the group.
 */
final class ServiceEvidence {
    private final ServerId self;
    private final Node node;

    /**
     * When each server last had all that {@link #plan} gives it. This is the usual case, and costs nothing per group.
     */
    private final Map<ServerId, Moment> byOwner = new TreeMap<>();

    /** What is known from earlier plans, and from owners that lack some of their groups. */
    private final Map<DataGroupName, Moment> byGroup = new TreeMap<>();

    /** Since when each server has been seen to act on {@link #plan}. One that was cut off gets it much later. */
    private final Map<ServerId, Moment> plannedAt = new TreeMap<>();

    private Plan plan;
    private Moment sampledAt = Moment.NEVER;
    private Moment validFrom = Moment.NEVER;
    private Moment updatedAt = Moment.FOREVER;
    private Moment leaseUntil = Moment.NEVER;

    /** Until then, what this server believes that it holds is no evidence. */
    private Moment doubtedUntil = Moment.NEVER;

    ServiceEvidence(ServerId self, Node node) {
        this.self = self;
        this.node = node;
        plan = node.plan();
    }

    /** Takes note of the node's state after a step. */
    void update(Moment now) {
        // With the casting vote, a server has a lease again in its first step after a stall, and hears only later that
        // its driver has released everything meanwhile.
        Duration lease = plan.timing().pingTimeout();
        boolean hasLapsed = leaseUntil.isAfter(updatedAt) && !leaseUntil.isAfter(now);
        if (hasLapsed || (now.isAfter(updatedAt) && now.since(updatedAt).compareTo(lease) >= 0)) {
            doubtedUntil = now.plus(lease);
        }
        updatedAt = now;
        leaseUntil = node.leaseUntil();
        if (node.plan() != plan) {
            sampleOthers();
            plan.groups().values().forEach(placed -> lastHeld(placed).ifPresent(at -> note(placed, at)));
            Plan before = plan;
            plan = node.plan();
            plannedAt.clear();
            byOwner.clear();
            byGroup.keySet().removeIf(it -> !hasSameData(before, it));
        }
        if (isLeased(now) && !node.isDataMissing()) {
            byOwner.put(self, now);
        }
        if (!sampledAt.plus(plan.timing().gossipInterval().dividedBy(2)).isAfter(now)) {
            sample(now);
        }
    }

    /** What is known of a group says nothing about a datum that has come from another one. */
    private boolean hasSameData(Plan before, DataGroupName name) {
        PlacedGroup former = before.groups().get(name);
        PlacedGroup present = plan.groups().get(name);
        return former != null
                && present != null
                && former.group().data().equals(present.group().data());
    }

    /** Reads what the servers have stated last. That takes too long to do it after each step. */
    void sample(Moment now) {
        sampledAt = now;
        sampleOthers();
        if (isLeased(now) && node.isDataMissing()) {
            for (PlacedGroup placed : plan.ours()) {
                if (placed.configuredData().stream().allMatch(it -> node.stateOf(it.name()) == HoldingState.ALIVE)) {
                    note(placed, now);
                }
            }
        }
    }

    /** Discards all that is known so far, because this server's clock may have stood still since then. */
    void invalidate(Moment now) {
        validFrom = now;
    }

    /** Discards what is known of the former owners of these groups. */
    void forget(String system, Collection<String> groups) {
        groups.forEach(it -> byGroup.remove(new DataGroupName(system, it)));
    }

    /** Returns the earliest of the moments of these groups, or nothing if one of them was never seen with an owner. */
    Optional<Moment> lastHeld(String system, Collection<String> groups) {
        return groups.stream()
                .map(it -> Optional.ofNullable(plan.groups().get(new DataGroupName(system, it)))
                        .flatMap(this::lastHeld)
                        .orElse(Moment.NEVER))
                .reduce(Moment::earlier)
                .filter(it -> it.isAfter(validFrom));
    }

    private Optional<Moment> lastHeld(PlacedGroup placed) {
        Moment at = byGroup.getOrDefault(placed.name(), Moment.NEVER);
        for (ServerId owner : placed.owners()) {
            at = Moment.later(at, byOwner.getOrDefault(owner, Moment.NEVER));
        }
        return Optional.of(at).filter(it -> it.isAfter(Moment.NEVER));
    }

    private boolean isLeased(Moment now) {
        return node.isUp() && node.leaseUntil().isAfter(now) && now.isAfter(doubtedUntil);
    }

    private void sampleOthers() {
        node.members().forEach((id, member) -> {
            boolean speaksOfPlan = member.leased()
                    && !member.silentSinceLastWill()
                    && plan.view().isUp(id, member.incarnation())
                    && member.epoch() == plan.epoch()
                    && Math.max(member.settled(), member.releaseProgress().epoch()) == plan.epoch();
            if (!speaksOfPlan || member.suspected()) {
                plannedAt.remove(id); // A stalled owner learns only later what it has lost meanwhile.
            }
            if (!speaksOfPlan) {
                return;
            }
            Moment planned = plannedAt.computeIfAbsent(id, it -> node.lastStep());
            if (member.flags().contains(Header.Flag.DATA_MISSING)) {
                sampleIncomplete(id, member, planned);
            } else {
                byOwner.put(id, member.statedAfter());
            }
        });
    }

    /**
     * A server names a group that it lacks only after {@link Reconciler#OUTAGE_GRACE}. So if its list does not have a
     * group, that group was held within that time, unless the server has only just been given it.
     */
    private void sampleIncomplete(ServerId owner, MemberStatus member, Moment planned) {
        OverdueGroups overdue = member.overdueGroups();
        Moment at = member.statedAfter().minus(Reconciler.OUTAGE_GRACE);
        if (overdue.indexes().size() == OverdueGroups.MAX_GROUPS || at.isBefore(planned)) {
            return;
        }
        int index = 0;
        for (PlacedGroup placed : plan.groups().values()) {
            if (placed.owners().contains(owner) && !overdue.indexes().contains(index)) {
                note(placed, at);
            }
            index++;
        }
    }

    private void note(PlacedGroup placed, Moment at) {
        byGroup.merge(placed.name(), at, Moment::later);
    }
}
