package flip.lab.sim;

import flip.membership.protocol.Moment;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.ClusterSpecReader;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** Creates the node of each process: the one of the product, or a small one that tests the simulator. */
@FunctionalInterface
interface CoreFactory {
    Core create(
            ServerId self,
            ClusterSpec file,
            ClusterSpecReader reader,
            Optional<PersistentState> persistentState,
            RandomGenerator random,
            Moment now);
}
