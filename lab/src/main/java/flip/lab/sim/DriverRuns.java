package flip.lab.sim;

import flip.systems.event.Event;
import flip.systems.event.Run;
import flip.systems.event.RunOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Runs that an agent wants of a driver, and that no process of the driver has begun. */
final class DriverRuns {
    private final Consumer<Event> agent;

    /** Runs that wait until a process is ready. */
    private final List<Run> waiting = new ArrayList<>();

    /** Runs that were asked of a process that hears nothing any more. */
    private final List<Run> unheard = new ArrayList<>();

    DriverRuns(Consumer<Event> agent) {
        this.agent = agent;
    }

    void waits(Run run) {
        waiting.add(run);
    }

    void unheard(Run run) {
        unheard.add(run);
    }

    /** Takes out all runs that wait. */
    List<Run> taken() {
        List<Run> taken = List.copyOf(waiting);
        waiting.clear();
        return taken;
    }

    void fail(Run run, String reason) {
        agent.accept(new Event.RunEnded(run.id(), new RunOutcome.Failed(Duration.ZERO, reason)));
    }

    /** The run is not asked for, because there is no lease for what it would acquire. */
    void unleased(Run run) {
        agent.accept(new Event.RunEnded(run.id(), new RunOutcome.Unleased(Duration.ZERO, "the lease is over")));
    }

    void failUnheard(String reason) {
        List<Run> failed = List.copyOf(unheard);
        unheard.clear();
        failed.forEach(run -> fail(run, reason));
    }

    /** Takes out a run that waits, and lets it fail. Returns whether there was one. */
    boolean cancel(long run) {
        Optional<Run> unsent = waiting.stream().filter(each -> each.id() == run).findFirst();
        unsent.ifPresent(each -> {
            waiting.remove(each);
            agent.accept(new Event.RunEnded(run, new RunOutcome.NotStarted("ended early")));
        });
        return unsent.isPresent();
    }

    /** The agent is gone, so nobody wants these runs any more. */
    void clear() {
        waiting.clear();
        unheard.clear();
    }
}
