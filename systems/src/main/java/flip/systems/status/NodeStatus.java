package flip.systems.status;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Maps;
import flip.membership.MemberStatus;
import flip.membership.protocol.Header;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.ServerConditions;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import flip.membership.protocol.View;
import flip.membership.witness.WitnessStatus;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Guard;
import flip.systems.catalog.Step;
import flip.systems.catalog.SystemSpec;
import flip.systems.reconciler.BlockingRelease;
import flip.systems.reconciler.FailedRelease;
import flip.systems.reconciler.FormerOwner;
import flip.systems.reconciler.HoldingState;
import flip.systems.reconciler.OldConnections;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * State of one node, for operators and for the checks of the simulator.
 *
 * @param self id of this server
 * @param incarnation incarnation of this server; its number is 0 before the start sweep is over
 * @param phase phase of the node
 * @param view installed view
 * @param configurationVersion version of the configuration that the node acts on
 * @param quorum number of voters that must agree; as configured before a cluster is formed
 * @param voters number of voters, a witness included
 * @param reachedVoters number of voters with a round trip within L, this server included. One with a new disk does not
 *     count. A witness counts if its winner is reached, or if it is ready and both voters are reached
 * @param leased whether the server may hold data
 * @param leaseLeft time until the lease ends; zero without a lease
 * @param settled highest epoch for which this server has settled
 * @param servers all servers of the roster
 * @param systems all systems, with the plan and what this server holds
 * @param waitingFor why the server is not part of the cluster yet
 * @param persistedBehind number of states that wait for the disk
 * @param contested how often another host claimed a datum that is held here
 * @param rivals other hosts that lately claimed a datum which stays here
 * @param witness empty if this generation has none
 * @param lingering servers that are finishing the connections of an address that has moved
 * @param blockingReleases data that may still be running on a server, and that no other may take over
 */
