package flip.lab.sim;

import flip.membership.protocol.Moment;
import flip.systems.reconciler.DriverLease;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Ends of the leases of one driver, for each system, on the clock of its host. */
final class LeaseEnds {
    private final Simulation simulation;
    private final Clock clock;
    private final Runnable look;
    private final TreeMap<String, Moment> leases = new TreeMap<>();

    /** Latest lease of each system, as the agent renewed it. */
    private final TreeMap<String, DriverLease> told = new TreeMap<>();

    private long lookAtNanos = Long.MAX_VALUE;
    private long renewAtNanos = Long.MAX_VALUE;

    /**
     * Creates it without any lease.
     *
     * @param look called when a lease may have ended
     */
    LeaseEnds(Simulation simulation, Clock clock, Runnable look) {
        this.simulation = simulation;
        this.clock = clock;
        this.look = look;
    }

    /** Begins a lease for an {@code alive}, whatever there was before. */
    void begin(String system, DriverLease lease) {
        told.put(system, lease);
        leases.merge(system, lease.until(), Moment::later);
    }

    /** Renews the lease of a system. A lease of the agent's own never follows one that has ended. */
    void renew(String system, DriverLease lease) {
        DriverLease before = told.get(system);
        Moment now = clock.at(simulation.nowNanos());
        if (!lease.own() || before == null || before.until().isAfter(now)) {
            begin(system, lease);
        }
    }

    Moment of(String system) {
        return leases.getOrDefault(system, Moment.NEVER);
    }

    void clear() {
        leases.clear();
        told.clear();
        lookAtNanos = Long.MAX_VALUE;
        renewAtNanos = Long.MAX_VALUE;
    }

    /** Systems whose lease has ended since the last call. */
    Set<String> over() {
        Moment now = clock.at(simulation.nowNanos());
        Set<String> over = new TreeSet<>();
        leases.forEach((system, until) -> {
            if (!until.isAfter(now)) {
                over.add(system);
            }
        });
        leases.keySet().removeAll(over);
        return over;
    }

    /** Plans the next renewal by the agent itself, if one is needed. */
    void renewLater(Runnable renew) {
        Moment now = clock.at(simulation.nowNanos());
        long due = Long.MAX_VALUE;
        for (DriverLease lease : told.values()) {
            if (!lease.own() && lease.ownFrom().isAfter(now) && lease.ownFrom().isBefore(Moment.FOREVER)) {
                due = Math.min(due, clock.whenNanos(lease.ownFrom()));
            }
        }
        renewAtNanos = due;
        long mine = due;
        if (mine < Long.MAX_VALUE && !clock.isAsleep()) {
            simulation.at(Math.max(mine, simulation.nowNanos() + 1), () -> {
                if (mine == renewAtNanos) {
                    renewAtNanos = Long.MAX_VALUE;
                    renew.run();
                }
            });
        }
    }

    /** Plans a look for the end of the next lease. */
    void lookLater() {
        long due = Long.MAX_VALUE;
        for (Moment until : leases.values()) {
            due = Math.min(due, clock.whenNanos(until));
        }
        if (due < lookAtNanos && !clock.isAsleep()) {
            lookAtNanos = Math.max(due, simulation.nowNanos() + 1);
            long mine = lookAtNanos;
            simulation.at(mine, () -> {
                if (mine == lookAtNanos) {
                    lookAtNanos = Long.MAX_VALUE;
                    look.run();
                }
            });
        }
    }
}
