package flip.membership;

/**
 * State of the last recovery order on one server.
 *
 * @param detail a sentence for people; empty without an order
 */
public record RecoveryOutcome(State state, String detail) {
    public static final RecoveryOutcome NONE = new RecoveryOutcome(State.NONE, "");

    /** How far the order has come. */
    public enum State {
        NONE,
        /** The other voters are asked, or told to follow. */
        ASKING,
        REFUSED,
        AGREED
    }
}
