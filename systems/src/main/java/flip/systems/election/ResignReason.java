package flip.systems.election;

/** Reason why a leader is asked to resign. */
public enum ResignReason {
    /** Its server is drained. */
    DRAINED(EndReason.DRAINED),
    /** Its server cannot hold data that follow the path, and that of a waiting candidate can. */
    UNFIT(EndReason.UNFIT),
    /** Its ttl is above a {@code max_ttl} that was lowered. */
    MAX_TTL(EndReason.MAX_TTL);

    private final EndReason endReason;

    ResignReason(EndReason endReason) {
        this.endReason = endReason;
    }

    public EndReason endReason() {
        return endReason;
    }
}
