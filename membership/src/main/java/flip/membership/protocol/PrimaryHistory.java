package flip.membership.protocol;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;

/**
 * What placement remembers about the primaries of systems with a role check, so that it can tell a stale primary from
 * the real one. It is part of the view, and therefore outlasts a restart of any agent or of all of them. The membership
 * carries it without reading it.
 *
 * <p>An agent of version 1.x copies the history into the views that it proposes, without bringing it up to date. Such a
 * copy may still call a server stale that has long been rebuilt and promoted, and obeying it would leave the address
 * without an owner. A history therefore counts only in the view of its own epoch.
 *
 * @param epoch epoch of the view for which the history was written; 0 if it is empty
 * @param systems entry of each system for which there is something to remember
 */
public record PrimaryHistory(long epoch, ImmutableSortedMap<String, Entry> systems) {
    public static final PrimaryHistory NONE = new PrimaryHistory(0, ImmutableSortedMap.of());

    /**
     * History of one system. The numbers are indexes into its servers, in the document of the view.
     *
     * @param stale servers that get nothing even if they pass the role check
     * @param lastOwners while the system has no owner or is paused, the servers that last had its data; otherwise empty
     * @param replicas servers that have been live replicas since they last were owners
     */
    public record Entry(
            ImmutableSortedSet<Integer> stale,
            ImmutableSortedSet<Integer> lastOwners,
            ImmutableSortedSet<Integer> replicas) {
        public static final Entry NONE =
                new Entry(ImmutableSortedSet.of(), ImmutableSortedSet.of(), ImmutableSortedSet.of());
    }

    /** Makes the history for the view of that epoch. */
    public static PrimaryHistory of(long epoch, ImmutableSortedMap<String, Entry> systems) {
        return systems.isEmpty() ? NONE : new PrimaryHistory(epoch, systems);
    }

    /** Returns the entries that count in a view, by the name of the system. */
    public static ImmutableSortedMap<String, Entry> in(View view) {
        PrimaryHistory history = view.owners().history();
        return history.epoch == view.epoch() ? history.systems : ImmutableSortedMap.of();
    }
}
