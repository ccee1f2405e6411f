package flip.systems.election;

/** Reason why a leader or a connection has ended. */
public enum EndReason {
    /** The program has sent {@code leave}. */
    LEFT,
    /** The connection has ended without that. */
    DISCONNECTED,
    /** The connection was silent for its ttl. */
    SILENT,
    /** The connection had a lock, and was refused permits. */
    NO_LEASE,
    /** The leader was asked to resign, because its server is drained. */
    DRAINED,
    /** The leader was asked to resign, because its server cannot hold the data that follow it. */
    UNFIT,
    /** The leader was asked to resign, because its ttl is above a {@code max_ttl} that was lowered. */
    MAX_TTL,
    /** The incarnation of the server has ended. */
    NOT_UP
}
