package flip.membership;

import com.google.common.collect.ImmutableSortedSet;
import flip.membership.lease.LeaseGrantor;
import flip.membership.protocol.Change;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.Exclusion;
import flip.membership.protocol.Header;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.View;
import flip.membership.protocol.Vote;
import flip.membership.protocol.Vote.Reason;
import flip.membership.witness.CastingVote;
import java.time.Duration;
import java.util.Optional;

/**
 * The rules by which this voter votes on each proposed change, and decides whether it may accept a view. A vote is
 * "agreed", "opposed", or "not yet" with the time after which it is worth asking again. The section "Agreement" of
 * docs/internals/agreement.md lists the conditions for each kind of change.
 *
 * <p>The vote that prevents a split brain is the one on declaring a server down, because others take over that server's
 * data as soon as the view is chosen. The server may only be cut off, and still be serving. So a voter agrees only if
 * it reaches a quorum itself, the server has been silent for {@code ping_timeout}, and its own last lease grant to that
 * server expired more than {@code guard} ago. By then the server has lost its lease and has had time to release its
 * data (I10). Grants are not written to the disk, so a voter that has just started, or has just entered a new
 * generation, first waits out the longest grant that it might not know of (R6). No wait is needed if the server has
 * been heard with a higher incarnation, which proves that the earlier one holds nothing.
 *
 * <p>Voting once is not enough. A round can fail half-way, and another proposer may take up its view much later, when
 * the server is back and has a lease again. For that reason {@link #objection} checks the grants again each time this
 * voter is asked to accept a view (R5).
 */
final class VotePolicy {
    private static final Vote AGREED = new Vote.Agreed();

    private final LocalServer self;
    private final LocalIncarnation local;
    private final LeaseGrantor leaseGrantor;
    private final JoinStatus joinStatus;
    private final CastingVote castingVote;
    private final Moment startedAt;
    private Moment generationAt;

    VotePolicy(
            LocalServer self,
            LocalIncarnation local,
            LeaseGrantor leaseGrantor,
            JoinStatus joinStatus,
            CastingVote castingVote,
            Moment startedAt) {
        this.self = self;
        this.local = local;
        this.leaseGrantor = leaseGrantor;
        this.joinStatus = joinStatus;
        this.castingVote = castingVote;
        this.startedAt = startedAt;
        // The present generation began before this process, so the wait after the start covers it.
        this.generationAt = Moment.NEVER;
    }

    /**
     * Notes that a generation begins. This voter may be replacing one that has only just granted a lease, so it votes
     * nobody down until such a grant has expired (R6).
     */
    void generationEntered(Moment now) {
        generationAt = now;
    }

    /** Vote on a change at this moment. */
    Vote of(Moment now, Change change) {
        return switch (change) {
            case Change.Down down -> down(now, down);
            case Change.Up up -> up(now, up);
            case Change.Leaving leaving ->
                local.isLeaving(leaving.server(), leaving.incarnation()) ? AGREED : opposed(Reason.NOT_ASKED);
            case Change.Out out -> out(out);
            case Change.Admit admit -> admit(now, admit);
            case Change.Configure configure -> configure(now, configure);
            case Change.SetConditions set ->
                self.exclusionRequests().wants(set, self.knownView()) ? AGREED : opposed(Reason.NOT_ASKED);
            case Change.Exclude exclude ->
                wants(exclude.exclusion()).orElse(false) ? AGREED : opposed(Reason.NOT_ASKED);
            case Change.Include include -> wants(include.exclusion()).orElse(true) ? opposed(Reason.NOT_ASKED) : AGREED;
            case Change.Renew _ -> castingVote.agreesToRenewal() ? AGREED : opposed(Reason.NOT_ASKED);
            case Change.Form form -> form(now, form);
        };
    }

    private Vote down(Moment now, Change.Down down) {
        ServerState serverState = self.knownView().serverStates().get(down.server());
        if (serverState == null || !serverState.isUp(down.incarnation())) {
            return opposed(Reason.NOT_FITTING);
        }
        if (hasNewerIncarnation(down.server(), down.incarnation())) {
            return AGREED;
        }
        boolean isOwn = down.server().equals(self.id());
        if (isOwn && !mayVoteItselfDown()) {
            return opposed(Reason.SELF);
        }
        if (!self.reachesQuorum(now)) {
            // This server may be the one that is cut off, so the proposer must not count on it.
            return new Vote.NotYet(self.timing().gossipInterval(), Reason.NOT_REACHED);
        }
        Waits waits = new Waits();
        if (!isOwn && !self.proposedDowns().has(down.server(), down.incarnation())) {
            waits.until(self.silenceLeft(now, down.server(), down.incarnation().identity()), Reason.REACHED);
        }
        waitForGrants(now, down.server(), waits);
        return waits.vote();
    }

