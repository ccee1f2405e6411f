package flip.systems.status;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Sets;
import flip.membership.MemberStatus;
import flip.membership.Membership;
import flip.membership.protocol.AgentVersion;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.Header;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.Moment;
import flip.membership.protocol.OverdueGroups;
import flip.membership.protocol.ReleaseProgress;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.UnreleasedData;
import flip.membership.protocol.View;
import flip.membership.witness.WitnessStatus;
import flip.systems.catalog.DatumName;
import flip.systems.reconciler.BlockingRelease;
import flip.systems.reconciler.FormerOwner;
import flip.systems.reconciler.MembershipSnapshot;
import flip.systems.reconciler.OldConnections;
import flip.systems.reconciler.Reconciler;
import flip.systems.status.NodeStatus.ServerStatus;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/** Builds the {@link NodeStatus} from the parts of a node. */
public final class NodeStatusBuilder {
    private static final MemberStatus UNHEARD =
            member(Incarnation.NONE, MemberStatus.NOT_SETTLED, false, ImmutableSet.of(), false);

    /** Far more views than a cluster agrees on in the seconds that a server may lag. */
    private static final int MAX_VIEWS = 256;

    private final ServerId self;

    /** Configuration file at the start, used until the cluster has agreed on one. */
    private final ClusterConfig file;

    private final Membership membership;
    private final Reconciler reconciler;
    private final Moment start;
    private final UnrecoveredGroups unrecovered;

    /** Moment at which this node installed the present state of each server, or last heard one that is down. */
    private final Map<ServerId, Moment> changedAt = new TreeMap<>();

    /** Servers whose last change this node saw when it happened. */
    private final Set<ServerId> changesSeenLive = new TreeSet<>();

    private ReconcilerSnapshot data;
    private Optional<SystemStatusBuilder> latestSystems = Optional.empty();

    /** Moments at which this node installed its latest views, by epoch. */
    private final TreeMap<Long, Moment> installedAt = new TreeMap<>();

    public NodeStatusBuilder(
            ServerId self, ClusterConfig file, Membership membership, Reconciler reconciler, Moment start) {
        this.self = self;
        this.file = file;
        this.membership = membership;
        this.reconciler = reconciler;
        this.start = start;
        this.unrecovered = new UnrecoveredGroups(reconciler);
        this.data = ReconcilerSnapshot.of(reconciler);
    }

    /**
     * Notes which servers have another state in a view that is about to be installed.
     *
     * @param owners what is known under the plan that is still in force
     */
    public void installs(Moment now, View view, OwnerReports owners) {
        unrecovered.planEnds(owners);
        View before = reconciler.desiredState().view();
        installedAt.tailMap(view.epoch()).clear(); // Another cluster counts its own epochs.
        installedAt.put(view.epoch(), now);
        if (installedAt.size() > MAX_VIEWS) {
            installedAt.pollFirstEntry();
        }
        changedAt.keySet().retainAll(view.serverStates().keySet());
        changesSeenLive.retainAll(changedAt.keySet());
        for (ServerId server : view.serverStates().keySet()) {
            if (!agreedState(view, server).equals(agreedState(before, server))
                    || !incarnation(view, server).equals(incarnation(before, server))) {
                changedAt.put(server, now);
                if (isSeenLive(before, view) || (server.equals(self) && isPresent(view))) {
                    changesSeenLive.add(server);
                } else {
                    changesSeenLive.remove(server);
                }
                if (agreedState(view, server) == NodeStatus.AgreedState.DOWN) {
                    backdateToSilence(now, before, server);
                }
            }
        }
    }

    /**
     * Counts a server as down from the moment when it fell silent, because without a quorum the vote may come minutes
     * later. If this server did not see the silence begin, the status shows the time as "at least" (I28).
     */
    private void backdateToSilence(Moment now, View before, ServerId server) {
        MemberStatus member = seen(membership.members(now), server);
        boolean wasHeard = member.statedAfter().isAfter(Moment.NEVER);
        // Two servers that do not vote ping each other only in turns, so their last contact may be much older.
        boolean wasWatched = before.voters().contains(self) || before.voters().contains(server);
        // A server that was not up before has come and gone in views that this one has missed.
        if (!wasWatched || !wasHeard || !before.isUp(server)) {
            changesSeenLive.remove(server);
        } else if (changesSeenLive.contains(server)) {
            changedAt.put(server, member.statedAfter());
        }
    }

    /**
     * Returns whether the changes between two views have just happened. If this server was away, they may be much
     * older.
     */
    private boolean isSeenLive(View before, View view) {
        if (view.epoch() != before.epoch() + 1) {
            return isPresent(before) && isPresent(view);
        }
        // A server that has never been up is joining, and not returning, so it has missed nothing.
        return isPresent(view)
                || incarnation(before, self).map(Incarnation::number).orElse(0L) == 0;
    }

    /** Returns whether this incarnation is up in a view, and so has learned of it at once. */
    private boolean isPresent(View view) {
        return view.isUp(self) && incarnation(view, self).equals(Optional.of(membership.incarnation()));
    }

    private static Optional<Incarnation> incarnation(View view, ServerId server) {
        return view.stateOf(server).map(ServerState::incarnation);
    }

