package flip.membership.protocol;

import com.google.common.collect.ImmutableSet;
import java.time.Duration;

/**
 * Part that every message has: who sends it, and what the sender knows.
 *
 * @param sender server that made the message; a relay does not change it
 * @param identity identity of the sender
 * @param incarnation incarnation of the sender. It is 0 while the sender can vote but cannot hold data: until it has
 *     released what an earlier run left behind (the start sweep), and while it cannot act on its newest view (R20)
 * @param sequenceNumber number of this message; it only grows, also across restarts
 * @param echo a sequence number that the sender has received from the receiver, which proves a round trip and that this
 *     message is no replay. An ack echoes its ping, and other messages echo the highest number; 0 if there is none
 * @param clusterId cluster id of the view that the sender knows
 * @param generation generation of that view
 * @param epoch epoch of that view
 * @param settled highest epoch for which the sender has settled: it holds nothing outside the plan of that epoch
 * @param configVersion the configuration that the sender proposes for the next view, or else the active one. Before a
 *     cluster is formed, this is the configuration that it would form one with.
 * @param wants whether the sender wants to be up or out
 * @param leased whether the sender holds a valid lease
 * @param flags what the sender states about itself
 * @param writeLatency time that the disk of the sender needs for a write
 * @param releaseProgress which groups the sender has already released for an epoch that it has not settled yet
 * @param overdueGroups what the server should hold, and has lacked for some time
 * @param version software of the sender
 * @param unreleased what the sender may still be running, and the others must not take over
 */
public record Header(
        ServerId sender,
        long identity,
        long incarnation,
        long sequenceNumber,
        long echo,
        long clusterId,
        long generation,
        long epoch,
        long settled,
        ConfigVersion configVersion,
        Wants wants,
        boolean leased,
        ImmutableSet<Flag> flags,
        Duration writeLatency,
        ReleaseProgress releaseProgress,
        OverdueGroups overdueGroups,
        AgentVersion version,
        UnreleasedData unreleased) {
    /**
     * Fact that a server states about itself: a problem, or its part in the casting vote. A later version may add more.
     */
    public enum Flag {
        /** The server lacks data that the plan gives it. */
        DATA_MISSING,
        /** The server reaches some other server only through a relay. */
        DETOUR,
        /** The server's disk takes no writes, so its vote is missing. */
        DISK,
        /** The server's disk is slow, so agreements that need its vote take longer. */
        SLOW_DISK,
        /**
         * The server asks for {@link Change.Leaving}, because it is shutting down, or because its incarnation has ended
         * and the release of its data is slow.
         */
        LEAVING,
        /** The server holds data with settings from an earlier configuration than the active one. */
        OUTDATED_SETTINGS,
        /** The server has the casting vote of its generation (W3). */
        CASTING_VOTE,
        /**
         * The server got the casting vote, but may not use it for now. If its peer has a confirmed one, this server is
         * the one that gives way (W8).
         */
        VOTE_UNCONFIRMED,
        /**
         * The server has left the casting vote of this generation to its peer at a shutdown, and will not take it (W4).
         */
        YIELDED,
        /** The server is one of a pair with a witness, and is shutting down. */
        STOPPING,
        /** The server's test of the witness has not passed (W7). */
        WITNESS_NOT_READY,
        /**
         * The server has ended an incarnation because the driver with its last will has failed (R17), and is not up
         * again. The views cannot tell that from a planned stop.
         */
        DRIVER_FAILED
    }

    /** State in which a server asks the quorum to have it. */
    public enum Wants {
        UP,
        OUT
    }

    /** Makes a header that names only its sender. It is for messages that the agent handles without the node. */
    public static Header ofSender(ServerId sender) {
        return new Header(
                sender,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                ConfigVersion.NONE,
                Wants.OUT,
                false,
                ImmutableSet.of(),
                Duration.ZERO,
                ReleaseProgress.NONE,
                OverdueGroups.NONE,
                AgentVersion.UNKNOWN,
                UnreleasedData.NONE);
    }
}
