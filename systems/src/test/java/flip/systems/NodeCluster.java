package flip.systems;

import static flip.systems.Given.at;

import flip.membership.Notice;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.ServerId;
import flip.membership.witness.WitnessAnswer;
import flip.membership.witness.WitnessRequest;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.ClusterSpecReader;
import flip.systems.catalog.Verb;
import flip.systems.event.Event;
import flip.systems.event.LastWillMessages;
import flip.systems.event.Run;
import flip.systems.event.RunOutcome;
import flip.systems.event.StateChange;
import flip.systems.status.NodeStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Several nodes on a perfect network with perfect disks. Faults of the world are the simulator's part. A node has the
 * name of its server. With an apostrophe, it is another machine with the same id.
 */
final class NodeCluster {
    private static final Duration NETWORK = Duration.ofMillis(1);
    private static final Duration DISK = Duration.ofMillis(2);
    private static final Duration SCRIPT = Duration.ofMillis(5);
    private static final int MAX_STEPS = 1_000_000;

    private record Due(Moment at, long order, Runnable what) implements Comparable<Due> {
        @Override
        public int compareTo(Due other) {
            int byTime = at.compareTo(other.at);
            return byTime != 0 ? byTime : Long.compare(order, other.order);
        }
    }

    /** Server with its node, and everything that outlives the node. */
    final class TestNode implements World {
        final String name;
        final ServerId id;
        final List<Notice> notices = new ArrayList<>();
        final List<Run> runs = new ArrayList<>();
        final List<String> defended = new ArrayList<>();
        final List<String> states = new ArrayList<>();
        final List<NodeExit> nodeExits = new ArrayList<>();
        final List<LastWillMessages> lastWills = new ArrayList<>();
        final List<String> takenBack = new ArrayList<>();

        /** Data that scripts have really acquired here. */
        final Set<String> held = new TreeSet<>();

        /** Outcomes of scripts that do not simply succeed. */
        final Map<String, RunOutcome> runOutcomes = new HashMap<>();

        /** Data that are not on the host, whatever the scripts say. */
        final Set<String> absent = new TreeSet<>();

        Optional<PersistentState> disk = Optional.empty();
        boolean diskStalled;

        /** Messages that the network brings here. */
        Predicate<Message.Body> gets = body -> true;

        /** Runs after each step of the node. */
        Runnable afterStep = () -> {};

        private final List<Runnable> stalled = new ArrayList<>();
        private Optional<Node> node = Optional.empty();
        private int starts;

        TestNode(String name) {
            this.name = name;
            this.id = Given.id(name.replace("'", ""));
        }

        void starts(ClusterSpec file, ClusterSpecReader reader) {
            node = Optional.of(new Node(
                    id, "1.2.3", file, reader, disk, new SplittableRandom(name.hashCode() + 31L * starts), now));
            step(new Event.Ticked());
        }

        /** Kills the process. Its data stay acquired. */
        void dies() {
            starts++;
            node = Optional.empty();
        }

        /** Stands still for that long, and loses what arrives meanwhile. */
        void pauses(Duration time) {
            Optional<Node> paused = node;
            node = Optional.empty();
            passes(time);
            node = paused;
            step(new Event.Ticked());
        }

        Node node() {
            return node.orElseThrow();
        }

        void step(Event event) {
            node.ifPresent(present -> {
                present.step(now, event, this);
                afterStep.run();
                wake(present);
            });
        }

        /** Proposes a document, as an operator's change of the one in force. */
        void proposes(String text) {
            step(new Event.Propose(node().view().configVersion().version(), text));
        }

        private void wake(Node present) {
            Moment wakeAt = present.wakeAt();
            if (!wakeAt.equals(Moment.FOREVER)) {
                mine(Moment.later(wakeAt, now).since(now), () -> {
                    if (!present.wakeAt().isAfter(now)) {
                        step(new Event.Ticked());
                    }
                });
            }
        }

        /** Does something later, if the same process still runs. */
        private void mine(Duration delay, Runnable what) {
            int present = starts;
            after(delay, () -> {
                if (starts == present) {
                    what.run();
                }
            });
        }

        @Override
        public void send(ServerId to, Message message) {
            if (!cut.contains(name)) {
                testNodes.values().stream()
                        .filter(testNode -> testNode.id.equals(to) && !cut.contains(testNode.name))
                        .filter(testNode -> testNode.gets.test(message.body()))
                        .forEach(testNode -> after(NETWORK, () -> testNode.step(new Event.Received(message))));
            }
        }

        @Override
        public void persist(PersistentState persistentState, long number) {
            Runnable durable = () -> {
                disk = Optional.of(persistentState);
                step(new Event.Persisted(number));
            };
            mine(DISK, diskStalled ? () -> stalled.add(durable) : durable);
        }

        void diskRecovers() {
            diskStalled = false;
            stalled.forEach(Runnable::run);
            stalled.clear();
        }

