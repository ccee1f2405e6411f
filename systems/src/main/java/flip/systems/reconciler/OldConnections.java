package flip.systems.reconciler;

import com.google.common.collect.ImmutableSortedSet;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.DatumName;

/**
 * What has become of the open connections of the addresses that this server has taken from owners that were voted down.
 *
 * @param undecided those of the owners for which this server still holds packets, because they may only have stalled
 * @param kept addresses whose former owner was back in time, after their last move to this server
 */
public record OldConnections(ImmutableSortedSet<ServerId> undecided, ImmutableSortedSet<DatumName> kept) {
    public static final OldConnections NONE = new OldConnections(ImmutableSortedSet.of(), ImmutableSortedSet.of());
}
