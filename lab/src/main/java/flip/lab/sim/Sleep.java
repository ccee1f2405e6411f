package flip.lab.sim;

/** Way in which a host sleeps, with all that runs on it. */
enum Sleep {
    /** The host is suspended. One of its clocks counts that time, and shows it after waking up. */
    SUSPENDED,
    /** The virtual machine is paused. Only the time of day is right afterwards; all other clocks stood still. */
    PAUSED
}
