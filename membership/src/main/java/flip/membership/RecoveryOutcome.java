package flip.membership;

import flip.membership.witness.RecoveryRecorder;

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
        AGREED,
        /** The new cluster has formed, and is about to record that at the witness. */
        RECORDING
    }

    /** Returns the outcome for a server of the new cluster, which has started anew since it took the order. */
    static RecoveryOutcome of(RecoveryRecorder.Progress record) {
        return switch (record) {
            case NONE -> NONE;
            case WRITING -> new RecoveryOutcome(State.RECORDING, "the recovery is not recorded at the witness yet");
            case FAILING ->
                new RecoveryOutcome(
                        State.NONE, "the recovery could not be recorded at the witness; the agent keeps trying");
            case STORED -> new RecoveryOutcome(State.NONE, "the recovery was recorded at the witness");
        };
    }
}
