package flip.systems.reconciler;

import flip.systems.catalog.AddressTools;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.ResourceAgent;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The addresses that something has removed from this host, and that a user's {@code alive} script has yet to bring
 * back. A script that remembers its last run, as {@code ifup} does, exits with 0 without adding the address, so the
 * host is searched after each such run.
 *
 * <p>Other addresses are not searched, because a script may serve an address without ever putting it on the host.
 */
final class RemovedAddresses {
    private final DesiredState desiredState;
    private final List<Action> actions;
    private final Set<DatumName> missing = new TreeSet<>();

    RemovedAddresses(DesiredState desiredState, List<Action> actions) {
        this.desiredState = desiredState;
        this.actions = actions;
    }

    void removed(Holding holding) {
        if (holding.resourceAgent() instanceof ResourceAgent.Scripts scripts
                && !AddressTools.acquires(scripts.alive())) {
            missing.add(holding.name());
        }
    }

    void acquired(Holding holding) {
        if (holding.position() == 0 && missing.contains(holding.name())) {
            actions.add(new Action.LookForAddress(holding.name()));
        }
    }

    /** Takes the result of a search. Returns whether it counts as a failed check, of which a pause has none. */
    boolean sought(DatumName name, boolean isHere) {
        if (isHere) {
            missing.remove(name);
        }
        return missing.contains(name) && !desiredState.isPaused();
    }

    /** Forgets all addresses if the configuration has changed, because the scripts may now keep them elsewhere. */
    void planned(boolean isRevised) {
        missing.removeIf(name -> isRevised || !desiredState.isAssignedHere(name));
    }
}
