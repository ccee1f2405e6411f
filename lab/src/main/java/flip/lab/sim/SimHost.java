package flip.lab.sim;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedSet;
import flip.lab.check.Checks;
import flip.lab.check.DatumStep;
import flip.lab.check.Hold;
import flip.lab.check.Holds;
import flip.lab.check.LeaseEnd;
import flip.lab.check.ReleaseBlocker;
import flip.membership.Notice;
import flip.membership.protocol.ConfigVersion;
import flip.membership.protocol.Moment;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.ServerId;
import flip.systems.Node;
import flip.systems.catalog.DatumName;
import flip.systems.election.NodeState;
import flip.systems.event.Event;
import flip.systems.event.Run;
import flip.systems.status.NodeStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Host of one server: clock, disk, scripts and drivers. The process of a node may run on it. */
final class SimHost implements Disk.Owner, Driver.Agent {
    /** Something that runs on the host beside the node. */
    interface Listener {
        /** The node has given these notices in its step. This comes just before {@link #stepped}. */
        default void noticed(SimHost host, List<Notice> notices) {}

        /** The node has taken a step. */
        void stepped(SimHost host);

        /** The agent's process is gone. */
        void stopped(SimHost host);

        /** All other processes are gone too. */
        void crashed(SimHost host);
    }

    private static final long VALIDATION_NANOS = 2_000_000;

    private final ServerId id;
    private final Simulation simulation;
    private final SimEnvironment simEnvironment;
    private final Checks checks;
    private final Clock clock;
    private final ProcessClock time;
    private final Disk disk;
    private final Scripts scripts;
    private final SimLauncher.Host processes;
    private final Drivers drivers;
    private final Holds holds;
    private final RandomGenerator random;
    private final Inbox inbox = new Inbox();
    private final StepObserver stepObserver;
    private final InvariantExemptions exemptions;
    private final LeaseWatch leases = new LeaseWatch();
    private final LivelockDetector pace = new LivelockDetector();
    private final Processor processor;
    private final Tick tick;
    private final SimWorld simWorld;

    private final SimHealthChecks health;
    private final SimFences fences;
    private final SimConnections connections;
    private final List<Listener> listeners = new ArrayList<>();

    private Optional<Core> core = Optional.empty();
    private Optional<SimScriptSupervisor> supervisor = Optional.empty();

    /** The last script helper that has outlived its agent. It may have ended since. */
    private Optional<SimHelperProcess> orphan = Optional.empty();

    private boolean isHelperPunctual;
    private String file;

    private boolean paused;
    private Sleep sleep = Sleep.SUSPENDED;
    private int life;
    private int boots;
    private long startedAtNanos;
    private long shutDownAtNanos = Disturbances.NEVER;
    private long disturbedAtNanos;
    private Duration slept = Duration.ZERO;

    /** The sleeps that an agent cannot tell from a correction of the time of day, by the moment of their end. */
    private final NavigableMap<Long, Duration> briefSleeps = new TreeMap<>();

    private long resumedAtNanos = Disturbances.NEVER;
    private long pausedAtNanos;
    private long lastPauseNanos;

    /** Whether the present process, or else the last one, was told to stop and was not cut short. */
    private boolean isShutDown;

    SimHost(
            ServerId id,
            Simulation simulation,
            SimEnvironment simEnvironment,
            Checks checks,
            Holds holds,
            ScriptBehavior scriptBehavior,
            String file) {
        this.id = id;
        this.simulation = simulation;
        this.simEnvironment = simEnvironment;
        this.checks = checks;
        this.holds = holds;
        this.file = file;
        random = simulation.random("host " + id);
        stepObserver = new StepObserver(id, checks, holds);
        exemptions = new InvariantExemptions(id, simulation, simEnvironment, checks, holds);
        clock = new Clock(0, random);
        time = new ProcessClock(simulation, clock);
        health = new SimHealthChecks(this, simulation);
        fences = new SimFences(this, simulation, simEnvironment);
        processor = new Processor(simulation);
        disk = new Disk(simulation, simulation.random("disk " + id), this);
        tick = new Tick(simulation, random, () -> processor.run(this::ticked));
        scripts = new Scripts(
                id,
                simulation,
                clock,
                holds,
                scriptBehavior,
                simEnvironment::ownGuard,
                this::scriptEnded,
                this::announce);
        processes = new SimLauncher.Host(simulation, scripts, this::scriptBegins);
        drivers = new Drivers(id, simulation, simEnvironment, checks, holds, clock, scripts, this);
        connections = new SimConnections(this, simulation, checks, holds);
        scripts.setLingerListener(connections::lingers);
        simWorld = new SimWorld(
                id,
                simulation,
                simEnvironment,
                checks,
                stepObserver,
                disk,
                scripts,
                () -> supervisor.orElseThrow(),
                drivers,
                () -> time.onHost(core.orElseThrow().leaseUntil()));
    }

