package flip.systems.scripts;

import flip.systems.catalog.DatumName;
import flip.systems.event.RunOutcome;
import java.time.Duration;
import java.util.function.Consumer;

/** Runs scripts as children of one process, which is the agent or its helper. */
public interface ScriptLauncher<S> {
    /**
     * Starts a run, but an {@code alive} only if the lease still holds. The callbacks come after this has returned.
     *
     * @param output takes each line that the script prints
     * @param launched called right before the script starts
     * @param ended called once, also if the script could not start
     */
    void launch(DatumName item, S run, Consumer<String> output, Runnable launched, Consumer<RunOutcome> ended);

    /** Ends a run early, after this grace. */
    void cancel(long run, Duration grace);

    /** Returns the mark by which the processes of a run can be found. */
    String markOf(long run);
}
