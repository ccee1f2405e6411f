package flip.systems.reconciler;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedMap;
import flip.membership.MemberStatus;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ReleaseProgress;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.UnreleasedData;
import flip.membership.protocol.View;
import java.util.function.Supplier;

/**
 * Membership facts that the reconciler needs, at one moment.
 *
 * @param view installed view
 * @param knownEpoch epoch of the newest view that is known to be chosen
 * @param incarnation incarnation of this server; its number is 0 before the start sweep is over
 * @param leaseUntil end of the lease; {@link Moment#NEVER} without one
 * @param proposedDown whether a quorum may have agreed that this incarnation is down
 * @param members what the other members last said; asked for only when needed
 */
public record MembershipSnapshot(
        View view,
        long knownEpoch,
        Incarnation incarnation,
        Moment leaseUntil,
        boolean proposedDown,
        Supplier<ImmutableSortedMap<ServerId, MemberStatus>> members) {

    /**
     * Returns whether this server may acquire data: this incarnation is up in the newest known view, has a lease, and
     * has not been proposed as down. Otherwise the others may already be taking over (I4).
     */
    public boolean mayHold(Moment now, ServerId self) {
        return isUp(self) && knownEpoch == view.epoch() && isLeased(now) && !proposedDown;
    }

    /** Returns whether this incarnation is up in the view. */
    public boolean isUp(ServerId self) {
        return incarnation.number() != 0 && view.isUp(self, incarnation);
    }

    /** All that decides whether this server may hold data. */
    record Rights(boolean leased, boolean proposedDown, Incarnation incarnation, long knownEpoch) {}

    Rights rights(Moment now) {
        return new Rights(isLeased(now), proposedDown, incarnation, knownEpoch);
    }

    /**
     * Returns whether these facts still hold. It compares the fields by hand, because it runs after each event, and the
     * generated equals of a record costs several times as much.
     */
    boolean has(Moment now, Rights rights) {
        return rights.leased() == isLeased(now)
                && rights.proposedDown() == proposedDown
                && rights.knownEpoch() == knownEpoch
                && rights.incarnation().equals(incarnation);
    }

    /** Latest statement of a member about its releases, and about being ready to take over. */
    record Release(
            Incarnation incarnation,
            long settled,
            ReleaseProgress progress,
            boolean leased,
            UnreleasedData unreleased) {}

    ImmutableList<Release> releases() {
        return members.get().values().stream()
                .map(member -> new Release(
                        member.incarnation(),
                        member.settled(),
                        member.releaseProgress(),
                        member.leased(),
                        member.unreleased()))
                .collect(ImmutableList.toImmutableList());
    }

    /** Returns whether this server may hold data now. */
    public boolean isLeased(Moment now) {
        return leaseUntil.isAfter(now);
    }
}
