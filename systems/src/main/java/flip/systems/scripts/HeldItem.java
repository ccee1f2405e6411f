package flip.systems.scripts;

import flip.membership.protocol.Moment;
import flip.systems.catalog.Backoff;
import flip.systems.catalog.DatumName;
import flip.systems.event.RunOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One item inside the script helper, which never runs two of its scripts at once.
 *
 * <p>When the lease ends, the helper starts {@code down} by itself, and a working agent asks for it in the same moment.
 * The two become one run, because many {@code down} scripts fail when there is nothing left to stop: the request joins
 * the run that is under way, or gets the success of the one that has ended.
 */
final class HeldItem<S extends Script<S>> {
    /** A working agent retries a failed {@code down} itself, and must come first because it needs the outcome. */
    private static final Duration AGENT_HEAD_START = Duration.ofSeconds(1);

    private static final String LEASE_ENDED = "it was ended early, because the lease is over";

    /** A run that has not ended. */
    private static final class Attempt<S> {
        final S run;

        /** Whether the agent waits for the outcome. */
        boolean isRequested;

        boolean isLaunched;

        /** Whether the lease has ended during this run. */
        boolean isCutOff;

        Attempt(S run, boolean isRequested) {
            this.run = run;
            this.isRequested = isRequested;
        }
    }

    private final HeldItems.Context<S> context;
    private final long id;
    private final DatumName name;
    private final List<String> agentMarks;
    private S down;
    private @Nullable Attempt<S> current;

    /** A request that waits for the current run. */
    private @Nullable S next;

    /** Whether the item may be running. */
    private boolean isStarted;

    /** The outcome of the last {@code down} since the last {@code alive}. */
    private Optional<RunOutcome> lastDown = Optional.empty();

    private int failures;
    private Moment retryAt = Moment.NEVER;
    private boolean isAgentGone;

    /** Whether a {@code down} has ended since the agent is gone. */
    private boolean hasTriedAlone;

    private boolean mayRetryAlone = true;
    private boolean isDropped;

    HeldItem(HeldItems.Context<S> context, ItemOrder.Hold<S> hold) {
        this.context = context;
        id = hold.down().id();
        name = hold.name();
        agentMarks = hold.agentMarks();
        down = hold.down();
        isStarted = hold.isStarted();
    }

    DatumName name() {
        return name;
    }

    List<String> agentMarks() {
        return agentMarks;
    }

    Duration downLimit() {
        return down.timeLimit();
    }

    Optional<RunOutcome> lastDown() {
        return lastDown;
    }

    /** Takes the {@code down} that belongs to another {@code alive}. */
    void replaceDown(S other) {
        down = other;
    }

    /** Takes the agent's request for a run. */
    void request(S run) {
        if (run.releases() && current != null && current.run.releases()) {
            current.isRequested = true;
            if (current.isLaunched) {
                context.agent().accept(new ItemReport.Launched(id));
            }
        } else if (run.releases() && current == null && lastDown.orElse(null) instanceof RunOutcome.Succeeded success) {
            context.agent().accept(new ItemReport.Ended(id, success));
        } else if (current == null) {
            begin(run, true);
        } else {
            next = run;
        }
    }

    /** Ends the requested run early, unless its outcome is on its way to the agent. */
    void cancel(Duration grace) {
        if (next != null) {
            next = null;
            context.agent().accept(new ItemReport.Ended(id, new RunOutcome.Cancelled(Duration.ZERO)));
        } else if (current != null && current.isRequested) {
            context.launcher().cancel(current.run.id(), grace);
        }
    }

    /** Confirms to the agent, as soon as no script runs, that none will start any more. */
    void drop() {
        isDropped = true;
        if (current == null) {
            context.agent().accept(new ItemReport.Dropped(id));
        }
    }

    /** Notes that the agent is gone. The item gets a {@code down} at once, unless one is running already. */
    void agentGone() {
        isAgentGone = true;
        next = null;
        retryAt = Moment.NEVER;
    }

