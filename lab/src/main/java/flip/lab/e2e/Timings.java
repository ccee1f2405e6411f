package flip.lab.e2e;

import java.time.Duration;

/** Timings of a cluster: the three durations that decide how fast it is. */
public record Timings(Duration gossipInterval, Duration pingTimeout, Duration guard) {
    /** Timings of the documented example. */
    public static final Timings DOCUMENTED = of(1000, 1500, 375);

    /** Timings of {@code "profile": "lan"}, the default. */
    public static final Timings LAN = of(250, 1000, 375);

    /** Timings of {@code "profile": "vm"}. */
    public static final Timings VM = of(500, 3000, 375);

    /** Shortest timings that a local network allows. */
    public static final Timings SHORTEST = of(100, 150, 50);

    /** Timings of {@code "profile": "fast"}. */
    public static final Timings FAST = of(100, 250, 60);

    /** Short timings, for a machine that is otherwise idle. */
    public static final Timings SHORT = of(200, 300, 75);

    /** Timings for tests on a busy machine: an agent may stall for a second and keep its lease. */
    public static final Timings TOLERANT = of(250, 1500, 500);

    private static Timings of(long gossipInterval, long pingTimeout, long guard) {
        return new Timings(Duration.ofMillis(gossipInterval), Duration.ofMillis(pingTimeout), Duration.ofMillis(guard));
    }

    /** Timings with half as many heartbeats. An answer, and a release, have as much time as before. */
    public Timings withHalfTheHeartbeats() {
        return new Timings(gossipInterval.multipliedBy(2), pingTimeout.plus(gossipInterval), guard);
    }

    /** Short text, such as {@code 1000/1500/375}. */
    @Override
    public String toString() {
        return gossipInterval.toMillis() + "/" + pingTimeout.toMillis() + "/" + guard.toMillis();
    }
}
