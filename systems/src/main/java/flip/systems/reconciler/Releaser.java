package flip.systems.reconciler;

import com.google.common.base.Suppliers;
import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Iterables;
import flip.membership.MemberStatus;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ConfiguredDatum;
import flip.systems.catalog.DataGroupName;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Step;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.Verb;
import flip.systems.placement.PlacedGroup;
import flip.systems.placement.Plan;
import flip.systems.placement.Reassignment;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The part of the {@link Reconciler} that releases the data which this server holds but must no longer hold. It starts
 * {@code down}, which is repeated until it succeeds. How it does so depends on whether the server still has its lease.
 *
 * <p>With a lease, a release is orderly. Typically a new plan has given the group to another server, which waits until
 * this one reports the release (R11), so taking time is safe. An owner that still works goes on serving until its
 * successor is ready ({@link SuccessorGate}). The steps of the group then end in the reverse of the order in which they
 * were acquired: first the job, then the scripts, and last the driver's address (I17). In a planned move, an address
 * may first linger, so that its open connections can end by themselves ({@link LingeringAddresses}).
 *
 * <p>Without a lease, nobody waits for a report. The voters may declare this server down as soon as the guard time has
 * passed, and whatever it still holds then could have two owners (I3, I10). So the data of every system with
 * {@code "no_quorum_policy": "stop"} are released at once, with all steps side by side so that a slow script cannot
 * delay the removal of an address. Releases that were already under way are hurried. A system with the policy
 * {@code freeze} keeps what it holds, and gives up only a group that it was still acquiring.
 */
final class Releaser {
    private final ServerId self;
    private final DesiredState desiredState;
    private final Holdings holdings;
    private final Rollbacks rollbacks;
    private final ActiveRuns runs;
    private final LingeringAddresses lingering;
    private final KeptConnections kept;
    private final PausedHoldings pausedHoldings;
    private final List<Action> actions;
    private final SuccessorGate successors;

    /**
     * Data that were released only because the lease ended, and that no plan has taken from this incarnation since.
     * Nobody else can have had them, so their connections may continue if the lease returns.
     */
    private final Set<DatumName> suspended = new LinkedHashSet<>();

    /** Jobs that ran with former settings at the last full check. This spares each event a search of all holdings. */
    private final List<Holding> outdatedJobs = new ArrayList<>();

    Releaser(
            ServerId self,
            DesiredState desiredState,
            Holdings holdings,
            Rollbacks rollbacks,
            ActiveRuns runs,
            LingeringAddresses lingering,
            KeptConnections kept,
            PausedHoldings pausedHoldings,
            List<Action> actions) {
        this.self = self;
        this.desiredState = desiredState;
        this.holdings = holdings;
        this.rollbacks = rollbacks;
        this.runs = runs;
        this.lingering = lingering;
        this.kept = kept;
        this.pausedHoldings = pausedHoldings;
        this.actions = actions;
        successors = new SuccessorGate(desiredState);
    }

    /** Marks all data for release that must not be held now. */
    void release(Moment now, MembershipSnapshot snapshot, boolean all) {
        boolean leased = snapshot.isLeased(now);
        Supplier<ImmutableSortedMap<ServerId, MemberStatus>> members = Suppliers.memoize(snapshot.members()::get);
        if (!desiredState.isPlanMissing()) {
            successors.begin();
        }
        outdatedJobs.clear();
        for (Holding holding : holdings.all()) {
            if (isOutdatedJob(holding)) {
                outdatedJobs.add(holding);
            }
            if (holding.isAliveOrStarting()
                    && (all
                            || (mustRelease(holding, snapshot, leased)
                                    && !(leased && snapshot.isUp(self) && waitsForSuccessor(now, holding, members))))) {
                release(now, holding);
                if (!leased) {
                    // A group that was only partly acquired when the lease ended is released as a whole.
                    desiredState.plan().find(holding.name()).ifPresent(placed -> release(now, placed));
                }
            }
        }
    }

    private boolean mustRelease(Holding holding, MembershipSnapshot snapshot, boolean leased) {
        if (desiredState.view().isFormed() && !snapshot.isUp(self)) {
            return true;
        }
        // The lease has ended, so after the guard time this server may be voted down, and what it still holds could
        // have two owners (I3, I10).
        if (!leased
                && (holding.state() == HoldingState.ACQUIRING
                        || desiredState.policy(holding.configuredDatum()) == SystemSpec.NoQuorumPolicy.STOP)) {
            return true;
        }
        if (desiredState.isPlanMissing() || desiredState.isPaused()) {
            return false;
        }
        return !desiredState.isAssignedHere(holding.name())
                || (leased && isOutdated(holding) && rollbacks.mayUpdate(holding.name()))
                || desiredState.isRegrouped(holding);
    }

    private boolean waitsForSuccessor(
            Moment now, Holding holding, Supplier<ImmutableSortedMap<ServerId, MemberStatus>> members) {
        return holding.state() == HoldingState.ALIVE
                && !desiredState.isAssignedHere(holding.name())
                && !desiredState.isRegrouped(holding)
                && desiredState
                        .plan()
                        .find(holding.name())
                        .filter(placed -> successors.mustWait(now, placed, members.get()))
                        .isPresent();
    }

