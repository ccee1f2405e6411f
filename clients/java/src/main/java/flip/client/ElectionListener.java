package flip.client;

/**
 * The callbacks of an {@link Election}. Those of one election run in order, on a thread of the client. A slow callback
 * delays only the later callbacks of its election. An exception is logged. Only one from {@link #selected} changes
 * anything.
 */
public interface ElectionListener {
    /**
     * This candidate leads now. Pass the token to each resource that you write to.
     *
     * <p>This method may return at once, or work until its thread is interrupted. The client interrupts it when the
     * leader must stop, or the election is closed.
     *
     * <p>If this method throws, the candidate gets {@link #deselected}, and frees its lock. It joins again a second
     * later.
     *
     * @throws InterruptedException to end the work after an interrupt; that is no failure
     */
    default void selected(long token) throws InterruptedException {}

    /**
     * This candidate no longer leads. Follows each {@link #selected}. End the work before you return, because the lock
     * is freed then. {@link Election#remaining} tells how long the successor is sure to wait.
     */
    default void deselected() {}

    /** The path has this leader, which may be this candidate. These calls may lag, and skip a leader. */
    default void changed(Leader leader) {}

    /** The path has no leader. */
    default void vacant() {}

    /**
     * The election cannot go on for now, and the client keeps trying. A leader is not told while it leads. By default,
     * logs a warning once.
     */
    default void waiting(WaitReason reason) {
        reason.logOnce();
    }
}
