package flip.membership.protocol;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Sets;
import java.util.Optional;

/**
 * Owners of all groups, as far as they differ from the first available server of each. So a plain crash adds nothing.
 *
 * <p>The numbers are indexes into the document of the view. The membership carries them without reading them.
 *
 * @param systems differences of each system that has any
 * @param formerlyAvailable present while a placement is due, because the proposer lacked the document. The owners then
 *     refer to these servers, which were available at the last placement
 * @param history what the next placement has to know about earlier primaries
 */
public record Owners(
        ImmutableSortedMap<String, Overrides> systems,
        Optional<ImmutableSortedSet<ServerId>> formerlyAvailable,
        PrimaryHistory history) {
    /** Each group is on its first available server. */
    public static final Owners DEFAULT = new Owners(ImmutableSortedMap.of(), Optional.empty());

    /** Makes owners without a history. */
    public Owners(
            ImmutableSortedMap<String, Overrides> systems, Optional<ImmutableSortedSet<ServerId>> formerlyAvailable) {
        this(systems, formerlyAvailable, PrimaryHistory.NONE);
    }

    /**
     * Differences of one system.
     *
     * @param skipped servers that count as not available. So one failed check costs a few bytes for any number of
     *     groups
     * @param groups owners of each group that is still elsewhere; an empty set if it has none
     */
    public record Overrides(
            ImmutableSortedSet<Integer> skipped, ImmutableSortedMap<Integer, ImmutableSortedSet<Integer>> groups) {
        /** Each group of the system is on its first available server. */
        public static final Overrides NONE = new Overrides(ImmutableSortedSet.of(), ImmutableSortedMap.of());
    }

    /** Returns whether a voter with the document must propose the next view. */
    public boolean isDue() {
        return formerlyAvailable.isPresent();
    }

    /** Returns these owners with another history. */
    public Owners with(PrimaryHistory other) {
        return new Owners(systems, formerlyAvailable, other);
    }

    /** Returns these owners of a view for the next one, with the same meaning and marked as due. */
    public Owners copiedFrom(View view) {
        return isDue()
                ? this
                : new Owners(
                        systems,
                        Optional.of(ImmutableSortedSet.copyOf(
                                Sets.filter(view.serverStates().keySet(), view::isAvailable))),
                        history);
    }
}
