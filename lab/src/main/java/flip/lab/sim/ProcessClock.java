package flip.lab.sim;

import flip.membership.protocol.Moment;

/**
 * Clock of an agent's process, which stands still while the host sleeps. The process notices the sleep by the time of
 * day. All leases end then, before the next event is taken in.
 */
final class ProcessClock {
    private final Simulation simulation;
    private final Clock machine;

    /** Time that the clock of the host has counted, and this one has not. */
    private long missingNanos;

    /** Lead of the time of day since the last look at it. */
    private long aheadNanos;

    /** Whether the host was suspended since then. */
    private boolean suspended;

    ProcessClock(Simulation simulation, Clock machine) {
        this.simulation = simulation;
        this.machine = machine;
    }

    /** Another process begins. */
    void begin() {
        suspended = false;
        aheadNanos = 0;
    }

    Moment now() {
        return new Moment(machine.at(simulation.nowNanos()).nanos() - missingNanos);
    }

    /** Virtual time at which this clock will show that, if the host does not sleep. */
    long whenNanos(Moment shown) {
        return machine.whenNanos(onHost(shown));
    }

    /** The same moment on the clock of the host, by which drivers go. */
    Moment onHost(Moment shown) {
        return new Moment(shown.nanos() + missingNanos);
    }

    /** The host has slept for that time. */
    void slept(long nanos, Sleep kind) {
        aheadNanos += nanos;
        if (kind == Sleep.SUSPENDED) {
            missingNanos += nanos;
            suspended = true;
        }
    }

    /** Whether the host has slept since the process last looked at the time of day. */
    boolean isBehind() {
        return aheadNanos > 0;
    }

    /** Looks at the time of day. Returns whether it ran ahead by more than the limit, or by a suspension. */
    boolean jumpsBy(long limitNanos) {
        boolean jumps = suspended || aheadNanos > limitNanos;
        suspended = false;
        aheadNanos = 0;
        return jumps;
    }

    /** Moment at which an owner notices a sleep without any event: when the time of day passes the end of its lease. */
    Moment lookAt(Moment leaseUntil) {
        return isBehind() ? Moment.later(now(), new Moment(leaseUntil.nanos() - aheadNanos)) : Moment.FOREVER;
    }
}
