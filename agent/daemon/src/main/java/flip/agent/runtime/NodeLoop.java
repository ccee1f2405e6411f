package flip.agent.runtime;

import com.google.common.collect.ImmutableSortedSet;
import flip.agent.config.Settings;
import flip.agent.disk.DiskWriter;
import flip.agent.disk.StateFile;
import flip.agent.election.NodeBridge;
import flip.agent.health.HealthChecks;
import flip.agent.hooks.HookContext;
import flip.agent.hooks.Hooks;
import flip.agent.host.DuplicateAddressDetector;
import flip.agent.host.HostMonitor;
import flip.agent.net.PayloadReceiver;
import flip.agent.net.SealedEndpoint;
import flip.agent.net.ServerAddresses;
import flip.agent.os.Threads;
import flip.membership.Notice;
import flip.membership.protocol.ConfigVersion;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.membership.wire.Wire;
import flip.membership.wire.WireException;
import flip.systems.Event;
import flip.systems.LastWillMessages;
import flip.systems.Node;
import flip.systems.NodeExit;
import flip.systems.NodeStatus;
import flip.systems.NodeStatus.HoldingState;
import flip.systems.Run;
import flip.systems.RunOutcome;
import flip.systems.World;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.ClusterSpecCache;
import flip.systems.election.NodeState;
import flip.systems.election.PacketCodec;
import flip.systems.placement.Plan;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a node on its event loop. Each event reaches the node here, and the node's calls are carried out from here. No
 * other code touches the node.
 */
public final class NodeLoop implements World {
    private static final Logger log = LoggerFactory.getLogger(NodeLoop.class);

    private final ServerId self;
    private final Node node;
    private final EventLoop loop;
    private final AgentClock clock;
    private final ServerAddresses addresses;
    private final DiskWriter disk;
    private final DriverAdapter driverAdapter;
    private final WatchAdapter watchAdapter;
    private final DuplicateAddressDetector duplicateDetector;
    private final NodeServices nodeServices;
    private final RunDispatcher starter;
    private final HealthChecks health;
    private final Hooks hooks;
    private final FailoverTracker failovers;
    private final SlowReleases slowReleases;
    private final ControlMessageHandler controlMessages;
    private final Inbox inbox;
    private final NodeTimer timer;
    private final SnapshotPublisher snapshots;
    private final ClockJumpDetector clockJumpDetector;
    private final World recorded;
    private final List<String> unsafe;
    private final CompletableFuture<NodeExit> nodeExit = new CompletableFuture<>();
    private final NoticePublisher notices = new NoticePublisher();
    private final Map<ConfigVersion, CompletableFuture<Notice.ProposalEnded>> proposals = new HashMap<>();
    private Optional<SealedEndpoint> endpoint = Optional.empty();

    /** Cluster spec in force; that of the file until a view and its configuration are known. */
    private ClusterSpec clusterSpec;

    /** State that the elections were told last. */
    private NodeState electionState = NodeState.NONE;

    private boolean isInForce;
    private boolean over;
    private volatile Optional<HostMonitor> hostMonitor = Optional.empty();

    /** Plan as of the last step; for the threads of hooks. */
    private volatile Plan plan;

    /** Time left of the lease, as of the last step; for the threads of scripts. */
    private volatile Supplier<Duration> leaseLeft = () -> Duration.ZERO;

    // Calls of one step that wait until the disk and the scripts have started.
    private final List<Runnable> unsent = new ArrayList<>();
    private final List<Notice> untold = new ArrayList<>();

