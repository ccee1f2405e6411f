package flip.lab.sim;

import com.google.common.collect.ImmutableSortedSet;
import flip.lab.check.Violation;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.election.ClientEvent;
import flip.systems.election.ClientRequest;
import flip.systems.election.ElectionEvent;
import flip.systems.election.ElectionStatus;
import flip.systems.election.ElectionWorld;
import flip.systems.election.Elector;
import flip.systems.election.EndReason;
import flip.systems.election.Leader;
import flip.systems.election.NodeState;
import flip.systems.election.Packet;
import flip.systems.election.Peer;
import flip.systems.event.Event;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Election thread of one agent process. It runs the elector of the product, and is its world. */
final class SimElector implements ElectionWorld {
    /** Connection of a program to the election socket. */
    final class Connection {
        private final long number = ++lastConnection;
        private final SimProgram program;
        private final Pipe toAgent = elections.pipe(SimElector.this::isPaused);
        private final Pipe toProgram;

        private Connection(SimProgram program) {
            this.program = program;
            toProgram = elections.pipe(program::isPaused);
        }

        void send(ClientRequest request) {
            toAgent.send(() -> step(new ElectionEvent.Requested(number, request)));
        }

        /** The program closes its end. */
        void close() {
            connections.remove(number);
            toAgent.send(() -> step(new ElectionEvent.Disconnected(number)));
        }

        private void closeByAgent(String reason) {
            toProgram.send(() -> program.closed(this, reason));
        }

        /** Virtual time at which the agent last had a reason to let a leader go (E3). */
        long troubledAtNanos() {
            return ended || answersHeld || isPaused() || isNodePaused() ? simulation.nowNanos() : unleasedAtNanos;
        }
    }

    private final SimElections elections;
    private final SimHost host;
    private final Simulation simulation;
    private final Elector elector;
    private final Map<Long, Connection> connections = new TreeMap<>();

    /** The program of each connection, also of a closed one. */
    private final Map<Long, SimProgram> programs = new TreeMap<>();

    private final LivelockDetector pace = new LivelockDetector();
    private final Pipe toNode;
    private final Pipe fromNode;
    private final Pipe packets;
    private final Tick tick;
    private NodeState lastRead = NodeState.NONE;

    /** Virtual time at which the node was last seen down, drained or without a lease. */
    private long unleasedAtNanos;

    private long lastConnection;
    private boolean paused;
    private boolean pausesWithNode = true;
    private boolean answersHeld;
    private boolean ended;

    SimElector(SimElections elections, SimHost host, Simulation simulation, long maxGrantsPerEpoch) {
        this.elections = elections;
        this.host = host;
        this.simulation = simulation;
        elector = new Elector(host.id(), this, maxGrantsPerEpoch);
        toNode = elections.pipe(this::isNodePaused);
        fromNode = elections.pipe(() -> isPaused() || answersHeld);
        packets = elections.pipe(this::isPaused);
        Pipe timer = elections.pipe(this::isPaused);
        tick = new Tick(simulation, simulation.random("elector"), () -> timer.send(this::ticked));
        tick.lateness(0); // The pipe makes it late.
    }

    Connection connect(SimProgram program) {
        Connection connection = new Connection(program);
        connections.put(connection.number, connection);
        programs.put(connection.number, program);
        connection.toAgent.send(() -> step(new ElectionEvent.Connected(connection.number, Peer.UNKNOWN)));
        return connection;
    }

    void receive(Packet packet) {
        packets.send(() -> step(new ElectionEvent.Received(packet)));
    }

    /** Passes on the node's state, if its last step has changed that. */
    void nodeStepped() {
        NodeState state = host.electionState();
        if (!state.equals(lastRead)) {
            pass(state, new ElectionEvent.NodeChanged(state));
        }
    }

    private void pass(NodeState state, ElectionEvent event) {
        lastRead = state;
        if (!state.leased() || state.drained() || !state.view().isUp(host.id(), state.incarnation())) {
            unleasedAtNanos = simulation.nowNanos();
        }
        fromNode.send(() -> step(event));
    }

