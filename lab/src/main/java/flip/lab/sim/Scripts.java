package flip.lab.sim;

import com.google.common.collect.ImmutableSet;
import flip.lab.check.DatumStep;
import flip.lab.check.Holds;
import flip.lab.check.ReleaseBlocker;
import flip.lab.check.Violation;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Step;
import flip.systems.catalog.Verb;
import flip.systems.event.Event;
import flip.systems.event.Run;
import flip.systems.event.RunOutcome;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/** Scripts of one host. They take time, fail or hang, and decide what is really held. */
final class Scripts {
    // The documented pauses after a failed down.
    private static final long FIRST_RETRY_NANOS = 1_000_000_000;
    private static final long MAX_RETRY_NANOS = 30_000_000_000L;

    private static final int LINGER_REFUSED_ONE_IN = 6;

    private enum End {
        SUCCESS,
        FAILURE,
        CANCELLED
    }

    private record Pause(long sinceNanos, long lengthNanos) {}

    /** One run of a script. */
    private static final class Work {
        private final Run run;
        private final long sinceNanos;
        private long endsNanos;
        private End end;

        /** Whether the simulator has made this run slow. */
        private boolean isSlow;

        Work(Run run, long sinceNanos, long endsNanos, End end) {
            this.run = run;
            this.sinceNanos = sinceNanos;
            this.endsNanos = endsNanos;
            this.end = end;
        }

        DatumStep step() {
            return DatumStep.of(run);
        }
    }

    private final ServerId server;
    private final Simulation simulation;
    private final RandomGenerator random;

    private final Clock clock;
    private final Holds holds;
    private final Function<String, Duration> ownGuards;
    private final Consumer<Event> ended;
    private final Consumer<DatumName> raised;
    private final TreeMap<Long, Work> works = new TreeMap<>();

    /** For each thing whose last {@code down} failed: the time of the first failure in a row. */
    private final TreeMap<DatumStep, Long> failingSince = new TreeMap<>();

    /** Data whose {@code down} always fails, and whether it hangs first. */
    private final TreeMap<DatumStep, Boolean> broken = new TreeMap<>();

    /** Data whose {@code alive} always fails. */
    private final Set<DatumName> unstartable = new TreeSet<>();

    /** For each datum whose {@code alive} has failed by {@link #breakAlive}: the latest moment for the next try. */
    private final TreeMap<DatumName, Long> aliveRetryDue = new TreeMap<>();

    /** For each thing whose last {@code down} failed: the latest moment for the next try. */
    private final TreeMap<DatumStep, Long> retryDue = new TreeMap<>();

    /** For each thing whose last {@code down} failed: the pause that the failures in a row have earned. */
    private final TreeMap<DatumStep, Pause> backoffs = new TreeMap<>();

    /** Moment of the last failure of each datum under this agent, in its {@code alive} or while it was held. */
    private final TreeMap<DatumName, Long> failedAt = new TreeMap<>();

    private ScriptBehavior scriptBehavior;
    private long acquiredAtNanos = Disturbances.NEVER;
    private boolean refusesLinger;
    private Consumer<DatumStep> lingerListener = step -> {};

    private long count;

    Scripts(
            ServerId server,
            Simulation simulation,
            Clock clock,
            Holds holds,
            ScriptBehavior scriptBehavior,
            Function<String, Duration> ownGuards,
            Consumer<Event> ended,
            Consumer<DatumName> raised) {
        this.server = server;
        this.simulation = simulation;
        this.random = simulation.random("scripts " + server);
        this.clock = clock;
        this.holds = holds;
        this.scriptBehavior = scriptBehavior;
        this.ownGuards = ownGuards;
        this.ended = ended;
        this.raised = raised;
    }

    void scriptBehavior(ScriptBehavior now) {
        scriptBehavior = now;
    }

    /** Lets some runs of {@code linger} fail from now on. */
    void refuseSomeLingering() {
        refusesLinger = true;
    }

    /** Sets who hears that an address has begun to linger, just before the node hears of the end of that run. */
    void setLingerListener(Consumer<DatumStep> listener) {
        lingerListener = listener;
    }

    /** Lets each {@code down} of a step fail from now on: at once, or at its timeout. */
    void breakDown(DatumStep step, boolean hangs) {
        broken.put(step, hangs);
    }

    /** Lets each {@code alive} of a datum fail from now on. */
    void breakAlive(DatumName datum) {
        unstartable.add(datum);
    }

    long aliveRetryDueNanos(DatumName datum) {
        return aliveRetryDue.getOrDefault(datum, Disturbances.NEVER);
    }

    /** Undoes each {@link #breakDown} and {@link #breakAlive}. */
    void repair() {
        broken.clear();
        unstartable.clear();
    }

