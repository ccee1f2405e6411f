package flip.membership.witness;

import com.google.common.collect.Comparators;
import flip.membership.protocol.Header;
import flip.membership.protocol.Moment;
import flip.membership.protocol.Ownership;
import flip.membership.protocol.Server;
import flip.membership.protocol.WitnessState.Outcome;
import flip.membership.witness.Pair.Claim;
import java.time.Duration;
import java.util.Optional;

/**
 * Gets the casting vote by probing the gateway. A gateway answers both voters and remembers nothing, so it only shows
 * that a server is still on the network. What keeps the two from both winning is that a server first asks, by ARP or
 * NDP, whether another host answers for one of the floating IPs. This is the weaker promise I20: if the servers cannot
 * hear each other's ARP answers either, both serve.
 *
 * <p>One server, the <em>senior</em>, skips that question, because it normally holds the addresses, and has to win
 * before its lease ends. The {@link Outcome} changes like this:
 *
 * <pre>
 * OPEN        --senior: the gateway answers while the lease still runs--&gt;  WON
 * OPEN        --the gateway answers, and nobody answers for an address--&gt;  WON
 * OPEN        --the peer answers, but says that its disk fails----------&gt;  WON
 * WON         --somebody else answers for an address, or a restart------&gt;  UNCONFIRMED
 * UNCONFIRMED --the gateway answers, and nobody answers for an address--&gt;  WON
 * YIELDED     --a restart-----------------------------------------------&gt;  OPEN
 * </pre>
 *
 * <p>ARP also passes a firewall that drops all IP packets, so an owner behind one would win and keep an address that no
 * client can reach. A claim therefore pings the gateway, too, if that normally answers pings. A server cannot tell its
 * own firewall from a gateway that has just stopped answering them, so a lost ping only postpones its claim until the
 * peer has had its turn, and never forbids it. Once the peer serves, each of its ARP answers postpones such a claim
 * much further, so that the peer still finds the addresses free after a restart or a brief fault of its port.
 */
final class GatewayProtocol implements WitnessProtocol {
    /**
     * Number of writes in a row that the peer may need to win and to choose a view, counting those that each may have
     * to wait for.
     */
    private static final int TAKEOVER_WRITES = 10;

    /** Longest write of the peer that a claim allows for. */
    private static final Duration MAX_SLOW_WRITE = Duration.ofSeconds(2);

    /**
     * Time for which a server whose pings fail leaves the addresses to a peer that has served them. It covers a restart
     * of the peer's agent and most reboots. It is also the outage if the peer is dead and only the pings were at fault.
     */
    private static final Duration PEER_RETURN_TIME = Duration.ofMinutes(2);

    /** What a probe asks. */
    private enum Question {
        /** Whether the gateway answers. This is the senior's early claim. */
        GATEWAY,
        /** Whether the gateway answers, and whether another host answers for one of the floating IPs. */
        GATEWAY_AND_ADDRESSES
    }

    private final PairMember self;
    private final Pair pair;
    private final WitnessTester tester;
    private Question question = Question.GATEWAY_AND_ADDRESSES;

    /** Whether the agent has started in the present generation, and so has forgotten any yield in it. */
    private boolean mayHaveYielded = true;

    /** Whether another host has answered for an address in the last probe. */
    private boolean isAddressInUse;

    /** Whether only a lost ping has kept this server from winning with the last probe. */
    private boolean isWaitingForPing;

    /**
     * When another host last answered for an address so long after the peer fell silent that the peer must have won.
     */
    private Moment peerServedAt = Moment.NEVER;

    GatewayProtocol(PairMember self, Pair pair, WitnessTester tester) {
        this.self = self;
        this.pair = pair;
        this.tester = tester;
    }

    /** Reopens the question at the start of the agent, because the peer may have won while this server was off. */
    void started() {
        pair.setOutcome(pair.outcome().hasWon() ? Outcome.UNCONFIRMED : Outcome.OPEN);
    }

    @Override
    public void generationEntered() {
        mayHaveYielded = false;
        isAddressInUse = false;
        isWaitingForPing = false;
    }

    @Override
    public void update(Moment now, WitnessOutput output) {
        if (pair.outcome() == Outcome.OPEN && replacesFailingDisk(now)) {
            pair.win(pair.peer().id() + " cannot write to its disk", output);
        }
        if (!now.isBefore(wakeAt())) {
            boolean isEarly = pair.outcome() == Outcome.OPEN && isSenior() && now.isBefore(self.leaseUntil());
            question = isEarly ? Question.GATEWAY : Question.GATEWAY_AND_ADDRESSES;
            pair.advanceClaim(Claim.SENT);
            pair.client().probe(now, !isEarly, needsPing(now), output);
        }
    }