    /** The process has ended, and the kernel closes its connections. */
    void end() {
        ended = true;
        connections.values().forEach(it -> it.closeByAgent("the agent has ended"));
    }

    ElectionStatus status() {
        return elector.status(host.now());
    }

    /** Pauses or resumes this thread alone. */
    void pause(boolean now) {
        paused = now;
    }

    boolean isPausedAlone() {
        return paused;
    }

    /** Sets whether a pause of the node is one of the whole process. */
    void pausesWithNode(boolean now) {
        pausesWithNode = now;
    }

    /** Holds back the states that the node has read, or lets them pass. */
    void holdAnswers(boolean now) {
        answersHeld = now;
    }

    private boolean isPaused() {
        return !ended && (paused || host.clock().isAsleep() || (pausesWithNode && host.isPaused()));
    }

    /**
     * After a sleep, questions wait until the node has compared its clocks. A real question causes that comparison.
     * Here it would change the node's trace.
     */
    private boolean isNodePaused() {
        return !ended && (host.isPaused() || host.hasSlept());
    }

    private void ticked() {
        if (!elector.wakeAt().isAfter(host.now())) {
            step(new ElectionEvent.Ticked());
        } else if (!ended) {
            setTimer();
        }
    }

    private void step(ElectionEvent event) {
        if (ended) {
            return;
        }
        pace.step(simulation.nowNanos(), host.id(), event);
        try {
            elector.step(host.now(), event);
        } catch (Violation violation) {
            throw violation;
        } catch (RuntimeException broken) {
            Violation violation = new Violation("core", host.id() + " on " + event + ": " + broken);
            violation.initCause(broken);
            throw violation;
        }
        setTimer();
    }

    private void setTimer() {
        tick.due(Math.max(simulation.nowNanos(), host.whenNanos(elector.wakeAt())));
    }

    private void onNode(Runnable action) {
        toNode.send(() -> {
            if (!ended) {
                action.run();
            }
        });
    }

    private void log(Supplier<String> words) {
        simulation.trace().log(simulation.nowNanos(), host.id(), words);
    }

    // What the elector asks for.

    @Override
    public void send(ServerId to, Packet packet) {
        elections.send(host.id(), to, packet);
    }

    @Override
    public void reply(long number, ClientEvent event) {
        Connection connection = connections.get(number);
        if (connection != null) {
            connection.toProgram.send(() -> connection.program.receive(connection, event));
        }
    }

    @Override
    public void close(long number, EndReason reason) {
        Connection connection = connections.remove(number);
        if (connection != null) {
            connection.closeByAgent(reason.name());
        }
    }

    @Override
    public void askNode() {
        onNode(() -> {
            NodeState state = host.electionState();
            pass(state, new ElectionEvent.NodeAnswered(state));
        });
    }

    @Override
    public void awaitExit(long connection, Duration timeout) {
        if (Objects.requireNonNull(programs.get(connection)).hasExited()) {
            packets.send(() -> step(new ElectionEvent.Exited(connection)));
        }
    }

    @Override
    public void longerPermitsEnded(View view) {
        onNode(() -> elections.forgetFormerPermits(host, view));
    }

    @Override
    public void leaderReturned() {
        elections.noteEarlyStart();
        onNode(() -> host.deliver(new Event.LeaderReturned()));
    }

    @Override
    public void requestView() {
        log(() -> "asks for a view, because its tokens run out");
        onNode(() -> elections.requestView(host));
    }

    @Override
    public void followedLocksChanged(ImmutableSortedSet<String> paths) {
        onNode(() -> host.deliver(new Event.LocksChanged(paths)));
    }

    @Override
    public void elected(String path, Leader leader) {
        log(() -> "gives " + path + " to " + leader.value() + ", with token " + leader.token());
    }

    @Override
    public void resumed(String path, Leader leader) {
        log(() -> "gives " + path + " back to " + leader.value() + ", with token " + leader.token());
    }

    @Override
    public void deposed(String path, Leader leader, EndReason reason) {
        log(() -> "takes " + path + " from " + leader.value() + ": " + reason);
    }
}
