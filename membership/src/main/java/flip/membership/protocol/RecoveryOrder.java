package flip.membership.protocol;

import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedSet;
import java.time.Duration;

/**
 * Operator's statement that voters are lost for good. Every remaining voter keeps it until a cluster is formed without
 * the lost ones.
 *
 * @param lost voters that will never act again under their identity
 * @param formerClusterIds ids of the clusters that end with this order, oldest first
 * @param epoch lower bound for the epochs of the new cluster
 * @param longestBinding longest L + g that was ever in force in those clusters
 */
public record RecoveryOrder(
        ImmutableSortedSet<ServerId> lost, ImmutableList<Long> formerClusterIds, long epoch, Duration longestBinding) {
    public static final RecoveryOrder NONE =
            new RecoveryOrder(ImmutableSortedSet.of(), ImmutableList.of(), 0, Duration.ZERO);

    /**
     * Distance to the first epoch of the new cluster. The lost voters may have agreed to views that nobody else knows,
     * but not to this many.
     */
    public static final long EPOCH_GAP = 1_000_000;

    /**
     * Highest epoch that an operator may name. The fencing token of an election is a million times the epoch, and must
     * fit 63 bits.
     */
    public static final long MAX_FLOOR = 9_000_000_000_000L;

    public boolean isNone() {
        return lost.isEmpty();
    }

    /**
     * Returns whether both are the same order. Epoch and longest grant may differ, because every server adds what it
     * knows.
     */
    public boolean isSameOrder(RecoveryOrder other) {
        return lost.equals(other.lost) && formerClusterIds.equals(other.formerClusterIds);
    }

    /** Returns this order with at least that epoch and at least that longest grant. */
    public RecoveryOrder atLeast(long otherEpoch, Duration otherGrant) {
        return new RecoveryOrder(
                lost, formerClusterIds, Math.max(epoch, otherEpoch), Comparators.max(longestBinding, otherGrant));
    }
}
