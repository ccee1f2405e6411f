package flip.systems.scripts;

import flip.systems.catalog.DatumName;
import flip.systems.event.RunOutcome;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The node's request for an {@code alive} or a {@code down} script. Its callbacks must not block.
 *
 * @param down what releases the item after this {@code alive}; empty if the run is a {@code down} itself
 * @param needsLease whether the item has to stop when the lease ends
 * @param ended called once, with the outcome
 * @param lost called with the reason if the helper releases the item by itself after this {@code alive}
 */
public record ItemRequest<S>(
        DatumName item,
        S run,
        Optional<S> down,
        boolean needsLease,
        Consumer<RunOutcome> ended,
        Consumer<String> lost) {}
