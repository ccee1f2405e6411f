package flip.agent.runtime;

import com.google.common.collect.ImmutableList;
import flip.agent.api.ApiJson;
import flip.agent.api.Failover;
import flip.agent.config.AgreedSpecReader;
import flip.agent.net.KeyRing;
import flip.agent.net.OpenResult;
import flip.agent.net.Opener;
import flip.agent.net.Sealer;
import flip.agent.os.FlipVersion;
import flip.agent.os.Threads;
import flip.membership.Notice;
import flip.membership.WitnessRequest;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.ServerId;
import flip.membership.wire.Wire;
import flip.membership.wire.WireException;
import flip.systems.Node;
import flip.systems.NodeExit;
import flip.systems.World;
import flip.systems.catalog.ClusterSpecReader;
import flip.systems.catalog.DatumName;
import flip.systems.event.Event;
import flip.systems.event.LastWillMessages;
import flip.systems.event.Run;
import flip.systems.event.RunOutcome;
import flip.systems.placement.DocumentDraft;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Cluster of three servers in memory, in which one fails a check, crashes and leaves. Takeovers are rare, and Java
 * loads and links code when it first runs. So this cluster runs that code before the first real takeover. It has no
 * clock, socket, disk or script, and does not reach the node of this server.
 */
public final class WarmUpCluster {
    /** The reader requires addresses and ports. Nothing is ever sent to them. */
    private static final String CONFIGURATION = """
            {
              "quorum": 2, "gossip_interval": 1000, "ping_timeout": 1500,
              "servers": {
                "a": {"priority": 1, "ip": "127.0.0.1", "port": 1, "systems": ["s"]},
                "b": {"priority": 2, "ip": "127.0.0.1", "port": 2, "systems": ["s"]},
                "c": {"ip": "127.0.0.1", "port": 3}
              },
              "cluster": {"system": {"s": {
                "alive": "alive", "down": "down", "type": "shard", "no_quorum_policy": "stop",
                "data": ["1", "2"]
              }}}
            }
            """;

    private static final List<ServerId> SERVERS = List.of(new ServerId("a"), new ServerId("b"), new ServerId("c"));

    /** Enough for each kind of takeover. With more, Java would compile megabytes of code. */
    private static final int MOVES = 3;

    /** Idle time as a multiple of the busy time, because the real node needs the processor. */
    private static final int IDLE_FACTOR = 9;

    /** Time limit. On a slow host fewer takeovers must do. */
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static final Logger log = LoggerFactory.getLogger(WarmUpCluster.class);

    /** Longest busy time. The node must not wait for longer. */
    private static final long SLICE_NANOS = 5_000_000;

    private final Duration timeout;
    private final int idleFactor;
    private final long startNanos = System.nanoTime();
    private long idledAtNanos = startNanos;
    private final TreeMap<ServerId, SimulatedServer> servers = new TreeMap<>();
    private final Queue<Runnable> next = new ArrayDeque<>();
    private final SplittableRandom random = new SplittableRandom(1);
    private final KeyRing keys = KeyRing.of("warm-up");
    private final Sealer sealer = new Sealer(keys, new SecureRandom());
    private final Opener opener = new Opener(keys);
    private Moment now = new Moment(0);

    private WarmUpCluster(Duration timeout, int idleFactor) {
        this.timeout = timeout;
        this.idleFactor = idleFactor;
    }

    /** Starts the warm-up, on a thread of its own, with a tenth of a processor. */
    public static void begin() {
        Thread thread = Threads.create("flip-warm-up", () -> simulate(MOVES, TIMEOUT, IDLE_FACTOR));
        thread.setUncaughtExceptionHandler(
                (where, cause) -> log.warn("the warm-up failed, so the first takeover takes longer", cause));
        thread.start();
    }

    /**
     * Simulates this many takeovers, or fewer if the time is over. Returns how many were completed.
     *
     * @param idleFactor idle time, as a multiple of the busy time
     */
    static int simulate(int moves, Duration timeout, int idleFactor) {
        WarmUpCluster warmUpCluster = new WarmUpCluster(timeout, idleFactor);
        SERVERS.forEach(id -> warmUpCluster.servers.put(id, warmUpCluster.new SimulatedServer(id)));
        int done = warmUpCluster.runTakeovers(moves);
        log.debug("warm-up: {} takeovers", done);
        return done;
    }

    private int runTakeovers(int moves) {
        servers.values().forEach(SimulatedServer::start);
        awaitAllUp();
        List<Consumer<SimulatedServer>> faults = List.of(this::failCheck, this::crash, this::leave);
        int done = 0;
        while (done < moves && !isOver()) {
            faults.get(done % faults.size()).accept(servers.firstEntry().getValue());
            done += isOver() ? 0 : 1;
        }
        return done;
    }

    private void failCheck(SimulatedServer owner) {
        owner.check(Fitness.FALLING);
        owner.check(Fitness.UNFIT);
        await(() -> !owner.holds());
        owner.check(Fitness.FIT);
        await(owner::holds);
    }

    private void crash(SimulatedServer owner) {
        owner.node = Optional.empty();
        restart(owner);
    }

    private void leave(SimulatedServer owner) {
        owner.submit(new Event.Leave());
        restart(owner);
    }

    private void restart(SimulatedServer owner) {
        await(() -> owner.node.isEmpty() && !servers.lastEntry().getValue().seesUp(owner.id));
        owner.start();
        awaitAllUp();
    }

