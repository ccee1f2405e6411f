package flip.membership.protocol;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Sets;
import java.util.Optional;

/**
 * The owners of all groups in a view. By default a group belongs to the first of its servers that is available, and
 * only the exceptions are stored, so a plain crash adds nothing to the view.
 *
 * <p>Servers and groups are given as indexes into the document of the view. The membership carries them without reading
 * them.
 *
 * @param systems the exceptions of each system that has any
 * @param formerlyAvailable present if the proposer of the view lacked the document, and so could only copy the owners.
 *     The defaults are then those for these servers, which were available at the last placement
 * @param history what the next placement has to know about earlier primaries
 * @param lastOwners what it has to know about the earlier owners of groups
 */
public record Owners(
        ImmutableSortedMap<String, Overrides> systems,
        Optional<ImmutableSortedSet<ServerId>> formerlyAvailable,
        PrimaryHistory history,
        OwnerHistory lastOwners) {
    /** Each group is on its first available server. */
    public static final Owners DEFAULT = new Owners(ImmutableSortedMap.of(), Optional.empty());

    /** Makes owners without a history. */
    public Owners(
            ImmutableSortedMap<String, Overrides> systems, Optional<ImmutableSortedSet<ServerId>> formerlyAvailable) {
        this(systems, formerlyAvailable, PrimaryHistory.NONE, OwnerHistory.NONE);
    }

    /**
     * The exceptions of one system.
     *
     * @param skipped servers that count as not available for the whole system, so that a failed check costs a few bytes
     *     however many groups it moves
     * @param groups the owners of each group for which even that gives the wrong result; an empty set if it has none
     */
    public record Overrides(
            ImmutableSortedSet<Integer> skipped, ImmutableSortedMap<Integer, ImmutableSortedSet<Integer>> groups) {
        /** Each group of the system is on its first available server. */
        public static final Overrides NONE = new Overrides(ImmutableSortedSet.of(), ImmutableSortedMap.of());
    }

    /**
     * Returns whether these owners were only copied, so that a voter which has the document must place the groups in a
     * further view.
     */
    public boolean isDue() {
        return formerlyAvailable.isPresent();
    }

    /** Returns these owners with another history. */
    public Owners with(PrimaryHistory other) {
        return new Owners(systems, formerlyAvailable, other, lastOwners);
    }

    /** Returns these owners with other last owners. */
    public Owners with(OwnerHistory other) {
        return new Owners(systems, formerlyAvailable, history, other);
    }

    /**
     * Copies these owners from their view into the next one, and marks them as {@linkplain #isDue due}. The copy
     * remembers which servers were available, so that every group keeps its owner.
     */
    public Owners copiedFrom(View view) {
        return isDue()
                ? this
                : new Owners(
                        systems,
                        Optional.of(ImmutableSortedSet.copyOf(
                                Sets.filter(view.serverStates().keySet(), view::isAvailable))),
                        history,
                        lastOwners);
    }
}
