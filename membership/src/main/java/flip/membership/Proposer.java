package flip.membership;

import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedSet;
import flip.membership.protocol.Ballot;
import flip.membership.protocol.Change;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.RecoveryOrder;
import flip.membership.protocol.Round;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.membership.protocol.Vote;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToIntFunction;

/**
 * The proposer of Paxos (CASPaxos §2.2): it runs the rounds in which the voters replace the present view with the next
 * one.
 *
 * <p>A round begins when {@link DueChanges} finds something to change, such as a silent server that should be declared
 * down, and this server would itself vote for it. In the first phase the proposer asks all voters to promise its ballot
 * and to vote on each change. A voter may answer "not yet", for example because its lease grant to the silent server is
 * still valid, and is then asked again when that time is over. The proposer applies the changes that a quorum supports,
 * and lets the {@link Placer} assign the owners. In the second phase it asks the voters to accept the resulting view,
 * which is chosen once a quorum has done so.
 *
 * <p>The promises may reveal that an earlier round left a view behind which may or may not have been chosen. That view
 * is then proposed again unchanged, and the new changes wait for the next round (R3, R4). If they were built on top of
 * it, a "down" in that view could take effect without the voters having checked it against their grants.
 *
 * <p>There is no leader, and any voter may propose. To keep them from overriding each other's ballots, the voters take
 * turns in the order of their ids, and leave a rival's round time to finish. This matters only for progress: safety
 * never depends on who proposes, or when.
 */
final class Proposer {
    private enum Phase {
        IDLE,
        PREPARING,
        ACCEPTING
    }

    private final LocalServer self;
    private final DueChanges dueChanges;
    private final VotePolicy votePolicy;
    private final ProposalBackoff proposalBackoff;
    private final Placer placer;
    private Phase phase = Phase.IDLE;
    private Optional<Moment> dueSince = Optional.empty();
    private Moment notBefore = Moment.NEVER;
    private Moment wakeAt = Moment.FOREVER;
    private Ballot highestSeen = Ballot.ZERO;

    /** Highest ballot that this voter has seen. */
    private Ballot rival = Ballot.ZERO;

    /** When this voter first saw that ballot; {@link Moment#NEVER} if the round is its own, or a view has ended it. */
    private Moment rivalSince = Moment.NEVER;

    private Round round = new Round(0, 0, Ballot.ZERO);
    private ImmutableSortedSet<ServerId> voters = ImmutableSortedSet.of();
    private int quorum;

    /** Changes with which the round began. Some may have been dropped since. */
    private ImmutableList<Change> asked = ImmutableList.of();

    private ImmutableList<Change> changes = ImmutableList.of();
    private ImmutableList<Change> agreedLocally = ImmutableList.of();
    private ImmutableList<Change> announced = ImmutableList.of();
    private View proposed = View.NONE;
    private long epochFloor;
    private final PrepareReplies replies = new PrepareReplies();
    private final Set<ServerId> accepts = new TreeSet<>();
    private Moment startedAt = Moment.NEVER;
    private Moment askedAt = Moment.NEVER;
    private Moment retryAt = Moment.NEVER;

    /** Time when this voter may agree to another change. */
    private Moment nextLocalAgreementAt = Moment.FOREVER;

    Proposer(LocalServer self, DueChanges dueChanges, VotePolicy votePolicy, Placer placer) {
        this.placer = placer;
        this.self = self;
        this.dueChanges = dueChanges;
        this.votePolicy = votePolicy;
        this.proposalBackoff = new ProposalBackoff(self);
        ViewBuilder.warmUp(self.knownConfigs());
    }

    /** Returns when {@link #advance} has something to do. */
    Moment wakeAt() {
        return phase == Phase.PREPARING ? Moment.earlier(wakeAt, nextLocalAgreementAt) : wakeAt;
    }

    /** Drops everything, because the generation or the cluster has changed. */
    void generationEntered() {
        rival = Ballot.ZERO;
        rivalSince = Moment.NEVER;
        reset();
    }

