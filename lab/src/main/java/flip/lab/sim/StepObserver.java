package flip.lab.sim;

import flip.lab.check.Checks;
import flip.lab.check.DatumStep;
import flip.lab.check.Holds;
import flip.lab.check.Violation;
import flip.membership.Notice;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Verb;
import flip.systems.event.Event;
import flip.systems.event.Run;
import flip.systems.status.NodeStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Collects what a node did in a step, and tells the checkers when the step is over. */
final class StepObserver {
    private final ServerId id;
    private final Checks checks;
    private final Holds holds;
    private final List<Run> begun = new ArrayList<>();
    private final List<Run> requested = new ArrayList<>();

    /** Data whose connections a driver may have kept after their release. */
    private final Set<DatumName> kept = new TreeSet<>();

    private boolean installed;

    StepObserver(ServerId id, Checks checks, Holds holds) {
        this.id = id;
        this.checks = checks;
        this.holds = holds;
    }

    /** The node asks for a run. */
    void requests(Run run) {
        requested.add(run);
    }

    /** The node starts a run, and the run begins in this step. */
    void begins(Run run) {
        begun.add(run);
    }

    /** The node gives notice of something. */
    void onNotice(Notice notice) {
        installed |= notice instanceof Notice.Installed || notice instanceof Notice.Assigned;
    }

    /** The node is gone. */
    void forgets() {
        kept.clear();
        requested.clear();
        begun.clear();
    }

    /** Runs a step of the node. A failed assertion of the node is a violation like any other. */
    void steps(Runnable step, Event event) {
        if (event instanceof Event.RunEnded end) {
            checks.runEnded(id, end);
        }
        try {
            step.run();
        } catch (AssertionError broken) {
            Violation violation = new Violation("core", id + " on " + event + ": " + broken);
            violation.initCause(broken);
            throw violation;
        }
    }

    /** A run begins, for a node with that status. */
    void begun(Run run, NodeStatus status) {
        if (run.verb() == Verb.ALIVE) {
            holds.begin(id, DatumStep.of(run), status.incarnation());
        }
        checks.running(id, run, status);
    }

    /** An {@code alive} that the driver has refused leaves no connections to keep. */
    private void trackConnections(Core core, Run run, NodeStatus status, Moment now) {
        DatumStep step = DatumStep.of(run);
        if (run.verb() == Verb.LINGER) {
            if (kept.remove(step.datum()) && holds.of(id, step).isEmpty()) {
                checks.resumes(id, run, status, now);
            }
        } else if (!core.isSuspended(step.datum())) {
            kept.remove(step.datum());
        } else if (run.verb() == Verb.DOWN && holds.of(id, step).isPresent()) {
            kept.add(step.datum());
            checks.suspends(id, run, status, now);
        } else if (run.verb() == Verb.ALIVE && kept.contains(step.datum())) {
            checks.resumes(id, run, status, now);
        }
    }

    /** A step is over. */
    void stepped(Core core, Moment now) {
        if (requested.isEmpty() && !installed) {
            return;
        }
        NodeStatus status = core.status(now);
        if (installed) {
            installed = false;
            checks.installed(id, status);
        }
        requested.forEach(run -> trackConnections(core, run, status, now));
        requested.forEach(run -> checks.requested(id, run, status));
        requested.clear();
        List<Run> runs = List.copyOf(begun);
        begun.clear();
        runs.forEach(run -> begun(run, status));
    }
}
