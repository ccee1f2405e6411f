package flip.agent.helper.jobs;

import com.google.common.base.Throwables;
import com.google.common.collect.Comparators;
import flip.agent.helper.io.LineChannel;
import flip.agent.os.Threads;
import flip.agent.process.Cgroup;
import flip.agent.unit.UnitGate;
import flip.agent.unit.UnitInspector;
import flip.agent.unit.UnitStart;
import flip.agent.unit.UnitStop;
import flip.membership.protocol.Moment;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One unit of systemd, from its {@code alive} or {@code down} until it has stopped. Whatever waits for systemd runs on
 * other threads, so the main loop can always close the gate and kill the unit in time (I3).
 */
final class Unit {
    private enum Phase {
        /** systemd is being asked about the unit, and the gate has not been opened. */
        PREPARING,
        STARTING,
        RUNNING,
        /** It has failed, and the agent's {@code down} will follow. */
        FAILED,
        STOPPING,
        GONE
    }

    private interface Blocking<T> {
        T call() throws IOException;
    }

    private final LineChannel agent;
    private final Runnable wake;
    private final String system;

    /** "SYSTEM DATUM". */
    private final String item;

    private final UnitSpec spec;
    private final UnitGate gate;
    private final List<String> downRequests = new ArrayList<>();
    private @Nullable String aliveRequest;
    private Phase phase = Phase.FAILED;

    /** The step of the start that is under way, or was the last one. */
    private CompletableFuture<Cgroup> start = CompletableFuture.failedFuture(new IllegalStateException("not started"));

    private volatile List<String> mounts = List.of();
    private @Nullable UnitStop stop;
    private @Nullable Cgroup cgroup;
    private Duration guard;
    private Duration jobGrace;

    /** Whether the unit runs under a lease of this process. A copy that flip has only found does not. */
    private boolean isLeaseBound;

    /** Whether the unit had processes when it was last known to work. A mount, for example, never has any. */
    private boolean hadProcesses;

    private Moment killAt = Moment.FOREVER;

    /**
     * Makes a unit that is neither started nor stopped yet.
     *
     * @param jobGrace time from TERM to KILL for a job that has no lease
     */
    Unit(LineChannel agent, Runnable wake, String system, String item, UnitSpec spec, Duration jobGrace) {
        this.agent = agent;
        this.wake = wake;
        this.system = system;
        this.item = item;
        this.spec = spec;
        this.jobGrace = jobGrace;
        gate = new UnitGate(spec.name());
        guard = spec.guard();
    }

    String system() {
        return system;
    }

    String item() {
        return item;
    }

    UnitSpec spec() {
        return spec;
    }

    boolean isRunning() {
        return phase == Phase.RUNNING;
    }

    /** Returns whether this server means to run the unit. */
    boolean isWanted() {
        return isLeaseBound && downRequests.isEmpty() && phase != Phase.STOPPING && phase != Phase.GONE;
    }

    boolean isGone() {
        return phase == Phase.GONE;
    }

    String processList() {
        return cgroup == null ? "" : cgroup.processList();
    }

    List<String> mounts() {
        return mounts;
    }

    void alive(String id) {
        aliveRequest = id;
        isLeaseBound = true;
        phase = Phase.PREPARING;
        start = inBackground(() -> UnitStart.prepare(spec.name()));
    }

    void down(String id, Moment now) {
        if (!isLeaseBound && stop == null) {
            // What an earlier driver has started has lost its lease with that driver.
            gate.note().ifPresent(note -> killAt = now.plus(note.grace()));
        }
        if (stop != null && stop.failure().isDone()) {
            stop = null; // The last attempt has failed.
        }
        downRequests.add(id);
    }

    /** Answers a request that the agent no longer waits for. The work on it goes on. */
    void cancel(String id) {
        if (id.equals(aliveRequest)) {
            fail("ended early");
        } else if (downRequests.remove(id)) {
            agent.send(id, "failed ended early");
        }
    }

    /** Notes that the unit has been seen to work. */
    void working() {
        hadProcesses = cgroup != null && cgroup.isPopulated();
    }

    /** Notes that the unit has stopped working. */
    void failed(String reason) {
        phase = Phase.FAILED;
        agent.send("failed", item, reason);
    }

    /** I3: the grace of jobs never grows, because the voters may not know of the cluster's longer guard yet. */
    void limitJobGrace(Duration limit) {
        jobGrace = Comparators.min(jobGrace, limit);
        updateNote();
    }

    /** The system's own guard may grow, because a successor waits for the one that is in its view. */
    void setGuard(Duration written) {
        guard = written;
        updateNote();
    }

