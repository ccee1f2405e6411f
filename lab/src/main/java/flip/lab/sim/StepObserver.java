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

    /** Things whose {@code alive} has begun, and whose {@code down} was not requested since. */
    private final Set<DatumStep> acquired = new TreeSet<>();

    private boolean installed;
    private boolean isInStep;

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
        acquired.clear();
        requested.clear();
        begun.clear();
    }

    /** Runs a step of the node. A failed assertion of the node is a violation like any other. */
    void steps(Runnable step, Event event) {
        if (event instanceof Event.RunEnded end) {
            checks.runEnded(id, end);
        }
        isInStep = true;
        try {
            step.run();
        } catch (AssertionError broken) {
            Violation violation = new Violation("core", id + " on " + event + ": " + broken);
            violation.initCause(broken);
            throw violation;
        } finally {
            isInStep = false;
        }
    }

    boolean isInStep() {
        return isInStep;
    }

    /** A run begins, for a node with that status. */
    void begun(Run run, NodeStatus status) {
        if (run.verb() == Verb.ALIVE) {
            acquired.add(DatumStep.of(run));
            holds.begin(id, DatumStep.of(run), status.incarnation());
        } else if (run.verb() == Verb.LINGER && holds.of(id, DatumStep.of(run)).isEmpty()) {
            holds.resume(id, DatumStep.of(run), status.incarnation());
        }
        checks.running(id, run, status);
    }

    /** An {@code alive} that the driver has refused leaves no connections to keep. */
    private void trackConnections(Core core, Run run, NodeStatus status, Moment now) {
        DatumStep step = DatumStep.of(run);
        boolean isSuspended = core.isSuspended(step.datum());
        if (run.verb() == Verb.DOWN) {
            // A driver whose lease has ended has suspended the address by itself.
            boolean wasHeld = acquired.remove(step) || holds.of(id, step).isPresent();
            if (isSuspended) {
                checks.suspends(id, run, status, now);
            }
            if (isSuspended && wasHeld) {
                kept.add(step.datum());
            }
        } else if (run.verb() == Verb.LINGER ? !acquired.contains(step) : isSuspended && kept.contains(step.datum())) {
            checks.resumes(id, run, status, now);
        }
        if (!isSuspended) {
            kept.remove(step.datum());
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