    void listen(Listener listener) {
        listeners.add(listener);
    }

    /** The process starts. */
    void start() {
        if (core.isPresent()) {
            return;
        }
        life++;
        log("starts" + (disk.persistentState().isEmpty() ? " with an empty disk" : ""));
        startedAtNanos = simulation.nowNanos();
        isShutDown = false;
        disturb();
        checks.started(id);
        RandomGenerator chance = simulation.random("node " + id + " " + life);
        AddressBook book = new AddressBook(simEnvironment.reader(), file);
        simWorld.begin(book);
        time.begin();
        supervisor = Optional.of(new SimScriptSupervisor(this, simulation, processes, simEnvironment::guard, orphan));
        core = Optional.of(simEnvironment.process(this, book, time.now(), chance));
        status().ifPresent(it -> book.installed(it.view()));
        if (!processes.started.isEmpty()) {
            takeIn(new Event.LeftRunning(ImmutableSortedSet.copyOf(processes.started)));
        }
        drivers.agentStarts();
        health.use(core.orElseThrow().plan());
        health.start();
        wake();
    }

    /** The host crashes. What it held is gone, and what was durable stays. */
    void crash() {
        log("crashes");
        isShutDown &= !isRunning();
        disturb();
        boots++;
        drivers.crash();
        clock.boot(simulation.nowNanos(), random);
        scriptHelper().ifPresent(SimHelperProcess::hang);
        orphan.ifPresent(SimHelperProcess::hang);
        stop();
        orphan = Optional.empty();
        processes.started.clear();
        scripts.crash();
        leases.boot();
        listeners.forEach(it -> it.crashed(this));
    }

    /** The process is killed. The script helper goes on, to release what scripts hold. */
    void kill() {
        log("is killed");
        isShutDown &= !isRunning();
        disturb();
        if (isRunning()) {
            excuseUnguardedScripts(ReleaseBlocker.KILL);
        }
        scripts.kill(Stream.concat(scriptHelper().stream(), orphan.stream())
                .flatMap(it -> it.runs().stream())
                .map(Run::id)
                .collect(ImmutableSet.toImmutableSet()));
        stop();
    }

    /**
     * The script helper dies, or hangs until an agent kills it. A working agent has another one after this time. Beside
     * an agent that has been killed or is paused, the host keeps what scripts hold.
     */
    void failScriptHelper(boolean hangs, long restartNanos) {
        log(hangs ? "has a script helper that hangs" : "loses its script helper");
        disturb();
        if (supervisor.isEmpty()) {
            orphan.ifPresent(hangs ? SimHelperProcess::hang : SimHelperProcess::kill);
            exemptions.beginsOfScripts(ReleaseBlocker.KILL);
            return;
        }
        if (hangs) {
            supervisor.get().hangHelper(restartNanos);
        } else {
            supervisor.get().killHelper(restartNanos);
        }
        if (paused) {
            exemptions.beginsOfScripts(ReleaseBlocker.AGENT);
        }
    }

    /** The script helper dies, and a working agent replaces it at once. */
    void failScriptHelper() {
        failScriptHelper(false, 0);
    }

