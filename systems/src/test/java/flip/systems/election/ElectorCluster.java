package flip.systems.election;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedSet;
import flip.membership.protocol.ConfigVersion;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.View;
import flip.membership.wire.WireException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The electors of the servers a, b and c, in virtual time. A packet takes one millisecond. The test plays the nodes.
 */
final class ElectorCluster {
    private static final Incarnation FIRST = new Incarnation(7, 1);

    static final long SECRET = 42;
    static final Duration GRACE = Duration.ofSeconds(3);

    private record Hop(ServerId to, Packet packet) {}

    final Host a;
    final Host b;
    final Host c;
    private final Map<ServerId, Host> hosts = new TreeMap<>();
    private final Queue<Hop> network = new ArrayDeque<>();
    private final Map<ServerId, ServerState> states = new TreeMap<>();
    private final ImmutableSet<ServerId> servers =
            ImmutableSet.of(new ServerId("a"), new ServerId("b"), new ServerId("c"));
    private Moment now = new Moment(0);
    private long epoch;

    ElectorCluster() {
        this(ElectionLimits.TOKENS_PER_EPOCH - 1);
    }

    /** Starts a cluster whose coordinator a is ready to grant. */
    ElectorCluster(long maxGrantsPerEpoch) {
        a = new Host("a", maxGrantsPerEpoch);
        b = new Host("b", maxGrantsPerEpoch);
        c = new Host("c", maxGrantsPerEpoch);
        nextView(a, b, c);
        advance(1250);
    }

    /** Chooses a view with the next epoch. Only these servers learn of it. */
    void nextView(Host... learners) {
        View view = new View(1, 1, ++epoch, new ConfigVersion(0, 0), Duration.ZERO, 2, states, ImmutableSortedSet.of());
        for (Host host : learners) {
            host.view = view;
            host.nodeChanged();
        }
    }

    /** Chooses a view whose document has these bounds, in seconds. Only these servers learn of it. */
    void configure(int maxTtl, int longestPermit, Host... learners) {
        for (Host host : learners) {
            host.bounds = Optional.of(new TtlBounds(Duration.ofSeconds(maxTtl), Duration.ofSeconds(longestPermit)));
        }
        nextView(learners);
    }

    void voteDown(Host host, Host... learners) {
        host.leased = false;
        states.put(host.id, new ServerState(host.incarnation, ServerState.State.DOWN, true));
        nextView(learners);
    }

    /** Starts the agents anew. All of them are up in the next view, which everybody learns. */
    void restart(Host... restarted) {
        for (Host host : restarted) {
            host.elector = new Elector(host.id, host, host.maxGrantsPerEpoch);
            host.incarnation = host.incarnation.next();
            host.leased = true;
            states.put(host.id, new ServerState(host.incarnation, ServerState.State.UP, true));
        }
        nextView(a, b, c);
    }

    void advance(int millis) {
        for (int passed = 0; passed < millis; passed++) {
            now = now.plus(Duration.ofMillis(1));
            for (int left = network.size(); left > 0; left--) {
                Hop hop = network.remove();
                Objects.requireNonNull(hosts.get(hop.to())).step(new ElectionEvent.Received(hop.packet()));
            }
            for (Host host : hosts.values()) {
                if (!host.elector.wakeAt().isAfter(now)) {
                    host.step(new ElectionEvent.Ticked());
                }
            }
        }
    }

    private static Packet decode(byte[] bytes) {
        try {
            return PacketCodec.decode(bytes);
        } catch (WireException e) {
            throw new AssertionError(e);
        }
    }

    final class Host implements ElectionWorld {
        final ServerId id;
        private final long maxGrantsPerEpoch;
        Elector elector;
        Incarnation incarnation = FIRST;
        Optional<TtlBounds> bounds = Optional.of(new TtlBounds(ElectionLimits.MAX_TTL, ElectionLimits.MAX_TTL));
        final List<View> longerPermitsEnded = new ArrayList<>();
        final List<Long> awaitedExits = new ArrayList<>();
        boolean mature = true;
        boolean stopping;
        ImmutableSet<String> unservedPaths = ImmutableSet.of();
        int earlyStarts;
        int resumes;
        final List<Packet> sent = new ArrayList<>();
        final List<EndReason> endReasons = new ArrayList<>();
        final Set<ServerId> unreachable = new TreeSet<>();
        private final List<Client> clients = new ArrayList<>();
        View view = View.NONE;
        boolean leased = true;
        boolean quorum = true;
        boolean drained;
        int viewRequests;
        int questions;
        Set<String> followedLocks = ImmutableSet.of();

