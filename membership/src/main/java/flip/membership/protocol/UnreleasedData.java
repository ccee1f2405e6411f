package flip.membership.protocol;

import com.google.common.collect.ImmutableSortedSet;

/**
 * The data that a server has started with a script, and has not managed to release although another server may be about
 * to take them over. While the server can be heard, the others do not acquire them (I30).
 *
 * <p>Every header carries this, so that a server cannot be heard without it. The data are named by digests, which are
 * short, and which also fit a receiver that has another configuration than the sender.
 *
 * @param digests each stands for one datum. If there are too many of those, each stands for a whole system, and if
 *     there are still too many, one stands for everything
 */
public record UnreleasedData(ImmutableSortedSet<Integer> digests) {
    /** Most digests. A relayed ping has two headers, and must still fit into one datagram. */
    public static final int MAX_DIGESTS = 32;

    /** The highest digest, which takes four bytes on the wire. */
    public static final int MAX_DIGEST = (1 << 28) - 1;

    public static final UnreleasedData NONE = new UnreleasedData(ImmutableSortedSet.of());

    public boolean isEmpty() {
        return digests.isEmpty();
    }
}
