package flip.agent.helper.scripts;

import com.google.common.util.concurrent.Uninterruptibles;
import flip.agent.driver.DriverStarter;
import flip.agent.helper.io.DriverLock;
import flip.agent.os.ProcFs;
import flip.agent.os.Threads;
import flip.agent.process.ProcessTree;
import flip.systems.catalog.DatumName;
import flip.systems.event.RunOutcome;
import flip.systems.scripts.ScriptRouter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The script helper of an agent that has ended, as the next agent and {@code flip release} see it. It may still be
 * making its {@link LastAttempt}, and until it is done, nobody else may run a script of its items. It then retries each
 * {@code down} that has failed. Nobody waits for that: the next agent ends the helper with SIGTERM, at which it kills a
 * retry that is running, and notes which ones have succeeded.
 *
 * <p>A helper that does not announce that attempt, or overruns it, is killed with its scripts. If it woke up later, it
 * would stop an item that the next agent has started.
 */
public final class FormerHelper {
    /** Time that a working helper gets to announce its last attempt. */
    private static final Duration NOTE_TIMEOUT = Duration.ofSeconds(2);

    /** Time that a helper gets to end its retries. It needs some milliseconds, unless it hangs. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

    /** Older outcomes do not count, because an operator who runs {@code flip release} later wants a new attempt. */
    static final Duration MAX_AGE = Duration.ofSeconds(10);

    private static final Duration POLL = Duration.ofMillis(20);
    private static final Logger log = LoggerFactory.getLogger("flip.scripts");

    private final Path dataDir;
    private final CompletableFuture<Set<DatumName>> items = new CompletableFuture<>();
    private final CompletableFuture<Map<DatumName, RunOutcome>> outcomes = new CompletableFuture<>();

    /** The items for which {@link #lateSuccess} has been called. */
    private final Set<DatumName> taken = ConcurrentHashMap.newKeySet();

    private final boolean wasRunning;
    private final boolean endsRetries;

    private FormerHelper(Path dataDir, boolean wasRunning, boolean endsRetries) {
        this.endsRetries = endsRetries;
        this.wasRunning = wasRunning;
        this.dataDir = dataDir;
    }

    /**
     * Looks for the helper. In the background, this waits for its first attempt, and then ends its retries. No agent
     * may have started another helper yet.
     */
    public static FormerHelper in(Path dataDir) {
        return find(dataDir, true);
    }

    /** Like {@link #in}, but lets the helper go on retrying. The caller must then run no script of its items. */
    public static FormerHelper leftToRetry(Path dataDir) {
        return find(dataDir, false);
    }

    private static FormerHelper find(Path dataDir, boolean endsRetries) {
        long pid = DriverLock.holder(DriverStarter.lockIn(dataDir, ScriptSupervisor.NAME));
        Optional<ProcessHandle> process = pid == 0 ? Optional.empty() : ProcessHandle.of(pid);
        FormerHelper former = new FormerHelper(dataDir, process.isPresent(), endsRetries);
        process.ifPresentOrElse(it -> Threads.POOL.execute(() -> former.outlast(it)), former::takeOutcomes);
        return former;
    }

    /**
     * Completes when the helper has made its attempt for this item, with the outcome of its last {@code down} if any.
     */
    public CompletableFuture<Optional<RunOutcome>> whenDoneWith(DatumName item) {
        return items.thenCompose(all -> all.contains(item)
                ? outcomes.thenApply(it -> Optional.ofNullable(it.get(item)))
                : CompletableFuture.completedFuture(Optional.empty()));
    }

    /**
     * Returns, only once, the success of a {@code down} that the helper may have finished after this agent's start. The
     * agent may have seen the item as still running, and would block its takeover if a second {@code down} failed
     * because there is nothing left to stop.
     */
    private Optional<RunOutcome> lateSuccess(DatumName item) {
        return Optional.ofNullable(outcomes.getNow(Map.of()).get(item))
                .filter(it -> wasRunning && it instanceof RunOutcome.Succeeded && taken.add(item));
    }

    /** Returns this helper as a router sees it, whose callbacks run on this executor. */
    ScriptRouter.FormerItems asSeenUnder(Executor guarded) {
        return new ScriptRouter.FormerItems() {
            @Override
            public boolean awaitIfBusy(DatumName item, Runnable done) {
                CompletableFuture<?> free = whenDoneWith(item);
                if (free.isDone()) {
                    return false;
                }
                Threads.reportIfFails(free.thenRunAsync(done, guarded));
                return true;
            }

            @Override
            public Optional<RunOutcome> takeLateSuccess(DatumName item) {
                return lateSuccess(item);
            }
        };
    }

    /** Completes when the helper has ended. */
    CompletableFuture<?> whenGone() {
        return outcomes;
    }

    private void outlast(ProcessHandle helper) {
        try {
            await(
                    NOTE_TIMEOUT,
                    () -> !ProcFs.canStillAct(helper) || noteOf(helper).isPresent());
            noteOf(helper).ifPresent(note -> {
                items.complete(Set.copyOf(note.items()));
                await(
                        note.limit(),
                        () -> !ProcFs.canStillAct(helper)
                                || noteOfRetries(helper).isPresent());
            });
            Optional<LastAttempt> retries = noteOfRetries(helper).filter(_ -> ProcFs.canStillAct(helper));
            if (retries.isPresent() && !endsRetries) {
                outcomes.complete(retries.get().outcomes());
                return;
            }
            if (retries.isPresent()) {
                log.info(
                        "the script helper of the former agent still retries down, so flip ends that and runs down itself");
                helper.destroy();
                await(STOP_TIMEOUT, () -> !ProcFs.canStillAct(helper));
            }
            if (ProcFs.canStillAct(helper)) {
                log.warn(
                        "the script helper of the former agent {}, so flip kills its process {}",
                        items.isDone() ? "hangs" : "hangs or cannot write " + LastAttempt.file(dataDir),
                        helper.pid());
                new ProcessTree(helper).kill();
            }
        } finally {
            if (!outcomes.isDone()) {
                takeOutcomes();
            }
        }
    }

    private Optional<LastAttempt> noteOfRetries(ProcessHandle helper) {
        return noteOf(helper).filter(it -> it.limit().isZero());
    }

    private Optional<LastAttempt> noteOf(ProcessHandle helper) {
        return LastAttempt.read(dataDir).filter(it -> it.pid() == helper.pid());
    }

    /** Counts polls instead of time, so that a stall of the whole host does not get a working helper killed. */
    private static void await(Duration limit, BooleanSupplier condition) {
        for (long left = limit.dividedBy(POLL); left > 0 && !condition.getAsBoolean(); left--) {
            Uninterruptibles.sleepUninterruptibly(POLL);
        }
    }

    /** The outcomes count only once, because the items may be started again afterwards. */
    private void takeOutcomes() {
        long writtenMillis = LastAttempt.file(dataDir).toFile().lastModified();
        Optional<LastAttempt> note = LastAttempt.read(dataDir);
        boolean isRecent = Math.abs(System.currentTimeMillis() - writtenMillis) < MAX_AGE.toMillis();
        Map<DatumName, RunOutcome> known = LastAttempt.delete(dataDir) && isRecent
                ? note.map(LastAttempt::outcomes).orElse(Map.of())
                : Map.of();
        outcomes.complete(known);
        items.complete(known.keySet());
    }
}
