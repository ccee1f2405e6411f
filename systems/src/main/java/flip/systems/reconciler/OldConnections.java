package flip.systems.reconciler;

import com.google.common.collect.ImmutableSortedSet;
import flip.systems.catalog.DatumName;

/**
 * What has become of the open connections of the addresses that this server has taken from owners that were voted down.
 *
 * @param isUndecided whether this server still holds packets, because such an owner may only have stalled
 * @param kept addresses whose former owner was back in time, after their last move to this server
 */
public record OldConnections(boolean isUndecided, ImmutableSortedSet<DatumName> kept) {
    public static final OldConnections NONE = new OldConnections(false, ImmutableSortedSet.of());
}
