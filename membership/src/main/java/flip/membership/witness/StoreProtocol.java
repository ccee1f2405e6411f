package flip.membership.witness;

import com.google.common.collect.Comparators;
import flip.membership.protocol.Header;
import flip.membership.protocol.Moment;
import flip.membership.protocol.Ownership;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.WitnessState.Outcome;
import flip.membership.witness.Pair.Claim;
import java.time.Duration;
import java.util.Optional;

/**
 * Gets the casting vote from a storage witness. The store keeps the first value that is written under a name, and the
 * name contains the generation, so at most one voter wins in each generation. That makes the timing of a claim a matter
 * of availability only: the server that can serve best asks first (W2).
 *
 * <p>A server that has lost its peer goes through these {@link Phase}s:
 *
 * <pre>
 * IDLE --the peer has been silent for 3/8 of a lease--&gt; TESTING_DISK --the write is durable, and it is this
 * server's turn--&gt; CLAIMING --the store names a winner, or the peer is back--&gt; IDLE
 * </pre>
 *
 * <p>A win lasts until the generation ends, which normally needs both servers. So a winner that shuts down while its
 * peer is away ends the generation by itself, and leaves a record in the store ({@link HandoffProtocol}).
 */
final class StoreProtocol implements WitnessProtocol {
    /** Time after a stall in which this server claims last, because a host that has stalled often does so again. */
    private static final Duration STALL_PENALTY_PERIOD = Duration.ofSeconds(10);

    /** Longest wait of a shutdown for its handoff. With a last request, that is within the agent's own limit. */
    private static final Duration MAX_STOP_DELAY = Duration.ofSeconds(45);

    /** Time in which a peer that has left would answer the first ping, if it were running again. */
    private static final Duration ABSENT_PEER_DELAY = Duration.ofMillis(250);

    private enum Phase {
        /** There is no reason to claim. */
        IDLE,
        /**
         * A test write shows whether the disk works. Without it, this server could win a vote that it can never make
         * durable and use, and the peer could no longer get it.
         */
        TESTING_DISK,
        /** The first claim has been sent, without a backoff. Each further one waits for the {@link StoreBackoff}. */
        CLAIMING
    }

    private final PairMember self;
    private final Pair pair;
    private final WitnessTester tester;
    private final StoreBackoff backoff;
    private final HandoffProtocol handoff;
    private Phase phase = Phase.IDLE;
    private Moment stallPenaltyUntil = Moment.NEVER;

    /** Start of the write that tests the disk; it has no meaning while the phase is {@link Phase#IDLE}. */
    private Moment diskTestedAt = Moment.NEVER;

    StoreProtocol(PairMember self, Pair pair, WitnessTester tester, StoreBackoff backoff, HandoffProtocol handoff) {
        this.self = self;
        this.pair = pair;
        this.tester = tester;
        this.backoff = backoff;
        this.handoff = handoff;
    }

    void hostStalled(Moment now) {
        stallPenaltyUntil = now.plus(STALL_PENALTY_PERIOD);
    }

    @Override
    public void generationEntered() {
        if (phase == Phase.CLAIMING) {
            phase = Phase.TESTING_DISK;
        }
        handoff.generationEntered();
    }

    @Override
    public void update(Moment now, WitnessOutput output) {
        if (now.isBefore(diskTestAt())) {
            phase = Phase.IDLE;
        } else if (phase == Phase.IDLE) {
            phase = Phase.TESTING_DISK;
            diskTestedAt = now;
            self.rewriteState();
        }
        if (!now.isBefore(nextClaimAt())) {
            if (phase == Phase.TESTING_DISK) {
                phase = Phase.CLAIMING;
            }
            pair.advanceClaim(Claim.SENT);
            pair.client().claim(now, "", self.id(), output);
        }
        updateHandoff(now, output);
    }

    @Override
    public Moment wakeAt() {
        return phase == Phase.IDLE ? Moment.earlier(diskTestAt(), nextClaimAt()) : nextClaimAt();
    }

    /** A healthy peer is never silent for 3/8 of a lease, because it answers at least three pings in each lease. */
    private Moment diskTestAt() {
        if (!mayClaim()) {
            return Moment.FOREVER;
        }
        return pair.peer().isSilentSinceLastWill() || pair.peer().isDiskFailing() || isBootingAlone()
                ? Moment.NEVER
                : pair.silentSince().plus(self.pingTimeout().multipliedBy(3).dividedBy(8));
    }

    /**
     * An unplugged server could not serve with a win. Worse, it would not hear that a peer which only reboots is back,
     * and would take the vote that this peer has just handed off.
     */
    private boolean mayClaim() {
        return pair.mayClaim() && pair.carrier() != Carrier.UNPLUGGED;
    }

    private Moment nextClaimAt() {
        if (!pair.canAsk()) {
            return Moment.FOREVER;
        }
        if (isWinUnstored()) {
            return backoff.notBefore();
        }
        if (!mayClaim() || phase == Phase.IDLE || !self.hasWrittenSince(diskTestedAt)) {
            return Moment.FOREVER;
        }
        Moment turn = pair.peer().isDiskFailing() ? pair.retryAt() : pair.claimAt(claimDelay());
        return phase == Phase.CLAIMING ? Moment.later(turn, backoff.notBefore()) : turn;
    }

