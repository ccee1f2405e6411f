package flip.agent.helper.scripts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.google.common.collect.Maps;
import com.google.common.util.concurrent.Uninterruptibles;
import flip.agent.config.guarantees.Guarantees;
import flip.agent.config.value.LogSettings;
import flip.agent.helper.io.LineChannel;
import flip.agent.kernel.ErrnoException;
import flip.agent.kernel.Kernel;
import flip.agent.kernel.UnixDatagramSocket;
import flip.agent.os.Signals;
import flip.agent.os.TextSanitizer;
import flip.agent.os.Threads;
import flip.agent.script.ItemRunner;
import flip.agent.script.ScriptResolver;
import flip.agent.script.ScriptRun;
import flip.agent.script.ScriptRunner;
import flip.agent.script.StartedScripts;
import flip.membership.protocol.Moment;
import flip.systems.catalog.DatumName;
import flip.systems.event.RunOutcome;
import flip.systems.scripts.HeldItems;
import flip.systems.scripts.ItemOrder;
import flip.systems.scripts.ItemReport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The main thread of the script helper. It passes the agent's requests and the ends of runs to the {@link HeldItems},
 * and watches the lease. It never waits for the agent, a script or the disk while an item may need its {@code down}.
 */
final class HelperLoop {
    /** Longest wait for the disk before the helper exits. */
    private static final long NOTE_TIMEOUT_SECONDS = 1;

    /** Begins a warning of the facility "daemon" in syslog(3). */
    private static final String SYSLOG_HEADER = "<28>flip: ";

    /** Time between two checks of the {@link RetryConditions}. No agent starts that quickly. */
    private static final Duration CHECK_PERIOD = Duration.ofMillis(500);

    /** Time that an attempt may need beyond its limit, to kill first an {@code alive} and then the {@code down}. */
    private static final Duration KILL_TIME = Duration.ofSeconds(8);

    private final Kernel kernel;
    private final LineChannel agent;
    private final RetryConditions conditions;
    private final Kernel.Pipe wakeUp;

    /** What the threads of the runs have to report. The limits on the output of a run bound it. */
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    /** The threads of the runs read this right before they start an {@code alive}. */
    private volatile SharedLease lease = SharedLease.none();

    private volatile boolean isAgentGone;

    HelperLoop(Kernel kernel, LineChannel agent, RetryConditions conditions) throws ErrnoException {
        this.conditions = conditions;
        this.kernel = kernel;
        this.agent = agent;
        wakeUp = kernel.pipe();
        kernel.setNonBlocking(wakeUp.readEnd());
        kernel.setNonBlocking(wakeUp.writeEnd());
    }

    /** Serves the agent until it is gone, and then releases what it has left. */
    void run() throws ErrnoException {
        agent.send("hello", "1", "scripts");
        List<String> first = List.of();
        while (first.isEmpty() && !agent.isClosed()) {
            agent.await(Moment.FOREVER, List.of());
            first = agent.receive();
        }
        if (first.isEmpty() || !(HelperRequest.of(first.getFirst()) instanceof HelperRequest.Setup setup)) {
            return;
        }
        ScriptResolver folders = new ScriptResolver(setup.dirs().folders(), setup.dirs()::trusts);
        try (ScriptRunner runner = ScriptRunner.withMarks(folders, setup.markPrefix())) {
            runner.warmUp();
            ItemRunner itemRunner = new ItemRunner(runner, StartedScripts.in(setup.dataDir()));
            HeldItems<ScriptRun> items = new HeldItems<>(new HeldItems.Context<>(
                    new ItemLauncher(itemRunner, this::execute, this::execute),
                    () -> new Moment(System.nanoTime()),
                    this::leaseLeft,
                    this::report));
            first.forEach(line -> handle(items, HelperRequest.of(line)));
            serve(items);
            releaseAlone(items, setup);
        }
    }

    private void serve(HeldItems<ScriptRun> items) throws ErrnoException {
        while (!agent.isClosed()) {
            awaitWork(items);
            // After a stall of this process, renewals wait in the pipe. So the lease counts as over only if it already
            // was before they were read, and still is afterwards.
            boolean wasOver = items.isLeaseOver();
            agent.receive().forEach(line -> handle(items, HelperRequest.of(line)));
            if (wasOver && items.isLeaseOver()) {
                items.release();
            }
        }
    }

