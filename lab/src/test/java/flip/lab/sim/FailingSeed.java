package flip.lab.sim;

import java.util.List;

/**
 * Finds a seed that breaks an invariant in a control. Each control stores such a seed. A change to the core or the
 * simulator can give that seed another run, and only then are other seeds searched.
 */
final class FailingSeed {
    private static final int MAX_SEED = 400;
    private static final List<String> HARMS = List.of("I1", "I3", "I10");

    private FailingSeed() {}

    /**
     * Returns the stored seed if it still fails, or else the first seed that does.
     *
     * @param control name of the control, for messages
     * @param byHarm whether only visible harm counts
     * @throws AssertionError if no seed fails
     */
    static long find(String control, long stored, Swarm swarm, boolean byHarm) {
        if (fails(stored, swarm, byHarm)) {
            return stored;
        }
        for (long seed = 1; seed <= MAX_SEED; seed++) {
            if (fails(seed, swarm, byHarm)) {
                // bin/test repeats this line in its summary.
                System.out.printf("Stale seed: store %d instead of %d in %s%n", seed, stored, control);
                return seed;
            }
        }
        throw new AssertionError("no seed up to " + MAX_SEED + " fails in " + control);
    }

    private static boolean fails(long seed, Swarm swarm, boolean byHarm) {
        Trial trial = new Trial(seed, swarm, RealCore::new, new Trace()).withoutAvailability();
        if (!byHarm) {
            return trial.run().violation().isPresent();
        }
        // Some seeds break I6 first, because nothing moves any more. That is no visible harm.
        return trial.judgedByHarm()
                .run()
                .violation()
                .filter(it -> HARMS.contains(it.invariant()))
                .isPresent();
    }
}
