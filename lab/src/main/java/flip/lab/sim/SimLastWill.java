package flip.lab.sim;

import flip.lab.check.Checks;
import flip.membership.protocol.Header;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.ServerId;
import flip.systems.event.LastWillMessages;
import java.util.Optional;

/** Last will of a driver, if it has one. */
final class SimLastWill {
    /** Times at which the last will is sent. */
    private static final long[] SAID_AT_NANOS = {0, 20_000_000, 100_000_000};

    /** Time from the first to the last of these. */
    static final long TAKES_NANOS = SAID_AT_NANOS[SAID_AT_NANOS.length - 1];

    /** Silence of the agent after which the last will may be sent while the agent still exists. */
    private static final long SILENCE_NANOS = 40_000_000;

    private final ServerId server;
    private final Simulation simulation;
    private final SimEnvironment simEnvironment;
    private final Checks checks;
    private Optional<LastWillMessages> lastWill = Optional.empty();

    /** Action for the case that the agent stays silent. */
    private Optional<Runnable> inSilence = Optional.empty();

    private int silence;

    SimLastWill(ServerId server, Simulation simulation, SimEnvironment simEnvironment, Checks checks) {
        this.server = server;
        this.simulation = simulation;
        this.simEnvironment = simEnvironment;
        this.checks = checks;
    }

    void handed(LastWillMessages next) {
        lastWill = Optional.of(next);
    }

    void forget() {
        lastWill = Optional.empty();
        inSilence = Optional.empty();
    }

    /** Does that as soon as the agent has been silent for long enough, if there is still a last will then. */
    void inSilence(Runnable act) {
        inSilence = Optional.of(act);
        agentSpeaks();
    }

    /** The agent speaks. So a wait for its silence begins anew. */
    void agentSpeaks() {
        silence++;
        int mine = silence;
        inSilence.ifPresent(act -> simulation.after(SILENCE_NANOS, () -> {
            if (mine == silence && inSilence.isPresent()) {
                inSilence = Optional.empty();
                act.run();
            }
        }));
    }

    boolean isThere() {
        return lastWill.isPresent();
    }

    /** Sends the last will to all receivers, a few times, and forgets it. Does nothing if there is none. */
    void say() {
        lastWill.ifPresent(this::say);
        forget();
    }

    private void say(LastWillMessages last) {
        Header header = last.messages().values().iterator().next().header();
        checks.onLastWill(server, new Incarnation(header.identity(), header.incarnation()));
        simulation
                .trace()
                .log(simulation.nowNanos(), server, () -> "last will: life " + header.incarnation() + " wants out");
        for (long after : SAID_AT_NANOS) {
            simulation.after(
                    after, () -> last.messages().forEach((to, message) -> simEnvironment.send(server, to, message)));
        }
    }
}