    /** The agent fails. That excuses only the scripts for which no helper can stand in, because one has failed. */
    private void excuseUnguardedScripts(ReleaseBlocker why) {
        if (scriptHelper().filter(SimHelperProcess::works).isPresent()) {
            exemptions.begins(
                    why,
                    supervisor.orElseThrow().ownRuns().stream()
                            .map(DatumStep::of)
                            .toList());
        } else if (orphan.filter(SimHelperProcess::works).isEmpty()) {
            exemptions.beginsOfScripts(why);
        }
    }

    /** The service manager releases everything that a dead process left. */
    void release() {
        if (core.isEmpty()) {
            log("is released by the service manager");
            holds.wipe(id);
            processes.started.clear();
        }
    }

    private void stop() {
        life++;
        core = Optional.empty();
        Optional<SimHelperProcess> left = supervisor.flatMap(SimScriptSupervisor::end);
        supervisor = Optional.empty();
        simWorld.end();
        health.stop();
        fences.stop();
        paused = false;
        if (clock.isAsleep()) {
            clock.wake(simulation.nowNanos());
            exemptions.ends(ReleaseBlocker.MACHINE);
            clock.doWhatWaits();
        }
        left.ifPresent(it -> {
            orphan = left;
            it.agentGone(() -> supervisor.ifPresent(SimScriptSupervisor::formerHelperStepped));
        });
        inbox.clear();
        stepObserver.forgets();
        tick.forget();
        disk.cut();
        drivers.agentEnds();
        listeners.forEach(it -> it.stopped(this));
    }

    /** The disk is lost. Only while no process runs. */
    void loseDisk() {
        log("loses its disk");
        disk.wipe();
        simWorld.forgetDisk();
    }

    /** The process pauses. Its clock goes on. */
    void pause(boolean counts) {
        paused = true;
        pausedAtNanos = simulation.nowNanos();
        disturb();
        if (counts && isRunning()) {
            excuseUnguardedScripts(ReleaseBlocker.AGENT);
        }
        drivers.agentPauses(counts);
    }

    /** The host falls asleep, with all that runs on it. */
    void sleep(Sleep kind, boolean counts) {
        pause(counts);
        if (counts) {
            exemptions.begins(ReleaseBlocker.MACHINE);
        }
        sleep = kind;
        clock.sleep(simulation.nowNanos(), kind);
    }

    /** The process goes on, and takes in everything that waited. */
    void resume() {
        if (!paused) {
            return;
        }
        if (clock.isAsleep()) {
            long nanos = clock.wake(simulation.nowNanos());
            slept = slept.plusNanos(nanos);
            time.slept(nanos, sleep);
            if (sleep == Sleep.PAUSED) {
                scriptHelper().ifPresent(it -> it.slept(Duration.ofNanos(nanos)));
            }
            if (sleep == Sleep.PAUSED && nanos <= simEnvironment.guard().toNanos() / 2) {
                briefSleeps.put(simulation.nowNanos(), Duration.ofNanos(nanos));
            }
        }
        exemptions.ends(ReleaseBlocker.MACHINE);
        exemptions.ends(ReleaseBlocker.AGENT);
        clock.doWhatWaits();
        drivers.agentResumes(); // What they say waits behind what they said before.
        paused = false;
        resumedAtNanos = simulation.nowNanos();
        lastPauseNanos = resumedAtNanos - pausedAtNanos;
        disturb();
        List<Event> waited = inbox.taken();
        log("goes on, " + waited.size() + " events queued");
        supervisor.ifPresent(SimScriptSupervisor::resume);
        int mine = life;
        if (random.nextBoolean()) {
            tickIfDue();
        }
        for (Event event : waited) {
            if (mine == life) {
                step(event);
            }
        }
        if (mine == life) {
            wake();
        }
    }

    /** Delivers an event to the process. It waits during a pause, and is lost if no process runs. */
    @Override
    public void deliver(Event event) {
        if (core.isEmpty() || (event instanceof Event.Received && processor.isFull())) {
            return;
        }
        if (event instanceof Event.Leave) {
            isShutDown = true;
            shutDownAtNanos = simulation.nowNanos();
            disturb();
        } else if (event instanceof Event.Failed failed) {
            scripts.noteFailure(new DatumName(failed.system(), failed.datum()));
        }
        int mine = life;
        processor.run(() -> {
            if (mine == life && paused) {
                inbox.add(event);
            } else if (mine == life) {
                step(event);
            }
        });
    }

