package flip.membership.protocol;

import com.google.common.base.Ascii;

/** How well a server can serve a system, by its own checks. The best comes first. */
public enum Fitness {
    FIT(0),
    /** The server is fit, and waits for the failback. */
    WAITING(0),
    /** A minor check fails, or the server has failed too often. */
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

    /**
     * Returns whether data move here from a server of the other fitness. Both must be decided: a fault that all servers
     * share reaches them at slightly different times.
     */
    public boolean isBetterThan(Fitness other) {
        return isDecided() && rank < other.rank;
    }

    /** Name for people. */
    public String word() {
        return Ascii.toLowerCase(name());
    }
}
