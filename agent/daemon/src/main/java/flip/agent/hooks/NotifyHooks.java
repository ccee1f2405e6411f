package flip.agent.hooks;

import com.google.common.cache.CacheBuilder;
import com.google.common.collect.ImmutableMap;
import flip.agent.api.Problem;
import flip.agent.os.Threads;
import flip.agent.telemetry.Events;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.Datum;
import flip.systems.catalog.SystemSpec;
import flip.systems.diagnosis.ProblemCode;
import flip.systems.event.RunOutcome;
import flip.systems.event.StateChange;
import flip.systems.reconciler.ScriptEnvironment;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Runs {@code notify} for each new state of this server: in order, and one at a time in each system. It outlasts a
 * node, so that the last run of one comes before the first of the next. Thread-safe.
 */
public final class NotifyHooks {
    private static final String EVENT = "notify";

    /** Time for which the status shows a failure. There may be no later run that would clear it. */
    private static final Duration FAILURE_RETENTION = Duration.ofMinutes(30);

    private final Function<StateChange, CompletableFuture<RunOutcome>> runner;

    /** The last run of each group, if it has failed. */
    private final Map<String, Problem> failures = CacheBuilder.newBuilder()
            .expireAfterWrite(FAILURE_RETENTION)
            .<String, Problem>build()
            .asMap();

    /** The systems that have a run, each with the changes that wait, by group. */
    private final Map<String, Map<String, Deque<StateChange>>> busy = new HashMap<>();

    public NotifyHooks(ServerId self, ProgramRunner programs) {
        this(change -> run(self, programs, change));
    }

    /** Makes the hooks for a test. */
    NotifyHooks(Function<StateChange, CompletableFuture<RunOutcome>> runner) {
        this.runner = runner;
    }

    /**
     * Queues a run. Does not block. If the same state waits already, those after it are dropped instead. So a slow
     * program never falls more than four states behind.
     */
    public synchronized void submit(StateChange change) {
        String system = change.placed().spec().name();
        Map<String, Deque<StateChange>> groups = busy.get(system);
        if (groups == null) {
            busy.put(system, new LinkedHashMap<>());
            start(system, change);
            return;
        }
        Deque<StateChange> waiting =
                groups.computeIfAbsent(change.placed().group().name(), it -> new ArrayDeque<>());
        while (waiting.stream().anyMatch(it -> it.state() == change.state())) {
            waiting.removeLast();
        }
        waiting.add(change);
    }

    private void start(String system, StateChange change) {
        Threads.reportIfFails(runner.apply(change)
                .thenAccept(outcome -> recordOutcome(change, outcome))
                .whenCompleteAsync((done, fault) -> ended(system), Threads.POOL));
    }

    private void recordOutcome(StateChange change, RunOutcome outcome) {
        String group = change.placed().toString();
        if (outcome instanceof RunOutcome.Succeeded) {
            failures.remove(group);
            return;
        }
        String message = "the notify hook failed to report the state %s of %s: %s"
                .formatted(change.state().word(), group, outcome.reason());
        failures.put(
                group,
                Problem.of(ProblemCode.NOTIFY_FAILED, message)
                        .with("system", change.placed().spec().name()));
    }

    /** The groups whose last run has failed lately. Does not block. */
    public List<Problem> problems() {
        return List.copyOf(new TreeMap<>(failures).values());
    }

    private synchronized void ended(String system) {
        Iterator<Deque<StateChange>> groups =
                busy.getOrDefault(system, Map.of()).values().iterator();
        if (!groups.hasNext()) {
            busy.remove(system);
            notifyAll();
            return;
        }
        Deque<StateChange> waiting = groups.next();
        StateChange next = waiting.remove();
        if (waiting.isEmpty()) {
            groups.remove();
        }
        start(system, next);
    }

    /** Waits until no run is left. Returns false if some are left after the timeout. */
    public synchronized boolean awaitIdle(Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        for (long left = timeout.toNanos(); !busy.isEmpty() && left > 0; left = deadline - System.nanoTime()) {
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        return busy.isEmpty();
    }

    private static CompletableFuture<RunOutcome> run(ServerId self, ProgramRunner programs, StateChange change) {
        SystemSpec spec = change.placed().spec();
        Datum first = change.placed().group().data().get(0);
        Map<String, String> variables = ImmutableMap.<String, String>builder()
                .putAll(ScriptEnvironment.of(
                        EVENT,
                        self,
                        spec.name(),
                        first,
                        change.epoch(),
                        change.placed().owners(),
                        List.of()))
                .put(ScriptEnvironment.STATE, change.state().word())
                .buildOrThrow();
        String label = EVENT + " " + change.state().word();
        CompletableFuture<RunOutcome> run = programs.run(
                spec.supervision().hooks().notifyHook(),
                Optional.empty(),
                first,
                variables,
                spec.timeout(),
                line -> Events.scriptSaid(spec.name(), first.id(), label, line));
        return run.thenApply(outcome -> {
            HookContext.log(label, spec.name(), first, outcome);
            return outcome;
        });
    }
}