    private void reset() {
        phase = Phase.IDLE;
        dueSince = Optional.empty();
        proposalBackoff.forget();
        wakeAt = Moment.NEVER;
    }

    /**
     * Notes that a newer view is known, which ends a round that proposes a view for the same epoch or an earlier one.
     */
    void learned() {
        rivalSince = Moment.NEVER;
        proposalBackoff.forget();
        if (phase == Phase.ACCEPTING && self.knownView().epoch() >= proposed.epoch()) {
            reset();
        }
    }

    /** Begins a round when one is due, and keeps the present one going. */
    void advance(Moment now, Effects effects) {
        detectRival(now, self.stateTracker().current().promised());
        if (phase == Phase.IDLE) {
            beginIfDue(now, effects);
        } else if (isTimedOut(now)) {
            failed(now, phase == Phase.PREPARING && isPromised());
        } else {
            if (phase == Phase.PREPARING) {
                refreshChanges(now, effects);
                decide(now, effects);
            } else if (isAccepted()) {
                // The acceptances make a quorum only now, because one voter has since won the casting vote and counts
                // twice (W3). Only an answer can complete the round, so the voters are asked again.
                accepts.clear();
                retryAt = now;
            }
            sendRequests(now, effects);
        }
    }

    /**
     * Begins a new round when another change became due, and asks again when this voter now agrees to a change of this
     * round. Otherwise a change that is ready would have to wait for one that is not.
     */
    private void refreshChanges(Moment now, Effects effects) {
        nextLocalAgreementAt = Moment.FOREVER;
        if (!isPromised()) {
            return;
        }
        ImmutableList<Change> agreed = locallyAgreedChanges(now);
        if (!changes.containsAll(agreed)) {
            begin(now, agreed, effects);
        } else if (!agreedLocally.containsAll(agreed)) {
            agreedLocally = agreed;
            retryAt = now;
            sendRequests(now, effects);
        }
    }

    /**
     * Returns the due changes that have this voter's vote, and are not in a backoff. Also notes when this voter may
     * agree to more.
     */
    private ImmutableList<Change> locallyAgreedChanges(Moment now) {
        ImmutableList<Change> due = dueChanges.due(now);
        proposalBackoff.keep(now, due);
        nextLocalAgreementAt = Moment.FOREVER;
        ImmutableList.Builder<Change> agreed = ImmutableList.builder();
        for (Change change : due) {
            Vote vote = votePolicy.of(now, change);
            if (vote instanceof Vote.NotYet notYet) {
                nextLocalAgreementAt = Moment.earlier(nextLocalAgreementAt, now.plus(notYet.in()));
            } else if (vote instanceof Vote.Agreed && !now.isBefore(proposalBackoff.until(change))) {
                agreed.add(change);
            }
        }
        return agreed.build();
    }

    private void beginIfDue(Moment now, Effects effects) {
        ImmutableList<Change> agreed = locallyAgreedChanges(now);
        wakeAt = Moment.earlier(proposalBackoff.wakeAt(now), nextLocalAgreementAt);
        boolean repair = dueChanges.isRepairDue(now) && self.isVoter() && !now.isBefore(proposalBackoff.untilRepair());
        if (agreed.isEmpty() && !repair) {
            dueSince = Optional.empty();
            prepareEarly(now, effects);
            return;
        }
        if (dueSince.isEmpty()) {
            dueSince = Optional.of(now);
            // Voters take turns by rank. A round that only repairs waits one turn more, because the proposer of the
            // unfinished view may be about to complete it.
            int rank = self.proposerRank(now) + (agreed.isEmpty() ? 1 : 0);
            Duration turn = proposalBackoff.step().multipliedBy(rank);
            notBefore = rank == 0 ? now : now.plus(turn).plus(proposalBackoff.jitter());
        }
        Moment beginAt = Moment.later(notBefore, rivalEndsAt(now));
        if (now.isBefore(beginAt)) {
            wakeAt = Moment.earlier(wakeAt, beginAt);
            return;
        }
        begin(now, agreed, effects);
    }

