package flip.systems.reconciler;

import com.google.common.collect.Comparators;
import com.google.common.collect.LinkedHashMultiset;
import com.google.common.collect.Multiset;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ConfiguredDatum;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.Verb;
import flip.systems.event.Run;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Runs of scripts and drivers that have not ended. */
final class ActiveRuns {
    private static final int GRACE_DIVISOR = 4;

    /**
     * Longest time that a cancelled run gets to end by itself. It is enough for any script that reacts to the signal.
     */
    static final Duration MAX_GRACE = Duration.ofSeconds(2);

    /**
     * Least time that a driver gets for an answer. A shorter limit would gain nothing, because replacing the driver
     * takes longer.
     */
    private static final Duration MIN_REPLY_TIMEOUT = Duration.ofMillis(100);

    private final ServerId self;
    private final DesiredState desiredState;
    private final Map<Long, Active> runs = new TreeMap<>();

    /** Runs of one kind share the limit {@code parallel}. */
    private record Kind(Verb verb, String system, int position) {}

    /** A run, with the position of its step. */
    record Active(Run run, int position) {}

    private final Multiset<Kind> active = LinkedHashMultiset.create();

    /** Next id. Ids begin at the moment of the node's start, so a later node never repeats one. */
    private long next;

    ActiveRuns(ServerId self, DesiredState desiredState, Moment startedAt) {
        this.self = self;
        this.desiredState = desiredState;
        next = startedAt.nanos();
    }

    /**
     * Returns whether another run may start within the system's limit {@code parallel}. Each verb and each step is
     * counted separately, so that an {@code alive} which hangs cannot delay the release of another datum.
     */
    boolean isRoomFor(Verb verb, SystemSpec spec, int position) {
        return active.count(new Kind(verb, spec.name(), position)) < spec.parallel();
    }

    /** Starts {@code alive} for a step, and returns the id of the run. */
    long startAlive(ConfiguredDatum datum, int position, Duration leaseLeft, List<Action> actions) {
        Run run = newRun(Verb.ALIVE, datum, position, false);
        if (desiredState.policy(datum) == SystemSpec.NoQuorumPolicy.STOP) {
            // The agent updates this value when it starts the script.
            run = run.withVariable(ScriptEnvironment.LEASE_MILLIS, Long.toString(leaseLeft.toMillis()));
        }
        return start(run, position, actions);
    }

    /**
     * Starts {@code down} for a step, and returns the id of the run.
     *
     * @param urgent whether the run must end within {@code guard}
     */
    long startDown(Holding holding, ReleaseReason reason, boolean urgent, List<Action> actions) {
        Run run = newRun(Verb.DOWN, holding.configuredDatum(), holding.position(), urgent);
        return start(run.withVariable(ScriptEnvironment.REASON, reason.word()), holding.position(), actions);
    }

    /** Starts {@code linger} for an address, and returns the id of the run. */
    long startLinger(Holding holding, List<Action> actions) {
        return start(
                newRun(Verb.LINGER, holding.configuredDatum(), holding.position(), false), holding.position(), actions);
    }

    private long start(Run run, int position, List<Action> actions) {
        runs.put(run.id(), new Active(run, position));
        active.add(new Kind(run.verb(), run.system(), position));
        actions.add(new Action.Start(run));
        return run.id();
    }

    private Run newRun(Verb verb, ConfiguredDatum configuredDatum, int position, boolean urgent) {
        DatumName name = configuredDatum.name();
        SystemSpec spec = configuredDatum.spec();
        ResourceAgent resourceAgent = spec.steps().get(position);
        Duration timeout = spec.timeout(resourceAgent.step());
        return new Run(
                next++,
                name.system(),
                name.datum(),
                verb,
                resourceAgent,
                configuredDatum.datum().configJson(),
                ScriptEnvironment.of(
                        verb.word(),
                        self,
                        name.system(),
                        configuredDatum.datum(),
                        desiredState.view().epoch(),
                        desiredState.plan().owners(name),
                        desiredState.history().previousOwners(name)),
                timeout,
                urgent ? Comparators.min(answerLimit(), timeout) : timeout,
                spec.supervision());
    }

    /** Ends an {@code alive} early, or a {@code down} that an operator has made needless. */
    Action cancel(Holding holding) {
        return new Action.Cancel(holding.run(), grace(desiredState.policy(holding.configuredDatum())));
    }

    /**
     * Returns the time that a cancelled {@code alive} gets before it is killed. When a lease ends, it must be over
     * early enough for {@code down} to finish within {@code guard}, or the datum could have two owners (I3).
     */
    private Duration grace(SystemSpec.NoQuorumPolicy policy) {
        Duration share = desiredState.plan().timing().guard().dividedBy(GRACE_DIVISOR);
        return policy == SystemSpec.NoQuorumPolicy.STOP ? Comparators.min(share, MAX_GRACE) : MAX_GRACE;
    }

    /**
     * Returns the time that a driver gets to answer an urgent release. If it hangs, it must be replaced and its data
     * released within {@code guard}, or they could have two owners (I3).
     */
    private Duration answerLimit() {
        // The other half is for the process that replaces it.
        return Comparators.max(desiredState.plan().timing().guard().dividedBy(2), MIN_REPLY_TIMEOUT);
    }

    /**
     * Shortens the time that a driver has for a {@code down} or {@code linger}, so that one which hangs is replaced
     * within {@code guard} (I3). A script keeps its time, because if it were killed half-way, the next run would have
     * to begin again.
     */
    Optional<Action> hurry(Holding holding) {
        return Optional.ofNullable(runs.get(holding.run()))
                .map(Active::run)
                .filter(run -> run.verb() != Verb.ALIVE && run.resourceAgent() instanceof ResourceAgent.Driver)
                .map(run -> new Action.Hurry(run.id(), answerLimit()));
    }

    boolean isAliveRunning(Holding holding) {
        Active run = holding.isRunning() ? runs.get(holding.run()) : null;
        return run != null && run.run().verb() == Verb.ALIVE;
    }

    /** Removes a run that has ended. */
    Active ended(long id) {
        Active ended = runs.remove(id);
        if (ended == null) {
            throw new AssertionError("script run " + id + " ended, which was not on: " + runs);
        }
        active.remove(new Kind(ended.run().verb(), ended.run().system(), ended.position()));
        return ended;
    }

    boolean isEmpty() {
        return runs.isEmpty();
    }
}
