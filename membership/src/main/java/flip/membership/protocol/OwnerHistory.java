package flip.membership.protocol;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;

/**
 * What placement remembers about the last owners of groups that have none, or whose plan has changed during a pause.
 * The membership carries it without reading it.
 *
 * <p>An agent of version 2.0 copies the history into the views that it proposes, even when it gives those groups to
 * other servers. Like a {@link PrimaryHistory}, it therefore counts only in the view of its own epoch.
 *
 * @param epoch epoch of the view for which the history was written; 0 if it is empty
 * @param systems for each system, the last owners of such groups. The numbers are indexes into its groups and its
 *     servers, in the document of the view. An empty set means that the last owner no longer belongs to the system, or
 *     has lost its disk
 */
public record OwnerHistory(
        long epoch, ImmutableSortedMap<String, ImmutableSortedMap<Integer, ImmutableSortedSet<Integer>>> systems) {
    public static final OwnerHistory NONE = new OwnerHistory(0, ImmutableSortedMap.of());

    /** Makes the history for the view of that epoch. */
    public static OwnerHistory of(
            long epoch, ImmutableSortedMap<String, ImmutableSortedMap<Integer, ImmutableSortedSet<Integer>>> systems) {
        return systems.isEmpty() ? NONE : new OwnerHistory(epoch, systems);
    }

    /** Returns the entries that count in a view, by the name of the system. */
    public static ImmutableSortedMap<String, ImmutableSortedMap<Integer, ImmutableSortedSet<Integer>>> in(View view) {
        OwnerHistory history = view.owners().lastOwners();
        return history.epoch == view.epoch() ? history.systems : ImmutableSortedMap.of();
    }
}
