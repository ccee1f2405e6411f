package flip.membership;

import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableSortedSet;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.Header;
import flip.membership.protocol.Moment;
import flip.membership.protocol.Ownership;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.membership.protocol.Witness;
import flip.membership.protocol.WitnessState;
import flip.membership.protocol.WitnessState.Outcome;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides when this voter of a pair asks the witness, when it wins or yields, and when the pair needs a new generation.
 *
 * <p>The witness answers one question in each generation: which voter may go on alone? The quorums are both voters, or
 * the winner. So the winner is in every quorum and in every lease, and all other rules hold unchanged. Compare Cheap
 * Paxos (Lamport and Massa 2004). A win cannot be given back. When the two meet again, a new generation asks the
 * question anew.
 *
 * <p>W1 to W8 are in docs/internals/design.md, "A witness".
 */
final class CastingVote {
    /** Longest pause between two claims at a store. */
    private static final Duration MAX_RETRY_DELAY = Duration.ofSeconds(5);

    private final LocalServer self;
    private final LocalProblems problems;
    private final LocalIncarnation local;
    private final WitnessClient client;
    private final WitnessTester tester;
    private final Moment startedAt;
    private Ownership ownership = Ownership.NONE;

    /** W6: whether a claim of this server may be in the store. An earlier process may have made one. */
    private boolean mayHaveClaimed = true;

    /** Whether the store has named the other voter. */
    private boolean hasLost;

    /** Set if the open probe leaves the addresses out, because this server is the senior. */
    private boolean asksAsSenior;

    /** Whether the last probe for a claim has found an owner. */
    private boolean hasSeenOwner;

    private Moment retryAt = Moment.NEVER;

    CastingVote(LocalServer self, LocalIncarnation local, LocalProblems problems, Moment now) {
        this.self = self;
        this.problems = problems;
        this.local = local;
        client = new WitnessClient(self, 0);
        tester = new WitnessTester(self);
        startedAt = now;
        if (self.witness() instanceof Witness.Gateway) {
            // The other voter may have won while this one was off.
            setOutcome(outcome().hasWon() ? Outcome.SUSPENDED : Outcome.OPEN);
        }
    }

    WitnessTester tester() {
        return tester;
    }

    void setOwnership(Ownership planned) {
        ownership = planned;
    }

    /** Forgets all of the generation that has ended. */
    void generationEntered() {
        mayHaveClaimed = false;
        hasLost = false;
        hasSeenOwner = false;
        retryAt = Moment.NEVER;
        client.forget();
        tester.generationEntered();
    }

    /** Wins by a yield, yields, or asks the witness. It is called after every event. */
    void update(Moment now, Effects effects) {
        if (self.peer().isEmpty()) {
            return;
        }
        client.expired(now).ifPresent(answer -> answered(now, answer, effects));
        if (outcome() == Outcome.OPEN && self.peerSays(Header.Problem.YIELDED)) {
            win(peer() + " has stopped", effects);
        } else if (outcome() == Outcome.OPEN && local.isStopping() && isHandingOver(now)) {
            // W4. Nobody would hear a yield to a silent peer, and this server could not claim after its next start.
            setOutcome(Outcome.YIELDED);
        } else if (!now.isBefore(askAt())) {
            mayHaveClaimed = true;
            asksAsSenior = outcome() == Outcome.OPEN && isSenior() && now.isBefore(local.leaseUntil());
            client.ask(now, "", self.id(), !asksAsSenior, effects);
        }
    }

    /** Moment at which the next request is due, if the peer stays silent. */
    private Moment askAt() {
        boolean isGateway = self.witness() instanceof Witness.Gateway;
        boolean mayAsk = switch (outcome()) {
            // A win that cannot be written would never count, and would still make the peer lose.
            case OPEN, SUSPENDED -> !hasLost && !state().isSplit() && !problems.isDiskFailing();
            // Before the peer is down, its addresses show no second winner.
            case WON -> isGateway && isOutranked() && !self.knownView().isUp(peer());
            case YIELDED -> false;
        };
        // W6: the next start must know in which generation this one may have claimed.
        if (!mayAsk || client.isWaiting() || self.witness().equals(Witness.NONE) || !self.isGenerationDurable()) {
            return Moment.FOREVER;
        }
        boolean isGone = self.peerIdentity().isSilentSinceLastWill();
        return isGone ? retryAt : Moment.later(retryAt, silentSince().plus(claimDelay(isGateway)));
    }

