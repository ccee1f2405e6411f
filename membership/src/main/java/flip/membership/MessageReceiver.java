package flip.membership;

import com.google.common.collect.ImmutableSortedMap;
import flip.membership.protocol.ConfigVersion;
import flip.membership.protocol.Header;
import flip.membership.protocol.LeaseGrant;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.RateLimit;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Checks that each incoming message is no replay, and notes from its header the round trip and the state of its sender.
 *
 * <p>A message is <em>proven</em> if it echoes a sequence number that this very process sent to its sender, because it
 * cannot then have been recorded before this process began. An unproven message is not acted on, with one exception: a
 * ping is answered without a grant, or two servers that have just started could never get a number to echo. A
 * {@link Message.StateRefused} cannot have a valid echo, and is proven by the sequence number in its body instead.
 */
final class MessageReceiver {
    /** Multiple of L for which the status shows a refusal. While the cause lasts, each probe period renews it. */
    private static final int REFUSAL_RETENTION = 3;

    /** Most members that are asked for a view in one round trip. Hundreds may know it, and each answer is long. */
    private static final int MAX_VIEW_REQUESTS = 3;

    private record Refusal(StaleState state, Moment until) {}

    /** The latest refusal of an outdated state between this server and each other one, whichever of the two refused. */
    private final Map<ServerId, Refusal> staleStates = new TreeMap<>();

    private final LocalServer self;
    private final MessageBuilder messageBuilder;
    private final ForeignViews foreignViews;
    private final RateLimit viewRequests = new RateLimit(Duration.ZERO, MAX_VIEW_REQUESTS);
    private final RateLimit duplicateIdWarnings = Effects.warningLimit();
    private final RateLimit unknownServerWarnings = Effects.warningLimit();
    private final RateLimit clusterWarnings = Effects.warningLimit();
    private final RateLimit copyWarnings = Effects.warningLimit();

    MessageReceiver(LocalServer self, MessageBuilder messageBuilder, ForeignViews foreignViews) {
        this.self = self;
        this.messageBuilder = messageBuilder;
        this.foreignViews = foreignViews;
    }

    /** Result of the check of a message. */
    private enum Freshness {
        /** The message may be acted on. */
        FRESH,
        /** The message may be a recorded one, because it echoes nothing that this process sent. */
        UNPROVEN,
        /** The sender is unknown, or the message came before. */
        REFUSED
    }

    /**
     * Takes in a message.
     *
     * @return message to act on, without the relay around it; empty when there is nothing to do
     */
    Optional<Message> receive(Moment now, Message message, Effects effects) {
        Freshness freshness = check(now, message, true, effects);
        if (freshness == Freshness.REFUSED) {
            return Optional.empty();
        }
        if (!(message.body() instanceof Message.Relay relay)) {
            // An unproven ping is answered, too, without a grant. So the sender gets a sequence
            // number to echo.
            return freshness == Freshness.FRESH || message.body() instanceof Message.Ping
                    ? Optional.of(message)
                    : Optional.empty();
        }
        if (freshness == Freshness.UNPROVEN || isLate(now, message)) {
            return Optional.empty();
        }
        if (relay.target().equals(self.id())) {
            return check(now, relay.inner(), false, effects) == Freshness.FRESH
                    ? Optional.of(relay.inner())
                    : Optional.empty();
        }
        // R1: a relay only forwards. If it answered from memory, an old grant could outlive the view that ended it.
        if (self.members().find(relay.target()).isPresent()) {
            effects.send(relay.target(), relay);
        }
        return Optional.empty();
    }

    /** Returns whether a message may have waited for long: it echoes nothing that this server sent within L. */
    private boolean isLate(Moment now, Message message) {
        return isOld(now, message.header().echo());
    }

    private boolean isOld(Moment now, long ownSequenceNumber) {
        return now.since(self.sequenceNumbers().sentAt(ownSequenceNumber)).compareTo(self.pingTimeout()) > 0;
    }

    /**
     * Returns whether a request is to be answered. After a stall, a server finds all pings of that time in its queue.
     * Answering each would overload the cluster for longer than the stall (StormTest). An attacker can cause such a
     * burst, too, by delaying requests.
     */
    boolean isAnswered(Moment now, Message request) {
        return !isLate(now, request)
                || self.members()
                        .find(request.header().sender())
                        .filter(member -> member.identityOrNew(request.header().identity())
                                .lateAnswers()
                                .tryAcquire(now, self.pingTimeout().dividedBy(5)))
                        .isPresent();
    }

