package flip.agent.driver;

import flip.systems.event.Run;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Releases, inside the agent, what a dead driver has left. */
interface Cleanup {
    /** Loads what a release needs, while the driver still runs. Changes nothing. */
    default void prepare() {}

    /**
     * Releases the data of these runs, under the driver's lock.
     *
     * @return the runs whose data are surely gone; empty if another process still has the lock after a wait of some
     *     milliseconds
     */
    Optional<List<Run>> release(List<Run> runs) throws IOException;
}
