package flip.lab.check;

import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.DataGroupName;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Step;
import flip.systems.catalog.Verb;
import flip.systems.event.Run;
import flip.systems.status.NodeStatus;
import java.util.List;
import java.util.Objects;

/**
 * I18: no server runs two jobs for one group. Where I3 promises one owner, the whole cluster runs at most one, with the
 * same excuses. I3 alone would miss two jobs that belong to different data of the group.
 */
final class OneJob implements Invariant {
    private final GroundTruth truth;

    /** Group for which each server last asked for the job of a datum. */
    private final Table<ServerId, DatumName, DataGroupName> groups = TreeBasedTable.create();

    OneJob(GroundTruth truth) {
        this.truth = truth;
    }

    @Override
    public void requested(ServerId server, Run run, NodeStatus status) {
        if (startsJob(run)) {
            DatumName datum = DatumStep.of(run).datum();
            PlannedGroup.of(status, datum).ifPresent(group -> groups.put(server, datum, group.name()));
        }
    }

    @Override
    public void running(ServerId server, Run run, NodeStatus status) {
        if (!startsJob(run)) {
            return;
        }
        DatumName datum = DatumStep.of(run).datum();
        DataGroupName group = groups.get(server, datum);
        List<Hold> jobs = truth.holds().all().stream()
                .filter(hold -> hold.step() == Step.JOB)
                .filter(hold -> Objects.equals(group, groups.get(hold.server(), hold.datum())))
                .filter(hold -> hold.server().equals(server) || OneOwner.isExclusive(truth, datum))
                .filter(hold -> !OneOwner.isExcused(truth, hold))
                .toList();
        if (jobs.size() > 1) {
            throw new Violation("I18", "a group has two jobs: " + jobs);
        }
    }

    private static boolean startsJob(Run run) {
        return run.verb() == Verb.ALIVE && run.resourceAgent().step() == Step.JOB;
    }
}
