package flip.lab.check;

import com.google.common.collect.Comparators;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.Verb;
import flip.systems.event.Run;
import flip.systems.status.NodeStatus;
import java.util.List;

/**
 * The simulator's check against split brain (I3): at most one server holds a datum at any time, counted from the start
 * of its {@code alive} until a {@code down} has succeeded. This applies to sharded and singleton systems with
 * {@code "no_quorum_policy": "stop"}. The check runs whenever an {@code alive} starts, and judges by the
 * {@link GroundTruth} of the simulation, not by what the nodes believe they hold.
 *
 * <p>The simulator also injects faults under which flip does not promise a single owner. For example, nobody runs
 * {@code down} when the agent and its helper have both been killed. A holder that was unable to release in time is
 * therefore excused ({@link Hold#isExcused}). Each step of a datum needs an excuse of its own, so a slow script excuses
 * neither the address nor the job. {@link HeardServerBlocks} takes the excuse away from a script whose server can be
 * heard.
 */
final class OneOwner implements Invariant {
    private final GroundTruth truth;

    OneOwner(GroundTruth truth) {
        this.truth = truth;
    }

    @Override
    public void running(ServerId server, Run run, NodeStatus status) {
        if (run.verb() == Verb.ALIVE) {
            check(new DatumName(run.system(), run.datum()));
        }
    }

    /** An excuse has ended, so what was held too long counts again. */
    @Override
    public void exemptionsEnd(ServerId server) {
        truth.holds().byServer(server).forEach(hold -> check(hold.datum()));
    }

    private void check(DatumName datum) {
        if (!isExclusive(truth, datum)) {
            return;
        }
        List<Hold> holders = truth.holds().of(datum).stream()
                .filter(hold -> !isExcused(truth, hold))
                .toList();
        if (holders.stream().map(Hold::server).distinct().count() > 1) {
            throw new Violation("I3", datum + " has two owners: " + holders);
        }
    }

    static boolean isExclusive(GroundTruth truth, DatumName datum) {
        return truth.system(datum.system())
                .filter(system -> system.kind() != SystemSpec.Kind.REPLICATE)
                .filter(system -> system.policy() == SystemSpec.NoQuorumPolicy.STOP)
                .isPresent();
    }

    /**
     * Whether the holder could not release it in time, for reasons outside the protocol. A server may begin a new
     * incarnation, and have a lease again, while a {@code down} of the former one still fails.
     */
    static boolean isExcused(GroundTruth truth, Hold hold) {
        truth.status(hold.server())
                .filter(status -> status.incarnation().isAfter(hold.incarnation()))
                .ifPresent(later -> hold.outlive());
        return (hold.isOutlived() && hold.hasFailed())
                || hold.isExcused(
                        truth.elapsed(),
                        truth.leaseEnd(hold.server()),
                        Comparators.max(
                                truth.guard(), truth.ownGuard(hold.datum().system())));
    }
}
