package flip.lab.sim;

import flip.membership.Rules;
import java.util.function.Consumer;

/** Runs a simulated cluster that grows from one number, the seed. */
public final class Seed {
    private Seed() {}

    /** Runs the seed with every rule in force. */
    public static Report run(long seed, Swarm swarm) {
        return run(seed, swarm, Rules.ALL);
    }

    /** Runs the seed with those rules. */
    public static Report run(long seed, Swarm swarm, Rules rules) {
        return run(seed, swarm, rules, new Trace());
    }

    /**
     * Runs the seed, and tells in words what happens.
     *
     * @param lines receiver of each line
     * @param detailed whether each message is told, too
     */
    public static Report replay(long seed, Swarm swarm, Rules rules, Consumer<String> lines, boolean detailed) {
        return run(seed, swarm, rules, new Trace(lines, detailed));
    }

    private static Report run(long seed, Swarm swarm, Rules rules, Trace trace) {
        if (swarm.elections() == Swarm.Elections.CONTRACT) {
            return new ElectionTrial(seed, rules, trace).run();
        }
        return swarm.witness().equals(SimWitness.GATEWAY)
                ? new GatewayTrial(seed, rules, trace).run()
                : new Trial(seed, swarm, rules, RealCore::new, trace).run();
    }
}