    NodeLoop(
            Node node,
            EventLoop loop,
            AgentClock clock,
            Settings settings,
            ServerAddresses addresses,
            StateFile stateFile,
            NodeServices nodeServices) {
        this.self = settings.self();
        this.node = node;
        this.loop = loop;
        this.timer = new NodeTimer(loop, clock, () -> guarded(this::tick));
        this.inbox = new Inbox(loop, event -> guarded(() -> pass(event)));
        this.clock = clock;
        this.clusterSpec = settings.clusterSpec();
        this.addresses = addresses;
        this.slowReleases = new SlowReleases(settings.dataDir());
        this.unsafe = nodeServices.unsafe(settings);
        this.driverAdapter = new DriverAdapter(nodeServices.drivers(), settings, clock, node::leaseUntil);
        this.watchAdapter = new WatchAdapter(nodeServices.watch(), settings, clock, node::leaseUntil);
        this.duplicateDetector = new DuplicateAddressDetector(nodeServices.watch(), node::held);
        this.nodeServices = nodeServices;
        this.starter = new RunDispatcher(this, nodeServices, driverAdapter, duplicateDetector, inbox);
        this.plan = node.plan();
        this.failovers = new FailoverTracker(
                settings.self(),
                node,
                nodeServices.journal().abandonFailovers(),
                new FailoverPublisher(nodeServices.journal()));
        HookContext access = nodeServices.access(settings.self(), this, () -> plan);
        this.health = new HealthChecks(access);
        this.hooks = new Hooks(access, name -> node.stateOf(name) == HoldingState.ALIVE);
        this.controlMessages = nodeServices.controlMessages(settings.self(), this::clusterSpec, this::transmit);
        this.recorded = nodeServices.stepRecorder().recorded(this);
        this.disk = new DiskWriter(
                stateFile, loop, number -> guarded(() -> dispatch(new Event.Persisted(number))), nodeServices.broken());
        this.snapshots = new SnapshotPublisher(loop, this::capture);
        this.clockJumpDetector = new ClockJumpDetector(clock, () -> execute(() -> dispatch(new Event.Ticked())));
    }

    /** Completed when the node has ended. */
    CompletableFuture<NodeExit> nodeExit() {
        return nodeExit;
    }

    /** Starts the node. Messages that came in before are lost, as on any network. */
    void start(SealedEndpoint bound) {
        execute(() -> {
            endpoint = Optional.of(bound);
            nodeServices.elections().attach(new ElectionAccess());
            nodeServices.watch().setEventListener(this::submit);

            refreshClusterSpec(); // A view may have been agreed before a restart.
            dispatch(new Event.Ticked());
            // The time until this first step was the start of the agent, and no pause.
            untold.removeIf(it -> it instanceof Notice.Told told && told.code() == Notice.Code.PROCESS_PAUSED);
            nodeServices.drivers().setListener(this::submit);
        });
    }

    /** Queues an event for the node. Any thread may call this. */
    void submit(Event event) {
        inbox.add(event);
    }

    /** Runs a task on the event loop. Any thread may call this. */
    public void execute(Runnable task) {
        loop.execute(() -> guarded(task));
    }

    /** Takes a payload from the network. Only on the event loop. */
    void received(InetSocketAddress from, PayloadReceiver.Transport way, byte[] payload) {
        if (way == PayloadReceiver.Transport.DATAGRAM && PacketCodec.isPacket(payload)) {
            nodeServices.elections().received(payload);
            return;
        }
        guarded(() -> {
            try {
                Message message = Wire.decode(payload);
                if (endpoint.isEmpty() || controlMessages.take(message)) {
                    return;
                }
                if (way == PayloadReceiver.Transport.DATAGRAM) {
                    // First, because the answer needs the address.
                    addresses.received(from, message);
                }
                dispatch(new Event.Received(message));
            } catch (WireException e) {
                log.debug("packet from {}: {}", from, e.getMessage());
                endpoint.ifPresent(bound -> bound.refused(from));
            }
        });
    }

    Moment now() {
        return clock.now();
    }

    boolean isLeased() {
        return node.leaseUntil().isAfter(clock.now());
    }

    SlowReleases slowReleases() {
        return slowReleases;
    }

