package flip.agent.unit;

import com.google.common.base.CharMatcher;
import com.google.common.collect.Comparators;
import com.google.common.util.concurrent.Uninterruptibles;
import flip.agent.os.Threads;
import flip.agent.process.Cgroup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;

/**
 * The two halves of the start of a unit. Between them the caller opens the {@link UnitGate}, if it still has a lease.
 */
public final class UnitStart {
    /** A very short {@code timeout} must not make flip ask systemd without a pause. */
    private static final Duration MIN_QUEUE_TIMEOUT = Duration.ofSeconds(1);

    private UnitStart() {}

    /** Makes sure that flip could end the unit by force, and returns the cgroup in which it will run. Blocks. */
    public static Cgroup prepare(String unit) throws IOException {
        Optional<String> fault = UnitInspector.whyHostIsUnfit();
        if (fault.isPresent()) {
            throw new IOException(fault.get());
        }
        UnitProperties state = Systemctl.show(unit, "LoadState,ActiveState,ExecCondition," + UnitCgroups.PROPERTIES);
        fault = UnitInspector.whyNotStartable(unit, state);
        if (fault.isPresent()) {
            throw new IOException(fault.get());
        }
        UnitGate gate = new UnitGate(unit);
        if (UnitGate.lacksDropIn(state) || !gate.isInUse()) {
            UnitGate.install(List.of(unit));
        }
        if (state.isFailed()) {
            Systemctl.resetFailed(unit); // A unit that has hit its start limit would refuse to start.
        }
        gate.forgetFailedStop();
        return UnitCgroups.of(state);
    }

    /**
     * Starts the unit, or adopts a copy that runs. Blocks until it is active, and returns its actual cgroup.
     *
     * @param queueTimeout how long the start may wait for other jobs of systemd. The unit's own time limit does not
     *     count that wait. The stop that follows a failed start cancels the job
     */
    public static Cgroup run(String unit, Duration queueTimeout) throws IOException {
        Future<?> start = Threads.supplyAsync(() -> {
            try {
                Systemctl.start(unit);
                return unit;
            } catch (IOException e) {
                // systemctl's own advice is in its second line, which the message lacks.
                throw new UncheckedIOException(
                        new IOException(CharMatcher.is('.').trimTrailingFrom(String.valueOf(e.getMessage())) + ": "
                                + UnitNames.seeJournal(unit)));
            }
        });
        while (!awaitEnd(start, Comparators.max(queueTimeout, MIN_QUEUE_TIMEOUT))) {
            if (Systemctl.hasWaitingJob(unit)) {
                throw new IOException("systemd has not begun to start " + unit
                        + " within the \"timeout\", because it waits for another job: see `systemctl list-jobs`");
            }
        }
        UnitProperties state = Systemctl.show(unit, "ActiveState,SubState,Result," + UnitCgroups.PROPERTIES);
        if (!state.isActive()) { // systemctl also succeeds if a condition of the unit is not met.
            throw new IOException(
                    "%s is %s after its start: %s".formatted(unit, state.describe(), UnitNames.seeJournal(unit)));
        }
        return UnitCgroups.of(state);
    }

    /** Returns whether the start has ended in time, and throws if it has failed. */
    private static boolean awaitEnd(Future<?> start, Duration timeout) throws IOException {
        try {
            Uninterruptibles.getUninterruptibly(start, timeout);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            throw new IOException(e.getCause());
        }
    }
}
