package flip.lab.sim;

import flip.lab.check.Checks;
import flip.lab.check.DatumStep;
import flip.lab.check.Holds;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.Verb;
import flip.systems.event.Event;
import flip.systems.event.LastWillMessages;
import flip.systems.event.Run;
import flip.systems.reconciler.DriverLease;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * Driver of one host, and what its agent does about it (docs/reference/driver.md). The driver's process outlives the
 * agent. It releases what it holds when its input closes, or a lease ends. If all of that succeeds, it sends the last
 * will. Then it is started again.
 */
final class Driver {
    private static final long RESTART_NANOS = 50_000_000;

    /** Agent that asks the driver, and hears of the results. */
    interface Agent {
        void deliver(Event event);

        /** The run had to wait for the driver, and begins now. */
        void begun(Run run);

        /** Notes that the simulator has ended a driver. */
        void disturb();
    }

    private final String name;
    private final Simulation simulation;
    private final SimEnvironment simEnvironment;
    private final Clock clock;
    private final Scripts scripts;
    private final Agent agent;
    private final RandomGenerator random;

    /** Everything that this process holds, or may hold. */
    private final SimDriverHoldings has;

    /** Things that this process has acquired, and whose connections it may therefore have kept after their release. */
    private final Set<DatumStep> connected = new TreeSet<>();

    private final DriverRuns runs;

    private final LeaseEnds leases;
    private final SimLastWill will;
    private final SimDriverProcess process;

    /** Whether a running agent wants this driver. */
    private boolean wanted;

    /** Whether that agent is paused. */
    private boolean paused;

    /** Number of ended processes of which the node has not heard yet. */
    private int untold;

    private long endedAtNanos = Disturbances.NEVER;

    private long slowNanos;
    private Runnable release = () -> {};

    Driver(
            String name,
            ServerId server,
            Simulation simulation,
            SimEnvironment simEnvironment,
            Checks checks,
            Holds holds,
            Clock clock,
            Scripts scripts,
            Agent agent) {
        this.name = name;
        this.simulation = simulation;
        this.simEnvironment = simEnvironment;
        this.clock = clock;
        this.scripts = scripts;
        this.agent = agent;
        random = simulation.random("driver " + name + " " + server);
        runs = new DriverRuns(agent::deliver);
        InvariantExemptions exemptions = new InvariantExemptions(server, simulation, simEnvironment, checks, holds);
        has = new SimDriverHoldings(server, holds, scripts, random, exemptions);
        leases = new LeaseEnds(simulation, clock, this::releaseExpired);
        will = new SimLastWill(server, simulation, simEnvironment, checks);
        process = new SimDriverProcess(simulation, clock);
    }

    /** Sets the share of releases that fail, their longest time, and whether the driver forgets failed ones. */
    void scriptBehavior(double failing, long nanos, boolean forgetful) {
        has.scriptBehavior(failing, forgetful);
        slowNanos = nanos;
    }

    // The agent.

    /** An agent has started. */
    void agentStarts() {
        wanted = true;
        paused = false;
        untold = 0;
        start();
    }

    void agentPauses(boolean counts) {
        paused = true;
        has.agentPauses(counts);
    }

    /** The agent goes on after a pause. So does the driver, if the host has slept. */
    void agentResumes() {
        paused = false;
        has.agentResumes();
        start();
        if (process.is(SimDriverPhase.READY)) {
            beginWhatWaits();
        }
        releaseExpired();
    }

    /** The agent is gone, for whatever reason. */
    void agentEnds() {
        wanted = false;
        runs.clear();
        has.agentEnds();
        if (process.is(SimDriverPhase.READY)) {
            end();
        } else if (process.is(SimDriverPhase.STARTING) || process.is(SimDriverPhase.LAST_WORDS)) {
            gone();
        }
    }

    /** The agent ends this driver, because it does not answer. */
    void isEnded() {
        agent.disturb();
        if (process.is(SimDriverPhase.READY) && wanted) {
            process.enters(SimDriverPhase.ENDING); // What is asked for from now on waits.
            tellOfEnd("does not answer");
            end();
        }
    }

    /** The node has heard that a process of this driver is gone. */
    void told() {
        untold--;
    }

