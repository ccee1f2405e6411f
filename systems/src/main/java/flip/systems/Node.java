package flip.systems;

import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import flip.membership.Effect;
import flip.membership.MemberStatus;
import flip.membership.Membership;
import flip.membership.Notice;
import flip.membership.RecoveryOutcome;
import flip.membership.StaleState;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.Fence;
import flip.membership.protocol.Header;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.OverdueGroups;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.ClusterSpecCache;
import flip.systems.catalog.ClusterSpecReader;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Verb;
import flip.systems.election.ElectionLimits;
import flip.systems.election.NodeState;
import flip.systems.election.TtlBounds;
import flip.systems.event.Event;
import flip.systems.event.Run;
import flip.systems.health.LinkProbe;
import flip.systems.placement.Move;
import flip.systems.placement.PlacedGroup;
import flip.systems.placement.PlacementRules;
import flip.systems.placement.Plan;
import flip.systems.reconciler.Action;
import flip.systems.reconciler.DesiredState;
import flip.systems.reconciler.Holding;
import flip.systems.reconciler.HoldingState;
import flip.systems.reconciler.HoldingsRecorder;
import flip.systems.reconciler.LastWillTracker;
import flip.systems.reconciler.MembershipSnapshot;
import flip.systems.reconciler.Reconciler;
import flip.systems.reconciler.StartSweep;
import flip.systems.status.NodeStatus;
import flip.systems.status.NodeStatusBuilder;
import flip.systems.status.OwnerReports;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The whole decision-making core of one server, as a state machine that takes {@link Event}s and acts through a
 * {@link World}.
 *
 * <p>A node joins two halves. {@link Membership} agrees with the other servers on a view, and maintains this server's
 * lease. {@link Reconciler} compares what the server holds with the {@link Plan} of that view, and decides what to
 * acquire and release. Each call of {@link #step} hands one event to the half that it concerns, carries out the effects
 * that the membership asks for, in order, and then the actions of the reconciler. One half can give the other more
 * work, as when a finished release has to be announced, so the step repeats this until no effect is left.
 *
 * <p>A node has no clock, thread, socket, file or log. The caller passes the time with each event, and sends
 * {@link Event.Ticked} when {@link #wakeAt()} has come. The same events at the same moments, with the same random
 * numbers, therefore always lead to the same calls. This is what lets the simulator test the code that runs in
 * production, and lets a recording of a real agent be replayed. For the same reason it is the node, and not the agent,
 * that holds a message back until the state it depends on is durable (see {@link Outbox}): the simulator then tests
 * that rule too.
 *
 * <p>The class is not thread-safe. In the agent, {@code NodeLoop} steps it on the thread {@code flip-node}. If a step
 * finds an invariant broken, it throws an {@link AssertionError}, and the process must stop.
 */
public final class Node {
    /** Most effects of one event. More would mean that the membership and the reconciler keep triggering each other. */
    private static final int MAX_EFFECTS = 100_000;

    /** Longest time for which a new incarnation waits for its drivers, before it asks for data. */
    private static final Duration DRIVER_START_TIMEOUT = Duration.ofSeconds(5);

    private final ServerId self;
    private final ClusterSpecCache specCache;
    private final Membership membership;
    private final Reconciler reconciler;
    private final HoldingsRecorder holdingsRecorder;
    private final Outbox outbox = new Outbox();
    private final NodeStatusBuilder statusBuilder;
    private final Queue<Effect> effects = new ArrayDeque<>();

    /** Drivers of this server whose process is starting. */
    private final Set<String> startingDrivers = new TreeSet<>();

    private Moment lastStep;

    /** What the other servers had said about their groups a short while ago. Each query adds the latest headers. */
    private OwnerReports ownerReports;

    private boolean leaving;

    /** Exit that follows as soon as nothing is held; empty while the node goes on. */
    private Optional<NodeExit> nodeExit = Optional.empty();

    private boolean ended;

    /**
     * Makes a node that begins with the start sweep.
     *
     * @param self id of this server, which the configuration names
     * @param version version of flip that this server runs
     * @param file configuration file of this server
     * @param reader reader for other configurations
     * @param persistentState state from the disk; empty for a new server, or one whose disk was lost
     * @param random only source of random numbers
     * @param now moment of the start
     * @throws IllegalArgumentException when the configuration in the persistent state cannot be read
     */
    public Node(
            ServerId self,
            String version,
            ClusterSpec file,
            ClusterSpecReader reader,
            Optional<PersistentState> persistentState,
            RandomGenerator random,
            Moment now) {
        this.self = self;
        lastStep = now;
        specCache = new ClusterSpecCache(reader, file);
        reconciler = new Reconciler(
                self,
                file,
                StartSweep.of(specCache, persistentState),
                persistentState
                        .map(remembered -> remembered.possibleHoldings().foreign())
                        .orElse(true),
                now);
        ownerReports = new OwnerReports(now, plan(), reconciler.desiredState().history());
        holdingsRecorder = new HoldingsRecorder(self, specCache, reconciler);
        membership = new Membership(
                self,
                version,
                file.configuration(),
                text -> specCache.read(text).configuration(),
                (former, before, configuration, next) -> PlacementRules.placed(
                        specCache.read(former.text()), before, specCache.read(configuration.text()), next),
                persistentState,
                random,
                now);
        persistentState
                .filter(it -> !it.recovery().isNone() && !it.configurationText().isEmpty())
                .map(it -> specCache.read(it.configurationText()))
                .ifPresent(it -> membership.setRecoveryDelay(Comparators.max(it.extraGuard(), file.extraGuard())));
        statusBuilder = new NodeStatusBuilder(self, file.configuration(), membership, reconciler, now);
        startingDrivers.addAll(file.driversOf(self));
        if (!startingDrivers.isEmpty()) {
            membership.awaitReadiness(now.plus(DRIVER_START_TIMEOUT));
        }
    }

    /** See {@link Membership#setEpochFloor}. Call it before the first event. */
    public void setEpochFloor(long floor) {
        membership.setEpochFloor(floor);
    }

    /** Takes one event. A broken invariant throws an AssertionError, and the process must stop. */
    public void step(Moment now, Event event, World world) {
        if (ended) {
            return;
        }
        lastStep = now;
        handle(now, event, world);
        int interpreted = 0;
        do {
            while (!effects.isEmpty()) {
                interpret(now, effects.remove(), world);
                if (++interpreted > MAX_EFFECTS) {
                    throw new AssertionError("no end of effects after " + event);
                }
            }
            reconcile(now, world);
        } while (!effects.isEmpty());
        if (ownerReports.isOld(now)) {
            ownerReports = ownerReports(now);
        }
        if (nodeExit.isPresent() && !reconciler.isAnythingHeld()) {
            ended = true;
            world.ended(nodeExit.get());
        }
    }

    private void handle(Moment now, Event event, World world) {
        switch (event) {
            case Event.Received received -> effects.addAll(membership.received(now, received.message()));
            // A tick that comes earlier than the membership wanted is for the reconciler.
            case Event.Ticked _ when !membership.wakeAt().isAfter(now) -> effects.addAll(membership.tick(now));
            case Event.Ticked _ -> {}
            case Event.Persisted persisted -> persisted(now, persisted.number());
            case Event.RunEnded end -> reconciler.runEnded(now, end.run(), end.runOutcome());
            case Event.Reported reported -> reported.reports().forEach(each -> handle(now, each, world));
            case Event.ContactsFound contacts -> effects.addAll(membership.shareContacts(now, contacts.text()));
            case Event.SendReport send -> effects.addAll(membership.report(now, send.to(), send.report()));
            case Event.LinksProbed probed -> {
                linksProbed(now, probed.results());
                reconciler.links().takeRouterQueries().forEach(world::askRouter);
            }
            case Event.RouterQueried queried ->
                reconciler.links().routerQueried(queried.interfaceName(), queried.answeredBy());
            case Event.Contested contested -> reconciler.contested(now, contested, snapshot(now));
            case Event.DriverStarted started -> {
                if (startingDrivers.remove(started.driver()) && startingDrivers.isEmpty()) {
                    effects.addAll(membership.ready(now));
                }
            }
            case Event.DriverReady ready -> reconciler.lastWill().ready(ready.driver());
            case Event.DriverEnded gone -> driverEnded(now, gone.driver());
            case Event.WillTakenBack back -> reconciler.lastWillTakenBack(back.driver());
            case Event.WitnessAnswered witness -> effects.addAll(membership.witnessAnswered(now, witness.answer()));
            case Event.CarrierChanged carrier ->
                effects.addAll(membership.carrierChanged(now, carrier.isMissing(), carrier.isCutOff()));
            case Event.LeaderReturned _ -> comeUpEarly(now, world);
            case Event.ClockJumped _ -> {
                reconciler.clockJumped(now);
                effects.addAll(membership.clockJumped(now));
            }
            case Event.ConfigRead file -> read(file.text(), world).ifPresent(membership::fileRead);
            case Event.Propose proposal ->
                read(proposal.text(), world)
                        .ifPresent(next -> effects.addAll(membership.propose(now, next, proposal.base())));
            case Event.Recover recover -> effects.addAll(membership.recover(now, recover.lost(), recover.above()));
            case Event.Leave _, Event.LeaveAtOnce _ -> leave(now, event instanceof Event.Leave);
            case Event.Finding finding -> reconciler.reported(now, finding);
        }
    }

    /**
     * Lets this server come up before {@code mature} is over, because a leader needs a lease to resume its lock. The
     * server must not get data yet, so it first reports that it is not ready.
     */
    private void comeUpEarly(Moment now, World world) {
        if (!membership.isMature()) {
            reconciler.awaitMaturity(membership.matureAt());
            reconcile(now, world);
            effects.addAll(membership.skipMaturity(now));
        }
    }

    private void driverEnded(Moment now, String driver) {
        if (plan().systems().values().stream().anyMatch(it -> it.driverNames().contains(driver))) {
            startingDrivers.add(driver);
            membership.awaitReadiness(now.plus(DRIVER_START_TIMEOUT));
        }
        if (reconciler.driverEnded(driver)) {
            effects.addAll(membership.lastWillMayBeSent(now));
        }
    }

    private void linksProbed(Moment now, List<LinkProbe> results) {
        reconciler.linksProbed(results, view().isUp(self) && leaseUntil().isAfter(now));
        for (ServerId other : membership.members(now).keySet()) {
            if (!other.equals(self) && view().isUp(other)) {
                reconciler
                        .links()
                        .takeReports(other)
                        .forEach(it -> effects.addAll(membership.reportLink(now, other, it)));
            }
        }
    }

    private void persisted(Moment now, long number) {
        List<Effect.Send> free = outbox.persisted(number);
        holdingsRecorder.persisted(number);
        effects.addAll(membership.persisted(now, number));
        effects.addAll(free);
    }

    private Optional<ClusterConfig> read(String text, World world) {
        try {
            return Optional.of(specCache.read(text).configuration());
        } catch (IllegalArgumentException refused) {
            world.publish(new Notice.Generic(
                    Notice.Code.CONFIG_REFUSED,
                    "a configuration was refused, so nothing changes: " + refused.getMessage()));
            return Optional.empty();
        }
    }

    private void leave(Moment now, boolean mayWait) {
        if (!leaving) {
            leaving = true;
            reconciler.leave(now);
            if (mayWait && reconciler.isStopWaiting()) {
                endWaitIfDue(now);
                if (reconciler.isStopWaiting()) {
                    effects.addAll(membership.askToLeave(now));
                }
            } else {
                stop(now, "this server must stop at once", mayWait);
            }
        } else if (!mayWait && reconciler.isStopWaiting()) {
            stop(now, "the agent was asked to stop a second time", false);
        }
    }

    private void endWaitIfDue(Moment now) {
        if (reconciler.isStopWaiting()) {
            reconciler.whyEndWait(now, snapshot(now)).ifPresent(reason -> stop(now, reason, true));
        }
    }

    /** Begins the stop proper, in which no connection is finished any more, for that reason. */
    private void stop(Moment now, String reason, boolean mayHandOver) {
        reconciler.endWait(now, reason);
        effects.addAll(membership.leave(now, mayHandOver && reconciler.hasDataToHandOver(now)));
    }

    // Effects of the membership.

    private void interpret(Moment now, Effect effect, World world) {
        switch (effect) {
            case Effect.Send send -> send(now, send, world);
            case Effect.Persist persist -> persist(persist, world);
            case Effect.Install install -> install(now, install.view());
            case Effect.ReleaseAll _ -> {
                reconciler.releaseAll(membership.incarnation().number());
                endWaitIfDue(now); // Otherwise the next incarnation would ask to come up.
            }
            case Effect.Stalled _ -> {
                // This does not take `mature` from the plan, because until the first view that is the plan of the local
                // file, which may never have been applied.
                reconciler.awaitMaturity(now.plus(latestConfiguration().timing().mature()));
            }
            case Effect.Depart _ -> end(new NodeExit.Left(), world);
            case Effect.StartAnew anew -> end(new NodeExit.StartAnew(anew.reason(), anew.with()), world);
            case Effect.Halt halt -> end(new NodeExit.Halted(halt.reason()), world);
            case Effect.LinkReported link -> reconciler.links().received(link.from(), link.report());
            case Effect.AskWitness ask -> world.askWitness(ask.request());
            case Effect.Note note -> {
                if (note.notice() instanceof Notice.ReportHeard heard
                        && heard.report() instanceof Message.Lingering report) {
                    reconciler.lingeringReported(now, heard.from(), report);
                } else if (note.notice() instanceof Notice.ReportHeard heard
                        && heard.report() instanceof Message.FailedReleases report) {
                    reconciler.failuresReported(now, heard.from(), report);
                } else {
                    world.publish(note.notice());
                }
            }
        }
    }

    /**
     * Sends a message, or keeps it in the {@link Outbox} until the state that it depends on is durable, so that a crash
     * cannot undo a promise or a vote (I1).
     */
    private void send(Moment now, Effect.Send send, World world) {
        if (!outbox.canSend(send)) {
            outbox.hold(send, world);
        } else if (send.to().equals(self)) {
            effects.addAll(membership.receivedFromSelf(now, send.body()));
        } else {
            world.send(send.to(), membership.addHeader(now, send.to(), send.body()));
        }
    }

    private void persist(Effect.Persist persist, World world) {
        outbox.promised(persist.number());
        PersistentState persistentState = holdingsRecorder.written(persist, membership.incarnation());
        world.persist(persistentState, persist.number());
    }

    private void install(Moment now, View view) {
        statusBuilder.installs(now, view, ownerReports(now));
        reconciler.installed(view);
        plan(now);
    }

    private void plan(Moment now) {
        if (reconciler.desiredState().isPlanMissing()) {
            holdingsRecorder.plan(reconciler.desiredState().view()).ifPresent(plan -> {
                reconciler.planned(now, plan);
                membership.planned(plan.ownership());
                if (plan.needs(self)) {
                    reconciler.skipMaturity();
                    effects.addAll(membership.skipMaturity(now));
                }
            });
        }
    }

    /** Ends the node after everything is released. Nothing new is acquired meanwhile. */
    private void end(NodeExit how, World world) {
        if (nodeExit.isEmpty()) {
            nodeExit = Optional.of(how);
            reconciler.end(membership.incarnation().number());
            if (how instanceof NodeExit.StartAnew anew) {
                world.publish(
                        new Notice.Generic(Notice.Code.CLUSTER_LEFT, "this server starts afresh: " + anew.reason()));
            } else if (how instanceof NodeExit.Halted halted) {
                world.publish(new Notice.Generic(Notice.Code.CLUSTER_LEFT, "this server halts: " + halted.reason()));
            }
        }
    }

    // Actions of the reconciler.

    private void reconcile(Moment now, World world) {
        plan(now);
        MembershipSnapshot snapshot = snapshot(now);
        reconciler.setAwaitsGateway(!snapshot.isLeased(now) && membership.awaitsGateway(now));
        List<Action> actions = reconciler.reconcile(now, snapshot);
        membership.setUnreleased(reconciler.unreleased());
        for (Action action : actions) {
            switch (action) {
                case Action.Start start -> start(now, start.run(), snapshot, world);
                case Action.Cancel cancel -> world.cancel(cancel.run(), cancel.grace());
                case Action.Hurry hurry -> world.hurry(hurry.run(), hurry.limit());
                case Action.Settle settle -> {
                    effects.addAll(membership.settled(now, settle.epoch(), settle.isNews()));
                    // A server that is shutting down is about to write its state anyway, and another write would delay
                    // that.
                    if (!leaving && holdingsRecorder.isOutdated(membership.incarnation())) {
                        effects.addAll(membership.rewriteState(now));
                    }
                }
                case Action.ReportProgress partial ->
                    effects.addAll(membership.releaseProgressed(now, partial.progress()));
                case Action.ReportReleased _ -> {
                    if (nodeExit.isEmpty()) {
                        effects.addAll(membership.released(now));
                    }
                }
                case Action.Exclude exclude ->
                    effects.addAll(membership.requestExclusions(now, exclude.exclusions(), exclude.conditions()));
                case Action.Await await -> effects.addAll(membership.awaits(now, await.servers()));
                case Action.Report told -> {
                    // These are sent before the queued effects. A report may take several messages, and if the header
                    // of the first already announced the release, the successor could acquire an address before it
                    // knows where to pass its old connections.
                    membership.report(now, told.to(), told.report()).forEach(it -> interpret(now, it, world));
                }
                case Action.ForgetStarted forget -> world.forgetStarted(forget.name());
                case Action.Pass pass -> world.pass(pass.passing());
                case Action.Defend defend ->
                    world.defend(defend.name().system(), defend.name().datum());
                case Action.LookForAddress look ->
                    world.lookForAddress(look.name().system(), look.name().datum());
                case Action.ProbeAddress probe ->
                    world.probeAddress(probe.name().system(), probe.name().datum(), probe.configJson());
                case Action.Notify notify -> world.stateChanged(notify.change());
                case Action.Publish publish -> world.publish(publish.notice());
            }
        }

        membership.outdatedSettings(reconciler.isAnyOutdated());
        membership.dataMissing(reconciler.isDataMissing(), reconciler.overdueGroups(now));
        updateLastWill(now, world);
        endWaitIfDue(now);
        if (leaving && (!reconciler.isAnythingHeld() || reconciler.holdsWhileUnfit())) {
            effects.addAll(membership.handedOver(now));
        }
    }

    /** Hands the last will to the driver that may have it, or asks for it back. */
    private void updateLastWill(Moment now, World world) {
        LastWillTracker lastWill = reconciler.lastWill();
        switch (reconciler.lastWillDue(now, membership::isSequenceNumberOld)) {
            case NOTHING -> {}
            case TAKE_BACK -> world.takeBack(lastWill.takeBack());
            case HAND_OVER ->
                lastWill.made(
                                now,
                                reconciler.resourceAgents(),
                                view().epoch(),
                                reconciler.desiredState().plan().timing().pingTimeout(),
                                membership.lastWill(now))
                        .ifPresent(world::handOver);
        }
    }

    private void start(Moment now, Run run, MembershipSnapshot snapshot, World world) {
        DesiredState desiredState = reconciler.desiredState();
        boolean given = desiredState.plan().view().equals(snapshot.view())
                && desiredState.isAssignedHere(new DatumName(run.system(), run.datum()));
        if (run.verb() == Verb.ALIVE && !(given && snapshot.mayHold(now, self))) {
            throw new AssertionError("I4: " + run + " is started on " + snapshot);
        }
        world.run(run);
    }

    private MembershipSnapshot snapshot(Moment now) {
        return new MembershipSnapshot(
                reconciler.desiredState().view(),
                membership.knownView().epoch(),
                membership.incarnation(),
                membership.leaseUntil(),
                membership.isProposedDown(),
                () -> membership.members(now));
    }

    // Queries.

    /** End of this server's lease. */
    public Moment leaseUntil() {
        return membership.leaseUntil();
    }

    /** Returns whether this server reached a quorum of the voters at the last event. */
    public boolean reachesQuorum() {
        return membership.reachesQuorum();
    }

    /**
     * Returns what the elections need to know of this node. The caller must have reported any jump of the clock first,
     * or a lease that has ended could look valid.
     */
    public NodeState electionState(Moment now) {
        if (ended || nodeExit.isPresent()) {
            return NodeState.NONE;
        }
        return new NodeState(
                membership.knownView(),
                membership.incarnation(),
                leaseUntil().isAfter(now) && !membership.isProposedDown(),
                membership.reachesQuorum(),
                membership.isMature(),
                plan().isDrained(),
                leaving,
                plan().servers(),
                plan().followedPaths(),
                plan().unservedPaths(),
                ttlBounds(membership.knownView()));
    }

    /** Returns the ttl bounds of a view's document, which need not be on the disk yet. */
    private Optional<TtlBounds> ttlBounds(View view) {
        return Optional.of(plan().clusterSpec())
                .filter(it -> ClusterSpecCache.isOf(view, it))
                .or(() -> specCache.peek(view))
                .map(it -> {
                    // After a recovery, the lost servers may have agreed to a higher max_ttl that no survivor knows.
                    // Their leaders' permits must be waited out, so the longest possible one is assumed (E1).
                    boolean isUnknown =
                            view.isRecovered() && it.revision().formerPermits().clusterId() != view.clusterId();
                    return new TtlBounds(it.maxTtl(), isUnknown ? ElectionLimits.MAX_TTL : it.longestPermit());
                });
    }

    /** Moment at which {@link Event.Ticked} is due. */
    public Moment wakeAt() {
        if (ended) {
            return Moment.FOREVER;
        }
        Moment wake = Moment.earlier(membership.wakeAt(), reconciler.wakeAt());
        return reconciler.isAnythingHeld() && leaseUntil().isAfter(lastStep)
                ? Moment.earlier(wake, leaseUntil())
                : wake;
    }

    /** Returns whether this server was asked to leave. */
    public boolean isStopping() {
        return leaving;
    }

    /** Returns whether this server is stopping, and {@link Event.LeaveAtOnce} would end its wait for connections. */
    public boolean isStopWaiting() {
        return reconciler.isStopWaiting();
    }

    /** Returns whether this incarnation is up in the view that this node acts on. */
    public boolean isUp() {
        return view().isUp(self, membership.incarnation());
    }

    /**
     * Returns whether the connections of a datum may outlive its release. That is so if it was released only because
     * the lease ended, until the incarnation ends or a plan takes the datum away. Until then no other server can have
     * had it, so the connections are still valid if the lease returns (R11, I10). With {@code linger}, they outlast
     * both for a few seconds (I29).
     */
    public boolean isSuspended(DatumName name) {
        return reconciler.isSuspended(name);
    }

    /** Returns whether this server holds data, or may hold some. */
    public boolean isAnythingHeld() {
        return reconciler.isAnythingHeld();
    }

    /** Returns whether this server keeps the others from taking over data that it has not managed to release. */
    public boolean blocksTakeover() {
        return !reconciler.unreleased().isEmpty();
    }

    /** Returns the data for which {@link Event.StopConfirmed} would count, because their {@code down} script fails. */
    public ImmutableSortedSet<DatumName> failingScripts() {
        return reconciler.failingScripts();
    }

    /** Returns whether this server lacks data that the plan gives it. */
    public boolean isDataMissing() {
        return reconciler.isDataMissing();
    }

    /** Returns the first of the groups that this server lacks, including those that are not overdue yet. */
    public OverdueGroups missingGroups() {
        return reconciler.overdueGroups(Moment.FOREVER);
    }

    /** Reason why {@link Event.Recover} would have been refused at the last step, if any. */
    public Optional<String> whyNotRecover(Set<ServerId> lost) {
        return membership.whyNotRecover(lastStep, lost);
    }

    /** Reason why {@link Event.Propose} would be refused now; empty when there is none. */
    public Optional<String> whyNotPropose(Moment now, ClusterConfig next) {
        return membership.whyNotPropose(now, next);
    }

    /** Outcome of the last {@link Event.Recover}. */
    public RecoveryOutcome recovery() {
        return membership.recoveryOutcome();
    }

    /** Reason why this server is not in the cluster yet, without a countdown; empty when it is. */
    public Optional<String> steadyWaitingFor() {
        return membership.steadyWaitingFor();
    }

    /** Returns whether a datum belongs to another server, and flip does not hold it here. */
    public boolean isStranded(DatumName name) {
        return reconciler.desiredState().isOwnedElsewhere(name)
                && !reconciler.holdings().isHeld(name);
    }

    /** Returns what the other servers had said about their groups by the last step. */
    public OwnerReports ownerReports() {
        return ownerReports(lastStep);
    }

    private OwnerReports ownerReports(Moment now) {
        return ownerReports.next(now, plan(), reconciler.desiredState().history(), membership.members(now));
    }

    /** Returns those of the data that have owners, each of which is known to hold them. */
    public ImmutableSet<DatumName> held(Set<DatumName> names) {
        if (reconciler.desiredState().isPlanMissing()) {
            return ImmutableSet.of();
        }
        OwnerReports reports = ownerReports();
        return names.stream()
                .filter(it -> {
                    List<ServerId> owners = plan().owners(it);
                    long since = reconciler.desiredState().history().configuredSince(it);
                    return !owners.isEmpty() && isHeld(it, owners, reports) && haveOthersApplied(it, since, reports);
                })
                .collect(ImmutableSet.toImmutableSet());
    }

    /** Returns whether the plan has these moves, and each server that gets a datum by them reports that it has it. */
    public boolean hasArrived(List<Move> moves) {
        OwnerReports reports = ownerReports();
        return moves.stream()
                .filter(it -> !it.to().isEmpty())
                .allMatch(it -> it.isReflectedIn(plan().owners(it.datum()))
                        && isHeld(it.datum(), it.gainers(), reports)
                        && !mayBeLeftOut(it, reports));
    }

    /** A group goes on without a new datum that has failed, so it is not enough that the group is held. */
    private boolean mayBeLeftOut(Move move, OwnerReports reports) {
        long since = reconciler.desiredState().history().configuredSince(move.datum());
        return move.from().isEmpty() && !haveOthersApplied(move.datum(), since, reports);
    }

    /** Returns whether these moves have arrived, and the owners hold their data with the settings in force. */
    public boolean hasArrivedAsConfigured(List<Move> moves) {
        OwnerReports reports = ownerReports();
        long revisedIn = reconciler.desiredState().history().revisedIn();
        return hasArrived(moves)
                && !reconciler.isAnyOutdated()
                && moves.stream()
                        .filter(it -> !it.gainers().isEmpty())
                        .allMatch(it -> haveOthersApplied(it.datum(), revisedIn, reports));
    }

    private boolean haveOthersApplied(DatumName name, long epoch, OwnerReports reports) {
        PlacedGroup placed = plan().find(name).orElseThrow();
        return placed.owners().stream().allMatch(it -> it.equals(self) || reports.hasApplied(it, placed, epoch));
    }

    private boolean isHeld(DatumName name, List<ServerId> owners, OwnerReports reports) {
        return !reconciler.desiredState().isPlanMissing()
                && owners.stream()
                        .allMatch(it -> it.equals(self)
                                ? stateOf(name) == HoldingState.ALIVE
                                : reports.about(it, plan().find(name).orElseThrow()) == OwnerReports.Answer.HELD);
    }

    /**
     * Returns the checks that do not pass, by system. The view has only the worst of them, and is not updated without a
     * quorum.
     */
    public ImmutableListMultimap<String, HealthCondition> healthProblems() {
        return reconciler.healthProblems();
    }

    /**
     * Fences that this server must run now. {@link Event.FenceEnded} takes a fence off this list until its next try. A
     * try whose fence leaves the list must be killed.
     */
    public List<Fence> dueFences() {
        return reconciler.fences().due();
    }

    /** Returns whether the group waits for its system's own guard, and not for a fence that could end that wait. */
    public boolean isGuarded(PlacedGroup placed) {
        return reconciler.guards().awaited(placed).isPresent()
                && reconciler.fences().allow(placed.spec());
    }

    /** Returns whether a datum is held here with other settings than those in force. */
    public boolean isOutdated(DatumName name) {
        return reconciler
                .holdings()
                .find(name, 0)
                .map(Holding::configuredDatum)
                .filter(reconciler.desiredState()::isOutdated)
                .isPresent();
    }

    /** Sentences about interfaces on which this server is not heard, for an unknown reason. */
    public List<String> linkProblems() {
        return reconciler.links().problems(self);
    }

    /** Returns whether this server's own connection to the network of a system has no known fault. */
    public boolean isConnected(String system) {
        return reconciler.health(system).isConnected() && reconciler.links().isUsable(system);
    }

    /** See {@link Reconciler#lastServed}. */
    public Optional<Moment> lastServed(String system) {
        return reconciler.lastServed(system);
    }

    /** Servers, this one too, that are refused because their state is an old copy. */
    public List<StaleState> staleStates() {
        return membership.staleStates(lastStep);
    }

    /** Moment of the last step. */
    public Moment lastStep() {
        return lastStep;
    }

    /** State of a datum on this server. */
    public HoldingState stateOf(DatumName name) {
        return reconciler.holdings().state(name);
    }

    /** Status of the other servers at the last step. */
    public ImmutableSortedMap<ServerId, MemberStatus> members() {
        return membership.members(lastStep);
    }

    /** What this server reports about itself to the others. */
    public ImmutableSet<Header.Flag> flags() {
        return membership.flags();
    }

    /** Probed interfaces, each with true if it works, as far as is known. */
    public ImmutableMap<String, Boolean> links() {
        return reconciler.links().working();
    }

    /** Last configuration that was in force here; that of the file if there was none. */
    public ClusterConfig latestConfiguration() {
        return membership.latestConfiguration();
    }

    /** Plan that is in force. */
    public Plan plan() {
        return reconciler.desiredState().plan();
    }

    /** View that this node acts on. */
    public View view() {
        return reconciler.desiredState().view();
    }

    /** Status of this node, for operators and for the checks of the simulator. */
    public NodeStatus status(Moment now) {
        return captureStatus(now).get();
    }

    /**
     * Captures the status. The supplier does the slow part, and any thread may call it later. The capture itself stays
     * cheap however many data there are, unless they have changed.
     */
    public Supplier<NodeStatus> captureStatus(Moment now) {
        return statusBuilder.capture(now, snapshot(now), ownerReports(now), phase(), outbox.behind());
    }

    /** Count that rises whenever the view, the plan or what is held here may have changed. */
    public long reconciliations() {
        return reconciler.reconciliations();
    }

    private NodeStatus.Phase phase() {
        if (ended) {
            return NodeStatus.Phase.ENDED;
        }
        if (leaving || nodeExit.isPresent()) {
            return NodeStatus.Phase.LEAVING;
        }
        return reconciler.isSwept() ? NodeStatus.Phase.RUNNING : NodeStatus.Phase.SWEEPING;
    }
}
