package flip.membership;

import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Sets;
import flip.membership.lease.LeaseContext;
import flip.membership.protocol.AgentVersion;
import flip.membership.protocol.Change;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.ConfigVersion;
import flip.membership.protocol.Header;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.Moment;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.RecoveryOrder;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.Timing;
import flip.membership.protocol.View;
import flip.membership.protocol.WitnessState;
import flip.membership.wire.Wire;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.random.RandomGenerator;

/**
 * State that all parts of the membership share.
 *
 * @param id this server
 * @param version software of this server
 * @param random the only source of randomness
 * @param stateTracker state that must survive a restart
 * @param members the other servers
 * @param knownConfigs configurations on this server
 * @param sequenceNumbers numbers of the messages that this process sent
 * @param proposedDowns incarnations whose end this voter was asked to accept
 * @param exclusionRequests groups that servers ask not to be given
 * @param writeLatency time that the own disk needs
 * @param voteSuspension whether the own casting vote counts
 */
record LocalServer(
        ServerId id,
        AgentVersion version,
        RandomGenerator random,
        StateTracker stateTracker,
        Members members,
        KnownConfigs knownConfigs,
        SequenceNumbers sequenceNumbers,
        ProposedDowns proposedDowns,
        ExclusionRequests exclusionRequests,
        WriteLatency writeLatency,
        VoteSuspension voteSuspension)
        implements LeaseContext {

    /** A round has three writes in a row, and each may wait for one that is under way. */
    private static final int WRITES_PER_ROUND = 6;

    @Override
    public View knownView() {
        return stateTracker.knownView();
    }

    @Override
    public Timing timing() {
        return knownConfigs.latest().timing();
    }

    @Override
    public PersistentState state() {
        return stateTracker.current();
    }

    @Override
    public PersistentState durableState() {
        return stateTracker.durable();
    }

    @Override
    public boolean isProposedDown(ServerId server, Incarnation incarnation) {
        return proposedDowns.has(server, incarnation);
    }

    Duration pingTimeout() {
        return timing().pingTimeout();
    }

    /**
     * Returns the longest {@link Timing#longestBinding} that was ever in force here. A voter that may not know all
     * grants waits this long before it votes a server down, since they may date from an earlier configuration (R6).
     */
    Duration longestBinding() {
        Duration left = stateTracker.current().recovery().longestBinding();
        return Comparators.max(Comparators.max(knownView().longestBinding(), left), timing().longestBinding());
    }

    /**
     * Returns how long a voter must have run before it forms a cluster. By then the leases of any earlier cluster have
     * expired, and every voter is past {@code mature}. All therefore come up together, and each releases whatever it
     * still has of the others' data before they acquire it (R11). After a recovery everything has been released
     * already, so {@code mature} does not count.
     */
    Duration formationWait() {
        return stateTracker.current().recovery().isNone()
                ? Comparators.max(longestBinding(), timing().mature())
                : longestBinding();
    }

    /**
     * Servers that must be reached before a cluster is formed: the voters of the file, without those that an operator
     * declared lost.
     */
    ImmutableSortedSet<ServerId> founders() {
        ImmutableSortedSet<ServerId> lost = stateTracker.current().recovery().lost();
        return ImmutableSortedSet.copyOf(
                Sets.difference(knownConfigs.latest().roster().voters(), lost));
    }

    /**
     * Finds a server which shows that a cluster already exists, so that this one must not form a second. It is not a
     * founder, and either has a lease or is missing from this server's file. For a missing server, a proven message
     * that names a cluster counts until this agent restarts, because losing contact does not end that cluster. An
     * unproven one may be a replay, so it counts only for a while. Empty if this server has a cluster, or follows a
     * recovery order.
     */
    Optional<ServerId> otherClusterMember(Moment now) {
        if (knownView().isFormed() || !stateTracker.current().recovery().isNone()) {
            return Optional.empty();
        }
        ImmutableSortedSet<ServerId> founders = founders();
        return members.all().stream()
                .filter(member -> !founders.contains(member.id()) && showsCluster(now, member))
                .map(Member::id)
                .findFirst();
    }

    private boolean showsCluster(Moment now, Member member) {
        if (knownConfigs.latest().roster().find(member.id()).isPresent()) {
            return member.current().isLeased();
        }
        return member.current().isProven()
                ? member.current().clusterId() != 0
                : member.heardAt().plus(longestBinding().multipliedBy(4)).isAfter(now);
    }

    /** Formation that this server proposes, and the only one that it agrees to. */
    Change.Form forming() {
        ClusterConfig file = knownConfigs.latest();
        RecoveryOrder recovery = stateTracker.current().recovery();
        // The recovery order is part of the digest, because two founders with different orders mean
        // different clusters.
        long digest = recovery.isNone() ? file.digest() : file.digest() ^ Wire.digest(recovery);
        return new Change.Form(new ConfigVersion(file.version(), digest));
    }

    /**
     * Stores the text of the configuration that the view puts in force, if this server has it, and that of the
     * candidate. If the voters had a text only in memory, a crash could leave a chosen view whose configuration nobody
     * has.
     */
    void rememberConfigurations(View view) {
        String before = stateTracker.current().configurationText();
        stateTracker.configurations(
                view.isFormed()
                        ? knownConfigs.inForce(view).map(ClusterConfig::text).orElse(before)
                        : before,
                knownConfigs.candidateText());
    }

    /**
     * Returns whether a header offers a candidate that this server would take. The sender must know exactly the same
     * view, because a candidate counts only for the view on which it was offered (R21).
     */
    boolean isCandidateWanted(Moment now, Header header) {
        View known = knownView();
        return header.clusterId() == known.clusterId()
                && header.epoch() == known.epoch()
                && knownConfigs.wants(now, header.configVersion(), known);
    }

    @Override
    public boolean isVoter() {
        return knownView().isSupported() && isVoter(id, stateTracker.current().identity());
    }

    /** Returns whether that server votes in the present generation, with that identity. */
    boolean isVoter(ServerId other, long identity) {
        return knownView().isFormed()
                ? knownView().isVoter(other, identity)
                : founders().contains(other);
    }

    /** Returns whether there was a round trip with a server within L. Always true for this one. */
    boolean isReached(Moment now, ServerId other) {
        return other.equals(id) || isReached(now, members.current(other));
    }

    /**
     * Returns whether there was a round trip within L with this identity, in any incarnation. Merely hearing from it is
     * not enough, because a server that can only send would get no lease (R2).
     */
    boolean isReached(Moment now, ServerId other, long identity) {
        return other.equals(id)
                ? identity == stateTracker.current().identity()
                : isReached(now, members.identity(other, identity));
    }

    private boolean isReached(Moment now, MemberIdentity member) {
        return !member.reachedAt().plus(pingTimeout()).isBefore(now);
    }

    /** Time until an identity may be suspected, if it stays silent; negative when it may be now. */
    Duration silenceLeft(Moment now, ServerId other, long identity) {
        return pingTimeout().minus(now.since(members.silentSince(other, identity)));
    }

    /**
     * Returns whether it is worth waiting for a voter's answer: it is reached, has the identity that votes, and has not
     * been silent since a last will.
     */
    boolean isAwaited(Moment now, ServerId voter) {
        MemberIdentity member = members.current(voter);
        return voter.equals(id)
                || (isVoter(voter, member.identity()) && isReached(now, member) && !member.isSilentSinceLastWill());
    }

    /**
     * Returns whether a server knows enough of this cluster to be admitted. One that replaces an earlier identity must
     * know the newest view, so that an identity which was itself replaced finds that out and halts, instead of coming
     * back in (R14). That is not asked of a server which was never a member, or else a growing cluster could admit only
     * one server at a time.
     */
    boolean isUpToDate(ServerState serverState, MemberIdentity memberIdentity) {
        return memberIdentity.clusterId() == knownView().clusterId()
                && (serverState.identity() == 0
                        || memberIdentity.epoch() >= knownView().epoch());
    }

    /** Returns whether this server and those that it reached within L could be a quorum. */
    boolean reachesQuorum(Moment now) {
        return isQuorum(knownView(), (voter, identity) -> isReached(now, voter, identity));
    }

    /**
     * Returns whether a quorum of the voters passes the test. In a pair, the voter with the casting vote is a quorum by
     * itself (W3).
     */
    boolean isQuorum(View view, BiPredicate<ServerId, Long> test) {
        return view.isQuorum(test)
                || (view.hasWitness()
                        && view.serverStates().ofVoters().entrySet().stream()
                                .anyMatch(it -> hasCastingVote(view, it.getKey())
                                        && test.test(it.getKey(), it.getValue().identity())));
    }

    /**
     * Returns whether a voter is known to have the casting vote in the generation of that view, and to have that on its
     * disk.
     */
    @Override
    public boolean hasCastingVote(View view, ServerId voter) {
        if (!view.hasWitness()) {
            return false;
        }
        if (!voter.equals(id)) {
            return hasFlag(view, voter, Header.Flag.CASTING_VOTE);
        }
        return !voteSuspension.isSuspended()
                && isWinner(stateTracker.durable(), view)
                && isWinner(stateTracker.current(), view);
    }

    private static boolean isWinner(PersistentState state, View view) {
        return state.witness().outcome() == WitnessState.Outcome.WON && isSameGeneration(state.knownView(), view);
    }

    private static boolean isSameGeneration(View one, View other) {
        return one.clusterId() == other.clusterId() && one.generation() == other.generation();
    }

    /** Returns whether the disk has a view of the present generation. */
    boolean isGenerationDurable() {
        return isSameGeneration(stateTracker.durable().knownView(), knownView());
    }

    /**
     * Returns whether another server, with its identity in the view, has set the flag in the generation of the view.
     */
    boolean hasFlag(View view, ServerId other, Header.Flag flag) {
        return view.stateOf(other)
                .filter(it -> members.identity(other, it.identity()).hasFlag(view, flag))
                .isPresent();
    }

    /** The other voter, if this server is one of two that have a witness. */
    Optional<ServerId> peer() {
        if (!knownView().hasWitness() || !isVoter()) {
            return Optional.empty();
        }
        return knownView().serverStates().ofVoters().keySet().stream()
                .filter(it -> !it.equals(id))
                .findFirst();
    }

    boolean isFromPeer(Header header) {
        return peer().filter(header.sender()::equals).isPresent()
                && header.clusterId() == knownView().clusterId()
                && knownView().isVoter(header.sender(), header.identity());
    }

    /**
     * Returns whether this server has won the casting vote, and its peer shows that it has had it, too, so that their
     * views may have diverged (W8). A later generation also shows that, unless this server has accepted the view that
     * began it, because the peer must then have chosen that view alone.
     */
    boolean isSecondWinner(Header header) {
        PersistentState state = stateTracker.current();
        if (!state.witness().outcome().hasWon() || !isFromPeer(header)) {
            return false;
        }
        long generation = knownView().generation();
        return header.generation() == generation
                ? header.flags().contains(Header.Flag.CASTING_VOTE)
                : header.generation() > generation && state.accepted().generation() == generation;
    }

    /**
     * Returns whether a quorum of the view's voters is reached, and acts on a view of its cluster with at least that
     * epoch. A header tells only of a view that is durable on its sender.
     */
    boolean isQuorumActing(Moment now, View view, long leastEpoch) {
        return isQuorum(view, (voter, identity) -> {
            MemberIdentity member = members.identity(voter, identity);
            return member.clusterId() == view.clusterId()
                    && member.epoch() >= leastEpoch
                    && isReached(now, voter, identity);
        });
    }

    /**
     * Returns whether a quorum of the voters is reached and belongs to that cluster. Before this server has a view, the
     * voters are those of its file. Later either set counts: the voters of the view, or those that only the file lists.
     */
    boolean isQuorumIn(Moment now, long clusterId) {
        View known = knownView();
        if (!known.isFormed()) {
            ClusterConfig file = knownConfigs.latest();
            return reachedIn(now, clusterId, file.roster().voters()) >= file.quorum();
        }
        return reachedIn(now, clusterId, known.voters()) >= known.quorum()
                || reachedIn(now, clusterId, knownConfigs.votersOnlyInFile(known))
                        >= knownConfigs.file().quorum();
    }

    /**
     * Counts the votes of the servers that are reached in that cluster. A server with the casting vote counts twice
     * (W3).
     */
    private long reachedIn(Moment now, long clusterId, Set<ServerId> servers) {
        return servers.stream()
                .filter(server -> members.current(server).clusterId() == clusterId)
                .filter(server -> isReached(now, server))
                .mapToLong(server -> members.current(server).flags().contains(Header.Flag.CASTING_VOTE) ? 2 : 1)
                .sum();
    }

    /**
     * Returns how long a starting server listens before it comes up. If its file lists a quorum of voters that the
     * cluster on its disk has never had, they may be running another cluster, which it should join instead. In all
     * other cases the time is zero.
     */
    Duration foreignClusterWait() {
        ClusterConfig file = knownConfigs.file();
        return knownConfigs.votersOnlyInFile(knownView()).size() >= file.quorum()
                ? file.timing().longestBinding().multipliedBy(2)
                : Duration.ZERO;
    }

    /** Longest time within which a reached member should answer. */
    Duration roundTripBound() {
        Duration longest = pingTimeout().dividedBy(30);
        for (Member member : members.all()) {
            RoundTripTime measured = member.roundTripTime();
            if (!measured.smoothed().isZero()) {
                longest = Comparators.max(longest, measured.probeTimeout(pingTimeout()));
            }
        }
        return longest;
    }

    /**
     * Returns how much time the disks of the reached voters may add to a round. Timeouts that only serve progress are
     * extended by it, because a retry would need the same slow writes again. Leases and the limit of {@link ViewLag}
     * never are.
     */
    Duration diskAllowance(Moment now) {
        return (knownView().isFormed() ? knownView().voters() : founders())
                .stream()
                        .filter(voter -> isAwaited(now, voter))
                        .map(voter -> voter.equals(id)
                                ? writeLatency.estimate(now)
                                : members.current(voter).writeLatency())
                        .filter(latency -> latency.compareTo(WriteLatency.HUNG) < 0)
                        .reduce(Duration.ZERO, Comparators::max)
                        .multipliedBy(WRITES_PER_ROUND);
    }

    /** State of this server in the view, if the view has its present identity. */
    Optional<ServerState> serverState() {
        return knownView()
                .stateOf(id)
                .filter(serverState ->
                        serverState.identity() == stateTracker.current().identity());
    }

    /**
     * Number of voters that may propose before this one: those that are up first, then by id. This server gives them
     * time to do so. The first voter has the lowest id among those that are up, reached from here, and not silent since
     * a last will.
     */
    int proposerRank(Moment now) {
        View known = knownView();
        return (int) (known.isFormed() ? known.voters() : founders())
                .stream()
                        .filter(other -> !other.equals(id) && isAwaited(now, other))
                        .filter(other ->
                                known.isUp(other) == known.isUp(id) ? other.compareTo(id) < 0 : known.isUp(other))
                        .count();
    }
}
