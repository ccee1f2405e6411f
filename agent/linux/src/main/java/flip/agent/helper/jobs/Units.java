package flip.agent.helper.jobs;

import flip.agent.helper.io.LineChannel;
import flip.agent.helper.io.Log;
import flip.agent.os.Threads;
import flip.agent.unit.Systemctl;
import flip.agent.unit.UnitProperties;
import flip.membership.protocol.Moment;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The units of the driver of jobs. It passes requests to them, and polls systemd for the states of those that run. */
final class Units {
    /**
     * Time between two looks at the cgroups, so that a failure is noticed within a second. One call of systemctl serves
     * all units.
     */
    private static final Duration POLL_PERIOD = Duration.ofMillis(600);

    private record Observation(Unit unit, UnitProperties state, boolean hasStopJob) {}

    private final LineChannel agent;
    private final Log log;
    private final Runnable wake;
    private final Function<String, Moment> leaseEnds;

    // Both by the name of the unit, because the data of a group share one.
    private final Map<String, Unit> units = new LinkedHashMap<>();
    private final Map<String, UnitHealth> health = new HashMap<>();

    private Duration jobGrace = Duration.ZERO;
    private @Nullable CompletableFuture<List<Observation>> poll;
    private Moment pollAt = Moment.NEVER;

    /**
     * Makes an empty set of units.
     *
     * @param wake ends the wait of the main loop, from any thread
     * @param leaseEnds tells when the lease of a system ends
     */
    Units(LineChannel agent, Log log, Runnable wake, Function<String, Moment> leaseEnds) {
        this.agent = agent;
        this.log = log;
        this.wake = wake;
        this.leaseEnds = leaseEnds;
    }

    boolean isEmpty() {
        return units.isEmpty();
    }

    void alive(String id, String system, String item, UnitSpec spec) {
        if (units.containsKey(spec.name())) {
            agent.send(id, "failed the former copy of " + spec.name() + " has not stopped");
        } else {
            healthOf(spec).started();
            unit(system, item, spec).alive(id);
        }
    }

    void down(String id, String system, String item, UnitSpec spec, Moment now) {
        Unit unit = unit(system, item, spec);
        if (unit.isWanted() && !unit.item().equals(item)) {
            agent.send(id, "ok"); // The unit runs for another datum, whose own release will stop it.
        } else {
            unit.down(id, now);
        }
    }

    private Unit unit(String system, String item, UnitSpec spec) {
        return units.computeIfAbsent(spec.name(), _ -> new Unit(agent, wake, system, item, spec, jobGrace));
    }

    void cancel(String id) {
        units.values().forEach(unit -> unit.cancel(id));
    }

    void setJobGrace(Duration grace) {
        jobGrace = grace;
        units.values().forEach(unit -> unit.limitJobGrace(grace));
    }

    void setGuard(String system, Duration guard) {
        units.values().stream().filter(unit -> unit.system().equals(system)).forEach(unit -> unit.setGuard(guard));
    }

    void advance(Moment now) {
        if (units.isEmpty()) {
            return;
        }
        Predicate<String> isMountShared = mountsInUse(now)::contains;
        for (Unit unit : units.values()) {
            unit.advance(now, leaseEnds.apply(unit.system()), isMountShared);
        }
        units.values().removeIf(Unit::isGone);
        watch(now);
    }

    /** Returns when {@link #advance} is due at the latest. */
    Moment nextStep(Moment now) {
        Moment next = Moment.FOREVER;
        for (Unit unit : units.values()) {
            next = Moment.earlier(next, unit.awaitsLeaseEnd() ? leaseEnds.apply(unit.system()) : unit.nextStep(now));
            if (poll == null && unit.isRunning()) {
                next = Moment.earlier(next, pollAt);
            }
        }
        return next;
    }

    /** Returns the mounts of the units that are to go on running. */
    private Set<String> mountsInUse(Moment now) {
        return units.values().stream()
                .filter(unit ->
                        unit.isWanted() && leaseEnds.apply(unit.system()).isAfter(now))
                .flatMap(unit -> unit.mounts().stream())
                .collect(Collectors.toSet());
    }

    private void watch(Moment now) {
        if (poll != null && poll.isDone()) {
            poll.join().forEach(it -> judge(it, now));
            poll = null;
        }
        List<Unit> running = units.values().stream().filter(Unit::isRunning).toList();
        if (poll == null && !running.isEmpty() && !now.isBefore(pollAt)) {
            pollAt = now.plus(POLL_PERIOD);
            boolean isDue = false;
            for (Unit unit : running) {
                isDue |= healthOf(unit.spec()).isPollDue(unit.processList(), now);
            }
            if (isDue) {
                poll = startPoll(() -> observe(running));
                Threads.reportIfFails(poll.thenRun(wake));
            }
        }
    }

    /** A poll that throws observes nothing, because the end of this process would stop every unit and job. */
    static <T> CompletableFuture<List<T>> startPoll(Supplier<List<T>> observe) {
        return Threads.supplyAsync(observe).exceptionally(failure -> {
            Threads.report(failure);
            return List.of();
        });
    }

    private UnitHealth healthOf(UnitSpec spec) {
        return health.computeIfAbsent(spec.name(), _ -> new UnitHealth());
    }

    private void judge(Observation seen, Moment now) {
        Unit unit = seen.unit();
        if (unit.isRunning()) {
            healthOf(unit.spec())
                    .observe(unit.spec(), seen.state(), seen.hasStopJob(), now)
                    .ifPresentOrElse(unit::failed, unit::working);
        }
    }

    /** Blocks. A systemd that does not answer is no failure of the units, which go on running without it. */
    private List<Observation> observe(List<Unit> running) {
        List<Observation> seen = new ArrayList<>();
        try {
            Map<String, UnitProperties> states =
                    Systemctl.show(running.stream().map(it -> it.spec().name()).toList(), UnitHealth.PROPERTIES);
            for (Unit unit : running) {
                String name = unit.spec().name();
                UnitProperties state = states.get(name);
                if (state != null) {
                    seen.add(new Observation(unit, state, !state.get("Job").isEmpty() && Systemctl.hasStopJob(name)));
                }
            }
        } catch (IOException e) {
            log.warn("cannot watch the units: " + e.getMessage());
        }
        return seen;
    }
}
