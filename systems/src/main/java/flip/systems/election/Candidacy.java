package flip.systems.election;

import java.time.Duration;

/**
 * The part of a candidate that other servers know. The candidate's value is left out, because a long one would delay
 * locks.
 *
 * @param id label that the program chose
 * @param ttl length of its permits
 * @param secret proof that a later connection is the same candidate; 0 if it cannot resume
 */
public record Candidacy(String id, Peer peer, Duration ttl, long secret) {
    /** Stands in for a server that only watches. */
    static final Candidacy NONE = new Candidacy("", Peer.UNKNOWN, Duration.ZERO, 0);

    /** Returns whether the other one is this candidate on a later connection. */
    boolean isResumedBy(Candidacy other) {
        return secret != 0 && secret == other.secret && ttl.equals(other.ttl);
    }
}
