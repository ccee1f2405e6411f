package flip.membership;

/**
 * Rules of the protocol that a test can switch off. Each switch is one condition. With the rule off, the test must see
 * a broken invariant. The agent always runs with all rules ({@link Rules#ALL}). For the other rules, the lab compiles
 * classes that break them. docs/internals/design.md has the text of R1 to R21, and of the rules for recovery.
 */
public enum Rule {
    /** R3: the base of a round is the lowest ballot that may have been chosen. */
    BASE_IS_LOWEST_POSSIBLY_CHOSEN,
    /** R4: a change is made only to a view that is known to be chosen. */
    CHANGE_ONLY_ON_CHOSEN,
    /** R5: a voter checks again at every accept. */
    LOOK_AGAIN_AT_ACCEPT,
    /** R6: a voter that restarted votes no server down for L + g. */
    WAIT_AFTER_RESTART,
    /** R6: a voter that entered a generation votes no server down for L + g. */
    WAIT_AFTER_GENERATION,
    /** R8: a voter that was asked to accept the end of an incarnation grants it nothing more. */
    PROPOSED_DOWN_GETS_NO_GRANT,
    /** R9: an accepted view that stays unchosen is proposed again. */
    REPAIR_UNCHOSEN,
    /** R9: if that cannot succeed, a view without any change replaces it. */
    UNCHOSEN_DOWN_IS_UNDONE,
    /** R10: a grant needs a ping that echoes a message sent within L. */
    GRANT_NEEDS_ECHO,
    /** R11: a release counts for exactly this epoch, or if the server was never an owner since. */
    RELEASE_OF_EXACT_EPOCH,
    /** R11: only the incarnation in the view can release. */
    RELEASE_OF_INCARNATION,
    /** R12: a change of voters is made alone, by the old voters, and begins a new generation. */
    VOTERS_CHANGE_BY_GENERATION,
    /** R13: a lease of the old generation stays valid until it ends by itself. */
    LEASE_CARRIES_OVER,
    /** R15: a claim of another host takes no datum from a server with a lease. */
    LEASE_OUTWEIGHS_RIVAL,
    /** R17: an incarnation ends when its last will may have been sent. */
    INCARNATION_ENDS_WITH_ITS_DRIVER,
    /** R19: the last will is taken back when a run of its driver failed. */
    FAILURE_TAKES_WILL_BACK,
    /** R20: a server that cannot act on a known view for long gives way to the others. */
    WHO_IS_BEHIND_GIVES_WAY,
    /** Formation: each voter must have run for L + g. */
    FORMATION_WAITS,
    /** Recovery: all remaining voters must agree, and are told to follow. */
    RECOVERY_BY_ALL,
    /** Recovery: a voter refuses while it reaches a quorum, or has just heard a lost voter. */
    RECOVERY_ONLY_WITHOUT_QUORUM,
    /** Recovery: a server that reaches a quorum of the cluster that replaced its own switches to it. */
    SUCCESSOR_IS_FOLLOWED
}
