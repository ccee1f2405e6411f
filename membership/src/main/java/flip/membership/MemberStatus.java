package flip.membership;

import com.google.common.collect.ImmutableSet;
import flip.membership.protocol.AgentVersion;
import flip.membership.protocol.Header;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.Moment;
import flip.membership.protocol.OverdueGroups;
import flip.membership.protocol.ReleaseProgress;
import flip.membership.protocol.UnreleasedData;
import java.time.Duration;

/**
 * What this server knows about another one.
 *
 * @param incarnation incarnation in the latest message; its identity is 0 when none was heard
 * @param settled highest epoch for which that incarnation has settled; {@link #NOT_SETTLED} when it announced none
 * @param epoch epoch of the view that the member knows
 * @param leased whether the member says that it holds a lease
 * @param flags flags of the member's latest header
 * @param reached whether there was a round trip within L
 * @param silent time since the last round trip, or since this process learned of the member when there was none
 * @param statedAfter a moment after which the member wrote its latest header. A server that has restarted is reached
 *     before it has a new incarnation, and until then that header is still the one from before the restart
 * @param roundTrip smoothed round-trip time; zero before the first
 * @param suspected whether this server suspects the member
 * @param inOtherCluster whether the member is reached, and has a lease of another cluster
 * @param releaseProgress what that incarnation has released for a later epoch than {@code settled}
 * @param overdueGroups what the server should hold, and has lacked for some time
 * @param silentSinceLastWill whether its last message came from its driver, so that its agent is dead or hangs
 * @param version software that the member stated last
 * @param unreleased what the member has last said that it may still be running, in whichever incarnation
 */
public record MemberStatus(
        Incarnation incarnation,
        long settled,
        long epoch,
        boolean leased,
        ImmutableSet<Header.Flag> flags,
        boolean reached,
        Duration silent,
        Moment statedAfter,
        Duration roundTrip,
        boolean suspected,
        boolean inOtherCluster,
        ReleaseProgress releaseProgress,
        OverdueGroups overdueGroups,
        boolean silentSinceLastWill,
        AgentVersion version,
        UnreleasedData unreleased) {
    /** Stands for "has settled no epoch yet". It is lower than every epoch. */
    public static final long NOT_SETTLED = -1;

    /** Words for a member in another cluster, for the log and the status. They follow its id. */
    public static final String IN_OTHER_CLUSTER =
            "runs in another cluster, so an address or job may have two owners (split brain): stop"
                    + " the agents of the wrong cluster, give them the right flip.json, and empty their data_dir";
}
