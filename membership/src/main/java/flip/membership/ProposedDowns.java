package flip.membership;

import flip.membership.protocol.Incarnation;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.View;
import java.util.TreeMap;

/**
 * Incarnations that a proposed view shows as down, while no known view shows them ended (R8). A voter grants no lease
 * to them. An entry is removed when a chosen view decides the case: the incarnation ended, or a view of that epoch or
 * later left it alone.
 */
final class ProposedDowns {
    private record ProposedDown(Incarnation incarnation, long proposedEpoch, long knownEpoch) {}

    private final TreeMap<ServerId, ProposedDown> proposed = new TreeMap<>();

    /** R8: notes the incarnations that end in a view which this voter is asked to accept. */
    void asked(View view, View known) {

        view.serverStates().forEach((id, serverState) -> {
            ServerState before = known.serverStates().get(id);
            if (serverState.state() == ServerState.State.DOWN
                    && (before == null || !before.showsEnded(serverState.incarnation()))) {
                proposed.put(id, new ProposedDown(serverState.incarnation(), view.epoch(), known.epoch()));
            }
        });
    }

    /** Takes a newer chosen view. */
    void learned(View view) {
        proposed.entrySet().removeIf(entry -> isSettledBy(entry.getKey(), entry.getValue(), view));
    }

    private static boolean isSettledBy(ServerId id, ProposedDown down, View view) {
        ServerState serverState = view.serverStates().get(id);
        if (serverState != null && serverState.showsEnded(down.incarnation())) {
            return true;
        }
        // An older view says nothing about what this voter was asked since.
        return view.epoch() > down.knownEpoch()
                && view.epoch() >= down.proposedEpoch()
                && (serverState == null || !down.incarnation().isAfter(serverState.incarnation()));
    }

    boolean has(ServerId id, Incarnation incarnation) {
        ProposedDown down = proposed.get(id);
        return down != null
                && (down.incarnation().equals(incarnation) || down.incarnation().isAfter(incarnation));
    }
}