    /** Starts a run. */
    void run(Run run) {
        DatumStep step = DatumStep.of(run);
        for (Work other : works.values()) {
            if (other.step().equals(step)) {
                throw new Violation(
                        "scripts",
                        server
                                + " starts "
                                + run.verb()
                                + " of "
                                + step
                                + " while "
                                + other.run.verb()
                                + " still runs");
            }
        }
        count++;
        boolean alive = run.verb() == Verb.ALIVE;
        if (alive) {
            acquiredAtNanos = simulation.nowNanos();
        }
        long limit = run.limit().toNanos();
        long takes = Math.round(
                (0.2 + 0.8 * random.nextDouble()) * (alive ? scriptBehavior.aliveNanos() : scriptBehavior.downNanos()));
        // The down of a system with a guard of its own may use most of that, and has no excuse for it.
        long guardedNanos =
                run.step() == Step.SCRIPTS ? ownGuards.apply(run.system()).toNanos() * 3 / 4 : 0;
        if (!alive && guardedNanos > 0) {
            takes = Math.max(takes, random.nextLong(Math.min(guardedNanos, limit)));
        }
        End end = random.nextDouble() < scriptBehavior.failures() ? End.FAILURE : End.SUCCESS;
        if (random.nextDouble() < scriptBehavior.slow()) {
            takes += Math.round(limit * 0.8 * random.nextDouble());
        }
        if (takes >= limit || random.nextDouble() < scriptBehavior.hangs()) {
            takes = limit;
            end = End.FAILURE;
        }
        // A driver also refuses to linger when a module or a table is missing.
        if (run.verb() == Verb.LINGER && random.nextInt(LINGER_REFUSED_ONE_IN) == 0 && refusesLinger) {
            end = End.FAILURE;
        }
        if (alive && unstartable.contains(step.datum())) {
            end = End.FAILURE;
            aliveRetryDue.put(step.datum(), simulation.nowNanos() + takes + MAX_RETRY_NANOS);
        }
        if (!alive && broken.containsKey(step)) {
            takes = broken.get(step) ? limit : takes;
            end = End.FAILURE;
        }
        long at = simulation.nowNanos() + takes;
        if (!alive) {
            // A refused linger excuses nothing, because down must follow at once.
            boolean fails = end != End.SUCCESS && run.verb() == Verb.DOWN;
            isLowered(step, at, fails || takes > Math.max(scriptBehavior.latestDownNanos(), guardedNanos));
        }
        Work work = new Work(run, simulation.nowNanos(), at, end);
        work.isSlow = takes > Math.max(scriptBehavior.aliveNanos(), scriptBehavior.downNanos());
        works.put(run.id(), work);
        endAt(work, at);
    }

    /** A {@code down} of that thing has begun, and ends then. The thing may be left from a killed agent. */
    private void isLowered(DatumStep step, long untilNanos, boolean badly) {
        holds.setServing(server, step, false);
        holds.free(server, step, ReleaseBlocker.KILL, Duration.ofNanos(simulation.nowNanos()));
        if (badly) {
            holds.failsAt(server, step, Duration.ofNanos(untilNanos));
        }
    }

    private void endAt(Work work, long atNanos) {

        simulation.at(atNanos, () -> clock.whenAwake(() -> endIf(work, atNanos)));
    }

    private void endIf(Work work, long atNanos) {
        if (work.endsNanos == atNanos && works.containsValue(work)) {
            end(work);
        }
    }

    private void end(Work work) {
        works.remove(work.run.id());
        Duration took = Duration.ofNanos(simulation.nowNanos() - work.sinceNanos);
        if (work.run.verb() == Verb.LINGER && work.end == End.SUCCESS) {
            if (holds.of(server, work.step()).isPresent()) {
                holds.linger(server, work.step());
            }
            if (holds.lingering(server).containsKey(work.step())) {
                lingerListener.accept(work.step());
            } else {
                work.end = End.FAILURE;
            }
        }
        if (work.run.verb() == Verb.DOWN) {
            if (work.end == End.SUCCESS) {
                holds.end(server, work.step());
                failingSince.remove(work.step());
                retryDue.remove(work.step());
                backoffs.remove(work.step());
            } else {
                failingSince.putIfAbsent(work.step(), simulation.nowNanos());
                backOff(work.step());
                // If no pause was cut short, the next one is no longer than all tries so far, plus the first pause.
                long tried = simulation.nowNanos() - failingSince.getOrDefault(work.step(), 0L);
                retryDue.put(work.step(), simulation.nowNanos() + Math.min(MAX_RETRY_NANOS, tried + FIRST_RETRY_NANOS));
                holds.failsAt(server, work.step(), Duration.ofNanos(simulation.nowNanos()));
            }
        }
        if (work.end == End.SUCCESS && work.run.verb() == Verb.ALIVE) {
            holds.setServing(server, work.step(), true);
            raised.accept(work.step().datum());
        }
        if (work.end == End.FAILURE && work.run.verb() == Verb.ALIVE) {
            noteFailure(work.step().datum());
        }
        RunOutcome runOutcome = switch (work.end) {
            case SUCCESS -> new RunOutcome.Succeeded(took);
            case FAILURE ->
                new RunOutcome.Failed(took, took.compareTo(work.run.limit()) >= 0 ? "time-out" : "exit code 1");
            case CANCELLED -> new RunOutcome.Cancelled(took);
        };
        ended.accept(new Event.RunEnded(work.run.id(), runOutcome));
    }