    /**
     * Checks that a message is from a configured server, is no replay, and was made after its sender heard this
     * process.
     *
     * @param direct whether it came without a relay
     */
    private Freshness check(Moment now, Message message, boolean direct, Effects effects) {
        Header header = message.header();
        if (header.sender().equals(self.id())) {
            effects.note(
                    now,
                    duplicateIdWarnings,
                    new Notice.Generic(
                                    Notice.Code.SERVER_REFUSED,
                                    "another agent also calls itself "
                                            + self.id()
                                            + ": two machines have the same id; give each its own (-n, or \"id\")")
                            .with("server", self.id()));
            return Freshness.REFUSED;
        }
        if (self.knownView().replaces(header.clusterId())) {
            // The sender belongs to a cluster that this one has replaced. Even if it is no longer configured, it may
            // still hold data, so it must be answered to learn that its cluster is gone.
            self.members().addUnlisted(now, header.sender());
        }
        if (!self.knownView().isFormed() && header.clusterId() != 0) {
            // The sender already has a cluster, and this server's file may be too old to list it. It is tracked all the
            // same, so that no second cluster forms beside it.
            self.members().addUnlisted(now, header.sender());
        }
        Optional<Member> known = self.members().find(header.sender());
        if (known.isEmpty()) {
            effects.note(
                    now,
                    unknownServerWarnings,
                    new Notice.Generic(
                                    Notice.Code.SERVER_REFUSED,
                                    header.sender()
                                            + " has the cluster key, but is not listed in this server's configuration, so its"
                                            + " messages are dropped")
                            .with("server", header.sender()));
            return Freshness.REFUSED;
        }
        Member member = known.get();
        if (message.body() instanceof Message.StateRefused refused) {
            // The usual check of the echo would fail here, because the sender echoes a number that the newer copy of
            // this server's state has used. So the body must name a recent message of this process instead.
            long number = refused.sequenceNumber();
            if (self.sequenceNumbers().wasSent(number, member.id()) && !isOld(now, number)) {
                noteStale(now, member.id(), new StaleState(self.id(), member.id(), refused.hasQuorum()), effects);
            }
            return Freshness.REFUSED;
        }
        MemberIdentity memberIdentity = member.identityOrNew(header.identity());
        if (!self.sequenceNumbers().wasSent(header.echo(), member.id()) || memberIdentity.mayBeReplay(header.echo())) {
            if (memberIdentity.isOutdated(header.sequenceNumber())) {
                // This is older than a proven message. If it were answered, replayed pings could use up the few answers
                // to late requests, which a real ping needs after a partition.
                return Freshness.REFUSED;
            }
            boolean answers = self.isReached(now, member.id());
            memberIdentity.heardUnproven(now, header.sequenceNumber(), answers);
            if (!answers) {
                member.setEchoed(memberIdentity);
            }
            return Freshness.UNPROVEN;
        }
        if (!memberIdentity.window().markSeen(header.sequenceNumber())) {
            // This is just a replay if the member answers otherwise, or if the echo is old. But a recent echo with a
            // number far in the past means that the member runs with an old copy of its state.
            if (memberIdentity.window().isFarBehind(header.sequenceNumber())
                    && !self.isReached(now, member.id())
                    && !isLate(now, message)) {
                boolean hasQuorum = self.reachesQuorum(now);
                effects.send(member.id(), new Message.StateRefused(header.sequenceNumber(), hasQuorum));
                noteStale(now, member.id(), new StaleState(member.id(), self.id(), hasQuorum), effects);
            }
            return Freshness.REFUSED;
        }
        staleStates.remove(member.id());
        memberIdentity.heardProven(now, header.sequenceNumber());
        member.heardProven(memberIdentity, header.echo());
        if (self.isSecondWinner(header)) {
            // W8: both servers have had the casting vote, so the same epoch may mean different views on each. The
            // header is not recorded, and the sender keeps counting as silent.
            return Freshness.FRESH;
        }
        boolean isLastWill = message.body() instanceof Message.LastWill;
        memberIdentity.update(header, isLastWill);
        if (isLastWill) {
            // The last will was made in advance and sent by a driver, so it proves no round trip.
            return Freshness.FRESH;
        }
        // R2: only a round trip counts, or a server that can send but not receive would never be replaced. It is dated
        // from the echoed message, since the member may have stopped hearing at any time after that.
        Moment sentAt = self.sequenceNumbers().sentAt(header.echo());
        memberIdentity.reached(sentAt, header.incarnation() > 0);
        if (message.body() instanceof Message.Ack) {
            // Other messages may echo the ping, too, but only its ack carries the grant, so only that ends the repeats.
            member.probe().answered(sentAt);
        }
        member.answered(now, direct);
        requestNews(now, member, header, effects);
        if (isInOtherCluster(now, member) && self.reachesQuorum(now)) {
            effects.note(
                    now,
                    clusterWarnings,
                    new Notice.Generic(Notice.Code.SERVER_REFUSED, member.id() + " " + MemberStatus.IN_OTHER_CLUSTER)
                            .with("server", member.id()));
        }
        return Freshness.FRESH;
    }

