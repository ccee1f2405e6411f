package flip.systems.scripts;

import java.time.Duration;

/**
 * A run of an {@code alive} or a {@code down} script. Only a {@link ScriptLauncher} knows how to start it.
 *
 * @param <S> the class that implements this
 */
public interface Script<S extends Script<S>> {
    /** Returns the number by which the run is cancelled. */
    long id();

    /** Returns the name of the script, for the log. */
    String script();

    /** Returns whether this is a {@code down}. */
    boolean releases();

    Duration timeLimit();

    S withId(long otherId);
}