    /**
     * Returns how long the peer must be silent before this server claims. The server that can serve best waits least,
     * and an owner claims while it still has its lease (W2).
     */
    private Duration claimDelay() {
        Duration lease = self.pingTimeout();
        Duration afterStandby = lease.plus(self.timing().guard());
        if (pair.carrier() != Carrier.PRESENT || pair.silentSince().isBefore(stallPenaltyUntil)) {
            // Even a drained peer comes first, although it may notice the silence one ping later.
            return afterStandby.plus(lease.dividedBy(2));
        }
        if (pair.isWorseThanPeer()) {
            return afterStandby;
        }
        if (isBootingAlone()) {
            return Comparators.min(ABSENT_PEER_DELAY, lease.dividedBy(2));
        }
        return pair.ownership() == Ownership.NONE ? lease : lease.dividedBy(2);
    }

    /**
     * Returns whether the peer was away when this agent last ran, and has not answered since its start. The peer then
     * has no data for whose sake it should come first.
     */
    private boolean isBootingAlone() {
        Peer peer = pair.peer();
        return peer.reachedAt().equals(Moment.NEVER) && !self.knownView().isUp(peer.id());
    }

    /**
     * W4: returns whether this server has won by its peer's yield, and the store does not know that yet. If the peer
     * were then restored from a snapshot of before the yield, it could win at the store, and both would serve.
     */
    private boolean isWinUnstored() {
        return pair.outcome() == Outcome.WON
                && pair.claim().compareTo(Claim.STORED) < 0
                && pair.peer().hasFlag(Header.Flag.YIELDED)
                && !self.isStopping();
    }

    @Override
    public void answered(Moment now, WitnessAnswer answer, WitnessOutput output) {
        Optional<ServerId> winner = answer instanceof WitnessAnswer.Stored stored
                ? WitnessClient.voterOf(self.knownView(), stored.value())
                : Optional.empty();
        if (winner.isEmpty()) {
            tester.requestFailed(now, WitnessClient.failure(answer), output);
            return;
        }
        pair.advanceClaim(Claim.STORED);
        tester.requestSucceeded(output);
        ServerId peer = pair.peer().id();
        // If the store names a peer that has yielded since, that peer will not use its claim, so this server keeps the
        // vote that it got by the yield.
        if (winner.get().equals(peer) && pair.outcome() != Outcome.WON) {
            pair.advanceClaim(Claim.LOST);
            output.noteDecision(peer, peer + " has the casting vote, because it asked the witness first");
        } else if (pair.outcome() == Outcome.OPEN || pair.outcome() == Outcome.UNCONFIRMED) {
            pair.win("it asked the witness first", output);
        }
    }

    /** W9: tests the store before a stop, stores a handoff record for the peer, or looks for the peer's record. */
    private void updateHandoff(Moment now, WitnessOutput output) {
        if (mustHandOff(now) && !now.isBefore(self.releasedAt())) {
            handoff.test(now, output);
        } else if (self.isStopping() || (!pair.isInContact(now) && !mayClaim())) {
            handoff.store(now, output);
        }
        if (cannotWin() && !pair.isInContact(now) && !self.isStopping()) {
            handoff.read(now, output);
        }
    }

    /** Returns whether this winner is shutting down, and its peer is not there to begin a new generation with it. */
    private boolean mustHandOff(Moment now) {
        return self.isStopping() && holdsReturnableVote() && !pair.isPeerOperational(now);
    }

    private boolean holdsReturnableVote() {
        return pair.outcome() == Outcome.WON && !pair.state().isSplit();
    }

    private boolean cannotWin() {
        return pair.claim() == Claim.LOST || pair.outcome() == Outcome.YIELDED;
    }

    @Override
    public boolean isBusy(Moment now) {
        return pair.isRefused()
                || self.isStopping()
                || isWinUnstored()
                || (!pair.isInContact(now) && (mayClaim() || cannotWin() || handoff.isRecordMissing()));
    }

    @Override
    public Optional<Moment> stopDeadline(Moment now) {
        // An open claim may still win, and that win must be given back. Each request has a timeout of its own.
        if (handoff.isStoring() || (pair.client().isWaiting() && !pair.outcome().hasWon())) {
            return Optional.of(Moment.FOREVER);
        }
        if (!handoff.hasFailed() && (holdsReturnableVote() || handoff.isRecordMissing())) {
            // Giving the vote back takes about ten writes in a row, so a busy disk may need far longer than one step.
            Moment progress = Moment.later(
                    Moment.later(self.releasedAt(), handoff.answeredAt()),
                    self.lastWrite().endedAt());
            Duration step = Comparators.max(
                    Comparators.max(CastingVote.STOP_TIMEOUT, self.pingTimeout()),
                    self.lastWrite().took().multipliedBy(2));
            return Optional.of(
                    Moment.earlier(progress.plus(step), self.releasedAt().plus(MAX_STOP_DELAY)));
        }
        return Optional.empty();
    }

    @Override
    public void stopEnded(WitnessOutput output) {
        if (pair.outcome() == Outcome.WON || handoff.isRecordMissing()) {
            output.noteFailure(("this server stops without having given the casting vote back, so %1$s cannot serve"
                            + " until this server is running again. If it is switched off for good, run `flip recover --lost"
                            + " %2$s` on %1$s")
                    .formatted(pair.peer().id(), self.id()));
        }
    }
}