    private void handle(HeldItems<ScriptRun> items, HelperRequest request) {
        switch (request) {
            case HelperRequest.Setup _, HelperRequest.Ping _ -> send(new HelperReport.Ready());
            case HelperRequest.Renew renew -> {
                lease = renew.lease();
                items.renewed(renew.grace());
            }
            case HelperRequest.OfItem(ItemOrder.Start<ScriptRun>(var item, var run))
            when !run.releases() -> items.handle(new ItemOrder.Start<>(item, run.with(run.id(), this::aliveLeft)));
            case HelperRequest.OfItem(var order) -> items.handle(order);
        }
    }

    private Duration leaseLeft() {
        return lease.left();
    }

    /** An {@code alive} that is still on its way must not start once the agent is gone. */
    private Duration aliveLeft() {
        return isAgentGone ? Duration.ZERO : lease.left();
    }

    private void releaseAlone(HeldItems<ScriptRun> items, HelperRequest.Setup setup) throws ErrnoException {
        isAgentGone = true;
        items.agentGone();
        if (items.names().isEmpty()) {
            return;
        }
        LastAttempt begun = new LastAttempt(
                ProcessHandle.current().pid(),
                attemptLimit(items),
                marks(items, setup.markPrefix()),
                items.names(),
                Map.of());
        CompletableFuture<?> noted = Threads.supplyAsync(() -> write(begun, setup.dataDir()));
        items.release();
        // The next agent sends this to take the retries over. A host that shuts down would otherwise wait for them.
        Signals.on("TERM", () -> execute(items::stopRetrying));
        releaseUntil(items, items::hasMadeFirstAttempt);
        Map<DatumName, RunOutcome> outcomes = items.outcomes();
        CompletableFuture<?> logged = CompletableFuture.completedFuture(null);
        if (!items.isFinished()) {
            LastAttempt retrying = new LastAttempt(begun.pid(), Duration.ZERO, begun.marks(), begun.items(), outcomes);
            noted = noted.thenCompose(_ -> Threads.supplyAsync(() -> write(retrying, setup.dataDir())))
                    .whenComplete((isWritten, _) -> watchConditions(items, setup.dataDir(), isWritten));
            String failed = describeFailures(items);
            var _ = warnInBackground("the agent is gone, so the script helper retries `down` for " + failed);
            outcomes = retry(items);
            String left = describeFailures(items);
            String end = left.isEmpty()
                    ? "the script helper's retries of `down` have succeeded"
                    : "the script helper no longer retries `down` for " + left;
            logged = warnInBackground(end);
        }
        LastAttempt ended = begun.with(outcomes);
        noted.thenCompose(_ -> Threads.supplyAsync(() -> write(ended, setup.dataDir())))
                .thenCombine(logged, (isWritten, _) -> isWritten)
                .exceptionally(noThread -> false)
                .completeOnTimeout(false, NOTE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .join();
    }

    /**
     * Retries until that is over, and returns only the recent successes. Whoever has ended the retries is to make an
     * attempt of its own for the rest, because somebody may have started an item again since it was stopped.
     */
    private Map<DatumName, RunOutcome> retry(HeldItems<ScriptRun> items) throws ErrnoException {
        Map<DatumName, Moment> succeededAt = new HashMap<>();
        releaseUntil(items, () -> {
            Maps.filterValues(items.outcomes(), RunOutcome.Succeeded.class::isInstance)
                    .keySet()
                    .forEach(it -> succeededAt.putIfAbsent(it, kernel.now()));
            return items.isFinished();
        });
        succeededAt.values().removeIf(it -> it.plus(FormerHelper.MAX_AGE).isBefore(kernel.now()));
        return Maps.filterKeys(items.outcomes(), succeededAt::containsKey);
    }

    /** Names the first item whose last {@code down} has failed, and counts the others. Empty if there is none. */
    private static String describeFailures(HeldItems<ScriptRun> items) {
        Map<DatumName, RunOutcome> failed =
                Maps.filterValues(items.outcomes(), it -> !(it instanceof RunOutcome.Succeeded));
        String others = failed.size() > 1 ? ", and for " + (failed.size() - 1) + " more" : "";
        return failed.entrySet().stream()
                .findFirst()
                .map(it -> TextSanitizer.printable(
                                it.getKey() + " (" + it.getValue().reason() + ")")
                        + others)
                .orElse("");
    }

    /** Returns whether the note was written. */
    private boolean write(LastAttempt note, Path dataDir) {
        if (!conditions.hasLock()) {
            return false; // The directory may belong to another helper by now.
        }
        try {
            note.write(dataDir);
            return true;
        } catch (IOException e) {
            warn("the script helper cannot write the note of its last attempt, so it may be killed,"
                    + " and `down` may run again: " + e);
            return false;
        }
    }

    /** If a script has used up the unit's threads, only the warning is lost, and the retries go on. */
    private static CompletableFuture<?> warnInBackground(String warning) {
        return Threads.supplyAsync(() -> {
            warn(warning);
            return true;
        });
    }

    /** Writes to syslog, because no agent reads our output any more. This may block. */
    private static void warn(String warning) {
        try (UnixDatagramSocket syslog = UnixDatagramSocket.connect(LogSettings.DEV_LOG.path())) {
            syslog.send((SYSLOG_HEADER + warning).getBytes(UTF_8));
        } catch (IOException noSyslog) {
            System.err.println("flip helper: " + warning); // An agent that is still stopping logs this.
        }
    }

    private void releaseUntil(HeldItems<ScriptRun> items, BooleanSupplier isDone) throws ErrnoException {
        while (!isDone.getAsBoolean()) {
            awaitWork(items);
            items.release();
        }
    }

    /** Ends the retries with their conditions, or at once without a note, for which the next agent would wait. */
    private void watchConditions(HeldItems<ScriptRun> items, Path dataDir, @Nullable Boolean isWritten) {
        if (!Boolean.TRUE.equals(isWritten)) {
            execute(items::stopRetrying);
            return;
        }
        Threads.POOL.execute(() -> {
            while (conditions.hold(LastAttempt.files(dataDir))) {
                Uninterruptibles.sleepUninterruptibly(CHECK_PERIOD);
            }
            execute(items::stopRetrying);
        });
    }

    /** Returns the longest time that one {@code down} of every item can take. */
    private static Duration attemptLimit(HeldItems<ScriptRun> items) {
        int rounds = Math.ceilDiv(items.names().size(), Guarantees.MAX_PARALLEL_RELEASES);
        return items.longestDown().plus(KILL_TIME).multipliedBy(rounds);
    }

    /** Returns a regular expression for the marks of the helper's runs, and of the daemons that it is to stop. */
    private static String marks(HeldItems<ScriptRun> items, String ownPrefix) {
        return Stream.concat(Stream.of(ownPrefix + "-.*"), items.agentMarks().stream())
                .collect(joining("|"));
    }

    private void awaitWork(HeldItems<ScriptRun> items) throws ErrnoException {
        Moment deadline = items.nextCheck().map(kernel.now()::plus).orElse(Moment.FOREVER);
        List<Integer> others = List.of(wakeUp.readEnd());
        Set<Integer> ready =
                agent.isClosed() ? kernel.poll(others, List.of(), deadline) : agent.await(deadline, others);
        if (!ready.isEmpty()) {
            kernel.read(wakeUp.readEnd());
        }
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
    }

    /** Runs a task on the main thread. Any thread may call this. */
    private void execute(Runnable task) {
        tasks.add(task);
        try {
            kernel.write(wakeUp.writeEnd(), new byte[1]);
        } catch (ErrnoException e) {
            throw new AssertionError("this process holds both ends of the pipe", e);
        }
    }

    /** An agent that leaves too much unread counts as gone, so output is dropped while it does not read. */
    private void report(ItemReport report) {
        if (report instanceof ItemReport.Said && agent.isCongested()) {
            return;
        }
        send(new HelperReport.OfItem(report));
        if (!agent.isClosed()
                && (report instanceof ItemReport.Stopping
                        || (report instanceof ItemReport.Said && agent.isCongested()))) {
            // The agent must learn of a release even if this process dies during it, and only output that the pipe
            // really does not take may be dropped.
            agent.flush();
        }
    }

    private void send(HelperReport report) {
        if (!agent.isClosed()) {
            agent.send(report.line());
        }
    }
}
