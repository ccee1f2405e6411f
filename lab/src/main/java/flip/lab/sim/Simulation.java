package flip.lab.sim;

import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** Event queue with virtual time, and all random numbers of one seed. */
final class Simulation {
    private record Entry(long atNanos, long order, Runnable act) implements Comparable<Entry> {
        @Override
        public int compareTo(Entry other) {
            int byTime = Long.compare(atNanos, other.atNanos);
            return byTime != 0 ? byTime : Long.compare(order, other.order);
        }
    }

    private final PriorityQueue<Entry> queue = new PriorityQueue<>();
    private final Trace trace;
    private final Disturbances disturbances = new Disturbances(this);
    private final long seed;
    private long nowNanos;
    private long orders;
    private long events;

    Simulation(long seed, Trace trace) {
        this.seed = seed;
        this.trace = trace;
    }

    /** Does that at a virtual time, after everything that was planned earlier for the same time. */
    void at(long atNanos, Runnable act) {
        queue.add(new Entry(Math.max(atNanos, nowNanos), orders++, act));
    }

    /** Does that after a while. */
    void after(long nanos, Runnable act) {
        at(nowNanos + nanos, act);
    }

    /** Runs until that virtual time. */
    void runUntil(long atNanos) {
        for (Entry next = queue.peek(); next != null && next.atNanos() <= atNanos; next = queue.peek()) {
            queue.poll();
            nowNanos = next.atNanos();
            events++;
            next.act().run();
        }
        nowNanos = atNanos;
    }

    /** Separate stream of random numbers for one purpose, so that one use does not shift another. */
    RandomGenerator random(String purpose) {
        long mixed = seed * 0x9E3779B97F4A7C15L + purpose.hashCode() * 0xD1B54A32D192ED03L;
        return new SplittableRandom(mixed ^ (mixed >>> 29));
    }

    long nowNanos() {
        return nowNanos;
    }

    long events() {
        return events;
    }

    long seed() {
        return seed;
    }

    Trace trace() {
        return trace;
    }

    Disturbances disturbances() {
        return disturbances;
    }
}
