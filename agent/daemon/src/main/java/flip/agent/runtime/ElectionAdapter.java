package flip.agent.runtime;

import com.google.common.collect.ImmutableSortedSet;
import flip.agent.election.NodeBridge;
import flip.membership.protocol.ServerId;
import flip.systems.Node;
import flip.systems.catalog.ClusterSpec;
import flip.systems.election.NodeState;
import flip.systems.event.Event;
import java.util.function.BiConsumer;

/** Tells the elections the state of the node, and carries out their calls. */
final class ElectionAdapter implements NodeAdapter, NodeBridge.NodeAccess {
    private final Node node;
    private final NodeInput input;
    private final AgentClock clock;
    private final NodeBridge bridge;
    private final BiConsumer<ServerId, byte[]> network;

    /** State that the elections were told last. */
    private NodeState published = NodeState.NONE;

    private boolean running;

    ElectionAdapter(
            Node node, NodeInput input, AgentClock clock, NodeBridge bridge, BiConsumer<ServerId, byte[]> network) {
        this.node = node;
        this.input = input;
        this.clock = clock;
        this.bridge = bridge;
        this.network = network;
    }

    @Override
    public void start() {
        bridge.attach(this);
        running = true;
        publishState();
    }

    @Override
    public void use(ClusterSpec inForce) {
        bridge.witnessChanged(inForce.configuration().witness());
    }

    @Override
    public void stepped(Event event) {
        publishState();
    }

    @Override
    public void stop() {
        running = false;
        publishState();
    }

    private void publishState() {
        NodeState state = running ? node.electionState(clock.now()) : NodeState.NONE;
        if (!state.equals(published)) {
            published = state;
            bridge.stateChanged(state);
        }
    }

    // Calls of the elections.

    @Override
    public void execute(Runnable task) {
        input.execute(task);
    }

    @Override
    public void refreshState(Runnable done) {
        // E1: a driver that has ended sends the last will, so the lease may be void.
        input.whenCurrent(() -> {
            publishState();
            done.run();
        });
    }

    @Override
    public void send(ServerId to, byte[] packet) {
        if (running) {
            network.accept(to, packet);
        }
    }

    @Override
    public void locksChanged(ImmutableSortedSet<String> paths) {
        input.dispatch(new Event.LocksChanged(paths));
    }

    @Override
    public void leaderReturned() {
        input.dispatch(new Event.LeaderReturned());
    }
}
