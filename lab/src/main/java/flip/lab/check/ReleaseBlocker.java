package flip.lab.check;

/** Reason why nobody can run {@code down} for a thing. */
public enum ReleaseBlocker {
    /** The agent is paused, and only the agent runs scripts. */
    AGENT,
    /** The agent was killed. The start sweep of the next one runs {@code down}, or an operator does. */
    KILL,
    /** The driver that held it is gone, and the next one has not yet been asked to release it. */
    DRIVER,
    /** The host is asleep. */
    MACHINE
}
