package flip.systems.election;

import com.google.common.base.Joiner;
import com.google.common.collect.ImmutableSet;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.View;
import flip.membership.wire.Wire;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * All that elections need to know of the node, at one moment.
 *
 * @param view newest view that is known to be chosen. It need not be on the disk
 * @param mature whether the agent has run for long enough to come up
 * @param stopping whether the agent stops. Its leaders stay, because it may be a restart
 * @param servers the configured ones
 * @param followedPaths paths that any system follows
 * @param unservedPaths those of them whose data this server cannot hold
 */
public record NodeState(
        View view,
        Incarnation incarnation,
        boolean leased,
        boolean reachesQuorum,
        boolean mature,
        boolean drained,
        boolean stopping,
        ImmutableSet<ServerId> servers,
        ImmutableSet<String> followedPaths,
        ImmutableSet<String> unservedPaths) {
    /** State while no node runs. */
    public static final NodeState NONE = new NodeState(
            View.NONE,
            new Incarnation(0, 0),
            false,
            false,
            true,
            false,
            false,
            ImmutableSet.of(),
            ImmutableSet.of(),
            ImmutableSet.of());

    boolean isUp(ServerId self) {
        return incarnation.number() != 0 && view.isUp(self, incarnation);
    }

    /** Reason why this server enters no candidates; empty if it does. */
    Optional<ClientEvent.WaitReason> waitReason() {
        if (!reachesQuorum) {
            return Optional.of(ClientEvent.WaitReason.NO_QUORUM);
        }
        if (drained || stopping) {
            return Optional.of(ClientEvent.WaitReason.DRAINED);
        }
        return leased ? Optional.empty() : Optional.of(ClientEvent.WaitReason.NOT_UP);
    }

    /** Returns whether a configured server is away, and so cannot say which permits it gave. */
    boolean lacksServer() {
        return absent().anyMatch(it -> servers.contains(it.getKey()));
    }

    /** Returns whether this cluster replaces no other, and each server that was ever up is up now. */
    boolean hasLostNothing() {
        return !view.isRecovered()
                && absent().allMatch(it -> it.getValue().incarnation().number() == 0);
    }

    /** Returns the {@link SavedTtl#basis} of this state. */
    long basis() {
        StringBuilder facts = new StringBuilder(view.clusterId() + " " + incarnation.identity());
        absent().filter(it -> !servers.contains(it.getKey()))
                .forEach(it -> Joiner.on(' ')
                        .appendTo(
                                facts,
                                "",
                                it.getKey(),
                                it.getValue().identity(),
                                it.getValue().incarnation().number()));
        return Wire.digest(facts.toString());
    }

    /** Servers that were ever admitted, and are not up. */
    private Stream<Map.Entry<ServerId, ServerState>> absent() {
        return view.serverStates().entrySet().stream()
                .filter(it -> it.getValue().identity() != 0 && it.getValue().state() != ServerState.State.UP);
    }
}
