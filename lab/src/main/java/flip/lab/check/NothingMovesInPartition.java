package flip.lab.check;

import flip.membership.protocol.ServerId;
import flip.systems.NodeStatus;
import flip.systems.Run;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.Verb;

/**
 * I7: under {@code freeze}, a total partition starts no script. The one exception is {@code down}
 * for what another host was heard to claim.
 */
public final class NothingMovesInPartition implements Invariant {
    private final GroundTruth truth;
    private boolean partitioned;

    NothingMovesInPartition(GroundTruth truth) {
        this.truth = truth;
    }

    /** A total partition begins or ends. */
    public void partitioned(boolean now) {
        partitioned = now;
    }

    @Override
    public void running(ServerId server, Run run, NodeStatus status) {
        if (partitioned
                && !yields(server, run)
                && truth.system(run.system())
                        .filter(system -> system.policy() == SystemSpec.NoQuorumPolicy.FREEZE)
                        .isPresent()) {
            throw new Violation(
                    "I7", server + " starts " + run.verb() + " of " + run.datum() + " all alone");
        }
    }

    private boolean yields(ServerId server, Run run) {
        return run.verb() == Verb.DOWN
                && truth.holds()
                        .of(server, new DatumName(run.system(), run.datum()))
                        .filter(Hold::isContested)
                        .isPresent();
    }
}