    private void noteStale(Moment now, ServerId other, StaleState state, Effects effects) {
        staleStates.put(other, new Refusal(state, now.plus(self.pingTimeout().multipliedBy(REFUSAL_RETENTION))));
        effects.note(
                now,
                copyWarnings,
                new Notice.Generic(Notice.Code.SERVER_REFUSED, state.sentence()).with("server", state.server()));
    }

    List<StaleState> staleStates(Moment now) {
        return staleStates.values().stream()
                .filter(it -> it.until().isAfter(now))
                .map(Refusal::state)
                .toList();
    }

    /** Returns whether a member has a lease of another cluster. Such a member does not join this cluster. */
    private boolean isInOtherCluster(Moment now, Member member) {
        return self.knownView().isFormed()
                && member.current().clusterId() != 0 // It may have a lease before its first view is on its disk.
                && member.current().clusterId() != self.knownView().clusterId()
                && member.current().isLeased()
                && self.isReached(now, member.id());
    }

    /** Asks the sender for a newer view, and for a configuration that this server lacks. */
    private void requestNews(Moment now, Member member, Header header, Effects effects) {
        if (foreignViews.isNews(header)
                && member.viewRequests().tryAcquire(now, self.roundTripBound())
                && viewRequests.tryAcquire(now, self.roundTripBound().dividedBy(MAX_VIEW_REQUESTS))) {
            effects.send(member.id(), new Message.ViewWanted());
        }
        missingConfig(now, member, header)
                .filter(configVersion -> member.configRequests().tryAcquire(now, self.roundTripBound()))
                .ifPresent(configVersion -> {
                    member.asked(configVersion);
                    effects.send(member.id(), new Message.ConfigurationWanted(configVersion));
                });
    }

    /** Configuration that the sender has and this server lacks. */
    private Optional<ConfigVersion> missingConfig(Moment now, Member member, Header header) {
        View known = self.knownView();
        if (header.clusterId() != known.clusterId()) {
            return Optional.empty(); // Versions of two clusters have nothing to do with each other.
        }
        KnownConfigs knownConfigs = self.knownConfigs();
        ConfigVersion offered = header.configVersion();
        // Before the cluster has formed, a file that differs is fetched only so that the log can name the differing
        // settings.
        boolean differs = !known.isFormed()
                && offered.version() == knownConfigs.latest().version()
                && offered.digest() != knownConfigs.latest().digest()
                && !member.hasSent(offered);
        if ((differs || self.isCandidateWanted(now, header)) && !knownConfigs.isRefused(offered)) {
            return Optional.of(offered);
        }
        // The header may name a candidate instead, but a server that knows this view probably has its configuration, so
        // it is asked for that.
        boolean missing = known.isFormed()
                && header.epoch() >= known.epoch()
                && knownConfigs.inForce(known).isEmpty()
                && !knownConfigs.isUnusable(known);
        return missing ? Optional.of(known.configVersion()) : Optional.empty();
    }

    /** Answers a ping over the path on which it came. A relayed answer counts like a direct one. */
    void answer(Moment now, Message ping, Message outer, LeaseGrant grant, Effects effects) {
        ServerId asker = ping.header().sender();
        Message.Ack ack = new Message.Ack(ping.header().sequenceNumber(), grant);
        if (!(outer.body() instanceof Message.Relay)) {
            effects.send(asker, ack);
        } else {
            effects.send(outer.header().sender(), new Message.Relay(asker, messageBuilder.build(now, asker, ack)));
        }
    }

    /** Latest statements of the other servers about themselves. */
    ImmutableSortedMap<ServerId, MemberStatus> members(Moment now) {
        ImmutableSortedMap.Builder<ServerId, MemberStatus> members = ImmutableSortedMap.naturalOrder();
        for (Member member : self.members().all()) {
            MemberIdentity memberIdentity = member.current();
            Moment since = Moment.later(member.addedAt(), memberIdentity.reachedAt());
            members.put(
                    member.id(),
                    new MemberStatus(
                            memberIdentity.incarnation(),
                            memberIdentity.settled(),
                            memberIdentity.epoch(),
                            memberIdentity.isLeased(),
                            memberIdentity.flags(),
                            self.isReached(now, member.id()),
                            now.since(since),
                            memberIdentity.statedAfter(),
                            member.roundTripTime().smoothed(),
                            member.isSuspected(),
                            isInOtherCluster(now, member),
                            memberIdentity.releaseProgress(),
                            memberIdentity.overdueGroups(),
                            memberIdentity.isSilentSinceLastWill(),
                            memberIdentity.version(),
                            memberIdentity.unreleased()));
        }
        return members.build();
    }
}
