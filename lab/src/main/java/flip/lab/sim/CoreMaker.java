package flip.lab.sim;

import flip.membership.Rules;
import flip.membership.protocol.Moment;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.Catalog;
import flip.systems.catalog.CatalogReader;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Creates the node of each process: the one of the product, or a small one that tests the
 * simulator.
 */
@FunctionalInterface
interface CoreMaker {
    Core create(
            ServerId self,
            Catalog file,
            CatalogReader reader,
            Optional<PersistentState> persistentState,
            RandomGenerator random,
            Moment now,
            Rules rules);
}
