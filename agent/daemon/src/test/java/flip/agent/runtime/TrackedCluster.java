package flip.agent.runtime;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import flip.agent.api.Failover;
import flip.agent.config.AgreedSpecReader;
import flip.membership.Notice;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.membership.witness.WitnessAnswer;
import flip.membership.witness.WitnessRequest;
import flip.systems.Node;
import flip.systems.NodeExit;
import flip.systems.World;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.ClusterSpecReader;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Order;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.Verb;
import flip.systems.event.Event;
import flip.systems.event.LastWillMessages;
import flip.systems.event.Run;
import flip.systems.event.RunOutcome;
import flip.systems.failover.FailoverRecord;
import flip.systems.failover.FailoverTracker;
import flip.systems.placement.DocumentDraft;
import flip.systems.status.NodeStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** Real nodes with their trackers, in virtual time. The server a is preferred to b, and c is an arbiter. */
public final class TrackedCluster {
    static final Duration SCRIPT_TIME = Duration.ofMillis(30);

    private static final String CONFIGURATION = """
    {
      "gossip_interval": 200, "ping_timeout": 1000, "guard": 250,
      "servers": {
        "a": {"priority": 1, "ip": "127.0.0.1", "port": 1, "systems": ["s"]},
        "b": {"priority": 2, "ip": "127.0.0.1", "port": 2, "systems": ["s"]},
        "c": {"ip": "127.0.0.1", "port": 3}
      },
      "cluster": {"system": {"s": {
        "alive": "alive", "down": "/bin/true", "type": "shard", "no_quorum_policy": "stop",
        "parallel": 64, "data": DATA
      }}}
    }
    """;

    private static final String RACKS = """
    {
      "gossip_interval": 200, "ping_timeout": 1000, "guard": 250,
      "servers": {
        "a1": {"ip": "127.0.0.1", "port": 1, "systems": ["pool", "jobs"]},
        "a2": {"ip": "127.0.0.1", "port": 2, "systems": ["pool", "jobs"]},
        "b1": {"ip": "127.0.0.1", "port": 4, "systems": ["pool", "jobs"]},
        "b2": {"ip": "127.0.0.1", "port": 5, "systems": ["pool", "jobs"]},
        "c": {"ip": "127.0.0.1", "port": 3}
      },
      "cluster": {"system": {
        "pool": {
          "alive": "alive", "down": "/bin/true", "no_quorum_policy": "stop",
          "data": ["10.0.0.1", "10.0.0.2", "10.0.0.3", "10.0.0.4", "10.0.0.5", "10.0.0.6", "10.0.0.7", "10.0.0.8"]
        },
        "jobs": {"alive": "alive", "down": "/bin/true", "no_quorum_policy": "stop", "data": DATA}
      }}
    }
    """;

    private final TreeMap<Moment, List<Runnable>> tasks = new TreeMap<>();
    private final Map<String, Server> servers = new TreeMap<>();
    private final ClusterSpecReader reader = new AgreedSpecReader(new ServerId("c"));
    private final Map<String, String> stored = new TreeMap<>();
    Duration storeTime = Duration.ofMillis(10);
    boolean isStoreOff;
    private ClusterSpec document;
    private Moment now = new Moment(0);

    /** Forms the cluster, and forgets the moves of that. */
    TrackedCluster(int data) {
        this(data, "");
    }

    /** The same with more keys of the system, each after a comma. */
    TrackedCluster(int data, String keys) {
        this(CONFIGURATION, data, keys);
    }

    /** Forms a pair whose store has a latency of {@link #storeTime}. */
    public static TrackedCluster pair() {
        String withWitness = CONFIGURATION
                .replaceFirst(",\\s*\"c\": .*", "")
                .replace("\"servers\"", "\"witness\": {\"program\": \"store\"}, \"servers\"");
        return new TrackedCluster(withWitness, 1, "");
    }

    /** Forms a cluster with one address, whose system has {@code linger}. */
    static TrackedCluster lingering() {
        String keys = """
                "driver": "ip_driver", "config": {"interface": "eth0"}, "kernel_lease": true, "linger": "2 min"
                """;
        return new TrackedCluster(
                CONFIGURATION
                        .replace("\"alive\": \"alive\", \"down\": \"/bin/true\"", keys)
                        .replace("DATA", "[\"10.0.0.50\"]"),
                1,
                "");
    }

    /** Forms a cluster whose datum is held by the driver {@code my_driver}, which has the last will of a. */
    static TrackedCluster driven() {
        TrackedCluster cluster = new TrackedCluster(
                CONFIGURATION.replace("\"alive\": \"alive\", \"down\": \"/bin/true\"", "\"driver\": \"my_driver\""),
                1,
                "");
        cluster.server("a").step(new Event.DriverReady("my_driver"));
        cluster.runFor(1);
        return cluster;
    }

