package flip.membership.protocol;

/**
 * Share of the data that the plan gives to this server. The share decides how soon the server asks the witness (W2).
 */
public enum Ownership {
    /** No other server has data. */
    ALL,
    SOME,
    NONE,
    /** An operator has emptied this server. */
    DRAINED
}
