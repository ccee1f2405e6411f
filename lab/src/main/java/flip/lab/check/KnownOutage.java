package flip.lab.check;

/**
 * The situations in which flip may leave an address without service. The simulator and the twin share this list, and
 * excuse nothing else. Each of them recognizes a situation by what it did itself, never by flip's status or log.
 */
public enum KnownOutage {
    NO_QUORUM(
            Kind.PRICE,
            "A server that works reaches no second vote",
            "The other two may have voted it down, and one of them may have the address"),
    WINNER_LOST(
            Kind.PRICE,
            "One server of a pair goes on alone, and fails before the other one is back",
            "The other one cannot tell that from a cut, behind which the first one still serves"),
    FIRST_TO_STOP_RETURNS(
            Kind.FAULT,
            "A pair is shut down, and the server that stopped last stays off",
            "That server keeps the casting vote, although it holds nothing"),
    OWNER_PAUSES(
            Kind.FAULT,
            "The owner pauses for up to 2 s",
            "The imported timings end its lease sooner than keepalived gives up on it");

    /** Whether an outage is there to stay. */
    public enum Kind {
        /** Serving could give two owners. The page "Where keepalived serves, and flip does not" lists these. */
        PRICE,
        /** flip could serve. Each has a stored case, which fails when the fault is gone. */
        FAULT
    }

    private final Kind kind;
    private final String situation;
    private final String reason;

    KnownOutage(Kind kind, String situation, String reason) {
        this.kind = kind;
        this.situation = situation;
        this.reason = reason;
    }

    /** Returns whether this is a price or a fault. */
    public Kind kind() {
        return kind;
    }

    /** Returns what has happened to hosts, links and services, as a sentence without its full stop. */
    public String situation() {
        return situation;
    }

    /** Returns how serving could give two owners, for a price. For a fault, returns what flip does wrong. */
    public String reason() {
        return reason;
    }
}
