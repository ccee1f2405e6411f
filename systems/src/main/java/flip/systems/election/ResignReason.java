package flip.systems.election;

/** Reason why a leader is asked to resign. */
public enum ResignReason {
    /** The leader's server is drained. */
    DRAINED(EndReason.DRAINED),
    /** The leader's server cannot hold data that follow the path, and the server of a waiting candidate can. */
    UNFIT(EndReason.UNFIT),
    /** The leader's ttl is above a {@code max_ttl} that was lowered. */
    MAX_TTL(EndReason.MAX_TTL);

    private final EndReason endReason;

    ResignReason(EndReason endReason) {
        this.endReason = endReason;
    }

    public EndReason endReason() {
        return endReason;
    }
}
