package flip.systems.election;

import java.time.Duration;
import java.util.Optional;

/**
 * All that a server and the coordinator say to each other. An update is the whole state of one path, so a later one
 * replaces one that is not sent yet.
 */
public sealed interface Update {

    /**
     * To the coordinator: this server takes part in a path.
     *
     * @param ticket number of its first candidate, never used again; 0 if it only watches. Another ticket frees the
     *     lock of the one before
     * @param token of the lock that the ticket has; 0 for none
     * @param waited time since that candidate joined
     * @param knownToken of the leader that the server knows; 0 for a vacancy, -1 if it knows nothing
     */
    record Claim(String path, long ticket, long token, Duration waited, long knownToken) implements Update {}

    /** To the coordinator: this server has nothing to do with the path any more. */
    record Withdraw(String path) implements Update {}

    /** To the coordinator: this server has claimed all its locks in this term. */
    record Reported() implements Update {}

    /**
     * From the coordinator: that ticket has the lock. It names no path, so that a thousand grants take few round trips.
     */
    record Grant(long ticket, long token) implements Update {}

    /**
     * From the leader's server to the coordinator, and from there to the others. No lock depends on it, so all other
     * updates go first.
     */
    record Announce(String path, Optional<Leader> leader) implements Update {}
}