    /**
     * Moment by which the round of another proposer should be over. A higher ballot would undo its writes, and on slow
     * disks two proposers would take turns at that for ever. Later rounds of rivals do not prolong the wait.
     */
    private Moment rivalEndsAt(Moment now) {
        if (rivalSince.equals(Moment.NEVER) || !self.isAwaited(now, new ServerId(rival.proposer()))) {
            return Moment.NEVER;
        }
        return Moment.earlier(rivalSince, notBefore)
                .plus(self.roundTripBound().multipliedBy(2))
                .plus(self.diskAllowance(now));
    }

    private void detectRival(Moment now, Ballot highest) {
        if (highest.compareTo(rival) > 0 && !highest.proposer().isEmpty()) {
            rival = highest;
            rivalSince = highest.proposer().equals(self.id().value()) ? Moment.NEVER : now;
        }
    }

    /**
     * Runs the first phase in advance, once, for servers that have announced a shutdown. When they have released their
     * data, only the second phase is left.
     */
    private void prepareEarly(Moment now, Effects effects) {
        ImmutableList<Change> leaving = dueChanges.announced(now);
        boolean news = !announced.containsAll(leaving);
        announced = leaving;
        if (news && self.proposerRank(now) == 0 && !now.isBefore(notBefore)) {
            begin(now, leaving, effects);
            agreedLocally = ImmutableList.of();
        }
    }

    private void begin(Moment now, ImmutableList<Change> agreed, Effects effects) {
        View known = self.knownView();
        Ballot promised = self.stateTracker().current().promised();
        round = new Round(
                known.clusterId(),
                known.generation(),
                Comparators.max(promised, highestSeen).next(self.id()));
        highestSeen = round.ballot();
        asked = agreed;
        changes = agreed;
        agreedLocally = agreed;
        // A cluster forms only with all its voters, because after several lost disks a mere majority could form a
        // second one.
        voters = known.isFormed() ? known.voters() : self.founders();
        quorum = known.isFormed() ? known.quorum() : voters.size();
        replies.clear();
        accepts.clear();
        phase = Phase.PREPARING;
        startedAt = now;
        // This voter's promise is durable before any other server hears of the ballot. So no
        // restart can use the same ballot for another view.
        self.stateTracker().promised(round.ballot());
        retryAt = now;
        sendRequests(now, effects);
    }

    /** Handles a voter's reply to the first phase. */
    void promised(Moment now, ServerId from, long identity, Message.Promised promised, Effects effects) {
        boolean expected = phase == Phase.PREPARING
                && promised.round().equals(round)
                && promised.votes().size() == changes.size()
                && voters.contains(from);
        if (expected) {
            replies.put(now, from, identity, promised);
            decide(now, effects);
        }
    }