    void advance(Moment now, Moment leaseEnd, Predicate<String> isMountShared) {
        if (killAt.equals(Moment.FOREVER) && (agent.isClosed() || (isLeaseBound && !leaseEnd.isAfter(now)))) {
            // The others count the guard from the end of the lease, even if this process has woken up late.
            killAt = (agent.isClosed() ? now : leaseEnd).plus(grace());
            if (aliveRequest != null) {
                answerAlive(Job.unleasedAnswer(system));
            } else if (isWanted()) {
                reportMissedEnd();
                agent.send("released", system); // The `down` that follows waits for the stop.
            }
        }
        if (stop == null && (!downRequests.isEmpty() || !killAt.equals(Moment.FOREVER))) {
            answerAlive("failed the unit was stopped before it was active");
            phase = Phase.STOPPING;
            stop = UnitStop.begin(spec.name(), !guard.isZero(), start, isMountShared);
            Threads.reportIfFails(stop.failure().thenRun(wake));
        }
        if (stop != null) {
            advanceStop(stop, now);
        } else if (start.isDone() && (phase == Phase.PREPARING || phase == Phase.STARTING)) {
            advanceStart();
        }
    }

    /** Returns when {@link #advance} is due at the latest, apart from the end of the lease. */
    Moment nextStep(Moment now) {
        return killAt.isAfter(now) ? killAt : now.plus(UnitStop.KILL_PERIOD);
    }

    boolean awaitsLeaseEnd() {
        return isLeaseBound && killAt.equals(Moment.FOREVER);
    }

    /**
     * Reports a unit that has ended since the last poll. The agent would otherwise take it for one that the end of the
     * lease has stopped, and would start it again during a pause, although the operator has stopped it.
     */
    private void reportMissedEnd() {
        if (isRunning() && hadProcesses && cgroup != null && !cgroup.isPopulated()) {
            failed(spec.name() + " had no process left when the lease ended");
        }
    }

    private void advanceStart() {
        try {
            cgroup = start.join();
            gate.open(new UnitGate.Note(grace(), !guard.isZero(), cgroup));
        } catch (CompletionException | IOException e) {
            fail(String.valueOf(Throwables.getRootCause(e).getMessage()));
            return;
        }
        if (phase == Phase.PREPARING) {
            phase = Phase.STARTING;
            start = inBackground(() -> UnitStart.run(spec.name(), spec.restartTimeout()));
        } else {
            phase = Phase.RUNNING;
            working();
            answerAlive("ok");
            var _ = inBackground(() -> mounts = new UnitInspector().ownMounts(spec.name()));
        }
    }

    private void advanceStop(UnitStop stop, Moment now) {
        if (!now.isBefore(killAt)) {
            stop.kill();
        }
        if (stop.failure().isDone()) {
            Optional<String> failure = stop.failure().join();
            downRequests.forEach(
                    id -> agent.send(id, failure.map(it -> "failed " + it).orElse("ok")));
            downRequests.clear();
            // If systemd has refused the stop, the processes still have to end with the lease.
            boolean survives = failure.isPresent()
                    && gate.note().filter(it -> it.cgroup().isPopulated()).isPresent();
            phase = survives ? Phase.STOPPING : Phase.GONE;
        }
    }

    /**
     * Returns the time for the ordinary stop when there is no lease. A long guard gives three quarters of its time, but
     * always leaves as much for the kill as the cluster's guard leaves for that of a job.
     */
    private Duration grace() {
        Duration reserve = Comparators.max(guard.dividedBy(4), jobGrace.multipliedBy(3));
        return Comparators.max(jobGrace, guard.minus(reserve));
    }

    private void updateNote() {
        if (isWanted() && cgroup != null) {
            UnitGate.Note note = new UnitGate.Note(grace(), !guard.isZero(), cgroup);
            try {
                // Each configuration repeats the guard, and a full /run must not fail a unit whose guard stays.
                if (!gate.note().equals(Optional.of(note))) {
                    gate.open(note);
                }
            } catch (IOException e) {
                String reason = "flip cannot note the new guard of " + spec.name() + ": " + e;
                if (aliveRequest != null) {
                    fail(reason);
                } else {
                    failed(reason);
                }
            }
        }
    }

    private void fail(String reason) {
        phase = Phase.FAILED;
        answerAlive("failed " + reason);
    }

    private void answerAlive(String answer) {
        if (aliveRequest != null) {
            agent.send(aliveRequest, answer);
            aliveRequest = null;
        }
    }

    private <T> CompletableFuture<T> inBackground(Blocking<T> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Threads.POOL.execute(() -> {
            try {
                result.complete(task.call());
            } catch (IOException e) {
                result.completeExceptionally(e);
            } catch (RuntimeException e) {
                Threads.report(e);
                result.completeExceptionally(e);
            }
            wake.run();
        });
        return result;
    }
}
