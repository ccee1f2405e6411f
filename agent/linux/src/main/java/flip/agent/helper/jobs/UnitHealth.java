package flip.agent.helper.jobs;

import com.google.common.primitives.Longs;
import flip.agent.unit.UnitNames;
import flip.agent.unit.UnitProperties;
import flip.membership.protocol.Moment;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/**
 * Decides from the states of a held unit whether it has failed. A restart by an operator is no failure, and neither is
 * one by the unit's own {@code Restart=}, unless the unit keeps crashing. systemd's start limit cannot be trusted with
 * that, because it never stops a unit that crashes every few seconds.
 *
 * <p>The count of crashes survives a start by flip, so that each further crash uses up one of flip's own retries.
 */
final class UnitHealth {
    /** The properties that {@link #observe} needs. */
    static final String PROPERTIES = "ActiveState,SubState,Result,Job,NRestarts,Restart";

    /** Time without a crash after which a unit has all its restarts again, as a job has. */
    private static final Duration RESET_AFTER = Duration.ofSeconds(90);

    /** Longest time between two polls, for a change that leaves the processes as they are. */
    private static final Duration STEADY_POLL_PERIOD = Duration.ofSeconds(3);

    private static final String DISABLE_ADVICE = ", but only `flip disable` keeps it stopped";

    private String processList = "";
    private Moment pollAt = Moment.NEVER;
    private long restarts;
    private long crashes;
    private Moment resetAt = Moment.NEVER;

    /** Since when systemd has been waiting to restart the unit. */
    private Moment waitingSince = Moment.FOREVER;

    /** Notes that flip has started the unit, which resets systemd's count of restarts unless the unit was running. */
    void started() {
        restarts = Long.MAX_VALUE;
        waitingSince = Moment.FOREVER;
        pollAt = Moment.NEVER;
    }

    /**
     * Takes the processes of the unit, and returns whether systemd should be asked for its state. Asking each time
     * would cost about 4 % of a core. Of a unit without processes, such as a mount, only systemd knows the state.
     */
    boolean isPollDue(String processes, Moment now) {
        if (processes.isEmpty() || !processes.equals(processList)) {
            pollAt = Moment.NEVER;
        }
        processList = processes;
        return !now.isBefore(pollAt);
    }

    /** Takes a state of the unit, and returns why it counts as failed. */
    Optional<String> observe(UnitSpec spec, UnitProperties state, boolean hasStopJob, Moment now) {
        boolean hasJob = !state.get("Job").isEmpty();
        pollAt = state.isActive() && !hasJob ? now.plus(STEADY_POLL_PERIOD) : Moment.NEVER;
        long before = restarts;
        restarts = Objects.requireNonNullElse(Longs.tryParse(state.get("NRestarts")), 0L);
        if (restarts > before) {
            crashes = (now.isAfter(resetAt) ? 0 : crashes) + restarts - before;
            resetAt = now.plus(RESET_AFTER);
            waitingSince = Moment.FOREVER;
            if (crashes > spec.retries()) {
                return Optional.of("%s keeps failing, and systemd has restarted it %d times: %s"
                        .formatted(spec.name(), crashes, UnitNames.seeJournal(spec.name())));
            }
        }
        if (hasStopJob) {
            return Optional.of("something other than flip is stopping " + spec.name() + DISABLE_ADVICE);
        }
        boolean isEnding = !hasJob && state.get("ActiveState").equals("deactivating");
        if ((!hasJob && state.isStopped()) || (isEnding && state.get("Restart").equals("no"))) {
            return Optional.of(spec.name() + " is " + state.describe()
                    + (state.isFailed() ? ": " + UnitNames.seeJournal(spec.name()) : DISABLE_ADVICE));
        }
        boolean isWaiting =
                isEnding || state.isStopped() || state.get("SubState").startsWith("auto-restart");
        waitingSince = isWaiting ? Moment.earlier(waitingSince, now) : Moment.FOREVER;
        return isWaiting && now.since(waitingSince).compareTo(spec.restartTimeout()) > 0
                ? Optional.of(spec.name() + " has ended, and systemd has not restarted it within the \"timeout\"")
                : Optional.empty();
    }
}
