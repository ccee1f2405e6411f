package flip.agent.election;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedSet;
import flip.systems.election.ElectionEvent;
import flip.systems.election.NodeState;
import flip.systems.election.Packet;
import flip.systems.election.PacketCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What waits for a thread that hangs. */
class NodeBridgeTest {
    private static final Packet PACKET =
            new Packet(1, NodeStates.A, NodeStates.B, Optional.empty(), 0, 0, ImmutableList.of());

    private final List<Runnable> queued = new ArrayList<>();
    private final List<ElectionEvent> events = new ArrayList<>();
    private final NodeBridge bridge = new NodeBridge(queued::add, events::add, admits -> {});

    @Test
    void hungElectionsGetFewPacketsAndTheLastState() {
        NodeState up = NodeStates.up(NodeStates.A);

        for (int i = 0; i < 1000; i++) {
            bridge.stateChanged(up);
            bridge.stateChanged(NodeState.NONE);
            bridge.received(PacketCodec.encode(PACKET));
        }
        queued.forEach(Runnable::run);

        assertThat(events)
                .hasSameSizeAs(queued)
                .hasSize(NodeBridge.MAX_QUEUED_PACKETS + 1)
                .containsOnly(new ElectionEvent.NodeChanged(NodeState.NONE), new ElectionEvent.Received(PACKET));
    }

    @Test
    void aHungNodeGetsFewPacketsAndTheLastLocks() {
        FakeNode node = new FakeNode(queued::add);
        bridge.attach(node);

        for (int i = 0; i < 1000; i++) {
            bridge.send(NodeStates.B, PACKET);
            bridge.locksChanged(ImmutableSortedSet.of("/" + i));
        }
        queued.forEach(Runnable::run);

        assertThat(queued).hasSize(NodeBridge.MAX_QUEUED_PACKETS + 1);
        assertThat(node.locks).containsExactly(ImmutableSortedSet.of("/999"));
    }
}