    private void decide(Moment now, Effects effects) {
        if (phase != Phase.PREPARING || !isPromised()) {
            return;
        }
        View known = self.knownView();
        Message.Promised base = replies.base(voters.size() + (known.hasWitness() ? 1 : 0), quorum);
        if (!known.isSupported()) {
            reset(); // One of the replies has brought a view that this version of flip cannot act on.
            wakeAt = Moment.FOREVER;
            return;
        }
        if (!known.isFormed()) {
            form(now, base, effects);
            return;
        }
        boolean unchosen = base.accepted().epoch() > known.epoch();
        View latest = unchosen ? base.accepted() : known;
        List<Change> agreed = agreedByQuorum(now);
        // Wait briefly for the remaining voters. One more reply may show that the base was never chosen (R3), or bring
        // the vote that a change lacks.
        boolean waits = (unchosen || agreed.size() < changes.size()) && !allAnswered(now);
        if (waits && now.isBefore(startedAt.plus(self.roundTripBound()))) {
            wakeAt = Moment.earlier(retryAt, startedAt.plus(self.roundTripBound()));
            return;
        }
        if (unchosen) {
            // R4: a view that may have been chosen is proposed again unchanged. If the changes were built on it, a
            // "down" in it could take effect without the voters checking it against their grants.
            changes = ImmutableList.of();
            propose(now, latest, effects);
            return;
        }
        if (agreed.isEmpty() && dueChanges.isBound(now)) {
            // R9: this voter withholds grants because of a "down" that was never chosen and no longer finds a quorum.
            // Without a new view it would do so for ever, so it proposes one in which only the epoch changes.
            changes = ImmutableList.of();
            propose(now, new ViewBuilder(known).placed(self.knownConfigs(), placer), effects);
            return;
        }
        if (agreed.isEmpty()) {
            schedulePrepareRetry(now);
            return;
        }
        ViewBuilder builder = new ViewBuilder(latest);
        agreed.forEach(change -> builder.make(change, self.knownConfigs()));
        if (builder.made().isEmpty()) {
            failed(now, true);
            return;
        }
        changes = builder.made();
        propose(now, builder.placed(self.knownConfigs(), placer), effects);
    }

    /**
     * Returns the changes that a quorum agrees to. A server's "up" is held back until its conditions and exclusions are
     * agreed, too, or it could be given data that it cannot serve (I13). That wait ends after L, because its request is
     * not relayed, and may never reach some voters.
     */
    private List<Change> agreedByQuorum(Moment now) {
        List<Change> agreed =
                changes.stream().filter(change -> votes(change) >= quorum).toList();
        if (!now.isBefore(startedAt.plus(self.pingTimeout()))) {
            return agreed;
        }
        return agreed.stream()
                .filter(change ->
                        !(change instanceof Change.Up up) || agreed.containsAll(dueChanges.comingWith(now, up)))
                .toList();
    }

    void setEpochFloor(long floor) {
        epochFloor = floor;
    }

    private void form(Moment now, Message.Promised base, Effects effects) {
        if (base.accepted().isFormed()) {
            changes = ImmutableList.of();
            propose(now, base.accepted(), effects);
        } else if (!changes.isEmpty() && changes.stream().allMatch(change -> votes(change) >= quorum)) {
            ClusterConfig file = self.knownConfigs().latest();
            RecoveryOrder recovery = self.stateTracker().current().recovery();
            View first = ViewBuilder.first(file, replies.identities(), recovery, epochFloor, self.random());
            propose(now, first, effects);
        } else {
            schedulePrepareRetry(now);
        }
    }

    /** Returns whether a quorum has replied to the first phase. */
    private boolean isPromised() {
        return replies.count(this::weight) >= quorum;
    }

    /** The voter with the casting vote counts twice, which makes it a quorum by itself (W3). */
    private int weight(ServerId voter) {
        return self.hasCastingVote(self.knownView(), voter) ? 2 : 1;
    }

    /**
     * W5: a renewal needs both voters. Otherwise the winner could give up the casting vote while its peer is away. A
     * winner that stops does that on purpose (W9).
     */
    private ToIntFunction<ServerId> weightIn(Change change) {
        return change instanceof Change.Renew && !dueChanges.isHandingOff() ? voter -> 1 : this::weight;
    }

    private int votes(Change change) {
        // Two changes count only the votes of voters that know the present view. A voter with an older one has voted on
        // a candidate that was offered for that view, and has lapsed since (R21). It may also lack the newest
        // configuration, without which it must not become a quorum by itself in the next generation (I14).
        long leastEpoch = change instanceof Change.Configure || change instanceof Change.Renew
                ? self.knownView().epoch()
                : 0;
        return replies.votes(changes.indexOf(change), leastEpoch, weightIn(change));
    }

    private boolean allAnswered(Moment now) {
        return voters.stream().allMatch(voter -> replies.has(voter) || !self.isAwaited(now, voter));
    }

