package flip.agent.runtime;

import flip.agent.config.value.Tiebreaker;
import flip.membership.protocol.PersistentState;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides whether this server may take part in forming a new cluster. It never stops a server of an existing cluster,
 * because that would turn a risk into an outage.
 *
 * @param unsafe what is unsafe about this server's settings or its witness, a line each
 * @param lacksTiebreaker whether the cluster would be a pair that cannot fail over
 */
record FormationCheck(List<String> unsafe, boolean lacksTiebreaker) {
    /** Returns the reasons why the server must not write this state; empty if it may. */
    @SuppressWarnings("MixedMutabilityReturnType")
    List<String> refusals(PersistentState state) {
        if (!state.isFounding()) {
            return List.of();
        }
        List<String> refusals = new ArrayList<>(unsafe);
        // Whoever runs `flip recover` knows that a voter is missing, and needs the service now.
        if (lacksTiebreaker && state.recovery().isNone()) {
            refusals.add(Tiebreaker.MISSING + ". " + Tiebreaker.REMEDY);
        }
        return refusals;
    }
}
