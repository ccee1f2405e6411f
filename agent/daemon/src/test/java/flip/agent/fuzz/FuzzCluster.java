package flip.agent.fuzz;

import flip.agent.config.AgreedSpecReader;
import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** Honest nodes in virtual time, with a network and disks that take a moment. */
final class FuzzCluster {
    private static final Duration NETWORK = Duration.ofMillis(1);

    /** Most events in one moment. A node that causes more never comes to rest. */
    private static final int MAX_STEPS_PER_MOMENT = 20_000;

    private static final int MAX_BODIES = 32;

    private record Due(Moment at, long order, Runnable what) implements Comparable<Due> {
        @Override
        public int compareTo(Due other) {
            int byTime = at.compareTo(other.at);
            return byTime != 0 ? byTime : Long.compare(order, other.order);
        }
    }

    /** Read once, because it is the same for each cluster. */
    private static final Map<ServerId, ClusterSpec> FILES = new ConcurrentHashMap<>();

    private final Map<ServerId, FuzzNode> fuzzNodes = new TreeMap<>();
    private final PriorityQueue<Due> due = new PriorityQueue<>();
    private final Deque<Message.Body> bodies = new ArrayDeque<>();
    private Moment now = new Moment(Duration.ofSeconds(1000).toNanos());
    private long order;

    FuzzCluster(List<String> names) {
        for (String name : names) {
            ServerId id = new ServerId(name);
            fuzzNodes.put(id, new FuzzNode(this, id, FILES.computeIfAbsent(id, FuzzCluster::clusterSpec)));
        }
    }

    private static ClusterSpec clusterSpec(ServerId self) {
        ReadResult readResult = ConfigurationFile.read(
                FuzzTexts.FIRST, Path.of("/etc/flip/flip.json"), new LocalIdSource.Named(self.value()), false);
        if (readResult instanceof ReadResult.Accepted accepted) {
            return accepted.settings().clusterSpec();
        }
        throw new AssertionError(readResult.report());
    }

    static AgreedSpecReader reader(ServerId self) {
        return new AgreedSpecReader(self);
    }

    FuzzNode fuzzNode(String name) {
        return fuzzNodes.get(new ServerId(name));
    }

    List<FuzzNode> fuzzNodes() {
        return List.copyOf(fuzzNodes.values());
    }

    Moment now() {
        return now;
    }

    /** Latest messages of honest nodes, the best material for a hostile one. */
    List<Message.Body> bodies() {
        return List.copyOf(bodies);
    }

    void after(Duration delay, Runnable what) {
        due.add(new Due(now.plus(delay), order++, what));
    }

    void carry(ServerId to, Message message) {
        bodies.addLast(message.body());
        if (bodies.size() > MAX_BODIES) {
            bodies.removeFirst();
        }
        FuzzNode fuzzNode = fuzzNodes.get(to);
        if (fuzzNode != null && !fuzzNode.isCutOff()) {
            after(NETWORK, () -> fuzzNode.received(message));
        }
    }

    void passes(Duration time) {
        Moment end = now.plus(time);
        int atOnce = 0;
        for (Due next = due.peek(); next != null && !next.at().isAfter(end); next = due.peek()) {
            due.remove();
            atOnce = next.at().isAfter(now) ? 0 : atOnce + 1;
            if (atOnce > MAX_STEPS_PER_MOMENT) {
                throw new AssertionError("time stands still at " + now);
            }
            now = Moment.later(now, next.at());
            next.what().run();
        }
        now = end;
    }
}
