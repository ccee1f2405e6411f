package flip.lab.check;

/**
 * The situations in which a forecast may be wrong (I27). The checker excuses nothing else, and recognizes each of them
 * by the faults and orders that the simulator has injected, never by what flip says. Each has a stored seed or
 * scenario, which fails when the mistake is gone.
 */
public enum KnownMisforecast {
    /**
     * One voter of a pair has been cut off from the storage witness since before an agent last started, and that voter
     * crashes. The other voter could not finish its test of the witness, and its header cannot tell that from a failed
     * test. So every server but itself predicts that the quorum is lost, although it gets the casting vote.
     */
    WITNESS_TEST_UNFINISHED,

    /**
     * One voter of a pair crashes during a pause, and the other one asks the witness only after the lease has ended,
     * because it is not the obvious one to serve. The forecast expects all holders to keep their data. But a system
     * with {@code "no_quorum_policy": "stop"} is released, and is not taken back during the pause if it needs a fence
     * (I16) or the user's own {@code alive}, or if an order or a change of role has assigned it to the other server
     * meanwhile.
     */
    LATE_CLAIM_IN_PAUSE,

    /**
     * With {@code "ping_per_interval": 0}, servers without a vote do not ping each other. During a pause or without a
     * quorum, the view does not tell who holds what, so one of them can only guess what the others have.
     */
    NON_VOTERS_NEVER_TALK
}