    /** The agent renews its leases after each step. The quorum's lease ends then, on the clock of the host. */
    void renew(Moment quorumLease) {
        if (!process.is(SimDriverPhase.READY) || paused) {
            return;
        }
        Moment now = clock.at(simulation.nowNanos());
        for (DatumStep step : has.things()) {
            String system = step.datum().system();
            leases.renew(system, simEnvironment.leaseOf(system, now, quorumLease));
        }
        leases.lookLater();
        // The quorum's lease changes only in a step of the node.
        leases.renewLater(() -> renew(quorumLease));
    }

    // What the node asks for.

    /** Takes a run. Returns whether it begins at once; if not, the agent hears of its beginning later. */
    boolean run(Run run, Moment quorumLease) {
        if (process.is(SimDriverPhase.LAST_WORDS)) {
            runs.unheard(run);
            return false;
        }
        boolean resumes = run.verb() == Verb.LINGER && !has(DatumStep.of(run));
        if (resumes && !(process.is(SimDriverPhase.READY) && connected.contains(DatumStep.of(run)))) {
            runs.fail(run, "the address is not here any more");
            return false;
        }
        Moment now = clock.at(simulation.nowNanos());
        if (run.verb() == Verb.ALIVE || resumes) {
            DriverLease lease = simEnvironment.leaseOf(run.system(), now, quorumLease);
            if (untold > 0 || !lease.until().isAfter(now)) {
                runs.unleased(run);
                return false;
            }
            leases.begin(run.system(), lease);
        }
        if (process.is(SimDriverPhase.READY)) {
            begin(run);
            return true;
        }
        runs.waits(run);
        start();
        return false;
    }

    private void begin(Run run) {
        will.agentSpeaks();
        if (run.verb() != Verb.DOWN) {
            has.add(DatumStep.of(run));
        }
        if (run.verb() == Verb.ALIVE) {
            connected.add(DatumStep.of(run));
        }
        scripts.run(run);
        leases.lookLater();
    }

    private boolean isMine(Run run) {
        return run.resourceAgent().equals(new ResourceAgent.Driver(name));
    }

    /** A run has ended, so what was released is not held here any more. */
    void ended() {
        has.lookAround();
        will.agentSpeaks(); // At the soonest now, of what it was answered.
    }

    /** Returns whether the present process holds a thing, or lingers on it. */
    boolean has(DatumStep step) {
        return process.is(SimDriverPhase.READY) && has.contains(step);
    }

    /** Cancels a run. Returns whether that had not even begun. */
    boolean cancel(long run) {
        return runs.cancel(run);
    }

    void handOver(LastWillMessages next) {
        will.agentSpeaks();
        if (process.is(SimDriverPhase.READY) && untold == 0) {
            process.later(random.nextLong(200_000), () -> will.handed(next));
        }
    }

    void takeBack() {
        will.agentSpeaks();
        if (process.is(SimDriverPhase.READY) && untold == 0) {
            process.later(200_000 + random.nextLong(1 + slowNanos / 50), () -> {
                will.forget();
                agent.deliver(new Event.WillTakenBack(name));
            });
        }
    }

    // Its process.

    private void start() {
        if (!process.is(SimDriverPhase.GONE) || !wanted || paused) {
            return;
        }
        has.begin();
        process.enters(SimDriverPhase.STARTING);
        process.later(1 + random.nextLong(RESTART_NANOS), this::ready);
    }

    private void ready() {
        process.enters(SimDriverPhase.READY);
        agent.deliver(new Event.DriverStarted(name));
        agent.deliver(new Event.DriverReady(name));
        if (!paused) {
            beginWhatWaits();
        }
    }

    private void beginWhatWaits() {
        has.isAskedForWhatIsLeft();
        Moment now = clock.at(simulation.nowNanos());
        for (Run run : runs.taken()) {
            boolean leased = leases.of(run.system()).isAfter(now);
            if (run.verb() == Verb.ALIVE && (untold > 0 || !leased)) {
                runs.unleased(run);
            } else {
                begin(run);
                agent.begun(run);
            }
        }
    }

