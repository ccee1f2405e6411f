package flip.systems.election;

import flip.membership.protocol.Moment;
import java.util.Optional;

/** One candidate or watcher of a program on this server. */
final class Participant {
    final long connection;
    final long ref;
    final String path;

    /** Empty for a watcher. */
    final Optional<ClientRequest.Join> candidacy;

    final Moment joinedAt;

    /** Whether it is passed over until its connection gets a permit. */
    boolean suspended;

    /** Token of the leader of which the program was told last. */
    long knownToken = Leader.UNKNOWN;

    Participant(long connection, long ref, String path, Optional<ClientRequest.Join> candidacy, Moment joinedAt) {
        this.connection = connection;
        this.ref = ref;
        this.path = path;
        this.candidacy = candidacy;
        this.joinedAt = joinedAt;
    }

    boolean isCandidate() {
        return candidacy.isPresent();
    }
}
