package flip.systems.election;

import flip.membership.protocol.ServerId;
import java.util.Optional;

/**
 * Candidate that has the lock of a path.
 *
 * @param id label that the program chose; need not be unique
 * @param value what the program tells the others, such as its address
 * @param token fencing token; positive, and higher for each later leader of the path
 */
public record Leader(String id, String value, ServerId server, long token) {
    /** In place of a token: the path has no leader. */
    static final long VACANT = 0;

    /** In place of a token: the leader is not known. */
    static final long UNKNOWN = -1;

    static long tokenOf(Optional<Leader> leader) {
        return leader.map(Leader::token).orElse(VACANT);
    }
}
