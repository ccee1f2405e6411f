package flip.lab.sim;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import flip.lab.check.Checks;
import flip.lab.check.DatumStep;
import flip.membership.Notice;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.ServerId;
import flip.membership.witness.WitnessRequest;
import flip.systems.NodeExit;
import flip.systems.World;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.ResourceAgent;
import flip.systems.event.LastWillMessages;
import flip.systems.event.Passing;
import flip.systems.event.Run;
import flip.systems.health.RouterQuery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/** World of a simulated node: does on the host what the node asks for. */
final class SimWorld implements World {
    private final ServerId id;
    private final Simulation simulation;
    private final SimEnvironment simEnvironment;
    private final Checks checks;
    private final StepObserver stepObserver;
    private final Disk disk;
    private final Scripts scripts;
    private final Supplier<SimScriptSupervisor> supervisor;
    private final Drivers drivers;
    private final Supplier<Moment> quorumLease;

    private Optional<AddressBook> addresses = Optional.empty();
    private final List<Notice> notices = new ArrayList<>();
    private final Map<DatumName, Passing> passes = new TreeMap<>();
    private long sent;
    private long unaddressed;
    private Optional<NodeExit> nodeExit = Optional.empty();
    private long identity;
    private long incarnation;
    private Optional<Long> newRevision = Optional.empty();

    /**
     * Creates the world of a host.
     *
     * @param quorumLease end of the node's lease
     */
    SimWorld(
            ServerId id,
            Simulation simulation,
            SimEnvironment simEnvironment,
            Checks checks,
            StepObserver stepObserver,
            Disk disk,
            Scripts scripts,
            Supplier<SimScriptSupervisor> supervisor,
            Drivers drivers,
            Supplier<Moment> quorumLease) {
        this.id = id;
        this.simulation = simulation;
        this.simEnvironment = simEnvironment;
        this.checks = checks;
        this.stepObserver = stepObserver;
        this.disk = disk;
        this.scripts = scripts;
        this.supervisor = supervisor;
        this.drivers = drivers;
        this.quorumLease = quorumLease;
    }

    /** A process starts, with what is on the disk and with these addresses. */
    void begin(AddressBook book) {
        addresses = Optional.of(book);
        nodeExit = Optional.empty();
        incarnation = 0;
        identity = disk.persistentState().map(PersistentState::identity).orElse(0L);
    }

    /** The process has ended. */
    void end() {
        incarnation = 0;
        addresses = Optional.empty();
        passes.clear();
    }

    /** The process takes in a message. */
    void heard(Message message) {
        addresses.ifPresent(book -> book.heard(message));
    }

    /** Number of messages to servers whose address was not known. */
    long unaddressed() {
        return unaddressed;
    }

    /** The disk is empty now. */
    void forgetDisk() {
        identity = 0;
    }

    /** Identity on the disk; 0 if there is none. */
    long identity() {
        return identity;
    }

    /** Incarnation of the process; 0 if none runs, or before its start sweep is over. */
    long incarnation() {
        return incarnation;
    }

    /** Revision of the view that the node has installed since the last call, if any. */
    Optional<Long> takeNewRevision() {
        Optional<Long> taken = newRevision;
        newRevision = Optional.empty();
        return taken;
    }

    /** Notices since the last call. */
    List<Notice> takeNotices() {
        List<Notice> taken = List.copyOf(notices);
        notices.clear();
        return taken;
    }

    /** How the node ended, if it did so since the last call. */
    Optional<NodeExit> takeEnding() {
        Optional<NodeExit> taken = nodeExit;
        nodeExit = Optional.empty();
        return taken;
    }

    // What the node asks for.

    @Override
    public void send(ServerId to, Message message) {
        checks.sent(id, to, message);
        sent++;
        if (isAddressed(to)) {
            simEnvironment.send(id, to, message);
        } else {
            unaddressed++;
        }
    }

    /** Number of messages that were sent. */
    long sent() {
        return sent;
    }

    @Override
    public void persist(PersistentState persistentState, long number) {
        simulation.trace().count(simulation.nowNanos(), number);
        identity = persistentState.identity();
        disk.persist(persistentState, number);
    }

    @Override
    public void run(Run run) {
        simulation.trace().log(simulation.nowNanos(), id, () -> "runs " + run.verb() + " " + DatumStep.of(run));
        stepObserver.requests(run);
        if (!(run.resourceAgent() instanceof ResourceAgent.Driver driver)) {
            supervisor.get().renew(quorumLease.get());
            supervisor.get().run(run);
        } else if (drivers.run(run, driver, quorumLease.get())) {
            stepObserver.begins(run);
        }
    }

    @Override
    public void cancel(long run, Duration grace) {
        if (!drivers.cancel(run) && !supervisor.get().cancel(run, grace)) {
            scripts.cancel(run);
        }
    }

    @Override
    public void hurry(long run, Duration limit) {
        scripts.hurry(run, limit);
    }

    @Override
    public void handOver(LastWillMessages lastWill) {
        ImmutableSortedMap<ServerId, Message> addressed =
                ImmutableSortedMap.copyOfSorted(Maps.filterKeys(lastWill.messages(), this::isAddressed));
        if (!addressed.isEmpty()) {
            drivers.handOver(new LastWillMessages(lastWill.driver(), addressed));
        }
    }

    private boolean isAddressed(ServerId server) {
        return addresses.filter(book -> book.has(server)).isPresent();
    }

    @Override
    public void askWitness(WitnessRequest request) {
        simEnvironment.askWitness(id, request);
    }

    @Override
    public void askRouter(RouterQuery query) {
        simEnvironment.askRouter(id, query);
    }

    @Override
    public void probeAddress(String system, String datum, String configJson) {
        simEnvironment.probeAddress(id, new DatumName(system, datum));
    }

    @Override
    public void forgetStarted(DatumName name) {
        supervisor.get().forget(name);
    }

    @Override
    public void takeBack(String name) {
        drivers.takeBack(name);
    }

    @Override
    public void defend(String system, String datum) {
        simEnvironment.announce(id, new DatumName(system, datum));
    }

    @Override
    public void pass(Passing passing) {
        simulation.trace().log(simulation.nowNanos(), id, () -> "passes " + passing);
        checks.passes(id, passing);
        passes.put(passing.name(), passing);
    }

    /**
     * Returns the server to which the node has last asked to pass the packets of an address, unless it has stopped
     * that. The name is empty while it holds them.
     */
    Optional<String> passesTo(DatumName name) {
        return Optional.ofNullable(passes.get(name))
                .filter(it -> !it.duration().isZero())
                .map(Passing::nextHop);
    }

    @Override
    public void publish(Notice notice) {
        simulation.trace().log(simulation.nowNanos(), id, notice::sentence);
        simulation
                .trace()
                .count(simulation.nowNanos(), notice.getClass().getSimpleName().hashCode());
        stepObserver.onNotice(notice);
        notices.add(notice);
        if (notice instanceof Notice.IncarnationStarted lives) {
            incarnation = lives.incarnation();
        }
        if (notice instanceof Notice.Installed installed) {
            newRevision = Optional.of(installed.view().configVersion().version());
            addresses.ifPresent(book -> book.installed(installed.view()));
        }
        checks.onNotice(id, notice);
    }

    @Override
    public void ended(NodeExit how) {
        simulation.trace().log(simulation.nowNanos(), id, () -> "ended: " + how);
        nodeExit = Optional.of(how);
    }
}
