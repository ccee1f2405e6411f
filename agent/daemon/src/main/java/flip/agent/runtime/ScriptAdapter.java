package flip.agent.runtime;

import com.google.common.collect.ImmutableSortedSet;
import flip.agent.os.Threads;
import flip.agent.script.ItemRunner;
import flip.agent.script.ScriptResolver.Found;
import flip.agent.script.ScriptRun;
import flip.agent.script.ScriptRunner;
import flip.agent.script.StartedScripts;
import flip.agent.telemetry.Events;
import flip.membership.protocol.PossibleHoldings;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Verb;
import flip.systems.event.Run;
import flip.systems.event.RunOutcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the node's script runs to the script runner. What a script prints is logged here. Its outcome is logged by the
 * node.
 */
public final class ScriptAdapter {
    private static final Logger log = LoggerFactory.getLogger("flip.scripts");

    private final ScriptRunner runner;
    private final StartedScripts started;
    private final Path workingDirectory;

    public ScriptAdapter(ScriptRunner runner, Path dataDir) {
        this.runner = runner;
        this.started = StartedScripts.in(dataDir);
        this.workingDirectory = dataDir;
    }

    /**
     * Starts a run. The outcome arrives on a thread of the runner.
     *
     * @param leaseLeft tells the time left of the lease; also called on such a thread
     */
    void run(Run run, Supplier<Duration> leaseLeft, BiConsumer<Long, RunOutcome> ended) {
        // I3: nothing is acquired that this host would refuse to release.
        Optional<String> refusal = runner.whyNotOffered(run.resourceAgent().name(Verb.DOWN));
        if (refusal.isPresent()) {
            ended.accept(run.id(), new RunOutcome.NotStarted(refusal.get()));
            return;
        }
        DatumName item = new DatumName(run.system(), run.datum());
        String what = run.system() + " " + run.datum() + ": " + run.script();
        log.debug("{} starts ({})", what, run.verb());
        Threads.reportIfFails(new ItemRunner(runner, started)
                .run(
                        item,
                        new ScriptRun(
                                run.id(),
                                run.script(),
                                List.of(run.datum(), run.configJson()),
                                run.environment(),
                                workingDirectory,
                                run.limit(),
                                run.verb() == Verb.DOWN,
                                run.verb() == Verb.ALIVE ? leaseLeft : ScriptRun.NO_LEASE,
                                run.supervision().execution().user()),
                        line -> Events.scriptSaid(run.system(), run.datum(), run.script(), line),
                        () -> {})
                .thenAccept(outcome -> ended.accept(run.id(), outcome)));
    }

    /**
     * Returns those of the items that may still be running since an earlier agent started them. This waits for the
     * disk.
     */
    ImmutableSortedSet<DatumName> leftRunning(PossibleHoldings possible) {
        ImmutableSortedSet.Builder<DatumName> running = ImmutableSortedSet.naturalOrder();
        possible.parts()
                .forEach(part -> part.data()
                        .forEach((system, data) -> data.stream()
                                .map(it -> new DatumName(system, it))
                                .filter(started::contains)
                                .forEach(running::add)));
        return running.build();
    }

    /** Forgets an item that is known to have stopped, although its {@code down} fails. This never blocks. */
    public void forget(DatumName item) {
        started.removeAsync(item);
    }

    /** Tells why a script or driver cannot be started. Empty if it can. */
    Optional<String> whyNotRun(String script) {
        return runner.find(script) instanceof Found.Missing nothing ? Optional.of(nothing.reason()) : Optional.empty();
    }

    /** Ends a run early, after this grace. A run that is already over has been reported. */
    void cancel(long run, Duration grace) {

        if (!runner.cancel(run, grace)) {
            log.debug("run {} was over before it could be cancelled", run);
        }
    }
}
