package flip.membership.witness;

import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableSortedSet;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.Header;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.Ownership;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.membership.protocol.Witness;
import flip.membership.protocol.WitnessState.Outcome;
import flip.membership.witness.Pair.Claim;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The casting vote, with which one server of a pair can go on without the other.
 *
 * <p>A witness answers one question in each generation: which voter has the casting vote? The code calls that voter the
 * winner. A quorum is then both voters, or the winner alone. The winner is therefore part of every quorum and of every
 * lease, and all other rules of the protocol hold unchanged. Compare Cheap Paxos (Lamport and Massa 2004). The rules W1
 * to W11 are in docs/internals/casting-vote.md.
 *
 * <p>How a server wins depends on the kind of witness, and is up to {@link StoreProtocol} or {@link GatewayProtocol}.
 * This class has the transitions of the {@link Outcome} that need no witness:
 *
 * <pre>
 * OPEN --this server shuts down, and its peer goes on (W4)-------------&gt; YIELDED
 * OPEN --the peer has yielded (W4)-------------------------------------&gt; WON
 * WON  --a second winner is heard (W8), or the peer refuses us (W10)---&gt; UNCONFIRMED
 * WON  --the store says that the cluster was recovered (W11)-----------&gt; UNCONFIRMED
 * any  --the two meet again (W5), or a winner hands off (W9)-----------&gt; OPEN, in the next generation
 * </pre>
 *
 * <p>On a server that is not one of such a pair, all methods do nothing.
 */
public final class CastingVote {
    /** Longest time for which a shutdown waits for one step of the agreement. */
    static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    /** The view and the configuration that a winner has left in the store before it shut down (W9). */
    public record HandoffRecord(View view, ClusterConfig configuration) {}

    /** Beginning of this server's shutdown, and the epoch of its view at that time. */
    private record Stop(Moment beganAt, long epoch) {}

    private final PairMember self;
    private final Pair pair;
    private final WitnessTester tester;
    private final HandoffProtocol handoff;
    private final RecoveryCheck recoveryCheck;
    private final StoreProtocol store;
    private final GatewayProtocol gateway;
    private Optional<Stop> stop = Optional.empty();

    /**
     * The protocol that sent the last claim, and so must get its answer, even if this server lacks the newest
     * configuration by then.
     */
    private Optional<WitnessProtocol> lastUsed = Optional.empty();

    /** Makes the casting vote of an agent that starts. */
    public CastingVote(PairMember self, Moment now) {
        this.self = self;
        pair = new Pair(self, now);
        StoreBackoff backoff = new StoreBackoff(self);
        tester = new WitnessTester(self, backoff);
        handoff = new HandoffProtocol(self, tester, backoff);
        recoveryCheck = new RecoveryCheck(self, pair, tester, backoff);
        store = new StoreProtocol(self, pair, tester, backoff, handoff);
        gateway = new GatewayProtocol(self, pair, tester);
        if (self.witness() instanceof Witness.Gateway) {
            gateway.started();
        }
    }

    /** The protocol of the witness; empty without a peer, and until this server has fetched the configuration. */
    private Optional<WitnessProtocol> protocol() {
        Witness witness = self.peer().isPresent() ? self.witness() : Witness.NONE;
        if (witness instanceof Witness.Store) {
            return Optional.of(store);
        }
        return witness instanceof Witness.Gateway ? Optional.of(gateway) : Optional.empty();
    }

    /** Notes what the plan gives to this server. */
    public void setOwnership(Ownership planned) {
        pair.setOwnership(planned);
    }

    /** Notes the state of this server's network interfaces. */
    public void setCarrier(Carrier carrier) {
        pair.setCarrier(carrier);
    }