    /** The input of the process closes. So it releases everything, sooner or later. */
    private void end() {
        process.enters(SimDriverPhase.ENDING);
        long takes = 100_000 + random.nextLong(5_000_000) + random.nextLong(1 + slowNanos);
        if (slowNanos > 0) {
            has.isLate(simulation.nowNanos() + takes);
        }
        abort();
        release = process.inThisPhase(() -> {
            release = () -> {};
            giveBackAll();
            gone();
        });
        simulation.after(takes, () -> clock.whenAwake(() -> release.run()));
    }

    /** Gives up all runs of the process: nobody will answer them. */
    private void abort() {
        scripts.abort(this::isMine);
    }

    private void giveBackAll() {
        boolean all = true;
        for (DatumStep step : has.things()) {
            all &= has.givesBack(step);
        }
        if (all) {
            will.say();
        }
    }

    /** The process has ended. It forgets what it held, released or not. */
    private void gone() {
        forgetAll();
        simulation.after(1 + random.nextLong(RESTART_NANOS), this::start);
    }

    /** Kills the driver alone. What it held stays. */
    void kill() {
        agent.disturb();
        if (process.is(SimDriverPhase.READY)) {
            process.enters(SimDriverPhase.ENDING);
            tellOfEnd("is killed");
            abort();
            gone();
        } else if (process.is(SimDriverPhase.LAST_WORDS)) {
            process.enters(SimDriverPhase.ENDING);
            tellOfEnd("is killed");
            abort();
            runs.failUnheard("the driver has ended");
            gone();
        } else if (!process.is(SimDriverPhase.GONE)) {
            gone();
        }
    }

    /** The host has crashed. */
    void crash() {
        wanted = false;
        runs.clear();
        forgetAll();
    }

    private void forgetAll() {
        process.enters(SimDriverPhase.GONE);
        has.leave();
        connected.clear();
        leases.clear();
        will.forget();
    }

    /** The faults are over, so what hangs goes on. */
    void hurry() {
        slowNanos = 0;
        has.scriptBehavior(0, false);
        release.run();
    }

    /** Whether the simulator delays the end of the process. Until then, no run begins. */
    boolean isSlowToEnd() {
        return slowNanos > 0 && process.is(SimDriverPhase.ENDING);
    }

    /** Moment at which a process of this driver last ended under a running agent. */
    long endedAtNanos() {
        return endedAtNanos;
    }

    private void tellOfEnd(String reason) {
        for (DatumStep step : has.things()) {
            agent.deliver(new Event.Lost(step.datum().system(), step.datum().datum(), step.step(), reason));
        }
        untold++;
        endedAtNanos = simulation.nowNanos();
        agent.deliver(new Event.DriverEnded(name));
    }

    /** The process sends the last will, and then ends. Meanwhile it hears nothing, and its agent notices nothing. */
    private void diesSoon() {
        process.enters(SimDriverPhase.LAST_WORDS);
        process.later(SimLastWill.TAKES_NANOS, () -> {
            process.enters(SimDriverPhase.ENDING); // What is asked for from now on waits.
            tellOfEnd("its lease has ended");
            abort();
            runs.failUnheard("the driver has ended");
            gone();
        });
    }

    /** The agent is silent. If nothing was acquired since, the last will is true, and the process may send it. */
    private void sayLastWords() {
        if (clock.isAsleep() || scripts.isRunning(this::isMine)) {
            will.inSilence(this::sayLastWords);
        } else if (process.is(SimDriverPhase.READY) && has.isEmpty() && will.isThere()) {
            will.say();
            diesSoon();
        }
    }

    /** Releases what has no lease any more. If nothing is left, the process ends with the last will. */
    private void releaseExpired() {
        if (!process.is(SimDriverPhase.READY) || clock.isAsleep()) {
            return;
        }
        List<DatumStep> due = has.ofSystems(leases.over());
        List<DatumStep> given = due.stream().filter(has::givesBack).toList();
        if (!given.isEmpty() && has.isEmpty()) {
            will.inSilence(this::sayLastWords);
        }
        for (DatumStep step : due) {
            scripts.abort(run -> DatumStep.of(run).equals(step) && run.verb() != Verb.DOWN);
            agent.deliver(
                    new Event.Lost(step.datum().system(), step.datum().datum(), step.step(), "its lease has ended"));
        }
        leases.lookLater();
    }
}
