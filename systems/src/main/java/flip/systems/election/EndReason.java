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
    /** The server is drained, or its agent stops. */
    DRAINED,
    /** The incarnation of the server has ended. */
    NOT_UP
}
