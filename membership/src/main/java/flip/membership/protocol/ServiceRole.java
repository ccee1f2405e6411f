package flip.membership.protocol;

/** Role of a server's service, by the checks with {@code "role": true}. It is no part of its fitness. */
public enum ServiceRole {
    /** The system has no role check, or has only just got one. */
    UNKNOWN,
    /** All role checks pass. */
    PRIMARY,
    /** A role check fails, or has had no result since the start of the agent. */
    STANDBY
}
