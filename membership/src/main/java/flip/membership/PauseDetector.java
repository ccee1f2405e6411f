package flip.membership;

import com.google.common.collect.Comparators;
import flip.membership.protocol.Moment;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * Keeps this server's own pauses, and its time without a quorum, from counting as silence of the members. A server that
 * is late itself may not suspect others (Lifeguard §IV.A).
 */
final class PauseDetector {
    private final LocalServer self;
    private boolean reachesQuorum;
    private Moment aloneSince;

    PauseDetector(LocalServer self, Moment now) {
        this.self = self;
        aloneSince = now;
    }

    /**
     * Takes a pause of this process off the silence of all members. Silence is so counted only while this process runs.
     * A process that pauses again and again still votes down a lost server.
     *
     * @param due moment at which {@link Membership#tick} was due
     */
    void detect(Moment now, Moment due, Supplier<Moment> leaseUntil, Effects effects) {
        Duration late = now.since(due);
        if (late.compareTo(self.timing().gossipInterval()) > 0) {
            self.members().paused(late);
            effects.note(new Notice.Told(
                            Notice.Code.PROCESS_PAUSED,
                            "this process paused for " + late.toMillis() + " ms; no server is suspected for that")
                    .with("paused_ms", late.toMillis()));
            // A server without a lease would have had one for L - G more, at the least.
            Moment leaseEnd = leaseUntil.get().isAfter(due)
                    ? leaseUntil.get()
                    : due.plus(self.pingTimeout().minus(self.timing().gossipInterval()));
            if (!leaseEnd.isAfter(now)) {
                effects.add(new Effect.Stalled());
            }
        }
    }

    /**
     * Gives the others time when this server reaches a quorum again: L, and as long as it had none, 2 L at most. A
     * partition may heal link by link. So the first voters that meet wait for the others before they vote anybody down.
     * Until they meet, {@link VotePolicy} has them say "not yet".
     */
    void checkQuorum(Moment now) {
        boolean before = reachesQuorum;
        reachesQuorum = self.reachesQuorum(now);
        // A win heals no link.
        if (reachesQuorum && !before && !self.hasCastingVote(self.knownView(), self.id())) {
            Duration alone = Comparators.min(now.since(aloneSince), self.pingTimeout());
            self.members().restartSilence(now.plus(alone));
        } else if ((!reachesQuorum && before) || !self.knownView().isFormed()) {
            aloneSince = now; // The wait for a first view is no partition.
        }
    }

    /** Returns whether this server reached a quorum at the last event. */
    boolean reachesQuorum() {
        return reachesQuorum;
    }
}
