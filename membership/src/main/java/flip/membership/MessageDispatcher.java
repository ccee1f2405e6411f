package flip.membership;

import com.google.common.collect.Comparators;
import flip.membership.lease.LeaseGrantor;
import flip.membership.protocol.Header;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.LeaseGrant;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.View;
import flip.membership.witness.CastingVote;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Acts on each message, with one branch for each kind. */
final class MessageDispatcher {
    /** Most extra pings in one gossip interval to a voter whose grant is missing. */
    private static final int EXTRA_PINGS = 8;

    private final LocalServer self;
    private final LocalIncarnation local;
    private final LeaseGrantor leaseGrantor;
    private final Acceptor acceptor;
    private final Proposer proposer;
    private final Learner learner;
    private final MessageReceiver receiver;
    private final Prober prober;
    private final RecoveryProtocol recoveryProtocol;
    private final ConfigExchange configExchange;
    private final CastingVote castingVote;

    MessageDispatcher(
            LocalServer self,
            LocalIncarnation local,
            LeaseGrantor leaseGrantor,
            Acceptor acceptor,
            Proposer proposer,
            Learner learner,
            MessageReceiver receiver,
            Prober prober,
            RecoveryProtocol recoveryProtocol,
            ConfigExchange configExchange,
            CastingVote castingVote) {
        this.self = self;
        this.local = local;
        this.leaseGrantor = leaseGrantor;
        this.acceptor = acceptor;
        this.proposer = proposer;
        this.learner = learner;
        this.receiver = receiver;
        this.prober = prober;
        this.recoveryProtocol = recoveryProtocol;
        this.configExchange = configExchange;
        this.castingVote = castingVote;
    }

    /**
     * Acts on a fresh message, or on any ping.
     *
     * @param heard message, without the relay around it
     * @param outer message as it came
     */
    void dispatch(Moment now, Message heard, Message outer, Effects effects) {
        Header header = heard.header();
        ServerId from = header.sender();
        Message.Body body = heard.body();
        if (body instanceof Message.Ping || body instanceof Message.Ack) {
            // The sender must know the exclusions before it hears that this incarnation wants to be up. Only pings and
            // acks trigger this, because two servers that answered each other's exclusion requests would never stop.
            repeatExclusionsTo(from, effects);
        }
        boolean isRequest = body instanceof Message.Ping
                || body instanceof Message.ViewWanted
                || body instanceof Message.ConfigurationWanted;
        if (isRequest && !receiver.isAnswered(now, heard)) {
            return;
        }
        switch (body) {
            case Message.Ping _ -> {
                LeaseGrant grant = leaseGrantor.grant(
                        now,
                        from,
                        new Incarnation(header.identity(), header.incarnation()),
                        self.sequenceNumbers().sentAt(header.echo()));
                receiver.answer(now, heard, outer, grant, effects);
                prober.alignPeriod(now, from);
            }
            case Message.Ack ack -> acknowledged(now, from, ack);
            case Message.Chosen chosen -> learned(now, chosen.view(), effects);
            case Message.ViewWanted _ -> {
                if (self.knownView().isFormed()) {
                    effects.send(from, new Message.Chosen(self.knownView()));
                }
            }
            case Message.ConfigurationWanted wanted ->
                self.knownConfigs()
                        .find(wanted.configVersion())
                        .ifPresent(found -> effects.send(
                                from, new Message.ConfigurationOffered(found.configVersion(), found.text())));
            case Message.ConfigurationOffered offered ->
                self.members()
                        .find(from)
                        .flatMap(member -> member.takeAnswer(offered.configVersion()))
                        .ifPresent(asked -> configExchange.offered(now, header, offered, effects));
            case Message.ExclusionRequest request -> {
                Incarnation incarnation = new Incarnation(header.identity(), request.incarnation());
                if (ExclusionRequests.isCurrent(self.knownView(), from, incarnation)) {
                    self.exclusionRequests()
                            .asked(
                                    now,
                                    from,
                                    incarnation,
                                    header.sequenceNumber(),
                                    header.epoch(),
                                    request.exclusions(),
                                    request.conditions());
                }
            }
            case Message.SegmentReport report -> effects.add(new Effect.LinkReported(header.sender(), report));
            case Message.WitnessTested tested -> {
                if (self.isFromPeer(header)) {
                    castingVote.peerTested(tested, effects);
                }
            }
            case Message.Report report -> effects.note(new Notice.ReportHeard(from, report));
            case Message.Contacts contacts -> effects.note(new Notice.ContactsHeard(contacts.text()));
            case Message.RecoveryAsked asked -> recoveryProtocol.asked(now, header, asked, effects);
            case Message.RecoveryAnswered answered -> recoveryProtocol.answered(now, from, answered, effects);
            case Message.Paxos step -> {
                if (self.isVoter(from, header.identity())) {
                    agreementStep(now, from, header.identity(), step, effects);
                }
            }
            // These are taken before a message gets here, by the membership or by the agent.
            case Message.Relay _,
                    Message.LastWill _,
                    Message.StateRefused _,
                    Message.KeysWanted _,
                    Message.KeysOffered _,
                    Message.ValidationRequest _,
                    Message.ValidationResult _ -> {}
            // A later version has sent it, and only its header counts.
            case Message.Unknown _ -> {}
        }
    }

