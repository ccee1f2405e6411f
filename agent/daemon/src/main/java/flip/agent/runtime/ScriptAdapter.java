package flip.agent.runtime;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Maps;
import flip.agent.helper.scripts.ScriptSupervisor;
import flip.agent.script.ScriptResolver.Found;
import flip.agent.script.ScriptRun;
import flip.agent.script.ScriptRunner;
import flip.membership.protocol.PossibleHoldings;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Step;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.Verb;
import flip.systems.event.Event;
import flip.systems.event.Run;
import flip.systems.event.RunOutcome;
import flip.systems.reconciler.ReleaseReason;
import flip.systems.reconciler.ScriptEnvironment;
import flip.systems.scripts.ItemRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes the node's script runs, its lease and its policies to the {@link ScriptSupervisor}. */
public final class ScriptAdapter {
    private static final Logger log = LoggerFactory.getLogger("flip.scripts");

    private final ScriptRunner runner;
    private final ScriptSupervisor scripts;
    private final Path workingDirectory;

    public ScriptAdapter(ScriptRunner runner, ScriptSupervisor scripts, Path workingDirectory) {
        this.runner = runner;
        this.scripts = scripts;
        this.workingDirectory = workingDirectory.toAbsolutePath();
    }

    /** Takes the cluster spec in force, or that of the file until it is known. */
    void use(ClusterSpec clusterSpec, ServerId self) {
        scripts.use(
                ImmutableMap.copyOf(Maps.transformValues(clusterSpec.systems(), ScriptAdapter::needsLease)),
                clusterSpec.systems().values().stream()
                        .anyMatch(it -> needsLease(it)
                                && it.has(Step.SCRIPTS)
                                && it.servers().contains(self)));
    }

    private static boolean needsLease(SystemSpec system) {
        return system.policy() == SystemSpec.NoQuorumPolicy.STOP;
    }

    /** Takes a new end of the lease, after which an {@code alive} gets this grace. */
    void renew(Supplier<Duration> leaseLeft, Duration grace) {
        scripts.renew(leaseLeft, grace);
    }

    /**
     * Starts a run. The outcome, and a later loss of the item, arrive on other threads.
     *
     * @param leaseLeft tells the time left of the lease; also called on another thread
     */
    void run(Run run, Supplier<Duration> leaseLeft, BiConsumer<Long, RunOutcome> ended, Consumer<Event> lost) {
        // I3: nothing is acquired that this host would refuse to release. The helper does not know the allowlist.
        Optional<String> refusal =
                runner.whyNotOffered(run.resourceAgent().name(Verb.DOWN)).or(() -> runner.whyNotOffered(run.script()));
        if (refusal.isPresent()) {
            ended.accept(run.id(), new RunOutcome.NotStarted(refusal.get()));
            return;
        }
        log.debug("{} {}: {} starts ({})", run.system(), run.datum(), run.script(), run.verb());
        boolean isAlive = run.verb() == Verb.ALIVE;
        scripts.run(new ItemRequest<>(
                new DatumName(run.system(), run.datum()),
                scriptRun(run, run.verb(), run.environment(), isAlive ? leaseLeft : ScriptRun.NO_LEASE),
                isAlive ? Optional.of(downAfter(run)) : Optional.empty(),
                run.environment().containsKey(ScriptEnvironment.LEASE_MILLIS),
                outcome -> ended.accept(run.id(), outcome),
                reason -> lost.accept(new Event.Lost(run.system(), run.datum(), Step.SCRIPTS, reason))));
    }

    /** Returns the {@code down} that the helper runs when the lease ends after this {@code alive}. */
    private ScriptRun downAfter(Run alive) {
        Map<String, String> environment = new HashMap<>(alive.environment());
        environment.remove(ScriptEnvironment.LEASE_MILLIS);
        environment.remove(WatchAdapter.ANNOUNCED);
        environment.put(ScriptEnvironment.EVENT, Verb.DOWN.word());
        environment.put(ScriptEnvironment.REASON, ReleaseReason.CUT_OFF.word());
        return scriptRun(alive, Verb.DOWN, environment, ScriptRun.NO_LEASE);
    }

    private ScriptRun scriptRun(Run run, Verb verb, Map<String, String> environment, Supplier<Duration> leaseLeft) {
        return new ScriptRun(
                run.id(),
                run.resourceAgent().name(verb),
                List.of(run.datum(), run.configJson()),
                environment,
                workingDirectory,
                run.limit(),
                verb == Verb.DOWN,
                leaseLeft,
                run.supervision().execution().user());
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
                                .filter(scripts::isStarted)
                                .forEach(running::add)));
        return running.build();
    }

    /** Forgets an item that is known to have stopped, although its {@code down} fails. This never blocks. */
    public void forget(DatumName item) {
        scripts.forget(item);
    }

    /** Tells why a script or driver cannot be started. Empty if it can. */
    Optional<String> whyNotRun(String script) {
        return runner.find(script) instanceof Found.Missing nothing ? Optional.of(nothing.reason()) : Optional.empty();
    }

    /** Ends a run early, after this grace. A run that is already over has been reported. */
    void cancel(long run, Duration grace) {
        if (!scripts.cancel(run, grace)) {
            log.debug("run {} was over before it could be cancelled", run);
        }
    }
}
