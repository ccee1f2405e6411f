package flip.agent.election;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedSet;
import flip.agent.api.ElectionReport;
import flip.agent.api.EventCode;
import flip.agent.api.Problem;
import flip.agent.config.value.ElectionSettings;
import flip.agent.telemetry.Events;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.diagnosis.ProblemCode;
import flip.systems.election.ClientEvent;
import flip.systems.election.ClientRequest;
import flip.systems.election.ElectionEvent;
import flip.systems.election.ElectionStatus;
import flip.systems.election.ElectionWorld;
import flip.systems.election.Elector;
import flip.systems.election.EndReason;
import flip.systems.election.Leader;
import flip.systems.election.Packet;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one {@link Elector} for the life of the process, on the {@link ElectionLoop}. Programs reach it through the
 * {@link ElectionServer}. The node and the other servers reach it through the {@link NodeBridge}. Any thread may call
 * the public methods.
 *
 * <p>An exception ends the agent. A second elector in the same incarnation would not know the locks of the first (E1).
 */
public final class ElectionService implements AutoCloseable {
    /** Time from a change to the next copy of the status. */
    private static final Duration STATUS_DELAY = Duration.ofMillis(50);

    private static final Logger log = LoggerFactory.getLogger(ElectionService.class);

    private record Snapshot(Moment takenAt, ElectionStatus status) {}

    private final ElectionLoop loop;
    private final NodeBridge bridge;
    private final PeerMonitor peers;
    private final ElectionServer server;
    private final Runnable viewRequester;
    private final Consumer<View> longerPermitsEnded;
    private final ConnectionQuota quota = new ConnectionQuota();
    private final LeaderEvents events = new LeaderEvents();
    private final ElectionReporter reporter = new ElectionReporter();
    private final ElectionLoop.Timer tickTimer;
    private final ElectionLoop.Timer statusTimer;

    /** Only on the loop. */
    private final Elector elector;

    private volatile Snapshot snapshot;
    private volatile Optional<SocketMonitor> socket = Optional.empty();
    private volatile Optional<String> socketFailure = Optional.empty();

    /**
     * Starts the thread.
     *
     * @param viewRequester asks for any new view; must not block
     * @param longerPermitsEnded see {@link ElectionWorld#longerPermitsEnded}; must not block
     * @param onFatalError gets the cause when an invariant is broken
     */
    public ElectionService(
            ServerId self,
            Runnable viewRequester,
            Consumer<View> longerPermitsEnded,
            Consumer<Throwable> onFatalError) {
        this(self, viewRequester, longerPermitsEnded, onFatalError, ElectionSocket::peerUser);
    }

    ElectionService(
            ServerId self,
            Runnable viewRequester,
            Consumer<View> longerPermitsEnded,
            Consumer<Throwable> onFatalError,
            Function<SocketChannel, String> users) {
        this.viewRequester = viewRequester;
        this.longerPermitsEnded = longerPermitsEnded;
        loop = new ElectionLoop(onFatalError);
        elector = new Elector(self, new AgentWorld());
        peers = new PeerMonitor(loop, connection -> step(new ElectionEvent.Exited(connection)));
        server = new ElectionServer(loop, this::step, elector::ttl, quota, peers, users);
        bridge = new NodeBridge(loop, this::step, server::setAdmitsCandidates);
        tickTimer = loop.newTimer(this::tick);
        statusTimer = loop.newTimer(() -> snapshot = capture());
        snapshot = capture();
    }

    /** See {@link Elector#assumeNoEarlierPermits}. Call it before a node runs. */
    public void assumeNoEarlierPermits() {
        loop.execute(elector::assumeNoEarlierPermits);
    }

    public NodeBridge bridge() {
        return bridge;
    }

    /** Opens the socket, or logs why it cannot. Without one, this server still coordinates and reports. */
    public void listen(ElectionSettings settings, Path dataDir) {
        Optional<GroupPrincipal> group = ElectionSocket.findGroup();
        for (Path path : ImmutableSet.of(settings.socket(), ElectionSettings.fallbackSocket(dataDir))) {
            try {
                SocketMonitor opened =
                        new SocketMonitor(path, dataDir, group, channel -> loop.execute(() -> server.listen(channel)));
                socket = Optional.of(opened);
                opened.start();
                log.info("the election socket is {}", path);
                return;
            } catch (IOException e) {
                if (settings.isConfigured()) {
                    socketFailure = Optional.ofNullable(e.getMessage());
                    Events.of(EventCode.ELECTION_SOCKET_FAILED)
                            .publish("{}; correct that or elections.socket, and restart the agent", e.getMessage());
                    return;
                }
                log.info("{}", e.getMessage());
            }
        }
    }