    /**
     * Returns whether this voter is still in its start sweep, in which it releases what an earlier run left behind. A
     * {@code down} that fails there blocks all data until the server is voted down. That may need its own vote: in a
     * pair, or while another voter is away.
     */
    private boolean mayVoteItselfDown() {
        return local.incarnation().number() == 0;
    }

    /** Returns whether a higher incarnation of the server was heard. That proves that every lower one holds nothing. */
    private boolean hasNewerIncarnation(ServerId server, Incarnation incarnation) {
        return local.incarnationOf(server, incarnation.identity()).isAfter(incarnation);
    }

    /**
     * Adds the waits that ensure that the server's lease has expired. They apply both to the vote and to every accept
     * (R5).
     */
    private void waitForGrants(Moment now, ServerId server, Waits waits) {
        waits.until(leaseGrantor.bindsFor(now, server), Reason.GRANTED);
        // R6: this voter forgets its grants at a restart, and does not know those of a voter that it has replaced. So
        // it waits until any such grant has expired.
        waits.until(self.longestBinding().minus(now.since(startedAt)), Reason.STARTED);
        waits.until(self.longestBinding().minus(now.since(generationAt)), Reason.STARTED);
    }

    private Vote up(Moment now, Change.Up up) {
        ServerState serverState = self.knownView().serverStates().get(up.server());
        // R7: an incarnation that has ended never comes back, or else its old grants and releases would count again.
        boolean fresh = serverState != null && serverState.isBefore(up.incarnation());
        if (!fresh) {
            return opposed(Reason.NOT_FITTING);
        }
        long identity = up.incarnation().identity();
        if (!local.incarnationOf(up.server(), identity).equals(up.incarnation())
                || local.wantsOf(up.server(), identity) != Header.Wants.UP) {
            return opposed(Reason.NOT_ASKED);
        }
        return self.isReached(now, up.server(), identity) ? AGREED : opposed(Reason.NOT_REACHED);
    }

    private Vote out(Change.Out out) {
        ServerState serverState = self.knownView().serverStates().get(out.server());
        if (serverState == null
                || serverState.state() != ServerState.State.UP
                || !out.incarnation().isAfter(serverState.incarnation())) {
            return opposed(Reason.NOT_FITTING);
        }
        Incarnation incarnation =
                local.incarnationOf(out.server(), out.incarnation().identity());
        if (local.wantsOf(out.server(), out.incarnation().identity()) != Header.Wants.OUT) {
            return opposed(Reason.NOT_ASKED);
        } else if (incarnation.equals(out.incarnation())) {
            return AGREED;
        }
        // The server has announced its shutdown, but is still releasing its data. Nobody knows how long that takes, so
        // the proposer should simply ask again.
        return incarnation.equals(serverState.incarnation())
                ? new Vote.NotYet(self.timing().gossipInterval(), Reason.NOT_ASKED)
                : opposed(Reason.NOT_ASKED);
    }

    private Vote admit(Moment now, Change.Admit admit) {
        ServerState serverState = self.knownView().serverStates().get(admit.server());
        if (serverState == null || !self.knownView().fits(admit)) {
            return opposed(Reason.NOT_FITTING);
        }
        MemberIdentity memberIdentity = self.members().identity(admit.server(), admit.identity());
        if (!self.isUpToDate(serverState, memberIdentity) || !self.isReached(now, admit.server(), admit.identity())) {
            return opposed(Reason.NOT_REACHED);
        }
        if (admit.formerIdentity() != 0 && admit.formerIdentity() != admit.identity()) {
            MemberIdentity former = self.members().identity(admit.server(), admit.formerIdentity());
            Duration left = self.pingTimeout().minus(now.since(former.reachedAt()));
            if (!left.isNegative()) {
                return new Vote.NotYet(left.plusNanos(1), Reason.REACHED);
            }
        }
        return !self.knownView().isVoterOrVacant(admit.server()) || reachesQuorumWith(now, admit)
                ? AGREED
                : opposed(Reason.NOT_REACHED);
    }

    private boolean reachesQuorumWith(Moment now, Change.Admit admit) {
        long reached = self.knownView().serverStates().entrySet().stream()
                .filter(entry -> entry.getValue().voter() && !entry.getKey().equals(admit.server()))
                .filter(entry ->
                        self.isReached(now, entry.getKey(), entry.getValue().identity()))
                .count();
        return reached + 1 >= quorumWith(admit.server());
    }