        @Override
        public void run(Run run) {
            runs.add(run);
            if (run.verb() == Verb.ALIVE) {
                held.add(run.datum());
                mostHolders.merge(run.datum(), holders(run.datum()), Math::max);
            }
            RunOutcome runOutcome =
                    runOutcomes.getOrDefault(run.verb().word() + " " + run.datum(), new RunOutcome.Succeeded(SCRIPT));
            mine(SCRIPT, () -> {
                if (run.verb() == Verb.DOWN && runOutcome instanceof RunOutcome.Succeeded) {
                    held.remove(run.datum());
                }
                step(new Event.RunEnded(run.id(), runOutcome));
            });
        }

        @Override
        public void cancel(long run, Duration grace) {
            throw new AssertionError("nothing here runs for long enough to be ended: " + run);
        }

        @Override
        public void hurry(long run, Duration limit) {
            throw new AssertionError("nothing here runs for long enough to be hurried: " + run);
        }

        @Override
        public void defend(String system, String datum) {
            defended.add(datum);
        }

        @Override
        public void lookForAddress(String system, String datum) {
            mine(SCRIPT, () -> step(new Event.AddressSought(system, datum, !absent.contains(datum))));
        }

        @Override
        public void probeAddress(String system, String datum, String configJson) {
            Optional<String> other = testNodes.values().stream()
                    .filter(it -> it.held.contains(datum))
                    .map(it -> it.name)
                    .findFirst();
            mine(NETWORK, () -> step(new Event.AddressProbed(system, datum, other)));
        }

        @Override
        public void stateChanged(StateChange change) {
            states.add(change.toString());
        }

        @Override
        public void handOver(LastWillMessages lastWill) {
            lastWills.add(lastWill);
        }

        @Override
        public void askWitness(WitnessRequest request) {
            if (request instanceof WitnessRequest.Probe probe) {
                WitnessAnswer answer = new WitnessAnswer.Probed(probe.id(), !cut.contains(name), false, false);
                mine(
                        probe.checksAddresses() ? probe.timeout() : NETWORK,
                        () -> step(new Event.WitnessAnswered(answer)));
            }
        }

        @Override
        public void takeBack(String driver) {
            takenBack.add(driver);
        }

        @Override
        public void publish(Notice notice) {
            notices.add(notice);
        }

        @Override
        public void ended(NodeExit nodeExit) {
            nodeExits.add(nodeExit);
            dies();
        }

        NodeStatus status() {
            return node().status(now);
        }
    }

    private final Map<String, TestNode> testNodes = new TreeMap<>();
    private final PriorityQueue<Due> due = new PriorityQueue<>();
    private final Set<String> cut = new TreeSet<>();
    private final ClusterSpec file;
    private final ClusterSpecReader reader;

    /** Most servers that held each datum at the same time. */
    final Map<String, Integer> mostHolders = new TreeMap<>();

    private Moment now = at(1000);
    private long order;

    NodeCluster(ClusterSpec file, ClusterSpecReader reader) {
        this.file = file;
        this.reader = reader;
        file.configuration().roster().ids().forEach(id -> build(id.value()));
    }

    TestNode testNode(String name) {
        return Objects.requireNonNull(testNodes.get(name));
    }

    /** Adds a new machine, which has not started yet. */
    TestNode build(String name) {
        TestNode testNode = new TestNode(name);
        testNodes.put(name, testNode);
        return testNode;
    }

    void allStart() {
        testNodes.values().forEach(testNode -> testNode.starts(file, reader));
    }

    void cut(String name) {
        cut.add(name);
    }

    void heal() {
        cut.clear();
    }

    private int holders(String datum) {
        return (int) testNodes.values().stream()
                .filter(testNode -> testNode.held.contains(datum))
                .count();
    }

    /** Real holders of all data, as "datum server". */
    List<String> table() {
        List<String> table = new ArrayList<>();
        testNodes.values().forEach(testNode -> testNode.held.forEach(datum -> table.add(datum + " " + testNode.name)));
        table.sort(String::compareTo);
        return table;
    }

    private void after(Duration delay, Runnable what) {
        due.add(new Due(now.plus(delay), order++, what));
    }

    void passes(Duration time) {
        Moment end = now.plus(time);
        until(() -> false, end);
        now = end;
    }

    /** Runs until the condition holds, for at most a minute. Returns the time that it took. */
    Duration until(Supplier<Boolean> condition) {
        Moment begin = now;
        if (!until(condition, now.plus(Duration.ofMinutes(1)))) {
            throw new AssertionError("not within a minute; the table is " + table());
        }
        return now.since(begin);
    }

    private boolean until(Supplier<Boolean> condition, Moment end) {
        for (int steps = 0; steps < MAX_STEPS; steps++) {
            if (condition.get()) {
                return true;
            }
            Due next = due.peek();
            if (next == null || next.at().isAfter(end)) {
                return false;
            }
            due.remove();
            now = Moment.later(now, next.at());
            next.what().run();
        }
        throw new AssertionError("time stands still at " + now);
    }

    Moment now() {
        return now;
    }
}
