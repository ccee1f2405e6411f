package flip.agent.election;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedSet;
import flip.membership.protocol.ConfigVersion;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.ServerStates;
import flip.membership.protocol.View;
import flip.systems.election.ElectionLimits;
import flip.systems.election.NodeState;
import flip.systems.election.TtlBounds;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** States of a node that has a lease. */
final class NodeStates {
    static final ServerId A = new ServerId("a");
    static final ServerId B = new ServerId("b");

    private NodeStates() {}

    static NodeState up(ServerId... servers) {
        return up(ElectionLimits.MAX_TTL, servers);
    }

    static NodeState up(Duration maxTtl, ServerId... servers) {
        Incarnation first = new Incarnation(1, 1);
        Map<ServerId, ServerState> states = new TreeMap<>();
        for (ServerId server : servers) {
            states.put(server, new ServerState(first, ServerState.State.UP, true));
        }
        View view = new View(
                1,
                1,
                7,
                new ConfigVersion(0, 0),
                Duration.ZERO,
                servers.length,
                new ServerStates(states),
                ImmutableSortedSet.of());
        return new NodeState(
                view,
                first,
                true,
                true,
                true,
                false,
                false,
                ImmutableSet.copyOf(servers),
                ImmutableSet.of(),
                ImmutableSet.of(),
                Optional.of(new TtlBounds(maxTtl, maxTtl)));
    }
}
