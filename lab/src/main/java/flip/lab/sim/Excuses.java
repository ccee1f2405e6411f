package flip.lab.sim;

import flip.lab.check.Checks;
import flip.lab.check.Hindrance;
import flip.lab.check.Holds;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.DatumName;
import java.time.Duration;
import java.util.Collection;

/** Tells the checkers why a server holds a thing longer than promised, and until when. */
final class Excuses {
    private final ServerId server;
    private final Simulation simulation;
    private final Surroundings surroundings;
    private final Checks checks;
    private final Holds holds;

    Excuses(
            ServerId server,
            Simulation simulation,
            Surroundings surroundings,
            Checks checks,
            Holds holds) {
        this.server = server;
        this.simulation = simulation;
        this.surroundings = surroundings;
        this.checks = checks;
        this.holds = holds;
    }

    /** From now on, nobody can run {@code down} for what the server holds. */
    void begins(Hindrance why) {
        holds.blockRelease(server, why);
    }

    /** From now on, nobody can run {@code down} for what scripts acquired. */
    void beginsOfScripts(Hindrance why) {
        holds.blockScripts(server, why);
    }

    /** The reason is gone. */
    void ends(Hindrance why) {
        holds.free(server, why, now());
        lookLater();
    }

    /** From now on, nobody can run {@code down} for these things. */
    void begins(Hindrance why, Collection<DatumName> things) {
        things.forEach(datum -> holds.blockRelease(server, datum, why));
    }

    /** The reason is gone. */
    void ends(Hindrance why, Collection<DatumName> things) {
        things.forEach(datum -> holds.free(server, datum, why, now()));
        lookLater();
    }

    /** A {@code down} of that thing has failed. */
    void failed(DatumName datum) {
        holds.failsAt(server, datum, now());
    }

    /** A {@code down} of that thing takes until then, which is too late. */
    void late(DatumName datum, long untilNanos) {
        holds.failsAt(server, datum, Duration.ofNanos(untilNanos));
    }

    private Duration now() {
        return Duration.ofNanos(simulation.nowNanos());
    }

    /**
     * Checks again after the guard. By then, everything must have been released that could not be
     * before.
     */
    private void lookLater() {
        simulation.after(surroundings.guard().toNanos() + 1, () -> checks.excusesEnd(server));
    }
}
