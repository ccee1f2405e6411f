package flip.lab.sim;

import com.google.common.collect.ImmutableSortedMap;
import flip.systems.catalog.Verb;
import flip.systems.event.Run;
import flip.systems.scripts.Script;
import java.time.Duration;

/**
 * A script as the core routes it.
 *
 * @param run the node's request, or for the helper's own {@code down} the {@code alive} that it undoes
 */
record SimScript(long id, Run run, boolean isHelpersOwn) implements Script<SimScript> {
    @Override
    public String script() {
        return run.resourceAgent().name(isHelpersOwn ? Verb.DOWN : run.verb());
    }

    @Override
    public boolean releases() {
        return isHelpersOwn || run.verb() == Verb.DOWN;
    }

    @Override
    public Duration timeLimit() {
        return run.limit();
    }

    @Override
    public SimScript withId(long otherId) {
        return new SimScript(otherId, run, isHelpersOwn);
    }

    /** Returns the helper's own {@code down}, as a run with this id. */
    Run asDown(long runId) {
        return new Run(
                runId,
                run.system(),
                run.datum(),
                Verb.DOWN,
                run.resourceAgent(),
                run.configJson(),
                ImmutableSortedMap.of(),
                run.limit(),
                run.limit(),
                run.supervision());
    }
}