    /** Returns a way to deliver events to the present process, and to no later one. */
    Consumer<Event> toThisProcess() {
        int mine = life;
        return event -> {
            if (mine == life) {
                deliver(event);
            }
        };
    }

    /** An operator installs another file. */
    void file(String text) {
        file = text;
    }

    private void wake() {
        if (core.isPresent() && !paused) {
            Moment look = time.lookAt(core.get().leaseUntil());
            tick.due(time.whenNanos(core.get().wakeAt(look)));
        }
    }

    private void ticked() {
        if (!paused) {
            tickIfDue();
            wake();
        }
    }

    private void tickIfDue() {
        looksAtClocks();
        if (core.isPresent() && !time.now().isBefore(core.get().wakeAt(Moment.FOREVER))) {
            takeIn(new Event.Ticked());
        }
    }

    private void step(Event event) {
        looksAtClocks();
        takeIn(event);
    }

    /** Compares the clocks before an event is taken in, as a real agent does. */
    void looksAtClocks() {
        if (!paused && core.isPresent() && time.jumpsBy(simEnvironment.guard().toNanos() / 2)) {
            takeIn(new Event.ClockJumped());
        }
    }

    private void takeIn(Event event) {
        if (core.isEmpty()) {
            return;
        }
        pace.step(simulation.nowNanos(), id, event);
        Core mine = core.get();
        if (event instanceof Event.Received received) {
            simWorld.heard(received.message());
            checks.received(id, received.message());
        }
        long sent = simWorld.sent();
        ConfigVersion planned = mine.plan().view().configVersion();
        stepObserver.steps(() -> mine.step(time.now(), event, simWorld), event);
        processor.sent(simWorld.sent() - sent);
        stepObserver.stepped(mine, time.now());
        leases.shows(time.whenNanos(mine.leaseUntil()), simulation.nowNanos());
        List<Notice> notices = simWorld.takeNotices();
        if (core.isPresent()) {
            listeners.forEach(it -> it.noticed(this, notices));
            supervisor.orElseThrow().renew(time.onHost(mine.leaseUntil()));
            drivers.stepped(event, time.onHost(mine.leaseUntil()));
            fences.stepped(mine);
            listeners.forEach(it -> it.stepped(this));
        }
        if (!mine.plan().view().configVersion().equals(planned)) {
            health.use(mine.plan());
            supervisor.ifPresent(it -> it.use(mine.plan()));
            simEnvironment.revised(this);
        }
        simWorld.takeNewRevision().ifPresent(this::validateSoon);
        simWorld.takeEnding().ifPresent(it -> {
            stop();
            simEnvironment.ended(this, it);
        });
        wake();
    }

    @Override
    public void begun(Run run) {
        core.ifPresent(it -> stepObserver.begun(run, it.status(time.now())));
    }

    /** The agent checks its host against each document, on another thread. */
    private void validateSoon(long revision) {
        simulation.after(VALIDATION_NANOS, () -> deliver(new Event.Validated(revision, ImmutableSortedSet.of())));
    }

    private void scriptBegins(Run run) {
        if (stepObserver.isInStep()) {
            stepObserver.begins(run);
        } else {
            begun(run);
        }
    }

    private void scriptEnded(Event event) {
        drivers.ended();
        if (!(event instanceof Event.RunEnded end && processes.ended(end))) {
            deliver(event);
        }
    }

    private void announce(DatumName datum) {
        simEnvironment.announce(id, datum);
    }

    @Override
    public void durable(PersistentState persistentState) {
        checks.durable(id, persistentState);
    }

    @Override
    public void persisted(long number) {
        deliver(new Event.Persisted(number));
    }

    private void log(String words) {
        simulation.trace().log(simulation.nowNanos(), id, () -> words);
    }

    /** Notes a fault of this host, or its end. */
    @Override
    public void disturb() {
        disturbedAtNanos = simulation.nowNanos();
        simulation.disturbances().disturbCluster();
    }

