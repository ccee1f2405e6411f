package flip.agent.runtime;

import com.google.common.collect.ImmutableSortedSet;
import flip.agent.config.value.Settings;
import flip.agent.disk.DiskWriter;
import flip.agent.disk.StateFile;
import flip.agent.net.PayloadReceiver;
import flip.agent.net.SealedEndpoint;
import flip.agent.net.ServerAddresses;
import flip.membership.Notice;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.membership.wire.Wire;
import flip.membership.wire.WireException;
import flip.membership.witness.WitnessRequest;
import flip.systems.Node;
import flip.systems.NodeExit;
import flip.systems.World;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.ClusterSpecCache;
import flip.systems.catalog.DatumName;
import flip.systems.election.PacketCodec;
import flip.systems.event.Event;
import flip.systems.event.LastWillMessages;
import flip.systems.event.Passing;
import flip.systems.event.Run;
import flip.systems.event.StateChange;
import flip.systems.health.RouterQuery;
import flip.systems.status.NodeStatus;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The event loop that runs a {@link Node} in the agent, and connects it to the real network, disk and processes. No
 * other code steps the node.
 *
 * <p>Events come from the network, from a timer, and from the adapters through their {@link NodeInput}. For each event
 * the loop steps the node, tells every {@link NodeAdapter} about it, and sets the timer for the next moment at which
 * something is due. During the step, the node acts through the {@link World} that is implemented here.
 *
 * <p>All of this happens on the single thread {@code flip-node}, so the node needs no locks. That thread also renews
 * the lease, and must therefore never block: if it waited for a slow disk or a name lookup, the lease could expire and
 * a healthy server would lose its addresses. Such work runs on other threads, and its results come back as events.
 * Other threads hand work to the loop with {@link #submit} or {@link #execute}, and read the node's state from the
 * {@link SnapshotPublisher}.
 *
 * <p>Two precautions protect the lease. The monotonic clock may stand still while a host is suspended, which would make
 * an expired lease look valid, so before each event the loop compares it with the time of day and reports a jump to the
 * node. And an exception in any task is fatal to the agent, because the node may have taken half a step, or may never
 * be woken again to release its data.
 *
 * <p>The constructor only connects the parts. Nothing calls back before {@link #start}.
 */
public final class NodeLoop {
    /** Time for which a packet with another key counts. It spans the heartbeats of the profile {@code wan}. */
    private static final Duration OTHER_KEY_RETENTION = Duration.ofSeconds(15);

    private static final Logger log = LoggerFactory.getLogger(NodeLoop.class);

    private final Node node;
    private final EventLoop loop;
    private final AgentClock clock;
    private final NodeServices services;
    private final SealedEndpoint endpoint;
    private final ServerAddresses addresses;
    private final DiskWriter disk;
    private final WorkPacer pacer;
    private final Inbox inbox;
    private final NodeTimer timer;
    private final ClockJumpDetector clockJumpDetector;
    private final LeaseTracker lease;
    private final TimeSlicedExecutor output;
    private final NoticeQueue notices;
    private final ControlMessageHandler controlMessages;
    private final SlowReleases slowReleases;
    private final UnitAdapter units;
    private final ServedAddressesFile servedAddresses;
    private final HostAdapter host;
    private final ReachabilityAdapter reachability;
    private final WitnessAdapter witness;
    private final LinkProber links;
    private final List<NodeAdapter> adapters;
    private final World world;
    private volatile boolean isStopWaiting;
    private volatile boolean blocksTakeover;
    private final SnapshotPublisher snapshots;
    private final CompletableFuture<NodeExit> nodeExit = new CompletableFuture<>();

    /** Messages of one step. They wait until the disk and the scripts have started. */
    private final List<Runnable> unsent = new ArrayList<>();

    /** Cluster spec in force; that of the start until a view and its configuration are known. */
    private ClusterSpec clusterSpec;

    private boolean isInForce;
    private boolean stopped;

    /**
     * The bound port of a node.
     *
     * @param addresses of the other servers
     */
    record Port(SealedEndpoint endpoint, ServerAddresses addresses) {}

    /** Connects a node that has taken no step. That may block, so not on the event loop. */
    NodeLoop(
            Node node,
            EventLoop loop,
            AgentClock clock,
            Settings settings,
            Port port,
            StateFile stateFile,
            NodeServices services) {
        ServerId self = settings.self();
        this.node = node;
        this.loop = loop;
        this.clock = clock;
        this.services = services;
        endpoint = port.endpoint();
        addresses = port.addresses();
        clusterSpec = settings.clusterSpec();

        NodeInput input = new Input();
        pacer = new WorkPacer(System::nanoTime, task -> {
            Future<?> _ = loop.schedule(task, WorkPacer.PAUSE.toNanos(), TimeUnit.NANOSECONDS);
        });
        inbox = new Inbox(loop, pacer, event -> guarded(() -> deliver(event)));
        timer = new NodeTimer(loop, clock, () -> guarded(this::tick));
        disk = new DiskWriter(
                stateFile, this::execute, number -> dispatch(new Event.Persisted(number)), services.onFatalError());
        clockJumpDetector = new ClockJumpDetector(clock, () -> execute(() -> dispatch(new Event.Ticked())));
        lease = new LeaseTracker(clock, node::leaseUntil);
        output = new TimeSlicedExecutor(System::nanoTime, task -> {
            // A timer, not a task: the loop then reads its sockets first.
            Future<?> _ = loop.schedule(() -> guarded(task), 0, TimeUnit.NANOSECONDS);
        });
        notices = new NoticeQueue(self, node, clock, services.journal(), input::submit, output);
        controlMessages = services.controlMessages(self, this::clusterSpec, this::transmit);

        DriverAdapter drivers = new DriverAdapter(
                services.drivers(), settings, clock, node::leaseUntil, node::isSuspended, this::submitHostEvent);
        WatchAdapter watch = new WatchAdapter(
                services.watch(), settings, clock, node::leaseUntil, this::submitHostEvent, this::execute);
        servedAddresses = new ServedAddressesFile(settings.dataDir());
        RunDispatcher runs = new RunDispatcher(settings, node, input, services, drivers, watch, lease, servedAddresses);
        links = new LinkProber(settings, input, endpoint, loop);
        units = new UnitAdapter(settings, services.programs(), input::submit);
        slowReleases = new SlowReleases(settings.dataDir());
        host = new HostAdapter(settings, endpoint::address, node, input, clock, services, links, watch::holds);
        reachability = new ReachabilityAdapter(self, node, input, loop, clock, addresses::of);
        witness = new WitnessAdapter(settings, node, input, clock, services);
        adapters = List.of(
                drivers,
                watch,
                slowReleases,
                units,
                runs,
                new HookAdapter(self, node, input, clock, services),
                host,
                links,
                reachability,
                witness,
                new ElectionAdapter(
                        node,
                        input,
                        clock,
                        services.elections(),
                        (to, packet) -> port.addresses().send(port.endpoint(), self, to, packet)));
        world = services.stepRecorder().recorded(new AgentWorld(drivers, watch, runs, services.formation(settings)));
        snapshots = new SnapshotPublisher(loop, this::capture);
    }

    /**
     * Starts the node.
     *
     * @param leftRunning what an earlier agent has started with a script, and has not stopped
     * @param started runs on the event loop after the first step. From then on the node takes messages
     */
    void start(ImmutableSortedSet<DatumName> leftRunning, Runnable started) {
        execute(() -> {
            clockJumpDetector.start();
            refreshClusterSpec(); // A view may have been agreed before a restart.
            if (!leftRunning.isEmpty()) {
                dispatch(new Event.LeftRunning(leftRunning));
            }
            dispatch(new Event.Ticked());
            // The time until this first step was the start of the agent, and no pause.
            notices.drop(Notice.Stalled.class);
            if (!stopped) {
                adapters.forEach(NodeAdapter::start);
                started.run();
            }
        });
    }

    /** Completed when the node has ended. */
    CompletableFuture<NodeExit> nodeExit() {
        return nodeExit;
    }

    /** Queues an event for the node. Any thread may call this. */
    void submit(Event event) {
        inbox.add(event);
    }

    /** Runs a task on the event loop. Any thread may call this. */
    public void execute(Runnable task) {
        loop.execute(() -> pacer.execute(() -> guarded(task)));
    }

    /** Passes an event ahead of the queue; false if no node runs. Only on the event loop. */
    public boolean dispatch(Event event) {
        inbox.passChecks(); // Checks go first, or the node could take data despite a failed one.
        return deliver(event);
    }

    /** Takes a payload from the network. Only on the event loop. */
    void received(InetSocketAddress from, PayloadReceiver.Transport way, byte[] payload) {
        if (way == PayloadReceiver.Transport.DATAGRAM && PacketCodec.isPacket(payload)) {
            services.elections().received(payload);
            return;
        }
        guarded(() -> {
            try {
                Message message = Wire.decode(payload);
                if (controlMessages.handle(message)) {
                    return;
                }
                if (way == PayloadReceiver.Transport.DATAGRAM) {
                    // The address is recorded before the step, because the answer needs it.
                    addresses.received(from, message);
                }
                dispatch(new Event.Received(message));
            } catch (WireException e) {
                log.debug("packet from {}: {}", from, e.getMessage());
                endpoint.refused(from);
            }
        });
    }

    /** Cuts the node off from all events. Only on the event loop. */
    void stop() {
        stopped = true;
        pacer.close();
        loop.execute(pacer::resume);
        timer.cancel();
        snapshots.stop();
        clockJumpDetector.close();
        adapters.forEach(NodeAdapter::stop);
        output.drain();
    }

    // Questions.

    Moment now() {
        return clock.now();
    }

    boolean isLeased() {
        return node.leaseUntil().isAfter(clock.now());
    }

    /** Time left of the lease as of the last step; not positive without one. Any thread may call this. */
    public Duration remainingLease() {
        return lease.remaining();
    }

    /** Returns whether a stop was waiting for its connections at the last step. Any thread may call this. */
    public boolean isStopWaiting() {
        return isStopWaiting;
    }

    /** Returns {@link Node#blocksTakeover} as of the last step. Any thread may call this. */
    public boolean blocksTakeover() {
        return blocksTakeover;
    }

    /** Status of the node. Only on the event loop. */
    public NodeStatus status() {
        return node.status(clock.now());
    }

    /** The node, for questions only. Only on the event loop. */
    public Node node() {
        return node;
    }

    /** View in force. Only on the event loop. */
    public View view() {
        return node.view();
    }

    /** Cluster spec in force, or that of the file until it is known. Only on the event loop. */
    public ClusterSpec clusterSpec() {
        return clusterSpec;
    }

    public DiskWriter disk() {
        return disk;
    }

    HostAdapter host() {
        return host;
    }

    UnitAdapter units() {
        return units;
    }

    SlowReleases slowReleases() {
        return slowReleases;
    }

    ServedAddressesFile servedAddresses() {
        return servedAddresses;
    }

    NoticeQueue notices() {
        return notices;
    }

    ControlMessageHandler controlMessages() {
        return controlMessages;
    }

    SnapshotPublisher snapshots() {
        return snapshots;
    }

    private NodeSnapshot capture() {
        return new NodeSnapshot(
                System.nanoTime(),
                Instant.now(),
                node.captureStatus(clock.now()),
                view(),
                clusterSpec,
                new NodeSnapshot.Probes(
                        node.healthProblems(),
                        host.defects(),
                        node.links(),
                        node.linkProblems(),
                        List.copyOf(addresses.lostPaths()),
                        addresses.withOtherKey(endpoint, OTHER_KEY_RETENTION),
                        node.staleStates(),
                        reachability.silences(),
                        reachability.brokenPaths(),
                        reachability.versions(),
                        witness.generationAge()));
    }

    // Steps.

    /**
     * Wraps each task on the event loop. Netty would log an exception and go on, with a node that took half a step or
     * that nothing wakes any more.
     */
    private void guarded(Runnable task) {
        long startNanos = System.nanoTime();
        try {
            try {
                task.run();
            } finally {
                notices.flush();
                if (stopped) {
                    output.drain(); // There may be no further turn.
                }
            }
            if (!stopped) {
                adapters.forEach(NodeAdapter::taskEnded);
            }
        } catch (RuntimeException | Error e) {
            stopped = true;
            services.onFatalError().accept(e);
        }
        pacer.workedSince(startNanos);
    }

    private void tick() {
        for (NodeAdapter adapter : adapters) {
            adapter.timerFired();
        }
        dispatch(new Event.Ticked());
    }

    private boolean deliver(Event event) {
        if (stopped) {
            return false;
        }
        if (event instanceof Event.Reported batch) {
            batch.reports().forEach(this::reported);
        }
        compareClocks(); // Before each use of a lease.
        step(event);
        isStopWaiting = node.isStopWaiting();
        blocksTakeover = node.blocksTakeover();
        for (NodeAdapter adapter : adapters) {
            adapter.stepped(event);
        }
        scheduleTimer();
        return true;
    }

    /** Takes an event of a driver or the watch, on any thread. */
    private void submitHostEvent(Event event) {
        host.submit(event);
    }

    private void reported(Event.Report report) {
        if (report instanceof Event.RunEnded end) {
            for (NodeAdapter adapter : adapters) {
                adapter.runEnded(end.run(), end.runOutcome());
            }
        }
    }

    /** Ends all leases if the clock has stood still while time went on. Returns whether it has. */
    private boolean compareClocks() {
        long guardNanos = clusterSpec.configuration().timing().guard().toNanos();
        if (clock.wallRanAhead(Duration.ofNanos(guardNanos / 2))) {
            // This may be a copy of a virtual machine, or one that was reset.
            endpoint.renewSalt();
            step(new Event.ClockJumped());
            return true;
        }
        return false;
    }

    private void step(Event event) {
        if (stopped) {
            return;
        }
        Moment now = clock.now();
        services.stepRecorder().stepBegins(now, event);
        long epoch = view().epoch();
        long reconciliations = node.reconciliations();
        node.step(now, event, world);
        lease.refresh();
        refreshClusterSpec();
        if (view().epoch() == epoch || stopped) {
            // Messages go out after the write of the state has begun, so that sealing and sending overlap with it.
            sendUnsent();
        }
        services.stepRecorder().stepEnded();
        snapshots.stepped(node.reconciliations() != reconciliations);
        if (view().epoch() != epoch) {
            for (NodeAdapter adapter : adapters) {
                adapter.viewChanged();
            }
            // These messages make a former owner release. So they wait until this loop has logged and published the
            // view.
            execute(this::sendUnsent);
        }
    }

    private void sendUnsent() {
        unsent.forEach(Runnable::run);
        unsent.clear();
    }

    private void scheduleTimer() {
        if (stopped) {
            return;
        }
        if (node.isAnythingHeld()) {
            clockJumpDetector.pollWithin(lease.remaining());
        }
        Moment due = node.wakeAt();
        for (NodeAdapter adapter : adapters) {
            due = Moment.earlier(due, adapter.wakeAt());
        }
        timer.set(due);
    }

    /** Takes the cluster spec of the view in force. Its text may arrive later than the view. */
    private void refreshClusterSpec() {
        if (!isInForce || !ClusterSpecCache.isOf(view(), clusterSpec)) {
            services.clusterSpecs().inForce(view()).ifPresent(this::use);
        }
    }

    private void use(ClusterSpec inForce) {
        clusterSpec = inForce;
        isInForce = true;
        addresses.use(inForce.configuration().roster(), view());
        services.agreed().accept(inForce);
        adapters.forEach(it -> it.use(inForce));
    }

    private void transmit(ServerId to, Message message) {
        addresses.send(endpoint, message.header().sender(), to, Wire.encode(message));
    }

    private final class Input implements NodeInput {
        @Override
        public void execute(Runnable task) {
            NodeLoop.this.execute(task);
        }

        @Override
        public void submit(Event event) {
            inbox.add(event);
        }

        @Override
        public boolean dispatch(Event event) {
            return NodeLoop.this.dispatch(event);
        }

        @Override
        public void whenCurrent(Runnable task) {
            inbox.afterDriverEnds(() -> guarded(() -> {
                if (!stopped && compareClocks()) {
                    dispatch(new Event.Ticked());
                }
                task.run();
            }));
        }
    }

    /** Carries out the calls of the node. */
    private final class AgentWorld implements World {
        private final DriverAdapter drivers;
        private final WatchAdapter watch;
        private final RunDispatcher runs;

        private final FormationCheck formation;

        AgentWorld(DriverAdapter drivers, WatchAdapter watch, RunDispatcher runs, FormationCheck formation) {
            this.drivers = drivers;
            this.watch = watch;
            this.runs = runs;
            this.formation = formation;
        }

        @Override
        public void send(ServerId to, Message message) {
            addresses.sent(message);
            unsent.add(() -> transmit(to, message));
        }

        @Override
        public void persist(PersistentState persistentState, long number) {
            List<String> refusals = formation.refusals(persistentState);
            if (!refusals.isEmpty()) {
                // A cluster forms only when every voter has written its first view.
                ended(new NodeExit.Halted("refusing to form a new cluster: " + String.join("; ", refusals)));
            } else {
                disk.submit(number, Wire.encodeState(persistentState));
            }
        }

        @Override
        public void run(Run run) {
            inbox.runBegins();
            for (NodeAdapter adapter : adapters) {
                adapter.runStarted(run);
            }
            runs.run(run);
        }

        @Override
        public void cancel(long run, Duration grace) {
            runs.cancel(run, grace);
        }

        @Override
        public void hurry(long run, Duration limit) {
            services.drivers().hurry(run, limit);
        }

        @Override
        public void defend(String system, String datum) {
            services.watch().defend(system, datum);
        }

        @Override
        public void pass(Passing passing) {
            services.drivers().pass(passing);
            watch.setPassing(passing.name(), !passing.duration().isZero());
        }

        @Override
        public void forgetStarted(DatumName name) {
            services.scripts().forget(name);
        }

        @Override
        public void stateChanged(StateChange change) {
            services.notifyHooks().submit(change);
        }

        @Override
        public void handOver(LastWillMessages lastWill) {
            drivers.handOver(lastWill, addresses::of, endpoint::sealedDatagram);
        }

        @Override
        public void askWitness(WitnessRequest request) {
            witness.ask(request);
        }

        @Override
        public void askRouter(RouterQuery query) {
            links.askRouter(query);
        }

        @Override
        public void lookForAddress(String system, String datum) {
            host.lookForAddress(system, datum);
        }

        @Override
        public void probeAddress(String system, String datum, String configJson) {
            host.probeAddress(system, datum, configJson);
        }

        @Override
        public void takeBack(String driver) {
            services.drivers().takeBack(driver);
        }

        @Override
        public void publish(Notice notice) {
            if (notice instanceof Notice.ContactsHeard heard) {
                services.watch().contacts(heard.contacts());
                return;
            }
            if (notice instanceof Notice.ReportHeard heard) {
                reachability.received(heard.from(), heard.report());
            }
            notices.add(notice);
        }

        @Override
        public void ended(NodeExit how) {
            stop();
            nodeExit.complete(how);
        }
    }
}
