package flip.lab.check;

import com.google.common.collect.ImmutableSortedMap;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.View;
import java.util.List;
import java.util.Map;

/**
 * Voters of a generation, and their quorum.
 *
 * @param identities identity of each voter
 * @param quorum number of voters that must agree
 */
record VoterSet(ImmutableSortedMap<ServerId, Long> identities, int quorum) {

    /** The voters who decide on the view after this one. */
    static VoterSet of(View view) {
        return new VoterSet(identities(view), view.quorum());
    }

    /** The voters who form a cluster: all voters of its first view. */
    static VoterSet forming(View view) {
        ImmutableSortedMap<ServerId, Long> all = identities(view);
        return new VoterSet(all, all.size());
    }

    /** Those of the servers that vote with that identity. */
    List<ServerId> among(Map<ServerId, Long> servers) {
        return servers.entrySet().stream()
                .filter(it -> has(it.getKey(), it.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    boolean has(ServerId server, long identity) {
        Long expected = identities.get(server);
        return expected != null && expected == identity;
    }

    private static ImmutableSortedMap<ServerId, Long> identities(View view) {
        ImmutableSortedMap.Builder<ServerId, Long> found = ImmutableSortedMap.naturalOrder();
        for (Map.Entry<ServerId, ServerState> entry : view.serverStates().entrySet()) {
            if (entry.getValue().voter()) {
                found.put(entry.getKey(), entry.getValue().identity());
            }
        }
        return found.buildOrThrow();
    }
}
