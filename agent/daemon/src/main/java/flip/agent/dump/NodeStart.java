package flip.agent.dump;

import flip.agent.os.FlipVersion;
import flip.membership.protocol.Moment;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.ServerId;
import flip.systems.Node;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.ClusterSpecReader;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Start of a node. With the events that follow, it determines all that the node does.
 *
 * @param self id of the server
 * @param now time of the start
 * @param epochFloor time of day at the start, in milliseconds. A new cluster begins above that epoch
 * @param seed of all random choices
 * @param configuration text of the cluster's part of the server's own file. It has no key
 * @param persistentState that the server kept; empty for a new server, or one whose disk was lost
 */
public record NodeStart(
        ServerId self,
        Moment now,
        long epochFloor,
        long seed,
        String configuration,
        Optional<PersistentState> persistentState) {
    /**
     * Makes the node.
     *
     * @param file what the text of the configuration says
     * @param reader reads other configurations
     * @throws IllegalArgumentException when the configuration in the persistent state cannot be read
     */
    public Node node(ClusterSpec file, ClusterSpecReader reader) {
        Node node = new Node(self, FlipVersion.ofJar(), file, reader, persistentState, new SplittableRandom(seed), now);
        node.setEpochFloor(epochFloor);
        return node;
    }
}