public record NodeStatus(
        ServerId self,
        Incarnation incarnation,
        Phase phase,
        View view,
        long configurationVersion,
        int quorum,
        int voters,
        int reachedVoters,
        boolean leased,
        Duration leaseLeft,
        long settled,
        ImmutableSortedMap<ServerId, ServerStatus> servers,
        ImmutableSortedMap<String, SystemStatus> systems,
        Optional<String> waitingFor,
        long persistedBehind,
        long contested,
        ImmutableSortedMap<DatumName, String> rivals,
        Optional<WitnessStatus> witness,
        ImmutableList<FormerOwner> lingering,
        OldConnections oldConnections,
        ImmutableList<BlockingRelease> blockingReleases) {

    /**
     * Returns the servers that are up, but have not reported a lease and the view of that epoch, and so may still have
     * the former configuration. Two servers without a vote seldom talk, so one lists the other only if it has just
     * reached it.
     */
    public ImmutableList<ServerId> behind(long epoch) {
        boolean votes = view.voters().contains(self);
        return servers.entrySet().stream()
                .filter(it -> it.getValue().isUp())
                .filter(it -> it.getValue().settled() < epoch
                        || !it.getValue().leased()
                        || it.getValue().flags().contains(Header.Flag.OUTDATED_SETTINGS))
                .filter(it -> votes || it.getValue().voter() || it.getValue().reached())
                .map(Map.Entry::getKey)
                .collect(ImmutableList.toImmutableList());
    }

    /**
     * Returns the other servers without a vote that must be taken for dead. A server without a vote never suspects
     * them, because it leaves that to the voters, and so would go on believing their last header. Without a quorum it
     * cannot ask the view either, and only notices that they have missed their turn to answer.
     */
    public static ImmutableSet<ServerId> unheardNonVoters(
            ServerId self, View view, Map<ServerId, ServerStatus> servers, boolean hasQuorum, Timing timing) {
        if (view.voters().contains(self)) {
            return ImmutableSet.of();
        }
        Map<ServerId, ServerStatus> others = Maps.filterEntries(
                servers, it -> !it.getValue().voter() && !it.getKey().equals(self));
        if (hasQuorum || timing.pingPerInterval() == 0) {
            return ImmutableSet.copyOf(
                    Maps.filterValues(others, it -> !it.isUp()).keySet());
        }
        Duration limit = timing.gossipInterval()
                .multipliedBy(Math.ceilDiv(others.size(), timing.pingPerInterval()))
                .plus(timing.pingTimeout());
        return ImmutableSet.copyOf(Maps.filterValues(others, it -> it.silent().compareTo(limit) > 0)
                .keySet());
    }

    /** Returns whether a server is stopping and still finishes its connections. */
    public boolean isFinishingStop(ServerId id) {
        ServerStatus server = servers.get(id);
        return server != null
                && server.isUp()
                && !view.isAvailable(id)
                && lingering.stream().anyMatch(it -> it.server().equals(id));
    }

    /** Servers that are up, and hold data with other settings than those in force. */
    public ImmutableSet<ServerId> outdatedServers() {
        return ImmutableSet.copyOf(Maps.filterValues(
                        servers, it -> it.isUp() && it.flags().contains(Header.Flag.OUTDATED_SETTINGS))
                .keySet());
    }

    /**
     * Voters that could take part in an agreement now. In a pair, neither counts while one has won or yielded the
     * casting vote, until a new generation opens that vote to both again (W5).
     */
    public ImmutableSet<ServerId> workingVoters() {
        boolean isDecided = witness.filter(
                        it -> it.winner().isPresent() || !it.yielded().isEmpty())
                .isPresent();
        return servers.entrySet().stream()
                .filter(it -> !isDecided && it.getValue().voter() && view.isAvailable(it.getKey()))
                .filter(it -> it.getKey().equals(self) || it.getValue().reached())
                .filter(it -> !it.getValue().flags().contains(Header.Flag.DISK))
                .map(Map.Entry::getKey)
                .collect(ImmutableSet.toImmutableSet());
    }

    /** Systems with a datum that is held here with another resource agent or config than the one in force. */
    public ImmutableSet<String> outdatedSystems() {
        return systems.entrySet().stream()
                .filter(it -> it.getValue().isOutdated())
                .map(Map.Entry::getKey)
                .collect(ImmutableSet.toImmutableSet());
    }

    /** Phase of a node. */
    public enum Phase {
        /** Start sweep: releases what an earlier incarnation may have left. */
        SWEEPING,
        /** In service, or waiting to be admitted. */
        RUNNING,
        /** Releasing everything, to leave. */
        LEAVING,
        /** Ended. */
        ENDED
    }

    /** State of a server in the view. */
    public enum AgreedState {
        UP,
        /** Voted down. */
        DOWN,
        /** Has left, or has not come up yet. */
        OUT,
        /** The view does not name the server, as before a cluster is formed. */
        UNKNOWN
    }

    /**
     * State of one server, as agreed and as this node sees it.
     *
     * @param state agreed state
     * @param since time since this node installed that state; for a server that is down, since it was last heard
     * @param sinceExact false if this node did not see the change, which may then be older
     * @param incarnation agreed incarnation
     * @param voter whether the server votes
     * @param reached whether there was a round trip within L; always true of this server
     * @param silent time since the last round trip
     * @param roundTrip smoothed round-trip time; zero before the first
     * @param leased whether the server says that it holds a lease
     * @param flags flags of the server's latest header
     * @param settled highest epoch for which the server has settled; {@link MemberStatus#NOT_SETTLED} when it announced
     *     none
     * @param behind time since this node installed the first view for which the server has not settled, at most
     *     {@code since}; zero if there is none
     * @param suspected whether this node suspects it, because there was no round trip for L
     * @param inOtherCluster whether the server is reached, and has a lease of another cluster
     * @param hasNewDisk whether it answers with another identity than the view has, so that a quorum has to admit it
     * @param hasAgentDied whether its last message was the last will that its driver has sent
     * @param unagreed what the server has last reported about itself, if the view does not have that yet
     */
    public record ServerStatus(
            AgreedState state,
            Duration since,
            boolean sinceExact,
            long incarnation,
            boolean voter,
            boolean reached,
            Duration silent,
            Duration roundTrip,
            boolean leased,
            ImmutableSet<Header.Flag> flags,
            long settled,
            Duration behind,
            boolean suspected,
            boolean inOtherCluster,
            boolean hasNewDisk,
            boolean hasAgentDied,
            Optional<ServerConditions> unagreed) {
        public boolean isUp() {
            return state == AgreedState.UP;
        }

        /** Returns whether the server could take part in an agreement now, if it is a voter. */
        public boolean canVote() {
            return reached && !inOtherCluster && !hasNewDisk && !flags.contains(Header.Flag.DISK);
        }
    }

    /**
     * State of one system.
     *
     * @param kind shard, replicate or singleton
     * @param policy freeze or stop
     * @param guard the system's own guard time
     * @param awaitsFence whether data wait for a fence; only the servers of the system know
     * @param groups groups by name
     */
    public record SystemStatus(
            SystemSpec.Kind kind,
            SystemSpec.NoQuorumPolicy policy,
            Guard guard,
            boolean awaitsFence,
            ImmutableSortedMap<String, GroupStatus> groups) {
        private boolean isOutdated() {
            return groups.values().stream()
                    .flatMap(group -> group.data().values().stream())
                    .anyMatch(DatumStatus::outdated);
        }
    }

    /**
     * State of one group: the plan, and what this server holds of it.
     *
     * @param owners servers that should hold the group, by the installed view
     * @param holders servers that are known to hold it
     * @param releasing former owners that are known not to have released it yet
     * @param data state of each datum on this server
     * @param blockedBy servers that must release the group before this server acquires it
     * @param guardedFor the lost server that still has time to release the group, by the system's own guard
     * @param outage whether the group is on no server
     */
    public record GroupStatus(
            ImmutableList<ServerId> owners,
            ImmutableList<ServerId> holders,
            ImmutableList<ServerId> releasing,
            ImmutableSortedMap<String, DatumStatus> data,
            ImmutableSortedSet<ServerId> blockedBy,
            Optional<ServerId> guardedFor,
            Outage outage) {}

    /** Whether a group is on no server. */
    public enum Outage {
        /** A server has it, or its handover has just begun. */
        NONE,
        /** No server is known to serve it. */
        POSSIBLE,
        /** No server may have it, or its owners say that they lack it. */
        CERTAIN
    }

    /**
     * State of one datum on this server.
     *
     * @param state state of the datum
     * @param failures number of failed runs in a row
     * @param lastFailure reason of the last failure; empty after a success
     * @param outdated whether the datum is held with another resource agent or config than the one in force
     * @param steps state of each step; empty if there is only one, or if the datum is not here
     * @param failedRelease whether its {@code down} script is failing
     */
    public record DatumStatus(
            HoldingState state,
            int failures,
            Optional<String> lastFailure,
            boolean outdated,
            ImmutableSortedMap<Step, HoldingState> steps,
            FailedRelease failedRelease) {
        /** Makes the state of a datum whose release has not failed. */
        public DatumStatus(
                HoldingState state,
                int failures,
                Optional<String> lastFailure,
                boolean outdated,
                ImmutableSortedMap<Step, HoldingState> steps) {
            this(state, failures, lastFailure, outdated, steps, FailedRelease.NONE);
        }
    }
}
