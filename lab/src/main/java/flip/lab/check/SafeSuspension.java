package flip.lab.check;

import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.Verb;
import flip.systems.event.Passing;
import flip.systems.event.Run;
import flip.systems.status.NodeStatus;
import java.time.Duration;

/**
 * I29: suspended connections go on only if no other server has had their address meanwhile, or if their system has
 * {@code linger} and they were suspended at most five seconds ago. Only a server that is up lingers on them, and a new
 * owner holds their packets for no longer than those five seconds.
 *
 * <p>A suspended address is not held, so no other checker knows of it. From the {@code alive} or {@code linger} that
 * resumes it, I3, I4, I10 and I24 apply as usual.
 */
final class SafeSuspension implements Invariant {
    private static final Duration LIMIT = Duration.ofSeconds(5);

    private final GroundTruth truth;

    /** Until when, on the clock of its agent, each suspension may outlast another owner. */
    private final Table<ServerId, DatumName, Moment> deadlines = TreeBasedTable.create();

    SafeSuspension(GroundTruth truth) {
        this.truth = truth;
    }

    @Override
    public void suspends(ServerId server, Run run, NodeStatus status, Moment now) {
        SystemSpec spec =
                truth.document(status.view().configVersion()).systems().get(run.system());
        // The view may be ahead of the plan on which the node has acted, so the run's own setting counts, too.
        boolean lingers = !run.supervision().linger().isZero() || (spec != null && spec.lingers());
        deadlines.put(server, DatumStep.of(run).datum(), lingers ? now.plus(LIMIT) : Moment.NEVER);
    }

    @Override
    public void resumes(ServerId server, Run run, NodeStatus status, Moment now) {
        DatumName datum = DatumStep.of(run).datum();
        ServerId last = truth.holds().lastOwner(datum).orElse(server);
        boolean isShared = run.verb() == Verb.LINGER || (OneOwner.isExclusive(truth, datum) && !last.equals(server));
        if (isShared && now.isAfter(deadlines.row(server).getOrDefault(datum, Moment.NEVER))) {
            throw new Violation(
                    "I29", server + " resumes the connections of " + datum + ", which " + last + " has had");
        }
        if (!status.view().isUp(server, status.incarnation())) {
            throw new Violation("I29", server + " resumes the connections of " + datum + " while it is not up");
        }
    }

    @Override
    public void passes(ServerId server, Passing passing) {
        if (passing.isHold() && passing.duration().compareTo(LIMIT) > 0) {
            throw new Violation("I29", server + " holds the packets of old connections for too long: " + passing);
        }
    }
}