    /** Moment at which {@link #release} is due again. */
    Moment wakeAt(Moment now) {
        return successors.wakeAt().isAfter(now) ? successors.wakeAt() : Moment.FOREVER;
    }

    /** Returns whether a job has yet to be stopped for new settings. {@link Rollbacks} knows only the other steps. */
    boolean isAnyJobOutdated() {
        return outdatedJobs.stream().anyMatch(this::isOutdatedJob);
    }

    private boolean isOutdatedJob(Holding holding) {
        return holding.step() == Step.JOB
                && holding.isAliveOrStarting()
                && desiredState.isAssignedHere(holding.name())
                && isOutdated(holding);
    }

    private boolean isOutdated(Holding holding) {
        ConfiguredDatum held = holding.configuredDatum();
        return desiredState.isOutdated(held)
                || (holding.isGroupJob()
                        && desiredState
                                .plan()
                                .configured(held.name())
                                .filter(held::runsLike)
                                .isEmpty());
    }

    /** Marks the held data of a group for release. */
    void release(Moment now, PlacedGroup placed) {
        release(now, placed, 0);
    }

    /** Marks the steps of a group for release, from that position on. */
    void release(Moment now, PlacedGroup placed, int from) {
        placed.configuredData().forEach(datum -> release(now, datum.name(), from));
    }

    /** Marks the steps of a datum for release, from that position on. */
    void release(Moment now, DatumName name, int from) {
        for (Holding step : holdings.steps(name)) {
            if (step.position() >= from && step.isAliveOrStarting()) {
                release(now, step);
            }
        }
    }

    private void release(Moment now, Holding holding) {
        holdings.release(now, holding);
        if (holding.isRunning()) {
            actions.add(runs.cancel(holding));
        }
    }

    /**
     * Hurries the releases that began under the lease which has just ended, because the others no longer wait for them,
     * and may take over after the guard time (I3, I10). They do not wait for their next retry, and get no more time
     * than releases that begin now. Data that an earlier incarnation left are not urgent, because they were never under
     * this lease.
     */
    void hurry(Moment now) {
        for (Holding holding : holdings.toBeReleased()) {
            if (holding.isAcquiredHere() && isUrgent(holding, false)) {
                holding.hurry(now);
                if (holding.isRunning()) {
                    runs.hurry(holding).ifPresent(actions::add);
                }
            }
        }
    }

    /**
     * Starts every {@code down} that is due, as far as the limit of parallel runs allows.
     *
     * @param mayLinger false once a stop no longer waits for connections
     */
    void start(Moment now, MembershipSnapshot snapshot, boolean all, boolean leaving, boolean mayLinger) {
        boolean entitled = snapshot.isLeased(now) && snapshot.isUp(self);
        lingering.endIfNeeded(now, entitled, all || !mayLinger);
        List<Holding> due;
        if (desiredState.isPaused() && entitled && !all) {
            // During a pause, only lingering addresses are released, and lost data that are to be taken back. That is
            // safe, because nobody takes over from a server that has a lease and has not reported the release (I3).
            due = holdings.toBeReleased().stream()
                    .filter(it -> !it.isOwned() || pausedHoldings.isKept(it.name()))
                    .toList();
        } else {
            endWaitsOfBrokenGroups(now);
            due = holdings.toBeReleased();
        }
        Map<DataGroupName, Step> lastSteps = entitled && (leaving || !all) ? lastSteps(due) : ImmutableMap.of();
        for (Holding holding : due) {
            if (!holding.isDownDue(now)
                    || holding.step().isBefore(lastSteps.getOrDefault(holding.group(), Step.DRIVER))
                    || isSameStepRunning(holding)) {
                continue; // These cheap tests come first, because thousands of releases may be waiting.
            }
            boolean urgent = isUrgent(holding, snapshot.isLeased(now));
            ConfiguredDatum datum = holding.configuredDatum();
            if (entitled && !all && mayLinger && lingering.mayBegin(holding)) {
                if (runs.isRoomFor(Verb.LINGER, datum.spec(), holding.position())) {
                    lingering.requested(holding);
                    holdings.startDown(holding, runs.startLinger(holding, actions));
                }
            } else if (urgent || runs.isRoomFor(Verb.DOWN, datum.spec(), holding.position())) {
                ReleaseReason reason = reason(holding, entitled && !all, leaving);
                if (holding.step() == Step.DRIVER) {
                    // The driver's lease ends a little before ours, so a lost lease may reach us only as a report that
                    // the address is gone.
                    boolean mayBeLease = (reason == ReleaseReason.CUT_OFF || reason == ReleaseReason.FAILED)
                            && !mayHaveStaleConnections(holding);
                    suspend(holding, mayBeLease && snapshot.isUp(self) && !all);
                    kept.releasing(now, holding, mayBeLease);
                }
                holdings.startDown(holding, runs.startDown(holding, reason, urgent, actions));
            }
        }
    }