    /** Names who waits for the end of a proposal. Only on the event loop. */
    void expectProposal(ConfigVersion proposed, CompletableFuture<Notice.ProposalEnded> ended) {
        proposals.values().removeIf(CompletableFuture::isDone);
        proposals.put(proposed, ended);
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
                node.ownFile(),
                new NodeSnapshot.Probes(
                        node.healthProblems(), node.links(), node.linkProblems(), List.copyOf(addresses.lostPaths())));
    }

    /** Time left of the lease as of the last step; not positive without one. Any thread may call this. */
    public Duration remainingLease() {
        return leaseLeft.get();
    }

    /** Status of the node. Only on the event loop. */
    public NodeStatus status() {
        return node.status(clock.now());
    }

    /** The node, for questions only. Only on the event loop. */
    public Node node() {
        return node;
    }

    HealthChecks health() {
        return health;
    }

    WatchAdapter watch() {
        return watchAdapter;
    }

    /** View in force. Only on the event loop. */
    public View view() {
        return node.view();
    }

    /** Cluster spec in force, or that of the file until it is known. Only on the event loop. */
    public ClusterSpec clusterSpec() {
        return clusterSpec;
    }

    /** Cuts the node off from all events. Only on the event loop. */
    void stop() {
        over = true;
        timer.cancel();
        snapshots.stop();
        health.stop();
        clockJumpDetector.close();
        publishElectionState();
    }

    /** The port. The node takes no step before there is one. */
    private SealedEndpoint bound() {
        return endpoint.orElseThrow();
    }

    public DiskWriter disk() {
        return disk;
    }

    /** Passes an event ahead of the queue; false if no node runs. Only on the event loop. */
    public boolean dispatch(Event event) {
        inbox.passChecks(); // First, or the node could take data despite a failed check.
        return pass(event);
    }

    private boolean pass(Event event) {
        if (over || endpoint.isEmpty()) {
            return false;
        }
        if (event instanceof Event.Reported batch) {
            batch.reports().forEach(this::reported);
        }
        compareClocks(); // Before each use of a lease.
        step(event);
        if (event instanceof Event.DriverEnded ended) {
            nodeServices.drivers().acknowledgeExit(ended.driver());
            hostMonitor.ifPresent(HostMonitor::changed);
        } else if (event instanceof Event.DriverReady) {
            hostMonitor.ifPresent(HostMonitor::scheduleScan);
        }
        driverAdapter.renew();
        watchAdapter.renew();
        plan = node.plan();
        wake();
        publishElectionState();
        return true;
    }

    private void publishElectionState() {
        NodeState state = over ? NodeState.NONE : node.electionState(clock.now());
        if (!state.equals(electionState)) {
            electionState = state;
            nodeServices.elections().stateChanged(state);
        }
    }

    /** Ends all leases if the clock has stood still while time went on. Returns whether it has. */
    private boolean compareClocks() {
        long guardNanos = clusterSpec.configuration().timing().guard().toNanos();
        if (clock.wallRanAhead(Duration.ofNanos(guardNanos / 2))) {
            // This may be a copy of a virtual machine, or one that was reset.
            bound().renewSalt();
            step(new Event.ClockJumped());
            return true;
        }
        return false;
    }

    private void step(Event event) {
        if (over) {
            return;
        }
        Moment now = clock.now();
        nodeServices.stepRecorder().stepBegins(now, event);
        long epoch = view().epoch();
        long reconciliations = node.reconciliations();
        node.step(now, event, recorded);
        leaseLeft = clock.left(node.leaseUntil());
        refreshClusterSpec();
        // After the write of the state has begun. To seal and send takes a good part of its time.
        unsent.forEach(Runnable::run);
        unsent.clear();
        nodeServices.stepRecorder().stepEnded();
        snapshots.stepped(node.reconciliations() != reconciliations);
        if (view().epoch() != epoch) {
            // By now, addresses that have moved away are no longer watched.
            nodeServices.watch().announceAll();
            hostMonitor.ifPresent(HostMonitor::changed);
        }
    }

    /**
     * Wraps each task on the event loop. Netty would log an exception and go on, with a node that took half a step or
     * that nothing wakes any more.
     */
    private void guarded(Runnable task) {
        try {
            try {
                task.run();
            } finally {
                // Last, because a log line takes longer than what it reports.
                publishNotices();
            }
            if (!over) { // After the log, where a cause must come before its effect.
                health.use(node.plan());
                hooks.stepped(isLeased(), node.dueFences());
            }
        } catch (RuntimeException | Error e) {
            over = true;
            nodeServices.broken().accept(e);
        }
    }

    private void publishNotices() {
        Moment now = node.lastStep();
        Instant time = Instant.now().minus(clock.now().since(now));
        List<Notice> due = List.copyOf(untold);
        untold.clear();
        for (Notice notice : due) {
            notices.publish(notice);
            if (notice instanceof Notice.ProposalEnded ended) {
                Optional.ofNullable(proposals.remove(ended.proposed())).ifPresent(it -> it.complete(ended));
            }
        }
        try {
            failovers.update(now, time, due);
        } catch (RuntimeException e) { // The record of a failover must not stop the failover.
            Threads.report(e);
            failovers.forget();
        }
    }

    private void wake() {
        if (!over) {
            if (node.isAnythingHeld()) {
                clockJumpDetector.pollWithin(leaseLeft.get());
            }
            timer.set(Moment.earlier(node.wakeAt(), driverAdapter.wakeAt()));
        }
    }

    private void tick() {
        duplicateDetector.refresh();
        dispatch(new Event.Ticked());
    }

    // Calls of the node.

    @Override
    public void send(ServerId to, Message message) {
        addresses.sent(message);
        unsent.add(() -> transmit(to, message));
    }

    private void transmit(ServerId to, Message message) {
        addresses.send(bound(), message.header().sender(), to, Wire.encode(message));
    }

    @Override
    public void persist(PersistentState persistentState, long number) {
        if (!unsafe.isEmpty() && persistentState.isFounding()) {
            // A cluster forms only when every voter has written its first view.
            ended(new NodeExit.Halted("no new cluster forms: " + String.join("; ", unsafe)));
        } else {
            disk.submit(number, Wire.encodeState(persistentState));
        }
    }

    @Override
    public void run(Run run) {
        inbox.runBegins();
        watchAdapter.begins(run);
        slowReleases.begins(run);
        hooks.begins(run);
        starter.run(run);
    }

    /** Tells any thread the time left of the lease, which may have begun in this very step. */
    Supplier<Duration> leaseLeft() {
        leaseLeft = clock.left(node.leaseUntil());
        return () -> leaseLeft.get();
    }

    @Override
    public void cancel(long run, Duration grace) {
        starter.cancel(run, grace);
    }

    @Override
    public void hurry(long run, Duration limit) {
        nodeServices.drivers().hurry(run, limit);
    }

    @Override
    public void defend(String system, String datum) {
        nodeServices.watch().defend(system, datum);
    }

    @Override
    public void handOver(LastWillMessages lastWill) {
        driverAdapter.handOver(lastWill, addresses::of, bound()::sealedDatagram);
    }

    @Override
    public void takeBack(String driver) {
        nodeServices.drivers().takeBack(driver);
    }

    @Override
    public void publish(Notice notice) {
        if (notice instanceof Notice.ContactsHeard heard) {
            nodeServices.watch().contacts(heard.contacts());
        } else {
            untold.add(notice);
        }
    }

    @Override
    public void ended(NodeExit how) {
        stop();
        nodeExit.complete(how);
    }

    /** Takes the cluster spec of the view in force. Its text may arrive later than the view. */
    private void refreshClusterSpec() {
        if (!isInForce || !ClusterSpecCache.isOf(view(), clusterSpec)) {
            nodeServices.clusterSpecs().inForce(view()).ifPresent(this::use);
        }
    }

    private void use(ClusterSpec found) {
        clusterSpec = found;
        isInForce = true;
        addresses.use(clusterSpec.configuration().roster());
        nodeServices.agreed().accept(clusterSpec);
        driverAdapter.use(clusterSpec);
        watchAdapter.use(clusterSpec);
        slowReleases.use(clusterSpec);
        duplicateDetector.use(clusterSpec);
        hostMonitor.ifPresent(look -> look.use(found));
    }

    /** Names who looks at the host after a failure, a new view or a new cluster spec. */
    void setHostMonitor(HostMonitor look) {
        hostMonitor = Optional.of(look);
    }

    /** Tells the address watch and the hooks when a run has ended. */
    private void reported(Event.Report report) {
        if (report instanceof Event.RunEnded end) {
            if (!(end.runOutcome() instanceof RunOutcome.Succeeded)) {
                hostMonitor.ifPresent(HostMonitor::scheduleScan);
            }
            watchAdapter.ended(end.run(), end.runOutcome());
            slowReleases.ended(end.run(), end.runOutcome());
            hooks.ended(end.run(), end.runOutcome());
        }
    }

    /** Calls of the elections. */
    private final class ElectionAccess implements NodeBridge.NodeAccess {
        @Override
        public void execute(Runnable task) {
            NodeLoop.this.execute(task);
        }

        @Override
        public void refreshState(Runnable done) {
            // E1: a driver that has ended sends the last will, so the lease may be void.
            inbox.afterDriverEnds(() -> guarded(() -> {
                if (!over && compareClocks()) {
                    dispatch(new Event.Ticked());
                }
                publishElectionState();
                done.run();
            }));
        }

        @Override
        public void send(ServerId to, byte[] packet) {
            if (!over) {
                addresses.send(bound(), self, to, packet);
            }
        }

        @Override
        public void locksChanged(ImmutableSortedSet<String> paths) {
            dispatch(new Event.LocksChanged(paths));
        }
    }
}
