package flip.membership.protocol;

/** What the plan gives to this server. It decides how soon the server asks the witness (W2). */
public enum Ownership {
    /** No other server has data. */
    ALL,
    SOME,
    NONE,
    /** An operator has emptied this server. */
    DRAINED
}