    /** W2: the server that can serve best asks first. */
    private Duration claimDelay(boolean isGateway) {
        Duration lease = self.pingTimeout();
        if (isGateway && self.peerSays(Header.Problem.CASTING_VOTE)) {
            // If the peer lives, it takes the addresses after L + g, and then answers for them.
            return lease.plus(self.timing().longestBinding());
        }
        if (ownership == Ownership.DRAINED || isLessFit()) {
            return lease.plus(self.timing().guard());
        }
        boolean isFirst = isGateway ? isSenior() : ownership != Ownership.NONE;
        return isFirst ? lease.dividedBy(2) : lease;
    }

    /** Returns whether this server is unfit for a system, and the view does not say that of the peer. */
    private boolean isLessFit() {
        return self.exclusionRequests().conditionsOf(self.id()).health().entrySet().stream()
                .anyMatch(it -> it.getValue().fitness() == Fitness.UNFIT
                        && self.knownView().fitness(peer(), it.getKey()) != Fitness.UNFIT);
    }

    /** Returns whether this is the only server with data, or else the first by priority. */
    private boolean isSenior() {
        Server first = self.knownConfigs().latest().roster().servers().get(0);
        return ownership == Ownership.ALL
                || (ownership == Ownership.SOME && first.id().equals(self.id()));
    }

    /**
     * W8: returns whether this server gives way to the second winner that has sent this. One that serves stays, so that
     * a server which returns takes nothing from it.
     */
    boolean givesWayTo(Header other) {
        if (other.generation() > self.knownView().generation()) {
            return true;
        }
        boolean isSuspended = outcome() == Outcome.SUSPENDED;
        return isSuspended == other.problems().contains(Header.Problem.WIN_SUSPENDED) ? isOutranked() : isSuspended;
    }

    /** Ids decide between two winners. Their priorities may differ by then. */
    private boolean isOutranked() {
        return self.id().compareTo(peer()) > 0;
    }

    /** W8: stops deciding alone, for as long as the other winner is heard. */
    void giveWay(Moment now) {
        setOutcome(Outcome.SUSPENDED);
        client.forget();
        retryAt = now.plus(self.pingTimeout());
    }

    void answered(Moment now, WitnessAnswer answer, Effects effects) {
        tester.answered(now, answer, effects);
        if (!client.takes(answer)) {
            return;
        }
        retryAt = now.plus(self.timing().gossipInterval());
        if (answer instanceof WitnessAnswer.Probed probed) {
            probed(now, probed, effects);
            return;
        }
        Optional<ServerId> winner = answer instanceof WitnessAnswer.Stored stored
                ? WitnessClient.voterOf(self.knownView(), stored.value())
                : Optional.empty();
        if (winner.isEmpty()) {
            // The pause grows with the silence. A store may ban a host that fails to log in four times a second.
            Duration backoff = Comparators.min(now.since(silentSince()).dividedBy(8), MAX_RETRY_DELAY);
            retryAt = self.witness() instanceof Witness.Store ? Moment.later(retryAt, now.plus(backoff)) : retryAt;
            tester.claimFailed(WitnessClient.failure(answer), effects);
        } else if (winner.get().equals(peer())) {
            hasLost = true;
            decided(peer(), "the witness has heard it first", effects);
        } else if (outcome() == Outcome.OPEN || outcome() == Outcome.SUSPENDED) { // W4: a yield is never taken back.
            win("the witness has heard it first", effects);
        }
    }

    private void probed(Moment now, WitnessAnswer.Probed probed, Effects effects) {
        if (isInContact(now) || outcome() == Outcome.YIELDED) {
            return;
        }
        boolean hadSeenOwner = hasSeenOwner;
        hasSeenOwner = probed.isAddressInUse();
        if (outcome() == Outcome.WON) {
            if (probed.isAddressInUse()) {
                setOutcome(Outcome.SUSPENDED);
                effects.note(new Notice.Told(
                        Notice.Code.WITNESS_FAILED,
                        "another host answers for an address of the cluster, so this server stops deciding alone"));
            }
        } else if (!probed.gatewayAnswers()) {
            tester.claimFailed(WitnessClient.failure(probed), effects);
        } else if (asksAsSenior ? now.isBefore(local.leaseUntil()) : !probed.isAddressInUse()) {
            win("it reaches the gateway", effects);
        } else if (hasSeenOwner && !hadSeenOwner) {
            effects.note(new Notice.Told(
                            Notice.Code.WITNESS_DECIDED,
                            "another host answers for an address of the cluster, so this server does not take over")
                    .with("server", peer()));
        }
    }