    /**
     * W2: returns whether this is the only voter that can still write. A probe could not decide that case, because the
     * peer still answers for its addresses. Winning without one is safe, since the peer cannot make a win of its own
     * durable. A peer that already has the casting vote keeps it, because one of two winners must rejoin (W8), and with
     * a failing disk the peer could not admit this server again.
     */
    private boolean replacesFailingDisk(Moment now) {
        return pair.mayClaim()
                && pair.isInContact(now)
                && pair.peer().hasFlag(Header.Flag.DISK)
                && !pair.peer().hasFlag(Header.Flag.CASTING_VOTE);
    }

    @Override
    public Moment wakeAt() {
        return pair.canAsk() && (pair.mayClaim() || watchesForSecondWinner())
                ? pair.claimAt(claimDelay())
                : Moment.FOREVER;
    }

    /**
     * I20: returns whether this winner keeps asking for the addresses. If both servers have won while they could not
     * hear each other, one of them must notice when ARP passes again, and that is the one with the higher id.
     *
     * <p>There is one exception. Suppose that web1 is shut down for maintenance and yields to web2, and that some
     * misconfigured device answers for a floating IP. If web2 asked, it would drop every address although web1 is off.
     * So a server that has won by a yield never asks. Should web1 then boot behind a partition and win, too, it asks in
     * web2's place, whatever its id is.
     */
    private boolean watchesForSecondWinner() {
        return pair.outcome() == Outcome.WON
                && !pair.peer().hasFlag(Header.Flag.YIELDED)
                && (pair.isOutranked() || mayHaveYielded)
                // A peer that is still up in the view may hold addresses, so its answer would prove nothing.
                && !self.knownView().isUp(pair.peer().id());
    }

    /**
     * Returns how long the peer must be silent before this server claims. The server that can serve best waits least
     * (W2).
     */
    private Duration claimDelay() {
        Duration lease = self.pingTimeout();
        if (pair.peer().hasFlag(Header.Flag.CASTING_VOTE)) {
            // If the peer is alive, it takes the addresses after L + g, and only then answers for them.
            return lease.plus(self.timing().longestBinding());
        }
        if (pair.carrier() != Carrier.PRESENT && !isSenior()) {
            // This server cannot ask on its dead link, so a peer that is alive must first take the other addresses.
            return lease.plus(self.timing().longestBinding());
        }
        if (pair.isWorseThanPeer()) {
            return lease.plus(self.timing().guard());
        }
        return isSenior() ? lease.dividedBy(2) : lease;
    }

    /**
     * Returns whether this server may win only if the gateway answers a ping, which shows that no firewall blocks it.
     */
    private boolean needsPing(Moment now) {
        return pair.outcome() != Outcome.WON && now.isBefore(pingNeededUntil());
    }

    /** Moment from which a claim needs no ping. */
    private Moment pingNeededUntil() {
        // A peer that has sent its last will cannot take over now, although it may return after a restart.
        boolean givesPeerItsTurn = tester.expectsPingAnswers() && !pair.peer().isSilentSinceLastWill();
        return Moment.later(
                givesPeerItsTurn ? lateClaimAt() : Moment.NEVER,
                awaitsReturnOfPeer() ? peerServedAt.plus(PEER_RETURN_TIME) : Moment.NEVER);
    }

    /**
     * Returns whether the peer has served since it fell silent, and this server may be behind a firewall. That includes
     * a server that has never had an answer to a ping, because it may have started behind the firewall. A peer that is
     * back without its state cannot serve before this server has admitted it, so nobody waits for that one.
     */
    private boolean awaitsReturnOfPeer() {
        return peerServedAt.isAfter(pair.peer().reachedAt())
                && !pair.peer().isReplaced()
                && !tester.isKnownToIgnorePings();
    }