    /** Forms a cluster with one unit of systemd. */
    static TrackedCluster withUnit() {
        return new TrackedCluster(
                CONFIGURATION.replace("\"alive\": \"alive\", \"down\": \"/bin/true\"", "\"unit\": \"app.service\""),
                1,
                "");
    }

    /** Forms the racks a1, a2 and b1, b2, with the arbiter c. Each server holds two addresses and one job. */
    public static TrackedCluster racks() {
        return new TrackedCluster(RACKS, 4, "");
    }

    /** Forms the same racks without the arbiter, so that each has exactly half of the votes. */
    static TrackedCluster racksWithoutArbiter() {
        return new TrackedCluster(RACKS.replaceFirst(",\\s*\"c\": \\{.*?}", ""), 4, "");
    }

    private TrackedCluster(String configuration, int data, String keys) {
        String ids = IntStream.range(0, data)
                .mapToObj(it -> "\"d" + it + "\"")
                .toList()
                .toString();
        document = DocumentDraft.first(reader.read(configuration.replace("DATA", ids + keys)));
        document.configuration().roster().ids().forEach(id -> servers.put(id.value(), new Server(id)));
        runFor(20);
        servers.values().forEach(it -> it.failovers.clear());
    }

    public Server server(String id) {
        return Objects.requireNonNull(servers.get(id));
    }

    Moment now() {
        return now;
    }

    public void order(Order.Kind kind, String server) {
        change(draft -> draft.add(new Order(kind, server, "", "", new Order.Metadata("test", 1, 0, ""))));
    }

    /** Takes one step of a rolling drain, as the command does, and lets that time pass. */
    public void drainStep(List<String> drained, String system, String group, Duration time) {
        Order.Metadata note = new Order.Metadata("test", 1, 0, "");
        change(
                draft -> draft.addAll(drained.stream()
                        .map(it -> new Order(Order.Kind.DRAIN_STEP, it, system, group, note))
                        .toList()),
                time);
    }

    /** Disables the first group. */
    void disable() {
        SystemSpec spec = document.systems().values().iterator().next();
        change(draft -> draft.add(
                Order.disable(spec.name(), spec.groups().get(0).name(), new Order.Metadata("test", 1, 0, ""))));
    }

    public void undo(Order.Kind kind) {
        change(draft -> draft.removeIf(it -> it.kind() == kind));
    }

    /** Lets ten seconds pass after the proposal. */
    private void change(UnaryOperator<DocumentDraft> edit) {
        change(edit, Duration.ofSeconds(10));
    }

    private void change(UnaryOperator<DocumentDraft> edit, Duration time) {
        View view = server("c").node.view();
        document = edit.apply(new DocumentDraft(document, view)).build("test", "a change");
        server("c")
                .step(new Event.Propose(
                        view.configVersion().version(), document.configuration().text()));
        runFor(time);
    }

    public void runFor(int seconds) {
        runFor(Duration.ofSeconds(seconds));
    }

    void runFor(Duration time) {
        Moment end = now.plus(time);
        while (now.isBefore(end)) {
            now = now.plus(Duration.ofMillis(1));
            while (!tasks.isEmpty() && !tasks.firstKey().isAfter(now)) {
                tasks.pollFirstEntry().getValue().forEach(Runnable::run);
            }
            for (Server server : servers.values()) {
                if (!server.node.wakeAt().isAfter(now)) {
                    server.step(new Event.Ticked());
                }
            }
        }
    }

    private void after(Duration delay, Runnable task) {
        tasks.computeIfAbsent(now.plus(delay), at -> new ArrayList<>()).add(task);
    }

    public final class Server implements World, FailoverTracker.Listener {
        public final TreeMap<Long, Failover> failovers = new TreeMap<>();
        final List<Failover> stalls = new ArrayList<>();
        final List<DatumName> released = new ArrayList<>();
        boolean losesReports;
        UnaryOperator<Message.Report> editReport = UnaryOperator.identity();
        boolean isCutOff;
        Moment pausedUntil = Moment.NEVER;
        public Duration aliveTime = SCRIPT_TIME;
        Duration downTime = SCRIPT_TIME;
        Duration writeTime = Duration.ZERO;
        Moment acquiredAt = Moment.NEVER;

        private final ServerId id;
        private Node node;
        private FailoverTracker tracker;
        private Optional<PersistentState> disk = Optional.empty();
        private boolean isCrashed;
        private final Map<String, Moment> ignoredUntil = new TreeMap<>();
        private final List<Notice> notices = new ArrayList<>();

