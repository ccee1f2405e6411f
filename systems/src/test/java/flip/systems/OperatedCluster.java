package flip.systems;

import flip.membership.protocol.Server;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.Document;
import flip.systems.catalog.Order;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.SystemSpec;
import flip.systems.placement.DocumentDraft;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The nodes a, b and c with one system, whose document a test changes as an operator would. */
final class OperatedCluster {
    static final List<String> IDS = List.of("a", "b", "c");
    static final Duration A_WHILE = Duration.ofSeconds(10);

    final NodeCluster all;
    private final List<Server> servers;
    private ClusterSpec file;
    private ClusterSpec inForce;

    /** Starts the nodes, and forgets the runs with which they have acquired their data. */
    OperatedCluster(SystemSpec system) {
        this(system, List.of());
    }

    /** Starts these further servers, too, which have no vote. */
    OperatedCluster(SystemSpec system, List<String> nonVoters) {
        servers = Stream.concat(
                        IDS.stream().map(Given::server),
                        nonVoters.stream().map(it -> new Server(Given.id(it), "192.0.2.1", 2200, Server.LAST, false)))
                .toList();
        file = file(0, system);
        inForce = DocumentDraft.first(file);
        all = new NodeCluster(inForce, text -> Document.read(text, part -> file));
        all.allStart();
        all.passes(A_WHILE);
        IDS.forEach(id -> all.testNode(id).runs.clear());
    }

    /** Gives a system scripts of the user, and the policy {@code stop}. */
    static SystemSpec scripted(SystemSpec system) {
        return Given.stopping(Given.withSteps(system, new ResourceAgent.Scripts("start", "stop")));
    }

    private ClusterSpec file(long version, SystemSpec system) {
        return Given.clusterSpec(version, servers, system);
    }

    void configure(SystemSpec system) {
        file = file(file.configuration().version() + 1, system);
        change(draft -> draft.configure(file));
    }

    void restart(String server) {
        all.testNode(server).dies();
        all.testNode(server).starts(inForce, text -> Document.read(text, part -> file));
        all.passes(A_WHILE);
    }

    void pause() {
        change(draft -> draft.add(Order.pause(new Order.Metadata("root@c", 1, 0, ""))));
    }

    void resume() {
        change(draft -> draft.removeIf(order -> order.kind() == Order.Kind.PAUSE));
    }

    void change(UnaryOperator<DocumentDraft> change) {
        NodeCluster.TestNode proposer = all.testNode("c");
        inForce =
                change.apply(new DocumentDraft(inForce, proposer.node().view())).build("root@c", "a change");
        proposer.proposes(inForce.configuration().text());
        all.passes(A_WHILE);
    }

    /** The runs of a server, such as "alive x". */
    List<String> runs(String server) {
        return all.testNode(server).runs.stream()
                .map(run -> run.verb().word() + " " + run.datum())
                .toList();
    }
}