    /**
     * Notices a stall of this process. It is called before every event.
     *
     * @param due moment at which an event was due at the latest
     */
    public void resumed(Moment now, Moment lastEventAt, Moment due) {
        if (now.isAfter(due) && self.peer().isPresent()) {
            pair.discountStall(now.since(due));
            if (now.since(lastEventAt).compareTo(self.pingTimeout().dividedBy(2)) >= 0) {
                hostStalled(now);
            }
        }
    }

    /** Notes that this host has just stalled, so that its peer may claim first. */
    public void hostStalled(Moment now) {
        store.hostStalled(now);
    }

    /** Notes that a clean shutdown of this server has begun. */
    public void stopBegan(Moment now) {
        stop = Optional.of(new Stop(now, self.knownView().epoch()));
    }

    /**
     * W10: gives up the vote when the peer refuses this server's state as out of date. A disk that was restored from a
     * snapshot may have forgotten a yield, or a whole generation.
     *
     * @return whether this server has just lost its vote, and must release everything
     */
    public boolean stateRefused(Moment now, ServerId by) {
        if (pair.isRefused() || self.peer().filter(it -> it.id().equals(by)).isEmpty() || isPeerReached(now)) {
            return false;
        }
        pair.setRefused(true);
        pair.client().cancel();
        if (pair.outcome().hasWon()) {
            pair.setOutcome(Outcome.UNCONFIRMED);
        }
        return true;
    }

    /** W11: returns whether the store says that {@code flip recover} has replaced this server's cluster. */
    public boolean isClusterReplaced() {
        return recoveryCheck.isFound();
    }

    /** Returns whether this server must neither claim nor store anything until it reaches its peer (W10, W11). */
    private boolean isStateOutdated() {
        return pair.isRefused() || isClusterReplaced();
    }

    private boolean isPeerReached(Moment now) {
        return !pair.peer().reachedAt().plus(self.pingTimeout()).isBefore(now);
    }

    /** Forgets what belonged to the generation that has ended. */
    public void generationEntered() {
        pair.generationEntered();
        tester.generationEntered();
        store.generationEntered();
        gateway.generationEntered();
    }

    /** Tests the witness if that is due. It is called once in a probe period. */
    public void tick(Moment now, WitnessOutput output) {
        if (self.peer().isPresent()) {
            boolean isBusy = recoveryCheck.isAsking()
                    || protocol().filter(it -> it.isBusy(now)).isPresent();
            tester.tick(now, !isBusy, output);
        }
    }

    /** Takes the result of the peer's test of the store (W7). */
    public void peerTested(Message.WitnessTested tested, WitnessOutput output) {
        tester.heard(tested, output);
    }

    /**
     * Takes the casting vote if the peer has left it to this server, leaves it to the peer at a shutdown, or asks the
     * witness. It is called after every event.
     */
    public void update(Moment now, WitnessOutput output) {
        if (self.peer().isPresent()) {
            updateVote(now, output);
        }
        recoveryCheck.update(now, output);
    }

    private void updateVote(Moment now, WitnessOutput output) {
        pair.client().expired(now).ifPresent(answer -> claimAnswered(now, answer, output));
        handoff.expire(now, output);
        pair.setRefused(pair.isRefused() && !isPeerReached(now));
        if (isStateOutdated()) {
            return;
        }
        if (pair.outcome() == Outcome.OPEN && pair.peer().hasFlag(Header.Flag.YIELDED)) {
            pair.win(pair.peer().id() + " has stopped", output);
        } else if (pair.outcome() == Outcome.OPEN && mayYield(now)) {
            pair.setOutcome(Outcome.YIELDED);
        }
        if (pair.claim() == Claim.LOST || pair.peer().isInGeneration()) {
            // The peer knows the present generation, so it needs no handoff record of an earlier one.
            self.remember(pair.state().withUnstoredFrom(0));
        }
        protocol().ifPresent(it -> {
            lastUsed = Optional.of(it);
            it.update(now, output);
        });
    }