    private void backOff(DatumStep step) {
        Pause previous = backoffs.get(step);
        long length = previous == null ? FIRST_RETRY_NANOS : Math.min(MAX_RETRY_NANOS, 2 * previous.lengthNanos());
        backoffs.put(step, new Pause(simulation.nowNanos(), length));
    }

    /** Ends a run early. */
    void cancel(long id) {
        Optional.ofNullable(works.get(id))
                .filter(work -> work.end != End.CANCELLED)
                .ifPresent(work -> {
                    long at = simulation.nowNanos() + random.nextLong(scriptBehavior.cancelNanos() + 1);
                    if (at < work.endsNanos) {
                        work.end = End.CANCELLED;
                        work.endsNanos = at;
                        endAt(work, at);
                    }
                });
    }

    /**
     * Lets a run of a driver fail if it takes longer than that limit. A real agent would replace the driver then. In
     * the simulator, that is a fault of its own.
     */
    void hurry(long id, Duration limit) {
        Optional.ofNullable(works.get(id))
                .filter(work -> work.end != End.CANCELLED)
                .ifPresent(work -> {
                    long at =
                            simulation.nowNanos() + limit.toNanos() + random.nextLong(scriptBehavior.cancelNanos() + 1);
                    if (at < work.endsNanos) {
                        work.end = End.FAILURE;
                        work.endsNanos = at;
                        endAt(work, at);
                    }
                });
    }

    /** The process that did these runs is gone. Nobody knows how far they came. */
    void abort(Predicate<Run> which) {
        for (Work work : List.copyOf(works.values())) {
            if (which.test(work.run)) {
                work.end = End.FAILURE;
                end(work);
            }
        }
    }

    /** The host has crashed. */
    void crash() {
        kill(ImmutableSet.of());
        holds.wipe(server);
    }

    /** The agent is gone, with all runs but these. */
    void kill(Set<Long> survivors) {
        works.keySet().retainAll(survivors);
        failingSince.clear();
        retryDue.clear();
        backoffs.clear();
        failedAt.clear();
    }

    /** The faults are over, so everything that hangs is ended. */
    void hurry(long withinNanos) {
        List.copyOf(works.values()).stream()
                .filter(work -> work.endsNanos > simulation.nowNanos() + withinNanos)
                .forEach(work -> {
                    work.endsNanos = simulation.nowNanos() + withinNanos;
                    endAt(work, work.endsNanos);
                });
    }

    /** Longest time for which one {@code down} has failed again and again; zero if none does. */
    Duration longestFailing() {
        return failingSince.values().stream()
                .min(Comparator.naturalOrder())
                .map(since -> Duration.ofNanos(simulation.nowNanos() - since))
                .orElse(Duration.ZERO);
    }

    /** Whether the last {@code down} of a step of that datum failed. */
    boolean isFailing(DatumName datum) {
        return failingSince.keySet().stream().anyMatch(it -> it.datum().equals(datum));
    }

    /** Number of started runs. */
    long count() {
        return count;
    }

    /** Whether one of these runs has not ended. */
    boolean isRunning(Predicate<Run> which) {
        return works.values().stream().anyMatch(work -> which.test(work.run));
    }

    /** Notes that a datum has failed, in its {@code alive} or while it was held. */
    void noteFailure(DatumName datum) {
        failedAt.put(datum, simulation.nowNanos());
    }

    /** Moment of the last such failure under this agent; {@link Disturbances#NEVER} if there was none. */
    long failedAtNanos(DatumName datum) {
        return failedAt.getOrDefault(datum, Disturbances.NEVER);
    }

    /** Data with a run that the simulator has made slow. */
    Set<DatumName> slowData() {
        Set<DatumName> slow = new TreeSet<>();
        works.values().stream()
                .filter(it -> it.isSlow)
                .forEach(it -> slow.add(it.step().datum()));
        return slow;
    }

    /** Data whose {@code down} has failed, and whose next try is not overdue. */
    Set<DatumName> stuckData() {
        Set<DatumName> stuck = new TreeSet<>();
        retryDue.forEach((step, due) -> {
            if (simulation.nowNanos() <= due) {
                stuck.add(step.datum());
            }
        });
        return stuck;
    }

    /**
     * Data that are in the pause after a failed {@code down}. That pause outlasts {@link #stuckData} if flip has
     * retried early, for example after a lost lease, because those failures double it, too.
     */
    Set<DatumName> dataInBackoff() {
        Set<DatumName> pausing = new TreeSet<>();
        backoffs.forEach((step, pause) -> {
            if (simulation.nowNanos() - pause.sinceNanos() <= pause.lengthNanos()) {
                pausing.add(step.datum());
            }
        });
        return pausing;
    }

    /** Moment at which the last {@code alive} began. */
    long acquiredAtNanos() {
        return acquiredAtNanos;
    }

    /** Whether a datum of that system has failed under this agent. */
    boolean hasFailed(String system) {
        return failedAt.keySet().stream().anyMatch(it -> it.system().equals(system));
    }
}
