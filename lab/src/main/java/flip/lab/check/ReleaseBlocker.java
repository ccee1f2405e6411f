package flip.lab.check;

/** Reason why nobody can run {@code down} for a thing. */
public enum ReleaseBlocker {
    /** The agent is paused, and the driver or the script helper has failed too. */
    AGENT,
    /**
     * The agent was killed, and so was the driver or the script helper. The start sweep of the next agent runs
     * {@code down}, or an operator does.
     */
    KILL,
    /** The driver that held it is gone, and the next one has not yet been asked to release it. */
    DRIVER,
    /** The host is asleep. */
    MACHINE
}
