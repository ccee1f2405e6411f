package flip.membership.protocol;

import com.google.common.base.Ascii;

/**
 * Summary of a {@link HealthCondition}, or of one finding. Placement compares {@link Grade}s instead. The best comes
 * first.
 */
public enum Fitness {
    FIT,

    /** A minor check fails. */
    AVOIDED,
    /** A check has begun to fail. The server keeps its data, but no unfit server hands data over to it. */
    FALLING,
    /** The server was unfit, and its checks have begun to pass. */
    RISING,
    UNFIT;

    /** Returns whether the checks have come to a result. */
    public boolean isDecided() {
        return this != FALLING && this != RISING;
    }

    /** Returns whether both are decided, and this one is better. */
    public boolean isBetterThan(Fitness other) {
        return isDecided() && other.isDecided() && compareTo(other) < 0;
    }

    /** Name for people. */
    public String word() {
        return Ascii.toLowerCase(name());
    }
}