    /**
     * Returns the quorum after this server is admitted. While the configuration is missing, that is unknown, and the
     * result is one that cannot be reached.
     */
    private int quorumWith(ServerId server) {
        View known = self.knownView();
        if (!known.recoveryHistory().vacant().contains(server)) {
            return known.quorum();
        }
        return self.knownConfigs()
                .inForce(known)
                .map(configuration -> configuration.quorumOf(known.countVoters() + 1))
                .orElse(Integer.MAX_VALUE);
    }

    private Vote configure(Moment now, Change.Configure configure) {
        View known = self.knownView();
        Optional<ClusterConfig> found = self.knownConfigs()
                .candidate(now)
                .filter(it -> it.configVersion().equals(configure.configVersion()));
        if (found.isEmpty()) {
            return opposed(Reason.CONFIGURATION);
        }
        if (!known.hasRoomFor(found.get().roster())) {
            return opposed(Reason.NOT_FITTING);
        }
        return !known.endsGeneration(found.get()) || isQuorumLeft(now, found.get())
                ? AGREED
                : opposed(Reason.NOT_REACHED);
    }

    /** Returns whether a quorum of the voters that stay is reached, and knows the newest view. */
    private boolean isQuorumLeft(Moment now, ClusterConfig next) {
        View known = self.knownView();
        ImmutableSortedSet<ServerId> staying = known.votersUnder(next);
        return staying.stream()
                        .filter(voter -> isReachedAndUpToDate(now, voter))
                        .count()
                >= next.quorumOf(staying.size());
    }

    private boolean isReachedAndUpToDate(Moment now, ServerId voter) {
        ServerState state = self.knownView().stateOf(voter).orElseThrow();
        return voter.equals(self.id())
                || (self.isReached(now, voter, state.identity())
                        && self.isUpToDate(state, self.members().identity(voter, state.identity())));
    }

    private Vote form(Moment now, Change.Form form) {
        if (self.knownView().isFormed()) {
            return opposed(Reason.FORMING);
        }
        if (!form.equals(self.forming())) {
            return opposed(Reason.CONFIGURATION);
        }
        if (joinStatus.formationObstacle(now).isPresent()) {
            return opposed(Reason.FORMING);
        }
        Duration left = joinStatus.formationLeft(now);
        return left.isNegative() ? AGREED : new Vote.NotYet(left.plusNanos(1), Reason.STARTED);
    }

    /**
     * Returns why this voter does not accept a view now; empty if it does.
     *
     * <p>A "down" may be proposed again long after the vote, when its server has a lease again. So at every accept,
     * this voter checks its grants to each server that is newly down in the view (R5). That it reaches the server again
     * is no objection, because a "down" that some voters have accepted could then never be completed.
     */
    Optional<String> objection(Moment now, View view) {

        for (var entry : view.serverStates().entrySet()) {
            ServerState serverState = entry.getValue();
            ServerState before = self.knownView().serverStates().get(entry.getKey());
            if (serverState.state() != ServerState.State.DOWN
                    || (before != null && before.showsEnded(serverState.incarnation()))
                    || hasNewerIncarnation(entry.getKey(), serverState.incarnation())) {
                continue;
            }
            if (entry.getKey().equals(self.id()) && !mayVoteItselfDown()) {
                return Optional.of("this server is down in it");
            }
            Waits waits = new Waits();
            waitForGrants(now, entry.getKey(), waits);
            if (waits.vote() instanceof Vote.NotYet notYet) {
                return Optional.of(entry.getKey() + " " + notYet.reason());
            }
        }
        return Optional.empty();
    }

    private Optional<Boolean> wants(Exclusion exclusion) {
        return self.exclusionRequests().wants(exclusion, self.knownView());
    }

    private static Vote opposed(Reason reason) {
        return new Vote.Opposed(reason);
    }

    /** Longest of several waits. */
    private static final class Waits {
        private Duration longest = Duration.ofNanos(-1);
        private Reason reason = Reason.REACHED;

        private void until(Duration left, Reason why) {
            if (left.compareTo(longest) > 0) {
                longest = left;
                reason = why;
            }
        }

        private Vote vote() {
            // The time must have passed, and not just been reached, so a nanosecond is added.
            return longest.isNegative() ? AGREED : new Vote.NotYet(longest.plusNanos(1), reason);
        }
    }
}
