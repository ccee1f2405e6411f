package flip.systems.scripts;

import flip.systems.catalog.DatumName;
import java.time.Duration;
import java.util.List;

/**
 * What the agent asks of its script helper for one item. The agent gives each item a number, which is the id of the
 * {@code down} in its {@link Hold}, and asks for at most one run of an item at a time.
 */
public sealed interface ItemOrder<S> {
    /**
     * Gives the helper an item, with the {@code down} that it is to run when the lease ends.
     *
     * @param isStarted whether the item may be running already
     * @param agentMarks the marks of the daemons that its {@code alive} may have left when it ran inside the agent
     */
    record Hold<S>(DatumName name, boolean isStarted, List<String> agentMarks, S down) implements ItemOrder<S> {}

    /** Asks for a run, which {@link ItemReport.Ended} answers. */
    record Start<S>(long item, S run) implements ItemOrder<S> {}

    /** Ends the run that the agent has asked for early. */
    record Cancel<S>(long item, Duration grace) implements ItemOrder<S> {}

    /** Takes an item back without releasing it, which {@link ItemReport.Dropped} confirms. */
    record Drop<S>(long item) implements ItemOrder<S> {}
}
