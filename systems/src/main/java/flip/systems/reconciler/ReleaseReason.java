package flip.systems.reconciler;

import com.google.common.base.Ascii;

/** Reason why {@code down} runs. Scripts find it in {@code FLIP_REASON}. */
public enum ReleaseReason {
    /** Another server is preferred, or an operator has moved the datum. */
    MOVED,
    /** A health check or an interface of this server fails. */
    UNFIT,
    /** The agent stops. */
    STOPPED,
    /** This server has no lease, or was voted down. */
    CUT_OFF,
    /** A step of the datum or of its group has failed here. */
    FAILED,
    /** The datum has new settings. */
    RECONFIGURED,
    /** The configuration does not have the datum any more. */
    REMOVED,
    /** An earlier agent, or somebody else, may have left the datum here. */
    CLEANUP;

    /** Value of the variable, such as {@code cut_off}. */
    public String word() {
        return Ascii.toLowerCase(name());
    }
}