    /** Returns whether the item has had its first {@code down} since the agent is gone, or needs none. */
    boolean hasHadFirstAttempt() {
        return hasTriedAlone || isFinished();
    }

    /** Leaves the retries to somebody else, and kills one that is running. The first attempt still goes to its end. */
    void stopRetrying() {
        mayRetryAlone = false;
        if (hasTriedAlone && current != null) {
            context.launcher().cancel(current.run.id(), Duration.ZERO);
        }
    }

    /** Returns whether the helper may exit, as far as this item is concerned. */
    boolean isFinished() {
        return current == null && (!isStarted || (hasTriedAlone && !mayRetryAlone));
    }

    /**
     * Takes the next step towards a release, because there is no lease. Another server may take over after the guard
     * time, so a running {@code alive} gets only this grace (I3).
     */
    void release(Duration grace) {
        if (current != null) {
            if (!current.run.releases() && !current.isCutOff) {
                current.isCutOff = true;
                context.launcher().cancel(current.run.id(), grace);
            }
        } else if (!isFinished() && !context.clock().get().isBefore(retryAt)) {
            context.agent().accept(new ItemReport.Stopping(id));
            begin(down, false);
        }
    }

    /** Notes that the lease has just ended, so that a {@code down} from before is repeated at once if it fails. */
    void hurry() {
        retryAt = Moment.NEVER;
        if (current != null && current.run.releases()) {
            current.isCutOff = true;
        }
    }

    private void begin(S run, boolean isRequested) {
        Attempt<S> attempt = new Attempt<>(run, isRequested);
        current = attempt;
        context.launcher()
                .launch(
                        name,
                        run,
                        line -> context.agent().accept(new ItemReport.Said(id, run.script(), line)),
                        () -> launched(attempt),
                        outcome -> ended(attempt, outcome));
    }

    private void launched(Attempt<S> attempt) {
        attempt.isLaunched = true;
        if (attempt.isRequested && attempt.equals(current)) {
            context.agent().accept(new ItemReport.Launched(id));
        }
    }

    private void ended(Attempt<S> attempt, RunOutcome outcome) {
        current = null;
        if (attempt.run.releases()) {
            downEnded(attempt, outcome);
        } else {
            aliveEnded(attempt, outcome);
        }
        if (isDropped) {
            drop();
        } else if (next != null) {
            S run = next;
            next = null;
            request(run);
        }
    }

    private void aliveEnded(Attempt<S> attempt, RunOutcome outcome) {
        if (attempt.isLaunched && outcome.mayHaveBegun()) {
            isStarted = true;
            lastDown = Optional.empty();
        }
        failures = 0;
        retryAt = Moment.NEVER;
        // The agent would count a run that it has not cancelled itself as a failure of the script.
        boolean isUnleased = attempt.isCutOff && outcome instanceof RunOutcome.Cancelled;
        RunOutcome reported = isUnleased ? new RunOutcome.Unleased(outcome.took(), LEASE_ENDED) : outcome;
        context.agent().accept(new ItemReport.Ended(id, reported));
    }

    private void downEnded(Attempt<S> attempt, RunOutcome outcome) {
        lastDown = Optional.of(outcome);
        hasTriedAlone = isAgentGone;
        if (outcome instanceof RunOutcome.Succeeded) {
            isStarted = false;
        } else {
            Duration delay = attempt.isCutOff
                    ? Duration.ZERO
                    : Backoff.OF_DOWN
                            .after(++failures)
                            .plus(attempt.isRequested && !isAgentGone ? AGENT_HEAD_START : Duration.ZERO);
            retryAt = context.clock().get().plus(delay);
        }
        if (attempt.isRequested) {
            context.agent().accept(new ItemReport.Ended(id, outcome));
        } else if (!isStarted) {
            context.agent().accept(new ItemReport.Stopped(id, outcome.took()));
        }
    }
}
