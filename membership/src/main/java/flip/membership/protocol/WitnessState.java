package flip.membership.protocol;

/**
 * Facts about the witness that a voter must remember across a restart.
 *
 * @param outcome of the casting vote on this server, in the generation of its known view
 * @param isSplit whether the last test had two winners (W7). That outlasts a generation
 */
public record WitnessState(Outcome outcome, boolean isSplit) {
    public static final WitnessState INITIAL = new WitnessState(Outcome.OPEN, false);

    /** The order is part of the state file. */
    public enum Outcome {
        /** This server has neither won nor yielded. */
        OPEN,
        /** This server is a quorum by itself (W3). */
        WON,
        /** This server has won, but so may the other one. It must ask again before its win counts. */
        SUSPENDED,
        /** This server never wins in this generation (W4). */
        YIELDED;

        /** Returns whether this server may have chosen views alone. */
        public boolean hasWon() {
            return this == WON || this == SUSPENDED;
        }
    }

    public WitnessState with(Outcome next) {
        return new WitnessState(next, isSplit);
    }

    public WitnessState withSplit(boolean split) {
        return new WitnessState(outcome, split);
    }
}
