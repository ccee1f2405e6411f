package flip.membership.witness;

import com.google.common.collect.ImmutableSet;
import flip.membership.protocol.Header;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import java.time.Duration;

/**
 * The other voter of a pair, as this server has last heard of it.
 *
 * @param reachedAt moment of the last round trip with it
 * @param flags those of its last message, which may belong to an earlier generation
 * @param isInGeneration whether it has a view of the present generation on its disk
 * @param isSilentSinceLastWill whether its driver has reported the death of its agent, and nothing has come since
 * @param isReplaced whether it has been heard with another identity since, so that it has lost its state
 * @param writeLatency time that its disk needs for a write, by its own account
 */
public record Peer(
        ServerId id,
        Moment reachedAt,
        ImmutableSet<Header.Flag> flags,
        boolean isInGeneration,
        boolean isSilentSinceLastWill,
        boolean isReplaced,
        Duration writeLatency) {

    /** Returns whether the peer has set that flag in the present generation. */
    boolean hasFlag(Header.Flag flag) {
        return isInGeneration && flags.contains(flag);
    }

    boolean isStopping() {
        return flags.contains(Header.Flag.STOPPING);
    }

    boolean isDiskFailing() {
        return flags.contains(Header.Flag.DISK);
    }
}