    /**
     * Stops waiting for the successor of a group that has already lost a step. Such a group serves nobody, and the
     * release of that step cannot start before the later steps have ended (I17).
     */
    private void endWaitsOfBrokenGroups(Moment now) {
        if (successors.wakeAt().equals(Moment.FOREVER)) {
            return;
        }
        Map<DataGroupName, PlacedGroup> broken = new TreeMap<>();
        for (Holding holding : holdings.toBeReleased()) {
            if (holding.isOwned() && holding.isAcquiredHere() && !desiredState.isAssignedHere(holding.name())) {
                desiredState.plan().find(holding.name()).ifPresent(placed -> broken.put(placed.name(), placed));
            }
        }
        broken.values().forEach(placed -> release(now, placed));
    }

    /**
     * Returns, for each group, the latest step that it still has to release, which must end before the earlier ones
     * (I17). Steps left by an earlier incarnation delay nothing, because another server may have their data by now.
     * This compares kinds of step and not positions, because after a rollback the data of a group may have different
     * steps.
     */
    private Map<DataGroupName, Step> lastSteps(List<Holding> due) {
        if (due.stream().allMatch(it -> it.step() == due.get(0).step())) {
            return ImmutableMap.of();
        }
        Map<DataGroupName, Step> last = new TreeMap<>();
        for (Holding holding : due) {
            if (holding.step() != Step.DRIVER && holding.isAcquiredHere()) {
                last.merge(holding.group(), holding.step(), Comparators::max);
                // A new configuration may have put the job's datum into another group, which must then wait for the
                // job, too.
                DataGroupName present = holdings.steps(holding.name()).get(0).group();
                last.merge(present, holding.step(), Comparators::max);
            }
        }
        return ImmutableMap.copyOf(last);
    }

    /**
     * Returns whether the same kind of step of this datum has a run under way. A sweep can have one step at two
     * positions, if a configuration has added or removed an earlier step.
     */
    private boolean isSameStepRunning(Holding holding) {
        Step step = holding.step();
        return Iterables.any(holdings.steps(holding.name()), other -> other.isRunning() && other.step() == step);
    }

    private ReleaseReason reason(Holding holding, boolean entitled, boolean leaving) {
        if (!holding.isAcquiredHere()) {
            return ReleaseReason.CLEANUP;
        }
        if (leaving) {
            return ReleaseReason.STOPPED;
        }
        if (!entitled) {
            return ReleaseReason.CUT_OFF;
        }
        Optional<PlacedGroup> placed = desiredState.plan().find(holding.name());
        if (placed.isEmpty()) {
            return ReleaseReason.REMOVED;
        }
        if (desiredState.isAssignedHere(holding.name())) {
            return isOutdated(holding) ? ReleaseReason.RECONFIGURED : ReleaseReason.FAILED;
        }
        Reassignment move = new Reassignment(desiredState.view(), desiredState.view(), placed.get(), self);
        if (move.hasDatumFailed()) {
            return ReleaseReason.FAILED;
        }
        return move.isOwnerUnfit() ? ReleaseReason.UNFIT : ReleaseReason.MOVED;
    }

    /**
     * Returns whether the datum must be released within the guard time, after which another server may take it (I3).
     * Such a release ignores the limit of parallel runs.
     */
    private boolean isUrgent(Holding holding, boolean leased) {
        return !leased
                && holding.state() != HoldingState.UNKNOWN
                && desiredState.policy(holding.configuredDatum()) == SystemSpec.NoQuorumPolicy.STOP;
    }

    /**
     * With {@code linger}, an address can come back from another server to connections that this one has kept. If that
     * {@code alive} fails, they must not be suspended anew, or they could outlast their time limit (I29).
     */
    private boolean mayHaveStaleConnections(Holding holding) {
        return holding.configuredDatum().spec().lingers() && !holding.wasServed() && !isSuspended(holding.name());
    }

    private void suspend(Holding holding, boolean mayComeBack) {
        // Connections may continue only if nobody else has had the datum. With the policy freeze, another server may
        // have taken it while its release was failing here.
        if (mayComeBack
                && !holding.wasReassigned()
                && desiredState.isAssignedHere(holding.name())
                && !isOutdated(holding)) {
            suspended.add(holding.name());
        } else {
            suspended.remove(holding.name());
        }
    }

    /**
     * Takes the plan that has just come into force. If this server has skipped a plan, that one may have given any
     * datum away, so all suspensions end.
     */
    void planned(Plan before, Plan plan) {
        if (plan.epoch() != before.epoch() + 1
                || !plan.view().configVersion().equals(before.view().configVersion())) {
            endSuspensions();
        }
        suspended.removeIf(name -> !desiredState.isAssignedHere(name));
        holdings.all().stream()
                .filter(it -> !desiredState.isAssignedHere(it.name()))
                .forEach(Holding::markReassigned);
    }

    void endSuspensions() {
        suspended.clear();
    }

    boolean isSuspended(DatumName name) {
        return suspended.contains(name);
    }
}