    /** Moment at which {@link #update} has something to do, if nothing happens until then. */
    public Moment wakeAt() {
        return protocol()
                .filter(it -> !isStateOutdated())
                .map(WitnessProtocol::wakeAt)
                .orElse(Moment.FOREVER);
    }

    /** Takes an answer of the witness, and returns the handoff record that it brings, if any. A late one is ignored. */
    public Optional<HandoffRecord> answered(Moment now, WitnessAnswer answer, WitnessOutput output) {
        tester.answered(now, answer, output);
        claimAnswered(now, answer, output);
        recoveryCheck.answered(now, answer, output);
        return handoff.answered(now, answer, output);
    }

    private void claimAnswered(Moment now, WitnessAnswer answer, WitnessOutput output) {
        if (pair.complete(now, answer)) {
            lastUsed.orElseThrow().answered(now, answer, output);
        }
    }

    /**
     * W4: returns whether this server is shutting down, and is sure that its peer goes on. With a store, a server that
     * has yielded cannot claim after its next start, so a yield to a peer that then disappears would leave nobody with
     * a vote.
     */
    private boolean mayYield(Moment now) {
        if (stop.isEmpty()) {
            return false;
        }
        View known = self.knownView();
        // A peer that has answered since then knows of this shutdown, so the two do not yield to each other.
        boolean hasAnswered = !pair.peer().reachedAt().isBefore(stop.get().beganAt());
        // A new view needs a write on both servers, so it shows that the peer can make its win durable.
        boolean hasWritten = known.epoch() > stop.get().epoch() || !known.isUp(self.id());
        return hasAnswered && hasWritten && isHandingOver(now);
    }

    /**
     * Returns whether this server could leave the casting vote to its peer: the peer keeps running, and does not have
     * it yet (W4).
     */
    private boolean isHandingOver(Moment now) {
        return pair.isPeerOperational(now) && !pair.peer().hasFlag(Header.Flag.CASTING_VOTE);
    }

    /** W9: returns whether this winner may end its generation alone, because it holds nothing and the store works. */
    public boolean isHandingOff() {
        return pair.outcome() == Outcome.WON
                && handoff.hasPassed()
                && !self.knownView().isUp(self.id());
    }

    /** Returns whether a server that has released everything must wait for its peer or the store before it exits. */
    public boolean delaysStop(Moment now) {
        if (self.peer().isEmpty() || isStateOutdated()) {
            return false;
        }
        return now.isBefore(protocol().flatMap(it -> it.stopDeadline(now)).orElseGet(() -> yieldDeadline(now)));
    }

    /** Notes that this server exits now. */
    public void stopEnded(WitnessOutput output) {
        if (stop.isPresent() && !isClusterReplaced()) { // This may be called again for events that were already queued.
            protocol().ifPresent(it -> it.stopEnded(output));
        }
        stop = Optional.empty();
    }

    /** Returns until when a shutdown waits for the casting vote to pass between the two servers. */
    private Moment yieldDeadline(Moment now) {
        if (isHandingOver(now)) {
            // This server can yield only after its peer has written a new view, which takes several disk writes. It
            // waits up to STOP_TIMEOUT for that, but only one lease if a disk is so slow that it probably hangs.
            Duration slowestWrite =
                    Comparators.max(self.writeLatency(now), pair.peer().writeLatency());
            return self.releasedAt()
                    .plus(
                            slowestWrite.compareTo(self.pingTimeout()) < 0
                                    ? Comparators.max(STOP_TIMEOUT, self.pingTimeout())
                                    : self.pingTimeout());
        }
        // A peer that is shutting down, too, may have yielded just before, and that news may still be on its way.
        return pair.isInContact(now) && pair.peer().isStopping()
                ? self.releasedAt().plus(self.pingTimeout())
                : Moment.NEVER;
    }

