package flip.lab.sim;

/**
 * Behaviour of scripts.
 *
 * @param aliveNanos longest time of an {@code alive}
 * @param downNanos longest time of a {@code down}
 * @param cancelNanos longest time to end a script early
 * @param failures share of runs that fail
 * @param hangs share of runs that hang until their time-out
 * @param slow share of runs that take much of their time-out
 */
record ScriptBehavior(long aliveNanos, long downNanos, long cancelNanos, double failures, double hangs, double slow) {

    /** Scripts that work, and are quick enough for that guard. */
    static ScriptBehavior good(long guardNanos) {
        return new ScriptBehavior(guardNanos / 4, guardNanos / 5, guardNanos / 10, 0, 0, 0);
    }

    /** Time after which a {@code down} is late. It is shorter than the guard, which has to cover more than that. */
    long latestDownNanos() {
        return 2 * downNanos;
    }

    ScriptBehavior withFaults(double failures, double hangs, double slow) {
        return new ScriptBehavior(aliveNanos, downNanos, cancelNanos, failures, hangs, slow);
    }
}
