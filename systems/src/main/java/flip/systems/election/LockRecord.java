package flip.systems.election;

import flip.membership.protocol.ServerId;
import java.time.Duration;

/**
 * One lock in the {@link LockTable}.
 *
 * @param server where its leader is, or was last
 * @param held whether the present incarnation of that server has the lock, or is about to get it
 * @param reservedFor time for which a permit of an earlier incarnation may still be valid; zero if none is. Until then,
 *     only this candidate can get the lock
 */
public record LockRecord(ServerId server, long token, Candidacy candidacy, boolean held, Duration reservedFor) {
    LockRecord with(boolean isHeld, Duration reservation) {
        return new LockRecord(server, token, candidacy, isHeld, reservation);
    }
}
