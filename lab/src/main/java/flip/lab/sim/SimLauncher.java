package flip.lab.sim;

import flip.systems.catalog.DatumName;
import flip.systems.event.Event;
import flip.systems.event.Run;
import flip.systems.event.RunOutcome;
import flip.systems.scripts.ScriptLauncher;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Runs the scripts of one process, which is an agent or a script helper. */
final class SimLauncher implements ScriptLauncher<SimScript> {
    /** What the processes of one host share. */
    static final class Host {
        /** The data whose {@code alive} has begun since the boot, and for which no {@code down} has succeeded. */
        final Set<DatumName> started = new TreeSet<>();

        private final Simulation simulation;
        private final Scripts scripts;
        private final Consumer<Run> begins;

        /** Who waits for the end of each run, by its id. */
        private final Map<Long, Consumer<RunOutcome>> parents = new TreeMap<>();

        /** The ids of a node count up from its clock, so those of the helpers count down from the highest. */
        private long lastOwnId = Long.MAX_VALUE;

        /**
         * Makes a host on which nothing has started.
         *
         * @param begins hears when a run that the node has asked for really begins
         */
        Host(Simulation simulation, Scripts scripts, Consumer<Run> begins) {
            this.simulation = simulation;
            this.scripts = scripts;
            this.begins = begins;
        }

        /** Takes the end of a run. Returns false if that was the run of a driver. */
        boolean ended(Event.RunEnded end) {
            Optional<Consumer<RunOutcome>> parent = Optional.ofNullable(parents.remove(end.run()));
            parent.ifPresent(it -> it.accept(end.runOutcome()));
            return parent.isPresent();
        }
    }

    private final Host host;
    private final BooleanSupplier isLeased;
    private final Consumer<Runnable> process;

    /** The runs whose end the process has not taken in yet, by the ids that the core has given them. */
    private final Map<Long, Run> runs = new TreeMap<>();

    /**
     * Makes the launcher of a new process.
     *
     * @param process runs a task in that process, unless it hangs or is gone
     */
    SimLauncher(Host host, BooleanSupplier isLeased, Consumer<Runnable> process) {
        this.host = host;
        this.isLeased = isLeased;
        this.process = process;
    }

    @Override
    public void launch(
            DatumName item, SimScript script, Consumer<String> output, Runnable launched, Consumer<RunOutcome> ended) {
        if (!script.releases() && !isLeased.getAsBoolean()) {
            soon(() -> ended.accept(new RunOutcome.Unleased(Duration.ZERO, "the lease is over")));
            return;
        }
        Run run = script.isHelpersOwn() ? script.asDown(--host.lastOwnId) : script.run();
        if (!script.releases()) {
            host.started.add(item);
        }
        runs.put(script.id(), run);
        soon(launched);
        host.parents.put(
                run.id(),
                outcome -> process.accept(() -> {
                    runs.remove(script.id());
                    if (script.releases() && outcome instanceof RunOutcome.Succeeded) {
                        host.started.remove(item);
                    }
                    ended.accept(outcome);
                }));
        host.scripts.run(run);
        if (!script.isHelpersOwn()) {
            host.begins.accept(run);
        }
    }

    private void soon(Runnable task) {
        host.simulation.after(0, () -> process.accept(task));
    }

    @Override
    public void cancel(long run, Duration grace) {
        Optional.ofNullable(runs.get(run)).ifPresent(it -> host.scripts.cancel(it.id()));
    }

    @Override
    public String markOf(long run) {
        return Long.toString(run);
    }

    /** Returns the runs whose end the process has not taken in yet. */
    List<Run> runs() {
        return List.copyOf(runs.values());
    }

    /** Kills the scripts half-way. The process must be gone already. */
    void killScripts() {
        host.scripts.abort(runs::containsValue);
    }
}