        private Host(String name, long maxGrantsPerEpoch) {
            id = new ServerId(name);
            elector = new Elector(id, this, maxGrantsPerEpoch);
            elector.assumeNoEarlierPermits();
            this.maxGrantsPerEpoch = maxGrantsPerEpoch;
            hosts.put(id, this);
            states.put(id, new ServerState(FIRST, ServerState.State.UP, true));
        }

        Client connect() {
            return connect("www");
        }

        Client connect(String user) {
            Client client = new Client(this, clients.size());
            clients.add(client);
            step(new ElectionEvent.Connected(client.connection, new Peer(user, 100 + client.connection)));
            return client;
        }

        /** Connects a candidate for /db, and gives it time to win. */
        Client candidate(String name) {
            Client client = connect();
            client.join(1, "/db", name);
            advance(10);
            return client;
        }

        void nodeChanged() {
            step(new ElectionEvent.NodeChanged(state()));
        }

        void nodeAnswers() {
            step(new ElectionEvent.NodeAnswered(state()));
        }

        private NodeState state() {
            return new NodeState(
                    view,
                    incarnation,
                    leased,
                    quorum,
                    mature,
                    drained,
                    stopping,
                    servers,
                    ImmutableSet.of("/db"),
                    unservedPaths,
                    bounds);
        }

        void step(ElectionEvent event) {
            elector.step(now, event);
        }

        ElectionStatus status() {
            return elector.status(now);
        }

        @Override
        public void send(ServerId to, Packet packet) {
            sent.add(packet);
            if (!unreachable.contains(to)) {
                network.add(new Hop(to, decode(PacketCodec.encode(packet))));
            }
        }

        @Override
        public void reply(long connection, ClientEvent event) {
            clients.get((int) connection).events.add(event);
        }

        @Override
        public void close(long connection, EndReason reason) {
            clients.get((int) connection).closed = Optional.of(reason);
        }

        @Override
        public void askNode() {
            questions++;
        }

        @Override
        public void awaitExit(long connection, Duration timeout) {
            awaitedExits.add(connection);
        }

        @Override
        public void longerPermitsEnded(View checked) {
            longerPermitsEnded.add(checked);
        }

        @Override
        public void leaderReturned() {
            earlyStarts++;
        }

        @Override
        public void resumed(String path, Leader leader) {
            resumes++;
        }

        @Override
        public void requestView() {
            viewRequests++;
        }

        @Override
        public void followedLocksChanged(ImmutableSortedSet<String> paths) {
            followedLocks = paths;
        }

        @Override
        public void elected(String path, Leader leader) {}

        @Override
        public void deposed(String path, Leader leader, EndReason reason) {
            endReasons.add(reason);
        }
    }

    static final class Client {
        private final Host host;
        private final long connection;
        final List<ClientEvent> events = new ArrayList<>();
        Optional<EndReason> closed = Optional.empty();

        private Client(Host host, long connection) {
            this.host = host;
            this.connection = connection;
        }

        void send(ClientRequest request) {
            host.step(new ElectionEvent.Requested(connection, request));
        }

        void join(long ref, String path, String id) {
            send(new ClientRequest.Join(ref, path, id, "", ElectionLimits.DEFAULT_TTL, GRACE, SECRET, 0, true));
        }

        /** Asks for /db with the token of an earlier connection. */
        Client resume(long token, long secret) {
            send(new ClientRequest.Join(1, "/db", "again", "", ElectionLimits.DEFAULT_TTL, GRACE, secret, token, true));
            return this;
        }

        void exit() {
            disconnect();
            host.step(new ElectionEvent.Exited(connection));
        }

        boolean hasLost() {
            return events.contains(new ClientEvent.Refused(1, ClientEvent.Refusal.LOST, 0));
        }

        void leave(long ref) {
            send(new ClientRequest.Leave(ref));
        }

        /** Returns the answer to a ping with the number 1. */
        ClientEvent ping() {
            send(new ClientRequest.Ping(1));
            host.nodeAnswers();
            return events.get(events.size() - 1);
        }

        void disconnect() {
            host.step(new ElectionEvent.Disconnected(connection));
        }

        List<Long> tokens() {
            return eventsOf(ClientEvent.Selected.class)
                    .map(ClientEvent.Selected::token)
                    .toList();
        }

        /** The id of each leader that this client was told of; "nobody" for a vacancy. */
        List<String> leaders() {
            return eventsOf(ClientEvent.Changed.class)
                    .map(it -> it.leader().map(Leader::id).orElse("nobody"))
                    .toList();
        }

        <T> Stream<T> eventsOf(Class<T> kind) {
            return events.stream().filter(kind::isInstance).map(kind::cast);
        }
    }
}
