package flip.membership;

import flip.membership.protocol.Incarnation;
import flip.membership.protocol.LeaseGrant;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/**
 * Grants that this server received, and the end of its lease (Gray and Cheriton 1989). A lease is N - Q + 1 grants of
 * one generation that have not ended on this server's own clock. Any quorum that votes the server down contains one of
 * those voters, which waits until its own grant has ended.
 */
final class LeaseHolder {
    private final LocalServer self;
    private final TreeMap<ServerId, Moment> until = new TreeMap<>();
    private Moment carriedUntil = Moment.NEVER;

    /** Set when this incarnation gets no lease any more, because its last will may have been sent. */
    private boolean forfeited;

    /** Whether there was a lease at the last event. */
    private boolean leased;

    LeaseHolder(LocalServer self) {
        this.self = self;
    }

    /** Notes a grant, which counts from the moment when the ping was sent. */
    void granted(ServerId by, Moment sentAt, LeaseGrant grant) {
        until.merge(by, sentAt.plus(grant.length()), Moment::later);
    }

    /** Returns whether the grant of a voter is still valid. */
    boolean isGranted(Moment now, ServerId by) {
        return now.isBefore(until.getOrDefault(by, Moment.NEVER));
    }

    /** End of the lease, by the grants of this generation and the lease that was carried over. */
    Moment until(Incarnation incarnation) {
        return isUp(incarnation) ? Moment.later(carriedUntil, ofPresentGeneration(self.knownView())) : Moment.NEVER;
    }

    private boolean isUp(Incarnation incarnation) {
        return incarnation.number() != 0 && !forfeited && self.knownView().isUp(self.id(), incarnation);
    }

    /** Publishes a notice if the lease has begun or ended since the last event. */
    void reportChange(Moment now, Incarnation incarnation, Effects effects) {
        boolean holds = now.isBefore(until(incarnation));
        if (holds != leased) {
            if (holds) {
                effects.note(new Notice.Generic(Notice.Code.LEASE_HELD, "lease held: enough voters reach this server"));
            } else if (isUp(incarnation)) {
                effects.note(new Notice.Generic(Notice.Code.LEASE_LOST, "no lease: too few voters reached"));
            } else {
                effects.note(
                        new Notice.Generic(Notice.Code.LEASE_ENDED, "no lease: this server is not up in the cluster"));
            }
        }
        leased = holds;
    }

    /** R13: keeps the lease of the old generation until it ends by itself, under its own N and Q. */
    void generationEnds(View ended, Incarnation incarnation) {
        if (ended.isUp(self.id(), incarnation)) {
            carriedUntil = Moment.later(carriedUntil, ofPresentGeneration(ended));
        }
        until.clear();
    }

    /** Ends the lease, because the clock jumped or this incarnation has ended. */
    void lapse() {
        until.clear();
        carriedUntil = Moment.NEVER;
    }

    /** Ends the lease for the rest of this incarnation, whatever is granted (I10). */
    void forfeit() {
        forfeited = true;
        lapse();
    }

    /** Begins a new incarnation, without a lease. */
    void begin() {
        forfeited = false;
        lapse();
    }

    private Moment ofPresentGeneration(View view) {
        int needed = view.grantsForLease();
        int granted = 0;
        Moment ofWinner = Moment.NEVER;
        long[] ends = new long[until.size()];
        for (Map.Entry<ServerId, Moment> grant : until.entrySet()) {
            if (view.serverStates().ofVoters().containsKey(grant.getKey())) {
                ends[granted++] = grant.getValue().nanos();
                // W3: the winner is in every quorum, so its grant is enough.
                if (self.hasCastingVote(view, grant.getKey())) {
                    ofWinner = Moment.later(ofWinner, grant.getValue());
                }
            }
        }
        if (granted < needed) {
            return ofWinner;
        }
        Arrays.sort(ends, 0, granted);
        return Moment.later(ofWinner, new Moment(ends[granted - needed]));
    }
}
