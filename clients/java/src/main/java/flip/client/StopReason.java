package flip.client;

/**
 * Reason why a leader was told to stop.
 *
 * @param code the reason for a program
 * @param message the reason for a person
 */
public record StopReason(Code code, String message) {
    /** The kind of a reason, which tells how much time the work has to end. */
    public enum Code {
        /** The agent has asked the leader to resign, as in a drain. The work has its grace. */
        RESIGN,
        /** No permit came for two thirds of the ttl. The work has the last third. */
        NO_PERMIT,
        /** The lock could not be resumed on a new connection. The work must end at once. */
        LOST
    }
}