    private boolean isOver() {
        return System.nanoTime() - startNanos > timeout.toNanos();
    }

    private void awaitAllUp() {
        await(() -> servers.values().stream().allMatch(SimulatedServer::isUp));
    }

    private void await(BooleanSupplier condition) {
        while (!condition.getAsBoolean() && !isOver()) {
            step();
        }
    }

    /** Runs the next task. If there is none, moves the time on. */
    private void step() {
        long busyNanos = System.nanoTime() - idledAtNanos;
        if (busyNanos > SLICE_NANOS) {
            LockSupport.parkNanos(busyNanos * idleFactor);
            idledAtNanos = System.nanoTime();
        }
        Runnable first = next.poll();
        if (first != null) {
            first.run();
            return;
        }
        Moment wakeAt = Moment.FOREVER;
        for (SimulatedServer server : servers.values()) {
            wakeAt = Moment.earlier(wakeAt, server.wakeAt());
        }
        now = Moment.later(now, wakeAt);
        for (SimulatedServer server : servers.values()) {
            if (!server.wakeAt().isAfter(now)) {
                server.submit(new Event.Ticked());
            }
        }
    }

    /** One server, which carries out each call at once. */
    private final class SimulatedServer implements World, FailoverTracker.Listener {
        private final ServerId id;
        private Optional<PersistentState> persistentState = Optional.empty();
        private Optional<Node> node = Optional.empty();
        private Optional<FailoverTracker> failovers = Optional.empty();
        private final List<Notice> notices = new ArrayList<>();

        SimulatedServer(ServerId id) {
            this.id = id;
        }

        void start() {
            ClusterSpecReader reader = new AgreedSpecReader(id);
            node = Optional.of(new Node(
                    id,
                    FlipVersion.ofJar(),
                    DocumentDraft.first(reader.read(CONFIGURATION)),
                    reader,
                    persistentState,
                    random.split(),
                    now));
            failovers = node.map(it -> new FailoverTracker(id, it, 0, this));
            submit(new Event.Ticked());
        }

        void submit(Event event) {
            next.add(() -> node.ifPresent(present -> step(present, event)));
        }

        private void step(Node present, Event event) {
            present.step(now, event, this);
            failovers.orElseThrow().update(now, Instant.EPOCH, notices);
            notices.clear();
        }

        @Override
        public void changed(Failover failover) {
            String unused = ApiJson.writeLine(failover) + failover.summary() + failover.gapText();
        }

        @Override
        public void releasedWithoutQuorum(List<DatumName> data) {}

        @Override
        public void send(ImmutableList<ServerId> to, Message.Report report) {}

        @Override
        public void stalled(Failover failover) {
            changed(failover);
        }

        void check(Fitness fitness) {
            Event.Checked finding = new Event.Checked("s", fitness, fitness == Fitness.FIT ? "" : "a warm-up");
            submit(new Event.Reported(ImmutableList.of(finding)));
            await(() -> node.orElseThrow().view().fitness(id, "s") == fitness);
        }

        boolean holds() {
            return node.filter(Node::isAnythingHeld).isPresent();
        }

        boolean isUp() {
            return node.filter(present -> present.leaseUntil().isAfter(now)).isPresent();
        }

        boolean seesUp(ServerId server) {
            return node.filter(present -> present.view().isUp(server)).isPresent();
        }

        Moment wakeAt() {
            return node.map(Node::wakeAt).orElse(Moment.FOREVER);
        }

        @Override
        public void send(ServerId to, Message message) {
            OpenResult openResult = opener.open(sealer.seal(Wire.encode(message)), Sealer.MAX_FRAME_BYTES);
            if (!(openResult instanceof OpenResult.Payload payload)) {
                throw new AssertionError("cannot open our own packet: " + openResult);
            }
            try {
                Objects.requireNonNull(servers.get(to)).submit(new Event.Received(Wire.decode(payload.bytes())));
            } catch (WireException e) {
                throw new AssertionError("cannot read what this version has written: " + message, e);
            }
        }

        @Override
        public void persist(PersistentState latest, long number) {
            try {
                persistentState = Optional.of(Wire.decodeState(Wire.encodeState(latest)));
            } catch (WireException e) {
                throw new AssertionError("cannot read what this version has written: " + latest, e);
            }
            submit(new Event.Persisted(number));
        }

        @Override
        public void run(Run run) {
            Event.Report end = new Event.RunEnded(run.id(), new RunOutcome.Succeeded(Duration.ZERO));
            submit(new Event.Reported(ImmutableList.of(end)));
        }

        /** The end of the run is already queued. */
        @Override
        public void cancel(long run, Duration grace) {}

        /** The end of the run is already queued. */
        @Override
        public void hurry(long run, Duration limit) {}

        /** No data are held by a driver here. */
        @Override
        public void handOver(LastWillMessages lastWill) {}

        @Override
        public void takeBack(String driver) {}

        @Override
        public void askWitness(WitnessRequest request) {}

        @Override
        public void defend(String system, String datum) {}

        @Override
        public void publish(Notice notice) {
            // For the log. The first text of each kind takes milliseconds.
            String unused = NoticePublisher.sentence(notice);
            notices.add(notice);
        }

        @Override
        public void ended(NodeExit nodeExit) {
            node = Optional.empty();
        }
    }
}