    /**
     * Moment at which the peer has had its turn. Even a drained peer has claimed L + g after the silence began, and one
     * more lease lets it acquire the addresses. A slow disk adds to that. If both servers lose their pings, they keep
     * their usual order.
     */
    private Moment lateClaimAt() {
        // The latency also grows while a disk hangs, but only a disk that completes its writes counts as slow.
        Duration write = pair.peer().flags().contains(Header.Flag.SLOW_DISK)
                ? Comparators.min(pair.peer().writeLatency(), MAX_SLOW_WRITE)
                : Duration.ZERO;
        return pair.silentSince()
                .plus(claimDelay())
                .plus(self.timing().longestBinding())
                .plus(self.pingTimeout())
                .plus(write.multipliedBy(TAKEOVER_WRITES));
    }

    /** Returns whether this is the only server with data, or has some and comes first by priority. */
    private boolean isSenior() {
        Server first = self.latestConfiguration().roster().servers().get(0);
        return pair.ownership() == Ownership.ALL
                || (pair.ownership() == Ownership.SOME && first.id().equals(self.id()));
    }

    @Override
    public void answered(Moment now, WitnessAnswer answer, WitnessOutput output) {
        if (!(answer instanceof WitnessAnswer.Probed probed)) {
            tester.requestFailed(now, WitnessClient.failure(answer), output);
            return;
        }
        if (pair.isInContact(now) || pair.outcome() == Outcome.YIELDED) {
            return;
        }
        boolean wasAddressInUse = isAddressInUse;
        boolean wasWaitingForPing = isWaitingForPing;
        isAddressInUse = probed.isAddressInUse();
        isWaitingForPing = false;
        // An answer for an address shows that the peer serves it, with two exceptions. Soon after the peer fell silent,
        // its agent may hang while its driver has yet to remove the address. And if both servers have won, both may be
        // about to step back, and each would then wait for the other.
        if (isAddressInUse
                && pair.outcome() != Outcome.WON
                && now.isAfter(pair.silentSince().plus(self.timing().longestBinding()))) {
            peerServedAt = now;
        }
        if (pair.outcome() == Outcome.WON) {
            if (isAddressInUse) {
                stepBack(now, output);
            }
        } else if (!probed.gatewayAnswers()) {
            tester.requestFailed(now, WitnessClient.failure(probed), output);
        } else if (needsPing(now) && !probed.answersPing() && !isAddressInUse) {
            // The probes go on, so that this server notices both the peer's takeover and the end of its own fault.
            pair.postponeClaim(Moment.earlier(pair.retryAt(), pingNeededUntil()));
            isWaitingForPing = true;
            if (!wasWaitingForPing) {
                output.noteFailure(whyWaitingForPing());
            }
        } else if (question == Question.GATEWAY ? now.isBefore(self.leaseUntil()) : !isAddressInUse) {
            pair.win("it reaches the gateway", output);
        } else if (isAddressInUse && !wasAddressInUse) {
            output.noteDecision(
                    pair.peer().id(),
                    "another host answers for an address of the cluster, so this server does not take over");
        }
    }

    private String whyWaitingForPing() {
        return awaitsReturnOfPeer()
                ? "the gateway does not answer this server's pings, so it waits up to %d s for %s to serve again"
                        .formatted(PEER_RETURN_TIME.toSeconds(), pair.peer().id())
                : "the gateway no longer answers this server's pings, so %s may take over first"
                        .formatted(pair.peer().id());
    }

    private void stepBack(Moment now, WitnessOutput output) {
        pair.setOutcome(Outcome.UNCONFIRMED);
        if (pair.isOutranked()) {
            // Both winners may have asked, and both step back. With equal delays, they would both win again.
            pair.postponeClaim(now.plus(self.pingTimeout()));
        }
        output.noteFailure(
                "another host answers for an address of the cluster, so this server stops using its casting vote");
    }

    /** Returns whether this server stays passive because another host has answered its last probe. */
    boolean isAddressInUse() {
        return isAddressInUse;
    }

    /** Returns whether the peer is silent, and the first claim may still give this server a lease. */
    boolean isFirstClaimPending(Moment now) {
        if (pair.isInContact(now)) {
            return false;
        }
        return pair.outcome() == Outcome.WON
                ? !self.hasCastingVote(self.id())
                : !pair.hasAnswerSinceSilence() && (pair.client().isWaiting() || !wakeAt().equals(Moment.FOREVER));
    }

    @Override
    public boolean isBusy(Moment now) {
        return false;
    }

    @Override
    public Optional<Moment> stopDeadline(Moment now) {
        return Optional.empty();
    }

    @Override
    public void stopEnded(WitnessOutput output) {
        // There is nothing to warn of, because the gateway remembers no winner, and so the peer can still win.
    }
}