    /** Copies the node's mutable state, and returns a supplier that builds the status later from those copies alone. */
    public Supplier<NodeStatus> capture(
            Moment now,
            MembershipSnapshot snapshot,
            OwnerReports owners,
            NodeStatus.Phase phase,
            long persistedBehind) {
        View view = reconciler.desiredState().view();
        View planned = reconciler.desiredState().plan().view();
        ClusterConfig configuration = membership.configuration().orElse(file);
        ImmutableSortedSet<ServerId> voters =
                view.isFormed() ? view.voters() : configuration.roster().voters();
        boolean leased = snapshot.isLeased(now) && snapshot.isUp(self);
        long settled = reconciler.settlement().epoch();
        Map<ServerId, MemberStatus> members = new TreeMap<>(membership.members(now));
        members.put(self, member(membership.incarnation(), settled, leased, membership.flags(), true));
        int quorum = view.isFormed() ? view.quorum() : configuration.quorum();
        Optional<WitnessStatus> witness = membership.witnessStatus();
        Set<ServerId> reached = Sets.filter(voters, id -> hasVote(view, id, seen(members, id)));
        boolean isWitnessReached = witness.filter(it ->
                        it.winner().filter(reached::contains).isPresent() || (it.isReady() && reached.equals(voters)))
                .isPresent();
        int reachedVoters = reached.size() + (isWitnessReached ? 1 : 0);
        ImmutableSortedMap<ServerId, ServerStatus> servers = servers(now, view, configuration, members);
        data = data.updated(reconciler);
        SystemStatusBuilder fresh = new SystemStatusBuilder(
                data,
                OutageDetector.Facts.of(
                        self,
                        data.plan(),
                        reconciler.overdue(now).toList(),
                        unrecovered.current(owners),
                        reachedVoters >= quorum,
                        members,
                        servers),
                owners);
        SystemStatusBuilder systems = latestSystems.filter(fresh::isLike).orElse(fresh);
        latestSystems = Optional.of(systems);
        Incarnation incarnation = membership.incarnation();
        Optional<String> waitingFor = membership.waitingFor();
        long contested = reconciler.conflictResolver().count();
        ImmutableSortedMap<DatumName, String> rivals =
                reconciler.conflictResolver().rivals(now);
        ImmutableList<FormerOwner> lingering = reconciler.lingering();
        OldConnections oldConnections = reconciler.oldConnections();
        ImmutableList<BlockingRelease> blockingReleases = reconciler.blockingReleases(now, members);
        return () -> new NodeStatus(
                self,
                incarnation,
                phase,
                view,
                planned.isFormed() ? planned.configVersion().version() : configuration.version(),
                quorum,
                voters.size() + (witness.isPresent() ? 1 : 0),
                reachedVoters,
                leased,
                leased ? snapshot.leaseUntil().since(now) : Duration.ZERO,
                settled,
                servers,
                systems.build(),
                waitingFor,
                persistedBehind,
                contested,
                rivals,
                witness,
                lingering,
                oldConnections,
                blockingReleases);
    }

    /** A voter that answers with a new disk has no vote until a quorum lets it in. */
    private static boolean hasVote(View view, ServerId voter, MemberStatus member) {
        long identity = member.incarnation().identity();
        return member.reached()
                && view.stateOf(voter).filter(it -> it.identity() != identity).isEmpty();
    }

    private static MemberStatus member(
            Incarnation incarnation, long settled, boolean leased, ImmutableSet<Header.Flag> flags, boolean reached) {
        return new MemberStatus(
                incarnation,
                settled,
                View.NONE.epoch(),
                leased,
                flags,
                reached,
                Duration.ZERO,
                Moment.NEVER,
                Duration.ZERO,
                false,
                false,
                ReleaseProgress.NONE,
                OverdueGroups.NONE,
                false,
                AgentVersion.UNKNOWN,
                UnreleasedData.NONE);
    }

    private static MemberStatus seen(Map<ServerId, MemberStatus> members, ServerId server) {
        return members.getOrDefault(server, UNHEARD);
    }

    private ImmutableSortedMap<ServerId, ServerStatus> servers(
            Moment now, View view, ClusterConfig configuration, Map<ServerId, MemberStatus> members) {
        TreeSet<ServerId> all = new TreeSet<>(configuration.roster().ids());
        // The view keeps the servers of former configurations. They matter only while they are up.
        all.addAll(Sets.filter(view.serverStates().keySet(), view::isUp));
        ImmutableSortedMap.Builder<ServerId, ServerStatus> servers = ImmutableSortedMap.naturalOrder();
        for (ServerId server : all) {
            Optional<ServerState> agreed = view.stateOf(server);
            MemberStatus member = seen(members, server);
            Moment changed = changedAt.getOrDefault(server, start);
            Map.Entry<Long, Moment> missed = installedAt.higherEntry(member.settled());
            servers.put(
                    server,
                    new ServerStatus(
                            agreedState(view, server),
                            now.since(changed),
                            changesSeenLive.contains(server),
                            agreed.map(state -> state.incarnation().number()).orElse(0L),
                            agreed.map(ServerState::voter)
                                    .orElse(configuration.roster().voters().contains(server)),
                            member.reached(),
                            member.silent(),
                            member.roundTrip(),
                            member.leased(),
                            member.flags(),
                            member.settled(),
                            now.since(missed == null ? now : Moment.later(changed, missed.getValue())),
                            member.suspected(),
                            member.inOtherCluster(),
                            member.reached() && !hasVote(view, server, member),
                            member.silentSinceLastWill(),
                            membership.unagreedConditions(server, view)));
        }
        return servers.buildOrThrow();
    }

    private static NodeStatus.AgreedState agreedState(View view, ServerId server) {
        return view.stateOf(server)
                .map(it -> switch (it.state()) {
                    case UP -> NodeStatus.AgreedState.UP;
                    case DOWN -> NodeStatus.AgreedState.DOWN;
                    case OUT -> NodeStatus.AgreedState.OUT;
                })
                .orElse(NodeStatus.AgreedState.UNKNOWN);
    }
}
