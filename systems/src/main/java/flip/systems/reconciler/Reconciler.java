package flip.systems.reconciler;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Iterables;
import flip.membership.MemberStatus;
import flip.membership.Notice;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.OverdueGroups;
import flip.membership.protocol.ServerConditions;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.UnreleasedData;
import flip.membership.protocol.View;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.ConfiguredDatum;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.SystemSpec;
import flip.systems.event.Event;
import flip.systems.event.Run;
import flip.systems.event.RunOutcome;
import flip.systems.health.LinkProbe;
import flip.systems.health.Links;
import flip.systems.health.SystemHealth;
import flip.systems.placement.PlacedGroup;
import flip.systems.placement.Plan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * The half of a node that makes the server match the plan: it compares what is held here with what the plan assigns
 * here, and decides which runs of {@code alive} and {@code down} to start.
 *
 * <p>It works from state rather than from individual events. The methods at the top of the class only record what has
 * happened, such as a new plan, the end of a run or the result of a health check. {@link #reconcile} then looks at the
 * resulting state, and returns the {@link Action}s for the node to carry out. The node calls it after every event,
 * because any event may reveal that the lease has expired or that another server has released a group.
 * {@link ReconcileTrigger} keeps that cheap when nothing relevant has changed.
 *
 * <p>{@link Holdings} records what is held, {@link Releaser} decides what has to go, and {@link Acquirer} decides what
 * may start. The reconciler also produces what the other servers need to know from this one: that it has finished its
 * releases for an epoch, how healthy it is, and which groups it should not be given because they failed here.
 *
 * <p>A new reconciler begins with the <em>start sweep</em>, in which it releases whatever an earlier incarnation may
 * have left on the host. An agent that crashed may have left an address behind which now belongs to another server, so
 * nothing is acquired until the sweep is over. Like the rest of the node, this class does no I/O and is not
 * thread-safe.
 */
public final class Reconciler {
    /** Time for which an owner may lack a group, before that is an outage and not a handover. */
    public static final Duration OUTAGE_GRACE = Duration.ofSeconds(2);

    private final DesiredState desiredState;
    private final Holdings holdings = new Holdings();
    private final Rollbacks rollbacks;
    private final PendingGroups pendingGroups;
    private final ActiveRuns runs;
    private final LingeringAddresses lingering;
    private final KeptConnections kept;
    private final FormerOwners formerOwners;
    private final LingeringStop lingeringStop;
    private final PausedHoldings pausedHoldings;
    private final ShrunkenGroups shrunkenGroups;
    private final ForeignUnits foreignUnits;
    private final Releaser releaser;
    private final Acquirer acquirer;
    private final ConflictResolver conflictResolver;
    private final ReconcileTrigger trigger;
    private final LastWillTracker lastWill;
    private final Settlement settlement;
    private final RunResults results;
    private final Guards guards;
    private final Fences fences;
    private final UnreleasedScripts unreleased;
    private final TakeoverBlocks blocks;
    private final FailedReleaseReports failureReports;
    private final Links links = new Links();
    private final HealthReporter healthReporter;
    private final WantedExclusions wantedExclusions;
    private final GroupStateTracker states;
    private final List<Action> actions = new ArrayList<>();

    /** Resource agents of everything that is held, or planned for this server, at the last reconciliation. */
    private ImmutableSet<ResourceAgent> resourceAgents = ImmutableSet.of();

    private Action.Exclude requested = new Action.Exclude(ImmutableList.of(), ServerConditions.NONE);
    private boolean swept;
    private boolean releasingAll;
    private boolean leaving;
    private boolean ending;
    private long reconciliations;

    /** Incarnation that was released last. Nothing is acquired in it any more. */
    private long endedIncarnation = -1;

    /**
     * Begins with the start sweep.
     *
     * @param file configuration of the start
     * @param leftBehind data that an earlier incarnation may have left
     * @param foreign whether the host may have data that flip did not acquire
     */
    public Reconciler(ServerId self, ClusterSpec file, List<ConfiguredDatum> leftBehind, boolean foreign, Moment now) {
        desiredState = new DesiredState(self, file);
        rollbacks = new Rollbacks(desiredState, holdings);
        pendingGroups = new PendingGroups(self);
        runs = new ActiveRuns(self, desiredState, now);
        healthReporter = new HealthReporter(desiredState, holdings);
        lingering = new LingeringAddresses(desiredState, holdings, rollbacks, healthReporter, actions);
        formerOwners = new FormerOwners(desiredState, holdings, actions);
        lingeringStop = new LingeringStop(desiredState, holdings);
        lastWill = new LastWillTracker();
        kept = new KeptConnections(desiredState, holdings, runs, lingering, lastWill, actions);
        pausedHoldings = new PausedHoldings(desiredState, holdings, actions);
        shrunkenGroups = new ShrunkenGroups(desiredState, holdings);
        foreignUnits = new ForeignUnits(desiredState, holdings);
        releaser =
                new Releaser(self, desiredState, holdings, rollbacks, runs, lingering, kept, pausedHoldings, actions);
        settlement = new Settlement(desiredState, holdings);
        wantedExclusions = new WantedExclusions(desiredState, holdings, pendingGroups);
        guards = new Guards(desiredState);
        fences = new Fences(self, guards, actions);
        unreleased = new UnreleasedScripts(desiredState, holdings, runs, actions);
        blocks = new TakeoverBlocks(desiredState);
        failureReports = new FailedReleaseReports(desiredState, actions);
        states = new GroupStateTracker(desiredState, holdings, pendingGroups, healthReporter, actions);
        acquirer = new Acquirer(
                self,
                desiredState,
                new ReleaseGate(self, desiredState.history()),
                holdings,
                rollbacks,
                pendingGroups,
                runs,
                lastWill,
                fences,
                guards,
                pausedHoldings,
                blocks,
                healthReporter,
                actions);
        conflictResolver = new ConflictResolver(actions);
        trigger = new ReconcileTrigger(now);
        results = new RunResults(
                desiredState,
                holdings,
                rollbacks,
                pendingGroups,
                acquirer,
                releaser,
                lingering,
                pausedHoldings,
                shrunkenGroups,
                trigger,
                actions);
        holdings.sweep(leftBehind, foreign);
        healthReporter.configureChecks(_ -> true);
        states.planned();
    }

    // Events.

    /** Takes an installed view. {@link #planned} follows when its plan is in force. */
    public void installed(View view) {
        desiredState.installed(view);
        trigger.change();
    }

    /**
     * Puts the plan of the installed view in force. A datum that gets an owner for the first time may already be on
     * this host, put there by an administrator. If it belongs to another server, it is released here. If it belongs to
     * this one, it stays, and {@code alive} takes it over.
     */
    public void planned(Moment now, Plan plan) {
        boolean foreign = holdings.isForeignPossible();
        if (foreign || desiredState.plan().view().isFormed()) {
            plan.newlyOwnedElsewhere(desiredState.plan(), desiredState.self(), foreign)
                    .forEach(holdings::sweepForeign);
        }
        Plan before = desiredState.plan();
        for (String system : plan.systemNames()) {
            if (before.view().isFormed() && plan.revision().hasFailbackSince(before.revision(), system)) {
                healthReporter.fitness(system).forceFailback();
                pendingGroups.forgetFailures(system);
                rollbacks.retry(system);
            }
        }
        healthReporter.planned(now, before, plan);
        settlement.planned(plan);
        actions.addAll(desiredState.planned(plan));
        if (!before.view().configVersion().equals(plan.view().configVersion())) {
            healthReporter.configureChecks(
                    system -> !before.view().isFormed() || healthReporter.mustProveHealth(system, before));
        }
        pendingGroups.planned(now, plan);
        holdings.planned(plan);
        foreignUnits.planned(before);
        rollbacks.planned(before, plan);
        releaser.planned(before, plan);
        acquirer.planned();
        results.planned(before);
        pausedHoldings.planned(before);
        kept.planned(before, plan);
        formerOwners.planned(now, before);
        lingeringStop.planned(plan);
        states.planned();
        pingFormerOwners();
        trigger.change();
    }

    /** Notes that this server must not end before it has released everything. */
    public void leave(Moment now) {
        leaving = true;
        kept.close();
        lingeringStop.begin(now);
    }

    /** Returns whether this server is stopping, but first finishes its connections ({@link LingeringStop}). */
    public boolean isStopWaiting() {
        return lingeringStop.isWaiting();
    }

    /** Returns why a stop must not wait for its connections any longer; empty if it may, or does not wait. */
    public Optional<String> whyEndWait(Moment now, MembershipSnapshot snapshot) {
        if (!lingeringStop.isWaiting()) {
            return Optional.empty();
        } else if (releasingAll || !swept) {
            return Optional.of("this server releases everything");
        }
        return holdsWhileUnfit()
                ? Optional.of("this server has become unhealthy")
                : lingeringStop.whyEnd(now, snapshot);
    }

    /** Ends the wait of a stop, and with it all lingering. */
    public void endWait(Moment now, String reason) {
        if (lingeringStop.isWaiting()) {
            lingeringStop.end();
            lingering.endAll(now, reason);
            trigger.change();
        }
    }

    /** Returns whether a stopping server holds data that it may serve until their successors are ready. */
    public boolean hasDataToHandOver(Moment now) {
        return lingeringStop.isHandingOver(now) && isAnythingHeld() && !desiredState.isPaused();
    }

    /**
     * Notes that a group which this server could hold has no owner, so that this server is ready as soon as it comes
     * up.
     */
    public void skipMaturity() {
        healthReporter.skipMaturity();
        trigger.change();
    }

    /** Leaves data to other servers until that moment, although this one is up. */
    public void awaitMaturity(Moment matureAt) {
        healthReporter.awaitMaturity(matureAt);
        trigger.change();
    }

    /** Notes whether this server lacks its lease only until the gateway has been asked. */
    public void setAwaitsGateway(boolean awaits) {
        if (states.setAwaitsGateway(awaits)) {
            trigger.change();
        }
    }

    /** Notes that the lease has ended because the time of day jumped ahead. */
    public void clockJumped(Moment now) {
        states.clockJumped(now);
    }

    /** Releases everything, after which this incarnation acquires nothing more and the next one can begin (R7). */
    public void releaseAll(long incarnation) {
        releasingAll = true;
        rollbacks.clear();
        releaser.endSuspensions();
        endedIncarnation = Math.max(endedIncarnation, incarnation);
        trigger.change();
    }

    /** Releases everything, because the node ends. */
    public void end(long incarnation) {
        ending = true;
        kept.close();
        releaseAll(incarnation);
    }

    /** Takes the outcome of a run. */
    public void runEnded(Moment now, long id, RunOutcome runOutcome) {
        ActiveRuns.Active ended = runs.ended(id);
        Run run = ended.run();
        if (!(runOutcome instanceof RunOutcome.Succeeded || runOutcome instanceof RunOutcome.Unleased)) {
            lastWill.failed(run.resourceAgent());
        }
        unreleased.runEnded(run, runOutcome);
        foreignUnits.runEnded(run, runOutcome);
        results.runEnded(now, run, ended.position(), runOutcome);
    }

    /** Takes what this host, or its operator, reports. */
    public void reported(Moment now, Event.Finding event) {
        switch (event) {
            case Event.Lost lost ->
                results.lost(now, new DatumName(lost.system(), lost.datum()), lost.step(), lost.reason());
            case Event.Removed removed -> results.removed(now, new DatumName(removed.system(), removed.datum()));
            case Event.Finished finished -> pausedHoldings.finished(new DatumName(finished.system(), finished.datum()));
            case Event.AddressSought sought ->
                results.sought(now, new DatumName(sought.system(), sought.datum()), sought.isHere());
            case Event.AddressProbed probed -> {
                DatumName name = new DatumName(probed.system(), probed.datum());
                pausedHoldings.probed(name, probed.answeredBy());
                trigger.ended(name);
            }
            case Event.LingerBegan began ->
                lingering.began(new DatumName(began.system(), began.datum()), began.nextHop());
            case Event.ConnectionsLeft left -> {
                DatumName name = new DatumName(left.system(), left.datum());
                lingering.counted(now, name, left.connections());
                trigger.ended(name);
            }
            case Event.Failed failed ->
                results.failed(now, new DatumName(failed.system(), failed.datum()), failed.step(), failed.reason());
            case Event.Validated validated -> {
                if (rollbacks.validated(validated)) {
                    trigger.change();
                }
            }
            case Event.Found found -> found(new DatumName(found.system(), found.datum()));
            case Event.Checked checked -> {
                health(checked.system()).hostChecked(now, checked.fitness(), checked.reason(), checked.routing());
                trigger.change();
            }
            case Event.Probed probed -> {
                if (health(probed.system()).probed(now, probed.check(), probed.failure(), probed.isSlow())) {
                    trigger.change();
                }
            }
            case Event.InterfacesAwaited awaited -> {
                acquirer.awaitInterfaces(awaited.systems());
                trigger.change();
            }
            case Event.LocksChanged locks -> {
                healthReporter.locksChanged(locks.paths());
                trigger.change();
            }
            case Event.FenceEnded end -> {
                fences.tryEnded(now, end);
                trigger.change();
            }
            case Event.LeftRunning left -> {
                unreleased.leftRunning(left.names());
                trigger.change();
            }
            case Event.StopConfirmed confirmed -> {
                unreleased.confirm(confirmed.names());
                trigger.change();
            }
        }
    }

    /** Releases a datum that somebody else put on this host, if it belongs to another server. */
    void found(DatumName name) {
        if (desiredState.isOwnedElsewhere(name) && !holdings.isHeld(name)) {
            publish(new Notice.Generic(
                            Notice.Code.DATUM_MISPLACED,
                            name + " is assigned to another server, so this server releases it")
                    .with("system", name.system())
                    .with("datum", name.datum()));
            desiredState.plan().configured(name).ifPresent(holdings::sweepForeign);
            trigger.change();
        }
    }

    /**
     * Takes the results of the link probes.
     *
     * @param member whether this server is up, and has a lease
     */
    public void linksProbed(List<LinkProbe> results, boolean member) {
        if (links.probed(results, member)) {
            trigger.change();
        }
    }

    /** Takes the report of another server that is finishing connections. */
    public void lingeringReported(Moment now, ServerId from, Message.Lingering report) {
        formerOwners.reported(now, from, report);
    }

    /** Takes the report of another server whose {@code down} scripts fail. */
    public void failuresReported(Moment now, ServerId from, Message.FailedReleases report) {
        failureReports.received(now, from, report);
    }

    /** Takes the claim of a rival to a datum. */
    public void contested(Moment now, Event.Contested claim, MembershipSnapshot snapshot) {
        DatumName name = new DatumName(claim.system(), claim.datum());
        Optional<Holding> holding = holdings.findAlive(name, 0);
        if (holding.isEmpty()) {
            return;
        }
        SystemSpec spec = desiredState.spec(holding.get().configuredDatum());
        boolean leased = snapshot.isLeased(now);
        // A replicated datum is on every server, so another holder is not a rival.
        if (spec.kind() != SystemSpec.Kind.REPLICATE
                && conflictResolver.resolve(now, name, spec.conflict(), claim.rival(), leased)) {
            releaser.release(now, name, 0);
            // A group moves as a whole, so the rest of it is released, too.
            desiredState.plan().find(name).ifPresent(placed -> releaser.release(now, placed));
            trigger.change();
        }
    }

    /** Notes that a driver returned the last will. Scripts and other drivers may acquire again. */
    public void lastWillTakenBack(String driver) {
        if (lastWill.takenBack(driver)) {
            trigger.change();
        }
    }

    /** Notes the end of a driver's process. Returns whether it may have sent the last will. */
    public boolean driverEnded(String driver) {
        trigger.change();
        kept.driverEnded(driver);
        return lastWill.ended(driver);
    }

    /**
     * Makes the membership ping the awaited servers again, because they keep their data until they hear that this
     * server is ready. It pings only servers that are newly awaited, so the set is cleared here, and the next
     * reconciliation fills it again.
     */
    private void pingFormerOwners() {
        actions.add(new Action.Await(ImmutableSet.of()));
    }

    private void publish(Notice notice) {
        actions.add(new Action.Publish(notice));
    }

    // Decisions.

    /** Returns everything to be done now, in order; nothing when nothing can have changed. */
    public List<Action> reconcile(Moment now, MembershipSnapshot snapshot) {
        kept.update(now, snapshot.leaseUntil());
        if (guards.isAnyOpen() || fences.isAnyOpen()) {
            trigger.endPause(); // A report about a lost server may lengthen these waits, so it must not be late.
        }
        long waiting = acquirer.countMissing() + (long) holdings.countToBeReleased();
        trigger.readNews(now, snapshot, waiting * (desiredState.plan().serverCount() - 1));
        // A report of progress changes nothing that a group waits for here, so it needs no full run.
        if (trigger.isNeeded(now, snapshot) || !settlement.wakeAt().isAfter(now)) {
            reconciliations++;
            if (unreleased.abandonConfirmed(now, pendingGroups)) {
                trigger.change();
            }
            boolean isFull = trigger.isFullRunNeeded(now, snapshot);
            reconcile(now, snapshot, isFull, trigger.begin(isFull));
            // The successor must hear where the old connections are before it hears that it may take the address.
            lingering.report(now);
            reportReleased(snapshot);
            unreleased.update(now, snapshot);
            resourceAgents = ImmutableSet.<ResourceAgent>builder()
                    .addAll(holdings.resourceAgents())
                    .addAll(desiredState.plan().resourceAgents())
                    .addAll(rollbacks.resourceAgents())
                    .build();
            if (swept && settlement.update(snapshot)) {
                actions.add(new Action.Settle(settlement.epoch(), desiredState.takeNews()));
            }
            settlement.progress(now, snapshot).map(Action.ReportProgress::new).ifPresent(actions::add);
            boolean up = isActive(snapshot) && snapshot.isUp(desiredState.self());
            Moment wakeAt = leaving ? Moment.FOREVER : healthReporter.update(now, up, links);
            requestExclusions(now);
            wakeAt = Moment.earlier(wakeAt, states.update(now, up && snapshot.isLeased(now), swept, leaving || ending));
            Moment shortLease = pendingGroups.shortLease(snapshot.leaseUntil());
            wakeAt = Moment.earlier(wakeAt, pendingGroups.wakeAt(now));
            wakeAt = Moment.earlier(wakeAt, releaser.wakeAt(now));
            wakeAt = Moment.earlier(wakeAt, fences.wakeAt());
            wakeAt = Moment.earlier(wakeAt, guards.wakeAt());
            wakeAt = Moment.earlier(wakeAt, blocks.wakeAt(now));
            wakeAt = Moment.earlier(wakeAt, rollbacks.wakeAt());
            wakeAt = Moment.earlier(wakeAt, holdings.wakeAt(now));
            trigger.done(now, snapshot, isDone(), wakeAt, shortLease);
        }
        lingering.report(now);
        formerOwners.expire(now);
        failureReports.send(now, unreleased.failures());
        List<Action> todo = List.copyOf(actions);
        actions.clear();
        return todo;
    }

    /**
     * Starts the runs that are due.
     *
     * @param all whether all data are checked, and not only those of ended runs. With thousands of data, a full check
     *     after each run would take too long
     */
    private void reconcile(Moment now, MembershipSnapshot snapshot, boolean all, Set<DatumName> ended) {
        if (all) {
            releaser.release(now, snapshot, releasingAll);
        }
        if (trigger.wasLeased() && !snapshot.isLeased(now)) {
            releaser.hurry(now);
        } else if (!trigger.wasLeased() && snapshot.isLeased(now)) {
            pendingGroups.restartWaiting(now);
            pingFormerOwners();
        }
        if (isActive(snapshot) && snapshot.mayHold(now, desiredState.self()) && !desiredState.isPaused()) {
            shrunkenGroups.takeDue().forEach(acquirer::requestRepair);
        }
        acquirer.repair(now, snapshot, isActive(snapshot));
        releaser.start(now, snapshot, releasingAll, leaving, !leaving || lingeringStop.isWaiting());
        if (isActive(snapshot) && snapshot.mayHold(now, desiredState.self())) {
            kept.startLingering(snapshot.leaseUntil());
        }
        if (all) {
            guards.update(now, snapshot);
            fences.update(now, desiredState.plan(), snapshot);
            rollbacks.retrySkipped(now);
            pausedHoldings.update(now, snapshot);
            acquirer.start(now, snapshot, isActive(snapshot));
            actions.add(new Action.Await(acquirer.awaited()));
            holdings.all().forEach(holding -> forgetOldFailure(now, holding.name()));
        } else {
            pausedHoldings.update(now, snapshot, ended);
            acquirer.startNext(now, snapshot, isActive(snapshot), ended);
            ended.forEach(name -> forgetOldFailure(now, name));
        }
    }

    /** Tells the voters of this server's exclusions and conditions, if they have changed. */
    private void requestExclusions(Moment now) {
        wantedExclusions.update(now, swept);
        Action.Exclude request = new Action.Exclude(
                wantedExclusions.latest(),
                new ServerConditions(
                        healthReporter.reports(),
                        wantedExclusions.failed(),
                        ImmutableSortedSet.copyOf(Iterables.concat(fences.reported(), guards.reported()))));
        if (!request.equals(requested)) {
            requested = request;
            // The request goes before ReportReleased, because the next incarnation must know its exclusions.
            int released = actions.indexOf(new Action.ReportReleased());
            actions.add(released < 0 ? actions.size() : released, request);
        }
    }

    private boolean isActive(MembershipSnapshot snapshot) {
        return swept && !releasingAll && !leaving && snapshot.incarnation().number() > endedIncarnation;
    }

    /** Forgets a datum that is not held, unless this server will try it again. */
    private void forgetOldFailure(Moment now, DatumName name) {
        if (!holdings.isHeld(name) && !isToBeTriedAgain(now, name)) {
            holdings.forget(name);
        }
    }

    private boolean isToBeTriedAgain(Moment now, DatumName name) {
        return holdings.state(name) == HoldingState.FAILED
                && (desiredState.isAssignedHere(name)
                        || desiredState
                                .plan()
                                .find(name)
                                .filter(placed -> pendingGroups.isExcluded(now, placed))
                                .isPresent());
    }

    /**
     * Reports the end of the release of everything, which lets the next incarnation begin (R7). Normally nothing may be
     * held by then. But if only data whose {@code down} fails are left, it is enough that a view has this server down.
     * Nobody waits for those data any more, and one broken script must not keep the server from serving the rest.
     */
    private void reportReleased(MembershipSnapshot snapshot) {
        boolean over = !leaving && desiredState.isNotUp() && holdings.isEachReleaseFailing();
        if ((releasingAll || !swept) && ((over && !isGuardNeeded() && !isFenceNeeded(snapshot)) || !isAnythingHeld())) {
            holdings.endIncarnation();
            swept = true;
            releasingAll = false;
            trigger.change();
            actions.add(new Action.ReportReleased());
        }
    }

    /**
     * I25: the others take a new incarnation as proof that everything is released, and stop waiting. A failed
     * {@code down} may still succeed within its system's guard, so that proof must not come earlier.
     */
    private boolean isGuardNeeded() {
        return guards.isAnyOpen()
                && holdings.all().stream()
                        .filter(Holding::isHeld)
                        .anyMatch(it -> guards.isOpen(desiredState.spec(it.configuredDatum()), desiredState.self()));
    }

    /**
     * A new incarnation calls off the fencing of the last one, so it must wait for the fence of whatever is still held
     * (I16). If no other server of the system is up to run that fence, the wait would have no end, and this server
     * could serve nothing else. It is left out if those servers will be blocked on their return (I30).
     */
    private boolean isFenceNeeded(MembershipSnapshot snapshot) {
        for (Holding holding : holdings.toBeReleased()) {
            SystemSpec spec = desiredState.spec(holding.configuredDatum());
            if (Fences.isPending(snapshot.view(), spec, desiredState.self())
                    && spec.servers().stream()
                            .filter(it -> !it.equals(desiredState.self()))
                            .anyMatch(it -> snapshot.view().isAvailable(it)
                                    || !holding.canOutliveRelease()
                                    || TakeoverBlocks.isIgnoredBy(
                                            snapshot.members().get().get(it)))) {
                return true;
            }
        }
        return false;
    }

    private boolean isDone() {
        return swept
                && !releasingAll
                && !desiredState.isPlanMissing()
                && settlement.epoch() == desiredState.view().epoch()
                && !holdings.isAnythingToBeReleased()
                && !fences.isAnyOpen()
                && !guards.isAnyOpen()
                && acquirer.isDone();
    }

    /** Returns whether this server lacks data that the plan gives it. */
    public boolean isDataMissing() {
        return acquirer.isAnyMissing();
    }

    /** Returns whether any datum or job here has yet to follow a change of the configuration. */
    public boolean isAnyOutdated() {
        return rollbacks.isAnyOutdated() || releaser.isAnyJobOutdated();
    }

    /** Groups that this server has lacked for longer than a handover takes, the oldest first. */
    public Stream<PlacedGroup> overdue(Moment now) {
        return acquirer.missingFor(now, OUTAGE_GRACE);
    }

    /** The {@link #overdue} groups, as a header reports them. */
    public OverdueGroups overdueGroups(Moment now) {
        if (!isDataMissing()) {
            return OverdueGroups.NONE;
        }
        Plan plan = desiredState.plan();
        ImmutableList<Integer> indexes = overdue(now)
                .limit(OverdueGroups.MAX_GROUPS)
                .map(plan::indexOf)
                .collect(ImmutableList.toImmutableList());
        return indexes.isEmpty()
                ? OverdueGroups.NONE
                : new OverdueGroups(plan.view().configVersion().version(), indexes);
    }

    // Last will.

    public LastWillTracker lastWill() {
        return lastWill;
    }

    /** Resource agents of everything that is held, or planned for this server. */
    public Set<ResourceAgent> resourceAgents() {
        return resourceAgents;
    }

    /** Next step for the last will. */
    public LastWillTracker.NextAction lastWillDue(Moment now, LongPredicate isOld) {
        if (lastWill.isIdle()) {
            return LastWillTracker.NextAction.NOTHING;
        }
        boolean isStable = holdings.isAnythingHeld()
                && !holdings.isAnythingToBeReleased()
                && !releasingAll
                && !desiredState.isPlanMissing();
        // A server without data needs no last will, because nobody has anything to take over. With one, the end of the
        // driver would needlessly end the incarnation.
        Set<ResourceAgent> held = holdings.isAnythingHeld() ? resourceAgents() : ImmutableSet.of();
        return lastWill.due(now, held, isStable, desiredState.view().epoch(), isOld);
    }

    // Queries.

    /** Moment at which {@link #reconcile} is due, in addition to the end of the lease. */
    public Moment wakeAt() {
        Moment wakeAt = Moment.earlier(trigger.wakeAt(), Moment.earlier(lastWill.wakeAt(), settlement.wakeAt()));
        wakeAt = Moment.earlier(wakeAt, kept.wakeAt());
        wakeAt = Moment.earlier(wakeAt, failureReports.wakeAt());
        wakeAt = Moment.earlier(wakeAt, lingeringStop.wakeAt());
        return Moment.earlier(wakeAt, Moment.earlier(lingering.wakeAt(), formerOwners.wakeAt()));
    }

    /** Number of times that {@link #reconcile} has had something to decide. */
    public long reconciliations() {
        return reconciliations;
    }

    public DesiredState desiredState() {
        return desiredState;
    }

    public Holdings holdings() {
        return holdings;
    }

    public Rollbacks rollbacks() {
        return rollbacks;
    }

    public PendingGroups pendingGroups() {
        return pendingGroups;
    }

    public ConflictResolver conflictResolver() {
        return conflictResolver;
    }

    /**
     * Returns whether the datum was released only because the lease ended, so that its connections may continue if the
     * lease returns.
     */
    public boolean isSuspended(DatumName name) {
        return releaser.isSuspended(name) || kept.contains(name);
    }

    /** Returns the released addresses that may begin to linger without another write of the state file. */
    public Stream<ConfiguredDatum> mayLinger() {
        return kept.data();
    }

    /** Returns the servers, this one included, that are finishing the connections of an address that has moved. */
    public ImmutableList<FormerOwner> lingering() {
        return Stream.concat(lingering.list(), formerOwners.list()).collect(ImmutableList.toImmutableList());
    }

    /** What this server may still be running, and the others must not take over. */
    public UnreleasedData unreleased() {
        return unreleased.announced();
    }

    /** Returns the data whose {@code down} script has failed here, whether or not that blocks a takeover. */
    public ImmutableSortedSet<DatumName> failingScripts() {
        return unreleased.failing();
    }

    /** Returns the failed releases that block a takeover, on this server and on the others. */
    public ImmutableList<BlockingRelease> blockingReleases(Moment now, Map<ServerId, MemberStatus> members) {
        return Stream.concat(unreleased.failures().stream(), failureReports.list(now, members))
                .collect(ImmutableList.toImmutableList());
    }

    public OldConnections oldConnections() {
        return formerOwners.oldConnections();
    }

    /** Returns whether the checks say that this server cannot serve something that it holds. */
    public boolean holdsWhileUnfit() {
        return desiredState.plan().systemNames().stream()
                .filter(system -> health(system).lastServed().isPresent())
                .anyMatch(system -> holdings.all().stream()
                        .anyMatch(it -> it.name().system().equals(system)));
    }

    /**
     * Returns the moment until which this server was able to serve a system. It is empty unless the server is unfit,
     * and also if only an earlier agent has served, because the checks may have failed long before this one started.
     */
    public Optional<Moment> lastServed(String system) {
        return health(system).lastServed().filter(_ -> holdings.hasAcquired(system));
    }

    /** Returns whether the start sweep is over. */
    public boolean isSwept() {
        return swept;
    }

    /** Returns whether a datum may be held, or a script still runs. */
    public boolean isAnythingHeld() {
        return !runs.isEmpty() || holdings.isAnythingHeld();
    }

    public Settlement settlement() {
        return settlement;
    }

    /** All reasons why this server is not fit, by system. */
    public ImmutableListMultimap<String, HealthCondition> healthProblems() {
        return healthReporter.healthProblems();
    }

    public SystemHealth health(String system) {
        return healthReporter.fitness(system).health();
    }

    public Links links() {
        return links;
    }

    public Guards guards() {
        return guards;
    }

    public Fences fences() {
        return fences;
    }
}
