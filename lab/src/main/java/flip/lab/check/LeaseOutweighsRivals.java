package flip.lab.check;

import flip.membership.protocol.ServerId;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.SystemSpec;
import flip.systems.reconciler.HoldingState;
import flip.systems.status.NodeStatus;

/**
 * I12: what another host claims takes nothing from a server with a lease. Without a lease, under {@code yield}, it ends
 * the hold at once.
 */
final class LeaseOutweighsRivals implements Invariant {
    private final GroundTruth truth;

    LeaseOutweighsRivals(GroundTruth truth) {
        this.truth = truth;
    }

    @Override
    public void contested(ServerId server, DatumName datum, NodeStatus before, NodeStatus after) {
        if (!isAlive(before, datum)) {
            return;
        }
        if (before.leased() && !isAlive(after, datum)) {
            throw new Violation("I12", server + " has a lease and lets a rival have " + datum);
        }
        if (!before.leased() && yields(datum) && isAlive(after, datum)) {
            throw new Violation("I12", server + " has no lease and keeps " + datum);
        }
    }

    private static boolean isAlive(NodeStatus status, DatumName datum) {
        NodeStatus.SystemStatus system = status.systems().get(datum.system());
        return system != null
                && system.groups().values().stream()
                        .map(lot -> lot.data().get(datum.datum()))
                        .anyMatch(it -> it != null && it.state() == HoldingState.ALIVE);
    }

    private boolean yields(DatumName datum) {
        return truth.system(datum.system())
                .filter(system -> system.kind() != SystemSpec.Kind.REPLICATE)
                .filter(system -> system.conflict() == SystemSpec.Conflict.YIELD)
                .isPresent();
    }
}
