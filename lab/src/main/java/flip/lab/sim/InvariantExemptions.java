package flip.lab.sim;

import flip.lab.check.Checks;
import flip.lab.check.DatumStep;
import flip.lab.check.Holds;
import flip.lab.check.ReleaseBlocker;
import flip.membership.protocol.ServerId;
import java.time.Duration;
import java.util.Collection;

/** Tells the checkers why a server holds a thing longer than promised, and until when. */
final class InvariantExemptions {
    private final ServerId server;
    private final Simulation simulation;
    private final SimEnvironment simEnvironment;
    private final Checks checks;
    private final Holds holds;

    InvariantExemptions(
            ServerId server, Simulation simulation, SimEnvironment simEnvironment, Checks checks, Holds holds) {
        this.server = server;
        this.simulation = simulation;
        this.simEnvironment = simEnvironment;
        this.checks = checks;
        this.holds = holds;
    }

    /** From now on, nobody can run {@code down} for what the server holds. */
    void begins(ReleaseBlocker why) {
        holds.blockRelease(server, why);
    }

    /** From now on, nobody can run {@code down} for what scripts acquired. */
    void beginsOfScripts(ReleaseBlocker why) {
        holds.blockScripts(server, why);
    }

    /** The reason is gone. */
    void ends(ReleaseBlocker why) {
        holds.free(server, why, now());
        lookLater();
    }

    /** From now on, nobody can run {@code down} for these things. */
    void begins(ReleaseBlocker why, Collection<DatumStep> things) {
        things.forEach(step -> holds.blockRelease(server, step, why));
    }

    /** The reason is gone. */
    void ends(ReleaseBlocker why, Collection<DatumStep> things) {
        things.forEach(step -> holds.free(server, step, why, now()));
        lookLater();
    }

    /** A {@code down} of that thing has failed. */
    void failed(DatumStep step) {
        holds.failsAt(server, step, now());
    }

    /** A {@code down} of that thing takes until then, which is too late. */
    void late(DatumStep step, long untilNanos) {
        holds.failsAt(server, step, Duration.ofNanos(untilNanos));
    }

    private Duration now() {
        return Duration.ofNanos(simulation.nowNanos());
    }

    /** Checks again after the guard. By then, everything must have been released that could not be before. */
    private void lookLater() {
        simulation.after(simEnvironment.guard().toNanos() + 1, () -> checks.exemptionsEnd(server));
    }
}