    /** Path of the socket in use; empty if there is none. */
    public Optional<Path> socket() {
        return socket.map(SocketMonitor::path);
    }

    /** Reasons why programs cannot connect or lead. Does not block. */
    public List<Problem> problems() {
        List<Problem> problems = new ArrayList<>();
        socketFailure.ifPresent(it -> problems.add(Problem.of(ProblemCode.ELECTION_SOCKET_FAILED, it)));
        socket.flatMap(SocketMonitor::problem).ifPresent(problems::add);
        problems.addAll(quota.problems());
        ElectionStatus status = snapshot.status();
        for (String user : status.usersWithoutRoom()) {
            String message =
                    "user %s gets no further candidate or watcher, because this server has reached its limit of %d"
                            .formatted(user.isEmpty() ? "unknown" : user, status.maxRefs());
            problems.add(Problem.of(ProblemCode.ELECTION_SOCKET_FAILED, message)
                    .withRemedy("Restart the program that leaks them. `flip status --elections` lists their paths."));
        }
        return problems;
    }

    /** Returns the latest status, with all paths and locks. It lags by about 50 ms. Does not block. */
    public ElectionReport report() {
        Snapshot latest = snapshot;
        Duration age = ElectionLoop.now().since(latest.takenAt());
        return reporter.report(socket().map(Path::toString).orElse(""), latest.status(), age);
    }

    /** Closes all connections, and removes the socket. Its folder stays, because containers may have mounted it. */
    @Override
    public void close() {
        loop.close(() -> {
            server.disconnectAll("the agent stops");
            events.flush();
        });
        try {
            if (socket.isPresent()) {
                socket.get().close();
            }
        } catch (IOException e) {
            log.warn("cannot remove the election socket: {}", e.getMessage());
        }
    }

    private void step(ElectionEvent event) {
        Moment now = ElectionLoop.now();
        elector.step(now, event);
        tickTimer.runBy(Moment.earlier(elector.wakeAt(), events.wakeAt()));
        if (!isHeartbeat(event)) {
            statusTimer.runBy(now.plus(STATUS_DELAY));
        }
    }

    /** Pings change no status. Another state of the node also comes as an event of its own. */
    private static boolean isHeartbeat(ElectionEvent event) {
        return event instanceof ElectionEvent.NodeAnswered
                || (event instanceof ElectionEvent.Requested line && line.request() instanceof ClientRequest.Ping);
    }

    private void tick() {
        events.tick(ElectionLoop.now());
        step(new ElectionEvent.Ticked());
    }

    private Snapshot capture() {
        Moment now = ElectionLoop.now();
        return new Snapshot(now, elector.status(now));
    }

    private final class AgentWorld implements ElectionWorld {
        @Override
        public void send(ServerId to, Packet packet) {
            bridge.send(to, packet);
        }

        @Override
        public void reply(long connection, ClientEvent event) {
            server.reply(connection, event);
        }

        @Override
        public void close(long connection, EndReason reason) {
            server.close(connection, reason);
        }

        @Override
        public void askNode() {
            bridge.askNode();
        }

        @Override
        public void awaitExit(long connection, Duration timeout) {
            peers.awaitExit(connection, timeout);
        }

        @Override
        public void leaderReturned() {
            bridge.leaderReturned();
        }

        @Override
        public void requestView() {
            viewRequester.run();
        }

        @Override
        public void longerPermitsEnded(View view) {
            longerPermitsEnded.accept(view);
        }

        @Override
        public void followedLocksChanged(ImmutableSortedSet<String> paths) {
            bridge.locksChanged(paths);
        }

        @Override
        public void elected(String path, Leader leader) {
            reporter.countElected();
            events.elected(ElectionLoop.now(), path, leader);
        }

        @Override
        public void resumed(String path, Leader leader) {
            events.resumed(ElectionLoop.now(), path, leader);
        }

        @Override
        public void deposed(String path, Leader leader, EndReason reason) {
            reporter.countDeposed(reason);
            events.deposed(ElectionLoop.now(), path, leader, reason);
        }
    }
}