    /** Asks voters that said "not yet" again, as soon as a quorum may agree. */
    private void schedulePrepareRetry(Moment now) {
        Optional<Moment> quorumAt = replies.quorumPossibleAt(quorum, index -> weightIn(changes.get(index)));
        // A voter that has not answered may still be writing its promise, and its vote could decide.
        boolean isVotePending = !allAnswered(now)
                && now.isBefore(startedAt.plus(self.roundTripBound()).plus(self.diskAllowance(now)));
        if (quorumAt.isEmpty() && !isVotePending) {
            failed(now, true);
            return;
        }
        if (quorumAt.isPresent() && quorumAt.get().isAfter(askedAt)) {
            // A voter that has replied would give the same answer before that moment. The others are asked as
            // usual.
            Moment due = Moment.later(quorumAt.get(), askedAt.plus(MIN_RETRY_DELAY));
            retryAt = allAnswered(now) ? due : Moment.earlier(retryAt, due);
        }
        wakeAt = retryAt;
    }

    /** Shortest pause before a question is repeated, whatever the reply said. */
    private static final Duration MIN_RETRY_DELAY = Duration.ofMillis(1);

    private void propose(Moment now, View view, Effects effects) {
        phase = Phase.ACCEPTING;
        proposed = view;
        startedAt = now;
        retryAt = now;
        sendRequests(now, effects);
    }

    /**
     * Handles a voter's reply to the second phase.
     *
     * @return the view, if it is now chosen
     */
    Optional<View> accepted(ServerId from, Message.Accepted accepted, Effects effects) {
        if (phase != Phase.ACCEPTING || !accepted.round().equals(round) || !voters.contains(from)) {
            return Optional.empty();
        }
        accepts.add(from);
        if (!isAccepted()) {
            return Optional.empty();
        }
        effects.note(new Notice.Chosen(round, proposed, changes));
        View chosen = proposed;
        reset();
        return Optional.of(chosen);
    }

    private boolean isAccepted() {
        return accepts.stream().mapToInt(this::weight).sum() >= quorum;
    }

    /** Notes that a voter has promised a higher ballot. */
    void refused(Moment now, Message.Refused refused) {
        Ballot promised = self.stateTracker().current().promised();
        // Do not follow an implausibly high ballot, because the voters would refuse every round of this server above
        // it.
        if (refused.promised().next(self.id()).isLeapFrom(promised)) {
            return;
        }
        highestSeen = Comparators.max(highestSeen, refused.promised());
        if (phase != Phase.IDLE
                && refused.round().equals(round)
                && refused.promised().compareTo(round.ballot()) > 0) {
            detectRival(now, refused.promised());
            failed(now, false);
        }
    }

    /** Asks all voters whose answer is missing, and asks again after two round trips. */
    private void sendRequests(Moment now, Effects effects) {
        if (phase == Phase.IDLE || now.isBefore(retryAt)) {
            return;
        }
        for (ServerId voter : voters) {
            if (phase == Phase.ACCEPTING && !accepts.contains(voter)) {
                effects.send(voter, new Message.Accept(round, proposed));
            } else if (phase == Phase.PREPARING && (isPromised() || !replies.has(voter))) {
                effects.sendWhenDurable(voter, new Message.Prepare(round, changes));
            }
        }
        askedAt = now;
        retryAt = now.plus(self.roundTripBound().multipliedBy(2));
        wakeAt = retryAt;
    }

    private boolean isTimedOut(Moment now) {
        Duration limit = isPromised() ? self.longestBinding().multipliedBy(2) : self.pingTimeout();
        return now.isAfter(startedAt.plus(limit).plus(self.diskAllowance(now)));
    }

    private void failed(Moment now, boolean isRejected) {
        phase = Phase.IDLE;
        dueSince = Optional.empty();
        proposalBackoff.failed(now, asked, isRejected);
        wakeAt = now;
    }
}