        private Server(ServerId id) {
            this.id = id;
            node = newNode();
            tracker = new FailoverTracker(id, node, 0, this);
        }

        private Node newNode() {
            return new Node(
                    id,
                    "1.2.3",
                    document,
                    reader,
                    disk,
                    new SplittableRandom(id.value().hashCode()),
                    now);
        }

        /** Loses all but the disk at once, and starts again after that time. */
        public void crashFor(Duration time) {
            isCrashed = true;
            after(time, () -> {
                isCrashed = false;
                node = newNode();
                tracker = new FailoverTracker(id, node, 0, this);
                step(new Event.Ticked());
            });
        }

        /** Loses the messages of one server for a while. */
        void ignores(String sender, Duration time) {
            ignoredUntil.put(sender, now.plus(time));
        }

        /** Returns what the status of this server says about another one. */
        NodeStatus.ServerStatus statusOf(String other) {
            return Objects.requireNonNull(node.status(now).servers().get(new ServerId(other)));
        }

        Failover only() {
            return Objects.requireNonNull(Iterables.getOnlyElement(failovers.values()));
        }

        void step(Event event) {
            if (isCrashed) {
                return;
            }
            if (now.isBefore(pausedUntil)) {
                if (!(event instanceof Event.Ticked)) {
                    after(pausedUntil.since(now), () -> step(event));
                }
                return;
            }
            node.step(now, event, this);
            tracker.update(now, notices);
            notices.clear();
        }

        @Override
        public void changed(FailoverRecord failover) {
            failovers.put(
                    failover.id(), FailoverTexts.describe(id, failover, now, Instant.EPOCH.plusNanos(now.nanos())));
        }

        @Override
        public void stalled(FailoverRecord failover) {
            stalls.add(FailoverTexts.describe(id, failover, now, Instant.EPOCH.plusNanos(now.nanos())));
            changed(failover);
        }

        @Override
        public void releasedWithoutQuorum(List<DatumName> data) {
            released.addAll(data);
        }

        @Override
        public void send(ImmutableList<ServerId> to, Message.Report report) {
            if (!losesReports) {
                after(Duration.ZERO, () -> step(new Event.SendReport(to, editReport.apply(report))));
            }
        }

        /** Ends a try of the first check of the system. */
        void tried(boolean passes) {
            long check = node.plan()
                    .systems()
                    .values()
                    .asList()
                    .get(0)
                    .supervision()
                    .health()
                    .get(0)
                    .id();
            step(new Event.Probed("s", check, passes ? Optional.empty() : Optional.of("refused")));
        }

        @Override
        public void send(ServerId to, Message message) {
            Server receiver = server(to.value());
            boolean isIgnored = now.isBefore(receiver.ignoredUntil.getOrDefault(id.value(), Moment.NEVER));
            if (!isCutOff && !receiver.isCutOff && !isIgnored) {
                after(Duration.ofMillis(1), () -> receiver.step(new Event.Received(message)));
            }
        }

        @Override
        public void persist(PersistentState state, long number) {
            disk = Optional.of(state);
            after(writeTime, () -> step(new Event.Persisted(number)));
        }

        @Override
        public void run(Run run) {
            Duration took = run.verb() == Verb.ALIVE ? aliveTime : downTime;
            if (run.verb() == Verb.ALIVE) {
                acquiredAt = now.plus(took);
            }
            after(took, () -> step(new Event.RunEnded(run.id(), new RunOutcome.Succeeded(took))));
        }

        @Override
        public void publish(Notice notice) {
            notices.add(notice);
        }

        @Override
        public void cancel(long run, Duration grace) {}

        @Override
        public void hurry(long run, Duration limit) {}

        @Override
        public void defend(String system, String datum) {}

        @Override
        public void handOver(LastWillMessages lastWill) {}

        @Override
        public void probeAddress(String system, String datum, String configJson) {
            after(SCRIPT_TIME, () -> step(new Event.AddressProbed(system, datum, Optional.empty())));
        }

        @Override
        public void takeBack(String driver) {}

        @Override
        public void askWitness(WitnessRequest request) {
            if (!isCutOff && !isStoreOff) {
                after(storeTime, () -> step(new Event.WitnessAnswered(answer(request))));
            }
        }

        private WitnessAnswer answer(WitnessRequest request) {
            String value = request instanceof WitnessRequest.Claim claim
                    ? stored.computeIfAbsent(claim.name(), it -> claim.value())
                    : stored.get(((WitnessRequest.Get) request).name());
            return value == null
                    ? new WitnessAnswer.Absent(request.id())
                    : new WitnessAnswer.Stored(request.id(), value);
        }

        @Override
        public void ended(NodeExit exit) {}
    }
}