    /** Whether the agent serves nothing, and has acquired nothing since its last fault. */
    boolean mayBeInStartSweep() {
        return isRunning()
                && scripts.acquiredAtNanos() <= disturbedAtNanos
                && holds.byServer(id).stream().noneMatch(Hold::isServing);
    }

    long disturbedAtNanos() {
        return disturbedAtNanos;
    }

    /** Returns for how long this machine has slept in all. */
    Duration slept() {
        return slept;
    }

    /** Returns for how long this machine has slept since that moment, in sleeps too brief for an agent to notice. */
    Duration sleptUnnoticedSince(Duration start) {
        return briefSleeps.tailMap(start.toNanos()).values().stream().reduce(Duration.ZERO, Duration::plus);
    }

    /** Differs after each crash or reboot, but not after a restart of the agent. */
    String bootId() {
        return "boot" + boots;
    }

    /** The node of the present process. */
    Optional<Node> node() {
        return core.map(Core::node);
    }

    long startedAtNanos() {
        return startedAtNanos;
    }

    /** Moment at which the agent was last told to stop. */
    long shutDownAtNanos() {
        return shutDownAtNanos;
    }

    /** End of the last pause or sleep. */
    long resumedAtNanos() {
        return resumedAtNanos;
    }

    /** Length of the last pause or sleep that has ended. */
    long lastPauseNanos() {
        return lastPauseNanos;
    }

    /** Whether the agent is stopping on request, or has done so. */
    boolean isShutDown() {
        return isShutDown;
    }

    /** Whether the agent runs, is to go on, and can write. */
    boolean works() {
        return isRunning() && !paused && !isShutDown && !disk.isStalled();
    }

    ServerId id() {
        return id;
    }

    String file() {
        return file;
    }

    /** Time on the clock of the process. */
    Moment now() {
        return time.now();
    }

    /** Virtual time at which the clock of the process will show that, if the host does not sleep. */
    long whenNanos(Moment shown) {
        return time.whenNanos(shown);
    }

    NodeState electionState() {
        return core.isPresent() ? core.get().electionState(time.now()) : NodeState.NONE;
    }

    SimHealthChecks health() {
        return health;
    }

    SimFences fences() {
        return fences;
    }

    SimConnections connections() {
        return connections;
    }

    /** See {@link SimWorld#passesTo}. */
    Optional<String> passesTo(DatumName name) {
        return simWorld.passesTo(name);
    }

    Disk disk() {
        return disk;
    }

    Scripts scripts() {
        return scripts;
    }

    /** The script helper of the present agent. */
    Optional<SimHelperProcess> scriptHelper() {
        return supervisor.flatMap(SimScriptSupervisor::helper);
    }

    /** Lets the script helpers that start from now on notice the end of a lease before their agent does. */
    void makeHelpersPunctual() {
        isHelperPunctual = true;
    }

    /** Helpers are usually a little late, so that they do not hide an agent that fails to release its data. */
    long helperLatenessNanos() {
        return isHelperPunctual ? 0 : simEnvironment.guard().toNanos() / 100;
    }

    Drivers drivers() {
        return drivers;
    }

    Clock clock() {
        return clock;
    }

    Optional<NodeStatus> status() {
        return core.map(it -> it.status(time.now()));
    }

    /** Identity on the disk; 0 if there is none. */
    long identity() {
        return simWorld.identity();
    }

    /** Incarnation of the process; 0 if none runs, or before its start sweep is over. */
    long incarnation() {
        return simWorld.incarnation();
    }

    boolean isRunning() {
        return core.isPresent();
    }

    boolean isPaused() {
        return paused;
    }

    boolean hasSlept() {
        return clock.isAsleep() || time.isBehind();
    }

    LeaseEnd leaseEnd() {
        return leases.end();
    }

    /** Sets the time that this host needs for each event and each message that it sends. */
    void cost(long nanos) {
        processor.cost(nanos);
    }

    /** Sets the average delay of timers. */
    void lateness(long nanos) {
        tick.lateness(nanos);
    }

    /** Number of messages that were lost because the address of their receiver was not known. */
    long unaddressed() {
        return simWorld.unaddressed();
    }

    long steps() {
        return pace.steps();
    }
}
