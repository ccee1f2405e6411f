package flip.agent.driver;

import flip.systems.catalog.AddressSettings;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Verb;
import flip.systems.event.Run;
import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Releases the data of a driver while none of its processes is ready. A new JVM takes longer to start than the guard
 * lasts (I3).
 *
 * <p>All that the last process may have held is released before the node asks, because the next process soon takes the
 * lock. What cannot be released is left to that process. Guarded by the supervisor.
 */
final class FallbackRelease {
    private static final Logger log = LoggerFactory.getLogger("flip.drivers");

    private final Executor background;
    private final Executor guarded;

    /** The last {@code alive} or {@code linger} of each datum that was not released since. */
    private final Map<DatumName, Run> maybeHeld = new LinkedHashMap<>();

    /** Those of them that lack {@code kernel_lease}. A late driver is judged by this many times a second. */
    private final Set<DatumName> withoutKernelLease = new HashSet<>();

    // Results since the last alive, or end of a process.
    private final Set<Target> tried = new HashSet<>();
    private final Set<Target> released = new HashSet<>();

    private Optional<Cleanup> cleanup = Optional.empty();
    private boolean prepared;
    private boolean running;

    /**
     * Whether {@link #serve} has found nothing to do, and nothing has changed since. After a failed cleanup, it would
     * otherwise go through all data for each of thousands of downs.
     */
    private boolean isIdle;

    /** A datum with the config that says where it is. */
    private record Target(DatumName name, String configJson) {
        Target(Run run) {
            this(nameOf(run), run.configJson());
        }
    }

    /**
     * Makes a fallback that has no cleanup until {@link #use}.
     *
     * @param background runs a cleanup, which may block
     * @param guarded runs a task under the supervisor's lock, and then does what is due
     */
    FallbackRelease(Executor background, Executor guarded) {
        this.background = background;
        this.guarded = guarded;
    }

    /** Names the cleanup for the process that has just said hello. A user's driver has none. */
    void use(Optional<Cleanup> next) {
        cleanup = next;
        isIdle = false;
    }

    /** Loads the code of the cleanup now, so that the first release is fast and needs no disk. */
    void prepare() {
        if (!prepared && cleanup.isPresent()) {
            prepared = true;
            background.execute(cleanup.get()::prepare);
        }
    }

    /** Notes that a run has begun to wait. */
    void onWaiting(Run run) {
        Target target = new Target(run);
        if (covers(run) && (released.contains(target) || !tried.contains(target))) {
            isIdle = false;
        }
    }

    void onSent(Run run) {
        if (run.verb() != Verb.DOWN) {
            forgetResults();
            maybeHeld.put(nameOf(run), run);
            if (AddressSettings.hasKernelLease(run.environment())) {
                withoutKernelLease.remove(nameOf(run));
            } else {
                withoutKernelLease.add(nameOf(run));
            }
        }
    }

    void onSucceeded(Run run) {
        if (run.verb() == Verb.DOWN) {
            isIdle &= maybeHeld.remove(nameOf(run)) == null;
            withoutKernelLease.remove(nameOf(run));
        }
    }

    void forgetResults() {
        tried.clear();
        released.clear();
        isIdle = false;
    }

    /** Returns whether the process may hold something, and all of that has {@code kernel_lease}. */
    boolean isAllUnderKernelLease() {
        return !maybeHeld.isEmpty() && withoutKernelLease.isEmpty();
    }

    int countMaybeHeld() {
        return maybeHeld.size();
    }

    /** Returns whether this run can be carried out without a process. */
    boolean covers(Run run) {
        return cleanup.isPresent() && run.verb() == Verb.DOWN;
    }

    /** Returns whether a cleanup runs. Nothing may be acquired then, or its result would be stale. */
    boolean isRunning() {
        return running;
    }

    /** Answers the waiting downs whose data are gone, and starts a cleanup for the rest. */
    void serve(DriverRequests requests) {
        if (cleanup.isEmpty() || running || isIdle) {
            return;
        }
        requests.succeedWaiting(
                run -> covers(run) && released.contains(new Target(run)) && !maybeHeld.containsKey(nameOf(run)));
        List<Run> batch = Stream.concat(
                        maybeHeld.values().stream(), requests.waitingRuns().filter(this::covers))
                .filter(run -> !tried.contains(new Target(run)))
                .toList();
        isIdle = batch.isEmpty();
        if (!isIdle) {
            running = true;
            Cleanup current = cleanup.get();
            background.execute(() -> {
                Optional<List<Run>> gone = attempt(current, batch);
                guarded.execute(() -> finish(batch, gone));
            });
        }
    }

    private static Optional<List<Run>> attempt(Cleanup cleanup, List<Run> batch) {
        try {
            return cleanup.release(batch);
        } catch (IOException | RuntimeException | Error e) { // Without a result, the driver would wait for ever.
            log.warn(
                    "the agent cannot release what driver {} has left: {}",
                    batch.get(0).script(),
                    e.toString());
            return Optional.of(List.of());
        }
    }

    private void finish(List<Run> batch, Optional<List<Run>> gone) {
        running = false;
        if (gone.isPresent()) {
            batch.forEach(run -> tried.add(new Target(run)));
            for (Run run : gone.get()) {
                released.add(new Target(run));
                if (maybeHeld.remove(nameOf(run), run)) {
                    withoutKernelLease.remove(nameOf(run));
                }
            }
        }
    }

    private static DatumName nameOf(Run run) {
        return new DatumName(run.system(), run.datum());
    }
}
