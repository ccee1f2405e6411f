package flip.lab.sim;

/** Faults of a simulated run. Each run has some of them. */
public enum Fault {
    /** Packets are lost. */
    LOSS,
    /** Packets come twice. */
    DUPLICATION,
    /** Packets take long, and arrive out of order. */
    JITTER,
    /** Some packets arrive very late. */
    LATENESS,
    /** One direction between two servers is cut for a while. */
    ONE_WAY,
    /** Two groups cannot talk for a while. */
    PARTITION,
    /** One server is cut off, or is only heard, or only hears, for a while. */
    ISOLATION,
    /** No two servers can talk for a while. */
    TOTAL_PARTITION,
    /** A machine crashes and comes back. */
    CRASH,
    /** All machines crash at about the same time. */
    MASS_CRASH,
    /** A machine comes back with an empty disk. */
    LOST_DISK,
    /** The agent is killed, and the service manager releases what it held. */
    KILL,
    /** The agent is killed, and no service manager releases what it held. */
    BARE_KILL,
    /** A server leaves gracefully and comes back. */
    LEAVE,
    /** A process pauses for a while. */
    PAUSE,
    /** A host sleeps for a while, with all that runs on it. It is suspended, or a paused virtual machine. */
    SUSPEND,
    /** A disk hangs for a while. */
    DISK_STALL,
    /** Scripts fail. */
    SCRIPT_FAILURE,
    /** Scripts hang until their limit. */
    SCRIPT_HANG,
    /** Scripts take long. */
    SLOW_SCRIPT,
    /** An operator offers another configuration, with other data, servers or timings. */
    RECONFIGURE,
    /** Clocks change their rate. */
    DRIFT,
    /** Timers fire late. */
    LATE_TIMERS,
    /** A foreign host claims what a server holds. */
    FORGERY,
    /** A host lacks the interface of a system for a while. */
    NO_INTERFACE,
    /** A host reports a datum that somebody put there, and then that somebody removed it. */
    STRAY_DATUM,
    /**
     * So many voters are lost that no quorum is left. An operator recovers the cluster without them. Then they come
     * back, with empty disks. A few may have their old ones, but too few to do harm.
     */
    LOST_QUORUM,
    /** A driver is killed, and its agent goes on. */
    DRIVER_KILL,
    /** A driver does not answer, and its agent ends it. */
    DRIVER_END,
    /** An agent is killed, and so are its drivers and its script helper. */
    DOUBLE_KILL,
    /** Drivers take long to release everything when their agent is gone, and sometimes fail. */
    SLOW_DRIVER,
    /** The systems have health checks. These fail on a host for a while, and so do held data. */
    UNFIT,
    /** Two operators give orders at the same time. They also add and remove voters. */
    ORDERS,
    /** The systems have a fence. It may fail, or take long. */
    FENCE,
    /**
     * The systems have several steps, and groups several data. A step fails or is lost while it is held. New
     * configurations change the steps and the groups.
     */
    STEPS,
    /** The carrier of an interface goes and comes several times, on one host or on all. */
    FLAPPING_CARRIER,
    /** An interface loses its own address and its route for a while, on one host or on all. */
    LOST_ROUTE,
    /** The witness is slow, loses claims and answers, and is away for one server or for all. */
    WITNESS,
    /**
     * The systems that can have {@code linger} have it, and their drivers sometimes fail at it. A run has this only on
     * request, so that the stored seeds keep their configurations.
     */
    LINGER,
    /**
     * The heartbeats of a pair with a store have a network of their own, and a port or the router of the clients'
     * network fails. Some seeds of such pairs are a {@link DeadPortTrial}.
     */
    DEAD_PORT,
    /**
     * Most systems with scripts have a guard of their own, and their {@code down} often needs it. Like {@link #LINGER},
     * a run has this only on request.
     */
    GUARD,
    /**
     * The systems have a role check, and a database is promoted or demoted for good, whatever the others are. A run has
     * this only on request.
     */
    PROMOTION,
    /**
     * A script helper dies or hangs, and its agent goes on. Its successor is the first to notice the end of a lease. A
     * run has this only on request.
     */
    SCRIPT_HELPER;

    /** Whether the fault is an event, and not a condition of the whole run. */
    public boolean isEvent() {
        return switch (this) {
            case LOSS,
                    DUPLICATION,
                    JITTER,
                    LATENESS,
                    SCRIPT_FAILURE,
                    SCRIPT_HANG,
                    SLOW_SCRIPT,
                    LATE_TIMERS,
                    FENCE,
                    LINGER,
                    GUARD,
                    SLOW_DRIVER -> false;
            default -> true;
        };
    }
}
