package flip.membership;

/** Whether this server's casting vote must not count for now, because its cluster may have been replaced (W11). */
final class VoteSuspension {
    private boolean isSuspended;

    boolean isSuspended() {
        return isSuspended;
    }

    void set(boolean suspended) {
        isSuspended = suspended;
    }
}