    /**
     * Repeats the exclusion request to a server that has just spoken to this one, until the new incarnation is up. That
     * server may have dropped earlier requests as possible replays. It does not help that the known view has the
     * exclusions, because that view may date from before a restart, and the next one may lack them.
     */
    private void repeatExclusionsTo(ServerId to, Effects effects) {

        Incarnation incarnation = local.incarnation();
        if (!self.exclusionRequests().isEmpty(self.id())
                && incarnation.number() > 0
                && !self.knownView().isUp(self.id(), incarnation)) {
            effects.send(to, ownRequest());
        }
    }

    /** Repeats the exclusion request of this server until the view agrees with it. */
    void repeatExclusions(Effects effects) {
        if (self.exclusionRequests().isPending(self.id(), self.knownView())) {
            sendExclusions(effects);
        }
    }

    /** Sends the exclusion request, even if the view agrees with it, because another view may be on its way. */
    void sendExclusions(Effects effects) {
        long incarnation = local.incarnation().number();
        if (incarnation > 0 && !hasJoinedUnknownSystem()) {
            Message.ExclusionRequest all = ownRequest();
            self.members().all().forEach(member -> effects.send(member.id(), all));
        }
    }

    /**
     * Returns whether the view has added this server to a system, but its configuration has not arrived. A request
     * would then bear the epoch of that view and say nothing about the system, so this server would count as healthy.
     */
    private boolean hasJoinedUnknownSystem() {
        View known = self.knownView();
        return known.conditionsOf(self.id()).isUnreported()
                && self.knownConfigs().inForce(known).isEmpty();
    }

    private Message.ExclusionRequest ownRequest() {
        return new Message.ExclusionRequest(
                local.incarnation().number(),
                self.exclusionRequests().of(self.id()),
                self.exclusionRequests().conditionsOf(self.id()));
    }

    /** Sends a message to each other server that is up. */
    void sendToAll(Message.Body body, Effects effects) {
        self.members().all().stream()
                .map(Member::id)
                .filter(self.knownView()::isUp)
                .forEach(id -> effects.send(id, body));
    }

    /** Passes a Paxos message, from a voter or from this server itself, to the acceptor or the proposer. */
    void agreementStep(Moment now, ServerId from, long identity, Message.Paxos body, Effects effects) {
        switch (body) {
            case Message.Prepare prepare -> acceptor.prepare(now, from, prepare, effects);
            case Message.Accept accept -> acceptor.accept(now, from, accept, effects);
            case Message.Refused refused -> proposer.refused(now, refused);
            case Message.Promised promised -> {
                learned(now, promised.knownView(), effects);
                proposer.promised(now, from, identity, promised, effects);
            }
            case Message.Accepted accepted -> {
                proposer.accepted(from, accepted, effects).ifPresent(view -> {
                    for (Member member : self.members().all()) {
                        effects.send(member.id(), new Message.Chosen(view));
                    }
                    pingIfNews(now, learner.chosen(now, view, effects), effects);
                });
            }
        }
    }

    /** Takes a view that another server calls chosen. */
    void learned(Moment now, View view, Effects effects) {
        pingIfNews(now, learner.learned(now, view, effects), effects);
    }

    private void pingIfNews(Moment now, boolean isNews, Effects effects) {
        if (isNews) {
            grantSelf(now);
            prober.announce(now, effects);
        }
    }

    private void acknowledged(Moment now, ServerId from, Message.Ack ack) {
        Moment sentAt = self.sequenceNumbers().sentAt(ack.pingNumber());
        LeaseGrant grant = ack.grant();
        if (sentAt.equals(Moment.NEVER)) {
            return;
        }
        self.members().find(from).ifPresent(member -> prober.acknowledged(now, member, sentAt));
        if (grant.isGranted()
                && grant.generation() == self.knownView().generation()
                && grant.incarnation() == local.incarnation().number()) {
            local.leaseHolder().granted(from, sentAt, grant);
        }
    }

    /**
     * Pings each live voter whose grant is missing, at a limited rate. Otherwise the lease would have to wait for the
     * next period, for instance after a partition. One extra ping may not be enough, because a voter grants nothing if
     * the ping echoes an old message, such as one that was delayed by the partition.
     */
    void askForGrants(Moment now, Effects effects) {
        for (Member member : withoutGrant(now)) {
            Duration minPause = self.timing().gossipInterval().dividedBy(EXTRA_PINGS);
            Duration maxPause = self.pingTimeout().dividedBy(5);
            Duration timeout = member.roundTripTime().probeTimeout(self.pingTimeout());
            // The next ping waits until an answer to this one can have come.
            Duration pause = Comparators.max(minPause, Comparators.min(timeout, maxPause));
            if (member.extraPing().tryAcquire(now, pause)) {
                prober.ping(now, member, effects);
            } else {
                prober.pingAfter(now, member, pause);
            }
        }
    }

    /** Other voters that are up or reached, and whose grant this server lacks although it is up. */
    private List<Member> withoutGrant(Moment now) {
        List<Member> found = new ArrayList<>();
        if (self.knownView().isUp(self.id(), local.incarnation())) {
            self.knownView().serverStates().ofVoters().forEach((id, serverState) -> {
                if (!local.leaseHolder().isGranted(now, id)
                        && (serverState.state() == ServerState.State.UP || self.isReached(now, id))) {
                    self.members().find(id).ifPresent(found::add);
                }
            });
        }
        return found;
    }

    /** Grants a lease to this server itself, if it is a voter and may. */
    void grantSelf(Moment now) {
        LeaseGrant own = leaseGrantor.grant(now, self.id(), local.incarnation(), now);
        if (own.isGranted()) {
            local.leaseHolder().granted(self.id(), now, own);
        }
    }
}