    /**
     * W8: returns whether this server gives way to the second winner that has sent the header. A confirmed vote comes
     * before an unconfirmed one, so that a server which returns takes nothing from the one that is serving.
     */
    public boolean givesWayTo(Header other) {
        if (other.generation() > self.knownView().generation()) {
            return true;
        }
        boolean isUnconfirmed = pair.outcome() == Outcome.UNCONFIRMED;
        return isUnconfirmed == other.flags().contains(Header.Flag.VOTE_UNCONFIRMED)
                ? pair.isOutranked()
                : isUnconfirmed;
    }

    /**
     * Stops using the casting vote for as long as the other winner is heard, so that this server loses its lease and
     * only one of the two serves (W8).
     */
    public void giveWay(Moment now) {
        pair.setOutcome(Outcome.UNCONFIRMED);
        pair.client().cancel();
        pair.postponeClaim(now.plus(self.pingTimeout()));
    }

    /** Returns whether the peer is silent, and the first claim at the gateway may still give this server a lease. */
    public boolean awaitsGateway(Moment now) {
        return protocol().equals(Optional.of(gateway)) && gateway.isFirstClaimPending(now);
    }

    /**
     * Returns whether this generation should end, so that either voter can win again (W5). That includes a claim
     * without an answer, which may still reach the witness and would block the next failover (W6).
     */
    public boolean isRenewalDue(Moment now) {
        return agreesToRenewal()
                && (pair.claim() != Claim.NONE || pair.outcome() != Outcome.OPEN || tester.hasWinnerChanged())
                && (pair.isPeerOperational(now) || isHandingOff());
    }

    /**
     * Returns whether this voter agrees to a new generation. It could win the casting vote there and be a quorum by
     * itself, so it must have the configuration (I14). A server that is shutting down agrees only in order to give up
     * its win (W4).
     */
    public boolean agreesToRenewal() {
        return protocol().isPresent() && (!self.isStopping() || pair.outcome().hasWon());
    }

    /** Flags for the next message. A win and a yield are reported only when they are durable. */
    public Stream<Header.Flag> flags() {
        Outcome durable = self.durableState().witness().outcome();
        Stream.Builder<Header.Flag> flags = Stream.builder();
        if (durable == Outcome.YIELDED) {
            flags.add(Header.Flag.YIELDED);
        }
        // W11: others would count a suspended vote, take their leases from it, and join its cluster.
        if (durable.hasWon() && !recoveryCheck.suspendsVote()) {
            flags.add(Header.Flag.CASTING_VOTE);
            if (durable == Outcome.UNCONFIRMED) {
                flags.add(Header.Flag.VOTE_UNCONFIRMED);
            }
        }
        if (self.isStopping()) {
            flags.add(Header.Flag.STOPPING);
        }
        if (tester.state() != WitnessStatus.State.READY) {
            flags.add(Header.Flag.WITNESS_NOT_READY);
        }
        return flags.build();
    }

    /** Status of the witness; empty if this generation has none. */
    public Optional<WitnessStatus> status() {
        View known = self.knownView();
        if (!known.hasWitness()) {
            return Optional.empty();
        }
        // With the gateway, both servers may have won. The status then names this one.
        Optional<ServerId> winner = known.voters().stream()
                .filter(it -> self.hasCastingVote(it) || (pair.claim() == Claim.LOST && !it.equals(self.id())))
                .max(Comparator.comparing(self.id()::equals));
        ImmutableSortedSet.Builder<ServerId> yielded = ImmutableSortedSet.naturalOrder();
        ImmutableSortedSet.Builder<ServerId> notReady = ImmutableSortedSet.naturalOrder();
        for (ServerId voter : known.voters()) {
            if (voter.equals(self.id())
                    ? pair.outcome() == Outcome.YIELDED
                    : self.hasFlag(voter, Header.Flag.YIELDED)) {
                yielded.add(voter);
            }
            if (self.hasFlag(voter, Header.Flag.WITNESS_NOT_READY)) {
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
                gateway.isAddressInUse(),
                tester.slowAnswer(),
                handoff.rejection(),
                recoveryCheck.status()));
    }
}
