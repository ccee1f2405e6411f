package flip.membership.protocol;

import com.google.common.base.Ascii;

/**
 * Summary of a {@link HealthCondition}, or of one finding. Placement compares {@link Grade}s instead. The best comes
 * first.
 */
public enum Fitness {
    FIT(0),

    /** A minor check fails. */
    AVOIDED(1),
    /** A check has begun to fail. The server keeps its data, but no unfit server hands data over to it. */
    FALLING(-1),
    /** The server was unfit, and its checks have begun to pass. */
    RISING(-1),
    UNFIT(2);

    private final int rank;

    Fitness(int rank) {
        this.rank = rank;
    }

    /** Returns whether the checks have come to a result. */
    public boolean isDecided() {
        return rank >= 0;
    }

    /** Returns whether both are decided, and this one is better. */
    public boolean isBetterThan(Fitness other) {
        return isDecided() && rank < other.rank;
    }

    /** Name for people. */
    public String word() {
        return Ascii.toLowerCase(name());
    }
}
