package flip.systems.election;

import com.google.common.collect.ImmutableSet;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import java.util.Optional;

/**
 * All that elections need to know of the node, at one moment.
 *
 * @param view newest view that is known to be chosen. It need not be on the disk
 * @param drained whether the server is drained, or its agent stops
 * @param serverCount number of configured servers
 * @param followedPaths paths that any system follows
 */
public record NodeState(
        View view,
        Incarnation incarnation,
        boolean leased,
        boolean reachesQuorum,
        boolean drained,
        int serverCount,
        ImmutableSet<String> followedPaths) {
    /** State while no node runs. */
    public static final NodeState NONE =
            new NodeState(View.NONE, new Incarnation(0, 0), false, false, false, 1, ImmutableSet.of());

    boolean isUp(ServerId self) {
        return incarnation.number() != 0 && view.isUp(self, incarnation);
    }

    /** Reason why this server enters no candidates; empty if it does. */
    Optional<ClientEvent.WaitReason> waitReason() {
        if (!reachesQuorum) {
            return Optional.of(ClientEvent.WaitReason.NO_QUORUM);
        }
        if (drained) {
            return Optional.of(ClientEvent.WaitReason.DRAINED);
        }
        return leased ? Optional.empty() : Optional.of(ClientEvent.WaitReason.NOT_UP);
    }
}
