package flip.systems.reconciler;

import com.google.common.collect.ImmutableSet;
import flip.membership.MemberStatus;
import flip.membership.protocol.Header;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.Moment;
import flip.membership.protocol.OverdueGroups;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.DatumName;
import flip.systems.placement.Move;
import flip.systems.placement.Plan;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Tells whether the owners have their data, from what they say in their headers. No decision of the node depends on it.
 *
 * <p>A server says at once whether it lacks anything, but names a group only after lacking it for
 * {@link Reconciler#OUTAGE_GRACE}. So while one of its groups is broken, another one has arrived if the server has
 * known of it for that long, and does not name it.
 */
public final class Arrivals {
    /**
     * How long a server has known its groups.
     *
     * @param epoch a plan on which it has acted since {@code seenAt} at the latest
     * @param reportedEpoch the latest plan whose groups it would have named by now
     */
    private record Knowledge(Incarnation incarnation, long epoch, Moment seenAt, long reportedEpoch) {}

    private final DesiredState desiredState;
    private final Holdings holdings;

    /** Updated only by {@link #hasArrived}, which a waiting command calls again and again. */
    private final Map<ServerId, Knowledge> knowledge = new TreeMap<>();

    Arrivals(DesiredState desiredState, Holdings holdings) {
        this.desiredState = desiredState;
        this.holdings = holdings;
    }

    /**
     * Returns those of the data that are known to be held: by this server, or by owners that report no missing data
     * under this plan.
     */
    public ImmutableSet<DatumName> held(Set<DatumName> names, Map<ServerId, MemberStatus> members) {
        if (desiredState.isPlanMissing()) {
            return ImmutableSet.of();
        }
        return names.stream()
                .filter(name -> {
                    List<ServerId> owners = desiredState.plan().owners(name);
                    return !owners.isEmpty() && isHeld(name, owners, members, this::isComplete);
                })
                .collect(ImmutableSet.toImmutableSet());
    }

    /** Returns whether the plan has the moves that give a datum an owner, and the new owners have those data. */
    public boolean hasArrived(Moment now, List<Move> moves, Map<ServerId, MemberStatus> members) {
        members.forEach((id, member) -> observe(now, id, member));
        return moves.stream()
                .filter(it -> !it.to().isEmpty())
                .allMatch(it -> !desiredState.isPlanMissing()
                        && it.isReflectedIn(desiredState.plan().owners(it.datum()))
                        && it.gainers().stream().allMatch(owner -> hasArrived(it.datum(), owner, members)));
    }

    private boolean hasArrived(DatumName name, ServerId owner, Map<ServerId, MemberStatus> members) {
        return isHeld(name, List.of(owner), members, it -> isComplete(it) || lacksOnlyOthers(owner, it, name));
    }

    private boolean isHeld(
            DatumName name, List<ServerId> owners, Map<ServerId, MemberStatus> members, Predicate<MemberStatus> has) {
        return owners.stream().allMatch(owner -> {
            MemberStatus member = members.get(owner);
            return owner.equals(desiredState.self())
                    ? holdings.state(name) == HoldingState.ALIVE
                    : member != null && epochOf(member) == desiredState.view().epoch() && has.test(member);
        });
    }

    private boolean isComplete(MemberStatus member) {
        return !member.flags().contains(Header.Flag.DATA_MISSING);
    }

    private boolean lacksOnlyOthers(ServerId owner, MemberStatus member, DatumName name) {
        Plan plan = desiredState.plan();
        int index = plan.indexOf(plan.find(name).orElseThrow());
        OverdueGroups overdue = member.overdueGroups();
        Knowledge known = knowledge.get(owner);
        return known != null
                && known.reportedEpoch() >= desiredState.history().ownedSince().get(index)
                && overdue.configVersion() == plan.view().configVersion().version()
                && !overdue.indexes().isEmpty()
                && overdue.indexes().size() < OverdueGroups.MAX_GROUPS // A full list may have been cut short.
                && !overdue.indexes().contains(index);
    }

    /** Each new view must not restart the time, because a broken group brings new views as it moves on. */
    private void observe(Moment now, ServerId id, MemberStatus member) {
        // A header has the list from the server's previous step, which may be one interval old.
        Duration delay =
                Reconciler.OUTAGE_GRACE.plus(desiredState.plan().timing().gossipInterval());
        Knowledge known = knowledge.get(id);
        if (known == null || !known.incarnation().equals(member.incarnation())) {
            knowledge.put(id, new Knowledge(member.incarnation(), epochOf(member), now, MemberStatus.NOT_SETTLED));
        } else if (member.statedAfter().isAfter(known.seenAt().plus(delay))) {
            Moment seenAt = epochOf(member) == known.epoch() ? known.seenAt() : now;
            knowledge.put(id, new Knowledge(member.incarnation(), epochOf(member), seenAt, known.epoch()));
        }
    }

    /** Epoch of the plan on which a server acts. */
    private static long epochOf(MemberStatus member) {
        return Math.max(member.settled(), member.releaseProgress().epoch());
    }
}