    /** W3: the win counts when it is durable. */
    private void win(String why, Effects effects) {
        setOutcome(Outcome.WON);
        decided(self.id(), why, effects);
    }

    private static void decided(ServerId winner, String why, Effects effects) {
        effects.note(new Notice.Told(Notice.Code.WITNESS_DECIDED, winner + " decides alone, because " + why)
                .with("server", winner));
    }

    /** W5, W6: returns whether this generation should end, so that either voter can win again. */
    boolean isRenewalDue(Moment now) {
        return self.peer().isPresent()
                && (mayHaveClaimed || outcome() != Outcome.OPEN || tester.hasWinnerChanged())
                && agreesToRenewal()
                && isInContact(now)
                && !self.peerSays(Header.Problem.STOPPING);
    }

    /**
     * Returns whether this voter could win the next generation. For that it needs the configuration (I14). A server
     * that stops agrees only to give its win up (W4).
     */
    boolean agreesToRenewal() {
        return self.peer().isPresent()
                && !self.witness().equals(Witness.NONE)
                && (!local.isStopping() || outcome().hasWon());
    }

    /** W4: returns whether the peer goes on, and does not have the casting vote yet. */
    boolean isHandingOver(Moment now) {
        return self.peer().isPresent()
                && isInContact(now)
                && !self.peerSays(Header.Problem.CASTING_VOTE)
                && !self.peerSays(Header.Problem.STOPPING);
    }

    private boolean isInContact(Moment now) {
        MemberIdentity peer = self.peerIdentity();
        return !peer.isSilentSinceLastWill()
                && now.isBefore(peer.reachedAt().plus(self.pingTimeout().dividedBy(2)));
    }

    private Moment silentSince() {
        return Moment.later(startedAt, self.peerIdentity().reachedAt());
    }

    /** Moment at which {@link #update} may have something to ask. */
    Moment wakeAt() {
        return self.peer().isEmpty() ? Moment.FOREVER : askAt();
    }

    /** What the next message tells the other servers. A win and a yield are told only when they are durable. */
    Stream<Header.Problem> marks() {
        Outcome durable = self.stateTracker().durable().witness().outcome();
        Stream.Builder<Header.Problem> marks = Stream.builder();
        if (durable != Outcome.OPEN) {
            marks.add(durable.hasWon() ? Header.Problem.CASTING_VOTE : Header.Problem.YIELDED);
        }
        if (durable == Outcome.SUSPENDED) {
            marks.add(Header.Problem.WIN_SUSPENDED);
        }
        if (local.isStopping()) {
            marks.add(Header.Problem.STOPPING);
        }
        if (tester.state() != WitnessStatus.State.READY) {
            marks.add(Header.Problem.WITNESS_NOT_READY);
        }
        return marks.build();
    }

    /** Status of the witness; empty if this generation has none. */
    Optional<WitnessStatus> status() {
        View known = self.knownView();
        if (!known.hasWitness()) {
            return Optional.empty();
        }
        // By the gateway, this server may have won after the other one.
        Optional<ServerId> winner = known.voters().stream()
                .filter(it -> self.hasCastingVote(known, it) || (hasLost && !it.equals(self.id())))
                .max(Comparator.comparing(self.id()::equals));
        ImmutableSortedSet.Builder<ServerId> yielded = ImmutableSortedSet.naturalOrder();
        ImmutableSortedSet.Builder<ServerId> notReady = ImmutableSortedSet.naturalOrder();
        for (ServerId voter : known.voters()) {
            if (voter.equals(self.id())
                    ? outcome() == Outcome.YIELDED
                    : self.says(known, voter, Header.Problem.YIELDED)) {
                yielded.add(voter);
            }
            if (self.says(known, voter, Header.Problem.WITNESS_NOT_READY)) {
                notReady.add(voter);
            }
        }
        return Optional.of(new WitnessStatus(
                self.witness(),
                tester.state(),
                tester.reason(),
                notReady.build(),
                winner,
                yielded.build(),
                hasSeenOwner));
    }

    private ServerId peer() {
        return self.peer().orElseThrow();
    }

    private WitnessState state() {
        return self.stateTracker().current().witness();
    }

    private Outcome outcome() {
        return state().outcome();
    }

    private void setOutcome(Outcome next) {
        self.stateTracker().witness(state().with(next));
    }
}
