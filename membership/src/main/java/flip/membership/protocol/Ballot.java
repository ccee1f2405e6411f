package flip.membership.protocol;

/**
 * Number of a round of agreement, totally ordered (Paxos Made Simple, §2.2).
 *
 * @param counter grows with each attempt
 * @param proposer server that proposes; breaks ties, and is empty only in {@link #ZERO}
 */
public record Ballot(long counter, String proposer) implements Comparable<Ballot> {
    /** Lowest ballot, which nobody proposes. */
    public static final Ballot ZERO = new Ballot(0, "");

    /**
     * Largest plausible step between two ballots. A forged or damaged ballot near the highest number would leave no
     * number for the next proposer.
     */
    private static final long MAX_LEAP = 1L << 32;

    @Override
    public int compareTo(Ballot other) {
        int byCounter = Long.compare(counter, other.counter);
        return byCounter != 0 ? byCounter : proposer.compareTo(other.proposer);
    }

    public Ballot next(ServerId by) {
        return new Ballot(counter + 1, by.value());
    }

    /** Returns whether this ballot is too far above the other to come from a correct proposer. */
    public boolean isLeapFrom(Ballot other) {
        return counter > other.counter && counter - other.counter > MAX_LEAP;
    }

    @Override
    public String toString() {
        return counter + "@" + proposer;
    }
}
