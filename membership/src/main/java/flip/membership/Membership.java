package flip.membership;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import flip.membership.lease.LeaseGrantor;
import flip.membership.lease.LeaseHolder;
import flip.membership.protocol.AgentVersion;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.Exclusion;
import flip.membership.protocol.Header;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.OverdueGroups;
import flip.membership.protocol.Ownership;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.RecoveryOrder;
import flip.membership.protocol.ReleaseProgress;
import flip.membership.protocol.ServerConditions;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.UnreleasedData;
import flip.membership.protocol.View;
import flip.membership.protocol.WitnessState;
import flip.membership.witness.Carrier;
import flip.membership.witness.CastingVote;
import flip.membership.witness.RecoveryRecorder;
import flip.membership.witness.WitnessAnswer;
import flip.membership.witness.WitnessStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * One server's side of the membership protocol, by which the servers detect failures, grant each other leases, and
 * agree on a sequence of {@link View}s. This class is the entry point of its module, and connects these parts:
 *
 * <ul>
 *   <li>{@link Prober} pings the other servers, and notices when one falls silent.
 *   <li>{@link LeaseGrantor} and {@link LeaseHolder} are the two sides of a lease, which a server needs in order to
 *       hold data.
 *   <li>{@link Proposer}, {@link Acceptor} and {@link Learner} are the roles of Paxos. They agree on the next view, and
 *       {@link VotePolicy} decides which changes this server supports.
 *   <li>{@link CastingVote} lets one server of a pair go on alone, with the help of a witness.
 * </ul>
 *
 * <p>It is a state machine without a clock, a thread or any I/O of its own, so the same code runs in the agent and in
 * the simulator. The caller reports what has happened, together with the present moment on this server's clock, and
 * gets back a list of {@link Effect}s to carry out in order, such as sending a message or writing the state. The caller
 * must also call {@link #tick} when {@link #wakeAt()} has come, and {@link #persisted} when a write is durable. The
 * class is not thread-safe. In the agent, only the thread {@code flip-node} calls it, through {@code Node}.
 *
 * <p>A server keeps track of two views. {@link #knownView()} is the newest that it knows to be chosen, and
 * {@link #view()} is the newest that it has also written to its disk. Data are placed only by the second, because
 * otherwise a restart could take the server back to an earlier epoch than one on which it has already acted (I2).
 */
public final class Membership {
    private final LocalServer self;
    private final LocalIncarnation local;
    private final Proposer proposer;
    private final Acceptor acceptor;
    private final Prober prober;
    private final MessageBuilder messageBuilder;
    private final Learner learner;
    private final MessageReceiver receiver;
    private final MessageDispatcher dispatcher;
    private final RecoveryProtocol recoveryProtocol;
    private final ConfigExchange configExchange;
    private final ClusterSwitch clusterSwitch;
    private final ViewLag viewLag;
    private final PauseDetector pauseDetector;
    private final CastingVote castingVote;
    private final RecoveryRecorder recoveryRecorder;
    private View installed = View.NONE;
    private final JoinStatus joinStatus;
    private Moment wakeAt;
    private Moment lastEventAt;

    /**
     * Starts the membership of a server.
     *
     * @param version version of flip that this server runs
     * @param file agreed part of the server's own configuration file
     * @param reader reader for configuration texts; refuses with IllegalArgumentException
     * @param persistentState state from the disk; empty for a new server or a lost disk
     * @param random only source of random numbers
     */
    public Membership(
            ServerId id,
            String version,
            ClusterConfig file,
            Function<String, ClusterConfig> reader,
            Placer placer,
            Optional<PersistentState> persistentState,
            RandomGenerator random,
            Moment now) {
        StateTracker stateTracker = StateTracker.of(persistentState, random);
        self = new LocalServer(
                id,
                new AgentVersion(AgentVersion.LEVEL, version),
                random,
                stateTracker,
                new Members(id, now),
                new KnownConfigs(reader, file, persistentState),
                new SequenceNumbers(stateTracker),
                new ProposedDowns(),
                new ExclusionRequests(),
                new WriteLatency(),
                new VoteSuspension());
        joinStatus = new JoinStatus(self, now);
        wakeAt = now;
        lastEventAt = now;
        pauseDetector = new PauseDetector(self, now);
        local = new LocalIncarnation(self, now);
        LocalFlags flags = new LocalFlags(self, local);
        LocalPairMember pairMember = new LocalPairMember(self, local, flags);
        castingVote = new CastingVote(pairMember, now);
        recoveryRecorder = new RecoveryRecorder(pairMember);
        LeaseGrantor leaseGrantor = new LeaseGrantor(self);
        VotePolicy votePolicy = new VotePolicy(self, local, leaseGrantor, joinStatus, castingVote, now);
        DueChanges dueChanges = new DueChanges(self, local, castingVote);
        proposer = new Proposer(self, dueChanges, votePolicy, placer);
        viewLag = new ViewLag(self);
        messageBuilder = new MessageBuilder(self, local, flags, viewLag, castingVote);
        prober = new Prober(self, messageBuilder, now);
        ForeignViews foreignViews = new ForeignViews(self);
        learner = new Learner(self, local, votePolicy, proposer, foreignViews, castingVote);
        receiver = new MessageReceiver(self, messageBuilder, foreignViews);
        recoveryProtocol = new RecoveryProtocol(self);
        clusterSwitch = new ClusterSwitch(self, local, foreignViews, recoveryProtocol);
        acceptor = new Acceptor(self, votePolicy);
        configExchange = new ConfigExchange(self, prober);
        dispatcher = new MessageDispatcher(
                self,
                local,
                leaseGrantor,
                acceptor,
                proposer,
                learner,
                receiver,
                prober,
                recoveryProtocol,
                configExchange,
                castingVote);
        self.members().add(now, file.roster().ids());
        self.members().add(now, self.knownConfigs().latest().roster().ids());
        self.members().add(now, self.knownView().serverStates().keySet());
    }

    /** Takes a message. Relayed messages for other servers are passed on. */
    public List<Effect> received(Moment now, Message message) {
        Effects effects = begin(now);
        Optional<Message> heard = receiver.receive(now, message, effects);
        pauseDetector.checkQuorum(now);
        if (message.body() instanceof Message.StateRefused) {
            receiver.staleStates(now).forEach(it -> stateRefused(now, it.refusedBy(), effects));
        }
        heard.ifPresent(direct -> {
            // A ping may be a replay, so it must not make this server give way. It is answered as usual, which lets the
            // other winner send a message that is proven.
            if (self.isSecondWinner(direct.header()) && !(direct.body() instanceof Message.Ping)) {
                clusterSwitch.secondWinnerHeard(now, direct, castingVote, effects);
            } else {
                dispatcher.dispatch(now, direct, message, effects);
                ServerId from = direct.header().sender();
                self.exclusionRequests()
                        .forgetSuperseded(
                                from, local.incarnationOf(from, direct.header().identity()), self.knownView());
            }
        });
        dispatcher.askForGrants(now, effects);
        return finish(now, effects);
    }

    private void stateRefused(Moment now, ServerId by, Effects effects) {
        if (castingVote.stateRefused(now, by) && local.isActive()) {
            local.end(by + " refuses this server, whose data_dir is out of date", effects);
        }
    }

    /** Takes a message of this server to itself, after its state is durable. */
    public List<Effect> receivedFromSelf(Moment now, Message.Body body) {
        return step(now, effects -> {
            if (body instanceof Message.Paxos paxos) {
                dispatcher.agreementStep(
                        now, self.id(), self.stateTracker().current().identity(), paxos, effects);
            }
        });
    }

    /** Does what is due. The moment {@link #wakeAt} has come. */
    public List<Effect> tick(Moment now) {
        Effects effects = begin(now);
        markMature(now, effects);
        if (prober.isPeriodDue(now)) {
            dispatcher.grantSelf(now);
            messageBuilder.flags().update(now);
            prober.begin(now, effects);
            self.exclusionRequests().forget(now, self.longestBinding().plus(self.longestBinding()));
            dispatcher.repeatExclusions(effects);
            recoveryProtocol.tick(now, effects);
            castingVote.tick(now, effects);
            joinStatus.update(now, effects);
        }
        prober.repeat(now, effects);
        prober.suspect(now, effects);
        return finish(now, effects);
    }

    /** Notes that all states up to that number are durable. */
    public List<Effect> persisted(Moment now, long number) {
        Effects effects = begin(now);
        WitnessState.Outcome before = self.stateTracker().durable().witness().outcome();
        self.stateTracker().persisted(number);
        if (self.stateTracker().durable().witness().outcome() != before) {
            prober.announce(now, effects);
        }
        self.writeLatency().persisted(now, number);
        View durable = self.stateTracker().durable().knownView();
        if (!durable.equals(installed)) {
            installed = durable;
            effects.note(new Notice.Installed(durable));
            effects.add(new Effect.Install(durable));
        }
        startIncarnation(now, effects);
        return finish(now, effects);
    }

    /**
     * Notes that everything is released, or that only data whose {@code down} has failed are left, so that the next
     * incarnation may begin (R7).
     */
    public List<Effect> released(Moment now) {
        Effects effects = begin(now);
        if (local.isReleasing() && !clusterSwitch.isBegun()) {
            local.released(now);
            startIncarnation(now, effects);
        }
        return finish(now, effects);
    }

    private void startIncarnation(Moment now, Effects effects) {
        if (local.tryStart(now, installed.epoch())) {
            rememberExclusions(
                    self.exclusionRequests().of(self.id()),
                    self.exclusionRequests().conditionsOf(self.id()));
            effects.note(new Notice.IncarnationStarted(local.incarnation().number(), local.wants()));
            // The exclusions go out before this incarnation asks to be up. Otherwise its first view could give it
            // groups that it cannot hold.
            dispatcher.repeatExclusions(effects);
            prober.announce(now, effects);
            acceptor.answerAgain(now, effects);
        }
    }

    /**
     * Notes that nothing is held outside the plan of that epoch.
     *
     * @param isNews whether any other server may be waiting for that. If not, only servers that may lack data are told
     */
    public List<Effect> settled(Moment now, long epoch, boolean isNews) {
        local.settled(epoch);
        return step(now, effects -> {
            if (isNews) {
                prober.announceToAll(now, effects);
            } else {
                prober.announceToWaiting(now, effects);
            }
        });
    }

    /** Tells the others which groups this server has released, while it has not settled. */
    public List<Effect> releaseProgressed(Moment now, ReleaseProgress progress) {
        local.setReleaseProgress(progress);
        return step(now, effects -> prober.announceToAll(now, effects));
    }

    /** Sets the servers whose releases this server waits for. They are pinged now, and in every period. */
    public List<Effect> awaits(Moment now, ImmutableSet<ServerId> servers) {
        return step(now, effects -> prober.awaits(now, servers, effects));
    }

    /** Notes whether this server lacks data that the plan gives it. The next messages say so. */
    public void dataMissing(boolean missing, OverdueGroups overdue) {
        messageBuilder.flags().dataMissing(missing, overdue);
    }

    /** Notes what the other servers must not take over from this one. The next messages say so. */
    public void setUnreleased(UnreleasedData data) {
        messageBuilder.flags().setUnreleased(data);
    }

    /** Notes whether data are held with former settings. The next messages say so. */
    public void outdatedSettings(boolean outdated) {
        messageBuilder.flags().outdatedSettings(outdated);
    }

    /** Problems that this server reports in its headers. */
    public ImmutableSet<Header.Flag> flags() {
        return messageBuilder.flags().latest();
    }

    /** Writes the state again, because it lists data that are not held any more. */
    public List<Effect> rewriteState(Moment now) {
        return step(now, effects -> self.stateTracker().rewrite());
    }

    /** Returns whether this server has stopped waiting for {@code mature}. */
    public boolean isMature() {
        return local.isMarkedMature();
    }

    /** Moment from which this server may be given data. */
    public Moment matureAt() {
        return local.matureAt();
    }

    /** Notes that this server need not wait for {@code mature}: no other server can hold its data or its lock. */
    public List<Effect> skipMaturity(Moment now) {
        local.skipMaturity();
        return step(now, effects -> markMature(now, effects));
    }

    /** Keeps a new incarnation from asking for data until {@link #ready}, or until that moment. */
    public void awaitReadiness(Moment atMost) {
        local.setReadyAt(atMost);
    }

    /**
     * Sets the epoch above which a new cluster begins, if this server forms it. The agent gives the time of day in
     * milliseconds. So fencing tokens also grow across a new installation on empty disks.
     */
    public void setEpochFloor(long floor) {
        proposer.setEpochFloor(Math.max(0, Math.min(floor, RecoveryOrder.MAX_FLOOR)));
    }

    /**
     * Sets how much longer than the cluster's guard a release may take. A recovered cluster forms that much later,
     * because servers without a vote take no part in the recovery, and release only when their lease has ended (I3).
     */
    public void setRecoveryDelay(Duration delay) {
        joinStatus.setRecoveryDelay(delay);
    }

    /** Notes that this server's drivers run, so that it could take data over at once. */
    public List<Effect> ready(Moment now) {
        local.setReadyAt(Moment.NEVER);
        return step(now, effects -> markMature(now, effects));
    }

    private void markMature(Moment now, Effects effects) {
        if (local.isMature(now) && local.markMature()) {
            prober.announce(now, effects);
        }
    }

    /**
     * Asks for a view in which this server is leaving, so that its data move away. In every other respect the server
     * goes on until {@link #leave}, which must be called at the latest when this incarnation ends.
     */
    public List<Effect> askToLeave(Moment now) {
        local.askToLeave();
        return step(now, effects -> prober.announce(now, effects));
    }

    /**
     * Begins a graceful stop, which ends with {@link Effect.Depart}.
     *
     * @param hasData whether a view can take data from this server. Then {@link #handedOver} should follow
     */
    public List<Effect> leave(Moment now, boolean hasData) {
        Effects effects = begin(now);
        local.leave(now, hasData, effects);
        castingVote.stopBegan(now);
        prober.announce(now, effects); // The pings tell that this server is about to leave.
        return finish(now, effects);
    }

    /** Notes that a server which is shutting down has handed all its data over. */
    public List<Effect> handedOver(Moment now) {
        return local.isHandingOver() ? step(now, local::releaseAll) : List.of();
    }

    /**
     * Makes the last will, as one message for each server that needs it. Empty while this server is not up, or while
     * the incarnation that the will names is not yet durable (R16).
     */
    public ImmutableSortedMap<ServerId, Message> lastWill(Moment now) {
        return local.issueLastWill().map(named -> prober.lastWill(now, named)).orElse(ImmutableSortedMap.of());
    }

    /** Returns whether a message with this number would soon be refused as a replay. */
    public boolean isSequenceNumberOld(long sequenceNumber) {
        return self.sequenceNumbers().peek() - sequenceNumber > ReplayWindow.WIDTH / 2;
    }

    /**
     * Ends this incarnation, because the driver that has its last will is gone or about to be, and may have sent it.
     * The others then take over without waiting for the lease (R17).
     */
    public List<Effect> lastWillMayBeSent(Moment now) {
        return step(now, effects -> local.lastWillMayBeSent(now, effects));
    }

    /** Ends every lease, because the wall clock ran ahead of the monotonic clock. */
    public List<Effect> clockJumped(Moment now) {
        Effects effects = begin(now);
        local.leaseHolder().lapse();
        self.sequenceNumbers().clockJumped(now, self.stateTracker().durable().sequenceLimit());
        // The machine may have been suspended. The monotonic clock does not show for how long.
        self.members().restartSilence(now, now);
        castingVote.hostStalled(now);
        effects.note(new Notice.Generic(
                Notice.Code.CLOCK_JUMPED, "the clock jumped ahead, so every lease has to be granted again"));
        dispatcher.grantSelf(now);
        prober.announce(now, effects);
        return finish(now, effects);
    }

    /** Takes the answer to an {@link Effect.AskWitness}. A late one is ignored. */
    public List<Effect> witnessAnswered(Moment now, WitnessAnswer answer) {
        return step(now, effects -> {
            recoveryRecorder.answered(now, answer, effects);
            boolean wasReplaced = castingVote.isClusterReplaced();
            castingVote.answered(now, answer, effects).ifPresent(record -> {
                dispatcher.learned(now, record.view(), effects);
                configExchange.handedOff(record.configuration());
            });
            // If earlier requests have failed, this server is serving, and the freeze policy would outlast its lease.
            if (!wasReplaced && castingVote.isClusterReplaced() && local.isActive()) {
                local.end("`flip recover` has formed a new cluster without it", effects);
            }
        });
    }

    /**
     * Notes whether an interface of this server's floating IPs lacks its carrier, and whether the server is unplugged
     * altogether (see {@link Carrier}).
     */
    public List<Effect> carrierChanged(Moment now, boolean isMissing, boolean isCutOff) {
        return step(
                now,
                effects -> castingVote.setCarrier(
                        !isMissing ? Carrier.PRESENT : isCutOff ? Carrier.UNPLUGGED : Carrier.MISSING));
    }

    /** Returns whether the peer is silent, and the first claim at the gateway may still give this server a lease. */
    public boolean awaitsGateway(Moment now) {
        return castingVote.awaitsGateway(now);
    }

    /** Notes what the plan gives to this server. */
    public void planned(Ownership ownership) {
        castingVote.setOwnership(ownership);
    }

    /** Status of the witness; empty if the known view has none. */
    public Optional<WitnessStatus> witnessStatus() {
        return castingVote.status();
    }

    /** Takes the local file after a reload. A recovery may need it. */
    public void fileRead(ClusterConfig file) {
        self.knownConfigs().takeFile(file);
    }

    /** Proposes a configuration that was made from the one of version {@code base}. */
    public List<Effect> propose(Moment now, ClusterConfig next, long base) {
        return step(now, effects -> configExchange.propose(now, next, base, effects));
    }

    /** Reason why that configuration would be refused now; empty when there is none. */
    public Optional<String> whyNotPropose(Moment now, ClusterConfig next) {
        return configExchange.whyNot(now, next);
    }

    /**
     * Begins a recovery without the voters that an operator calls lost for good. The new epochs are higher than
     * {@code above}.
     */
    public List<Effect> recover(Moment now, Set<ServerId> lost, long above) {
        return step(now, effects -> recoveryProtocol.begin(now, ImmutableSortedSet.copyOf(lost), above, effects));
    }

    /** Reason why a recovery would be refused now; empty when there is none. */
    public Optional<String> whyNotRecover(Moment now, Set<ServerId> lost) {
        return recoveryProtocol.refusal(now, ImmutableSortedSet.copyOf(lost));
    }

    /** Returns the conditions that a server has last reported, if they differ from those in that view. */
    public Optional<ServerConditions> unagreedConditions(ServerId server, View view) {
        return self.exclusionRequests().unagreed(server, view);
    }

    /** Outcome of the last recovery order. */
    public RecoveryOutcome recoveryOutcome() {
        RecoveryOutcome ordered = recoveryProtocol.outcome();
        return ordered.equals(RecoveryOutcome.NONE) ? RecoveryOutcome.of(recoveryRecorder.progress()) : ordered;
    }

    private void rememberExclusions(ImmutableList<Exclusion> groups, ServerConditions conditions) {
        // The request of this server itself is dated so that it never expires.
        self.exclusionRequests()
                .asked(
                        Moment.FOREVER,
                        self.id(),
                        local.incarnation(),
                        Long.MAX_VALUE,
                        Long.MAX_VALUE,
                        groups,
                        conditions);
    }

    /** Asks to exclude this server from these groups, and from no others. Reports its conditions, too. */
    public List<Effect> requestExclusions(Moment now, List<Exclusion> groups, ServerConditions conditions) {
        Effects effects = begin(now);
        rememberExclusions(ImmutableList.copyOf(groups), conditions);
        dispatcher.sendExclusions(effects);
        if (groups.isEmpty() && conditions.isEmpty()) {
            local.noExclusions();
            markMature(now, effects);
        }
        return finish(now, effects);
    }

    /** Tells the other servers of neighbours and clients. */
    public List<Effect> shareContacts(Moment now, String contacts) {
        return step(now, effects -> dispatcher.sendToAll(new Message.Contacts(contacts), effects));
    }

    /** Tells another server what this one hears on a network segment. */
    public List<Effect> reportLink(Moment now, ServerId to, Message.SegmentReport report) {
        return step(now, effects -> effects.send(to, report));
    }

    /** Sends a report to other servers. */
    public List<Effect> report(Moment now, List<ServerId> to, Message.Report report) {
        return step(now, effects -> to.forEach(it -> effects.send(it, report)));
    }

    /** Adds the header to a message that is sent now, to another server. */
    public Message addHeader(Moment now, ServerId to, Message.Body body) {
        return messageBuilder.build(now, to, body);
    }

    private List<Effect> step(Moment now, Consumer<Effects> action) {
        Effects effects = begin(now);
        action.accept(effects);
        return finish(now, effects);
    }

    private Effects begin(Moment now) {
        Effects effects = new Effects(self.stateTracker());
        // A stall counts only from the last event, so that the same time is not counted twice.
        Moment due = Moment.later(wakeAt, lastEventAt);
        pauseDetector.detect(now, due, this::leaseUntil, effects);
        // The time until the first write belongs to the start of the agent, and does not count as a stall.
        if (self.stateTracker().isReady()) {
            castingVote.resumed(now, lastEventAt, due);
        }
        lastEventAt = now;
        return effects;
    }

    private List<Effect> finish(Moment now, Effects effects) {
        pauseDetector.checkQuorum(now);
        local.update(now, effects);
        if (local.detectSlowRelease(now)) {
            prober.announce(now, effects);
        }
        viewLag.update(now, effects);
        clusterSwitch.update(now, effects);
        if (!clusterSwitch.isBegun()) {
            castingVote.update(now, effects);
            recoveryRecorder.update(now, effects);
        }
        configExchange.update(now, effects);
        proposer.advance(now, effects);
        local.reportLease(now, effects);
        if (local.mayDepart(now) && !castingVote.delaysStop(now)) {
            castingVote.stopEnded(effects);
            effects.add(new Effect.Depart());
        }
        messageBuilder.reserve();
        wakeAt = nextWake(now);
        List<Effect> all = effects.complete();
        for (Effect effect : all) {
            if (effect instanceof Effect.Persist persist) {
                self.writeLatency().submitted(now, persist.number());
            }
        }
        return all;
    }

    private Moment nextWake(Moment now) {
        Moment wake = Moment.earlier(prober.wakeAt(), proposer.wakeAt());
        wake = Moment.earlier(wake, local.wakeAt(now));
        wake = clusterSwitch.isBegun() ? wake : Moment.earlier(wake, castingVote.wakeAt());
        Moment lease = leaseUntil();
        return lease.isAfter(now) ? Moment.earlier(wake, lease) : wake;
    }

    /** Moment at which {@link #tick} is due. */
    public Moment wakeAt() {
        return wakeAt;
    }

    /** Configuration in force; before there is a view, that of the file. */
    public Optional<ClusterConfig> configuration() {
        return self.knownConfigs().inForce(self.knownView());
    }

    /** View that was installed last: it is chosen, and durable on this server. */
    public View view() {
        return installed;
    }

    /** Newest view that is known to be chosen, durable or not. */
    public View knownView() {
        return self.knownView();
    }

    /** End of the lease; {@link Moment#NEVER} without one. */
    public Moment leaseUntil() {
        return local.leaseUntil();
    }

    /** Returns whether this server reached a quorum of the voters at the last event. */
    public boolean reachesQuorum() {
        return pauseDetector.reachesQuorum();
    }

    /** Returns whether a quorum may have agreed that this incarnation is down. */
    public boolean isProposedDown() {
        return self.isProposedDown(self.id(), local.incarnation());
    }

    /** Incarnation of this server; its number is 0 before the start sweep is over. */
    public Incarnation incarnation() {
        return local.incarnation();
    }

    /** Latest statements of the other servers about themselves. */
    public ImmutableSortedMap<ServerId, MemberStatus> members(Moment now) {
        return receiver.members(now);
    }

    /** Servers, this one too, that were lately refused because their state is an old copy. */
    public List<StaleState> staleStates(Moment now) {
        return receiver.staleStates(now);
    }

    /** Reason why this server is not in the cluster yet; empty when it is. */
    public Optional<String> waitingFor() {
        return joinStatus.reason();
    }

    /** The reason of {@link #waitingFor}, in words that stay the same during a countdown. */
    public Optional<String> steadyWaitingFor() {
        return joinStatus.steadyReason();
    }

    /** Last configuration that was in force here; that of the file if there was none. */
    public ClusterConfig latestConfiguration() {
        return self.knownConfigs().latest();
    }
}
