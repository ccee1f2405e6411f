package flip.lab.check;

import flip.membership.protocol.ServerId;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.Verb;
import flip.systems.event.Run;
import flip.systems.status.NodeStatus;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * I7: under {@code freeze}, a total partition starts no script. The one exception is {@code down} for a group of which
 * another host was heard to claim a datum.
 */
public final class NothingMovesInPartition implements Invariant {
    private final GroundTruth truth;
    private boolean partitioned;

    /** Holds that were claimed. One may be released before the rest of its group. */
    private final Set<Hold> claimed = new LinkedHashSet<>();

    NothingMovesInPartition(GroundTruth truth) {
        this.truth = truth;
    }

    /** A total partition begins or ends. */
    public void partitioned(boolean now) {
        partitioned = now;
        claimed.clear();
    }

    @Override
    public void running(ServerId server, Run run, NodeStatus status) {
        if (partitioned
                && !yields(server, run, status)
                && truth.system(run.system())
                        .filter(system -> system.policy() == SystemSpec.NoQuorumPolicy.FREEZE)
                        .isPresent()) {
            throw new Violation("I7", server + " starts " + run.verb() + " of " + run.datum() + " all alone");
        }
    }

    private boolean yields(ServerId server, Run run, NodeStatus status) {
        truth.holds().byServer(server).stream().filter(Hold::isContested).forEach(claimed::add);
        return run.verb() == Verb.DOWN
                && claimed.stream()
                        .filter(hold -> hold.server().equals(server))
                        .map(Hold::datum)
                        .anyMatch(
                                PlannedGroup.movesWith(status, DatumStep.of(run).datum()));
    }
}
