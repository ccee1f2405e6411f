package flip.membership.protocol;

import com.google.common.collect.ForwardingMap;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import java.util.Map;
import java.util.TreeMap;

/**
 * Immutable states of the servers in a view, sorted by id. The voters are also kept apart: each event asks for them,
 * and they are few among hundreds of servers.
 */
public final class ServerStates extends ForwardingMap<ServerId, ServerState> {
    private final ImmutableMap<ServerId, ServerState> all;
    private final ImmutableMap<ServerId, ServerState> voters;

    public ServerStates(Map<ServerId, ServerState> states) {
        all = ImmutableMap.copyOf(new TreeMap<>(states));
        voters = ImmutableMap.copyOf(Maps.filterValues(all, ServerState::voter));
    }

    /** States of the voters, sorted by id. */
    public ImmutableMap<ServerId, ServerState> ofVoters() {
        return voters;
    }

    @Override
    protected ImmutableMap<ServerId, ServerState> delegate() {
        return all;
    }
}
