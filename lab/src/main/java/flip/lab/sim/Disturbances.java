package flip.lab.sim;

import flip.systems.catalog.DatumName;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/**
 * Record of when the simulator last disturbed the cluster, one system, or one datum. The bound of I21 counts from
 * there. A fault that takes time, such as a slow script, disturbs until its end. All moments are virtual nanoseconds.
 */
final class Disturbances {
    /** Moment long before every simulation. */
    static final long NEVER = Long.MIN_VALUE / 4;

    private final Simulation simulation;
    private final Map<String, Long> systems = new TreeMap<>();
    private final Map<DatumName, Long> data = new TreeMap<>();
    private long latest;
    private long previous;

    Disturbances(Simulation simulation) {
        this.simulation = simulation;
    }

    /** Notes a change of a host or a link. Changes of the same moment are one fault. */
    void disturbCluster() {
        if (latest != simulation.nowNanos()) {
            previous = latest;
            latest = simulation.nowNanos();
        }
    }

    /** Notes a change that concerns one system, and that may take so long to count. */
    void disturb(String system, Duration delay) {
        systems.merge(system, simulation.nowNanos() + delay.toNanos(), Math::max);
    }

    /** Notes a fault of one datum, which holds it up for so long. */
    void disturb(DatumName datum, Duration delay) {
        data.merge(datum, simulation.nowNanos() + delay.toNanos(), Math::max);
    }

    long ofCluster() {
        return latest;
    }

    /** Moment of the last change but one of a host or a link. */
    long previousOfCluster() {
        return previous;
    }

    long of(String system) {
        return systems.getOrDefault(system, NEVER);
    }

    long of(DatumName datum) {
        return data.getOrDefault(datum, NEVER);
    }
}
