package flip.systems.reconciler;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Sets;
import flip.membership.MemberStatus;
import flip.membership.Notice;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServiceRole;
import flip.systems.catalog.ConfiguredDatum;
import flip.systems.catalog.DataGroupName;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.Verb;
import flip.systems.placement.Leadership;
import flip.systems.placement.PlacedGroup;
import java.time.Duration;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The part of the {@link Reconciler} that acquires the groups which the plan gives to this server and which it does not
 * hold yet.
 *
 * <p>Being named in the plan is not enough to start. A view can reach the new owner before the former owner has
 * released the address, or after the new owner has itself been cut off, and acquiring at once could then cause a split
 * brain. This is therefore the only class that starts {@code alive}, and it does so only when both parts of invariant
 * I4 hold:
 *
 * <ul>
 *   <li>This server may hold data: it has a lease, and is up in the newest view that it knows
 *       ({@link MembershipSnapshot#mayHold}).
 *   <li>Every other server that may still hold the group has released it ({@link ReleaseGate}, R11). Only a system with
 *       {@code "no_quorum_policy": "freeze"} gives up this wait, after its {@code handover_timeout}.
 * </ul>
 *
 * <p>A group may also have to wait for its system's own guard ({@link Guards}), a server whose {@code down} has not
 * succeeded ({@link TakeoverBlocks}), a fence, a role check or the lock of an election, and for its turn, because only
 * a limited number of runs can be under way at once. The lease can expire during such a wait, so the conditions are
 * checked again immediately before each start. Within a group, one {@code alive} follows another, apart from
 * {@link Batches}, and all data get their first step before any gets its second, so that no address waits for a slow
 * script.
 */
final class Acquirer {
    private final ServerId self;
    private final DesiredState desiredState;
    private final ReleaseGate releaseGate;
    private final Holdings holdings;
    private final Rollbacks rollbacks;
    private final PendingGroups pendingGroups;
    private final ActiveRuns runs;
    private final LastWillTracker lastWill;
    private final Fences fences;
    private final Guards guards;
    private final PausedHoldings pausedHoldings;
    private final TakeoverBlocks blocks;
    private final HealthReporter healthReporter;
    private final List<Action> actions;

    private final Batches batches = new Batches();

    /** Groups of this server that are not completely held. */
    private final Map<DataGroupName, PlacedGroup> missing = new LinkedHashMap<>();

    /**
     * Since when each of those groups is missing, oldest first. A group that lacks only a newly added datum which has
     * failed is not listed, because it works without that datum (see {@link Rollbacks}).
     */
    private final Map<DataGroupName, Moment> missingSince = new LinkedHashMap<>();

    /** Missing groups that wait only because too many runs are under way. */
    private final TreeMap<DataGroupName, PlacedGroup> ready = new TreeMap<>();

    /** Held steps that something other than flip has undone, and that need another {@code alive}. */
    private final Set<Holding> removed = new TreeSet<>(Holding.ORDER);

    /** Systems that acquire nothing until their interface is configured again. */
    private Set<String> awaitingInterface = ImmutableSortedSet.of();

    /** A step of a datum, with the settings for its {@code alive}. */
    private record NextStep(ConfiguredDatum datum, int position) {
        ResourceAgent resourceAgent() {
            return datum.spec().steps().get(position);
        }

        boolean isBefore(NextStep other) {
            return resourceAgent().step().isBefore(other.resourceAgent().step());
        }
    }

    Acquirer(
            ServerId self,
            DesiredState desiredState,
            ReleaseGate releaseGate,
            Holdings holdings,
            Rollbacks rollbacks,
            PendingGroups pendingGroups,
            ActiveRuns runs,
            LastWillTracker lastWill,
            Fences fences,
            Guards guards,
            PausedHoldings pausedHoldings,
            TakeoverBlocks blocks,
            HealthReporter healthReporter,
            List<Action> actions) {
        this.self = self;
        this.desiredState = desiredState;
        this.releaseGate = releaseGate;
        this.holdings = holdings;
        this.rollbacks = rollbacks;
        this.pendingGroups = pendingGroups;
        this.runs = runs;
        this.lastWill = lastWill;
        this.fences = fences;
        this.guards = guards;
        this.pausedHoldings = pausedHoldings;
        this.blocks = blocks;
        this.healthReporter = healthReporter;
        this.actions = actions;
    }

    /**
     * Checks every group, and starts every {@code alive} that may start.
     *
     * @param active false before the start sweep is over, and while this incarnation is being released; then nothing
     *     may be acquired
     */
    void start(Moment now, MembershipSnapshot snapshot, boolean active) {
        missing.clear();
        ready.clear();
        check(now, snapshot, active, desiredState.plan().ours());
        missingSince.keySet().retainAll(missing.keySet());
    }

    /**
     * Checks only the groups that the end of some runs can affect, when nothing else has happened. Those are the groups
     * of these data, the groups of other systems that have a datum with the same id, and the groups that were waiting
     * for their turn.
     */
    void startNext(Moment now, MembershipSnapshot snapshot, boolean active, Collection<DatumName> ended) {
        // Many data of one group may have ended, and each check goes through the whole group.
        Map<DataGroupName, PlacedGroup> concerned = new LinkedHashMap<>();
        ended.stream()
                .flatMap(name -> desiredState.plan().groupsWith(name.datum()).stream())
                .filter(placed -> placed.owners().contains(self) && !batches.isUnderWay(placed.name()))
                .forEach(placed -> concerned.put(placed.name(), placed));
        check(now, snapshot, active, List.copyOf(concerned.values()));
    }

    /** Notes that a new plan has come into force. */
    void planned() {
        batches.clear();
    }

    private void check(Moment now, MembershipSnapshot snapshot, boolean active, List<PlacedGroup> concerned) {
        for (PlacedGroup placed : concerned) {
            ready.remove(placed.name());
            boolean lacksRequired = nextRequired(placed).isPresent();
            if (!lacksRequired && isAlive(placed)) {
                missing.remove(placed.name());
            } else {
                missing.put(placed.name(), placed);
            }
            if (!lacksRequired) {
                missingSince.remove(placed.name());
            } else {
                missingSince.putIfAbsent(placed.name(), now);
            }
        }
        if (missing.isEmpty()) {
            return;
        }
        boolean canAct = !desiredState.isPlanMissing() && snapshot.isUp(self);
        if (!canAct || desiredState.isPaused()) {
            pendingGroups.stopWaiting(); // This time must not count towards handover_timeout.
        }
        if (!canAct) {
            return;
        }
        Context context = new Context(
                now,
                snapshot,
                active && snapshot.mayHold(now, self),
                snapshot.members().get());
        blocks.update(now, context.members());
        for (PlacedGroup placed : concerned) {
            if (missing.containsKey(placed.name()) && mayStart(placed, context)) {
                ready.put(placed.name(), placed);
            }
        }
        // All systems are checked, because any ended run may have released the last datum of an old configuration,
        // which makes room in the state file for all of them.
        desiredState.plan().systemNames().forEach(system -> startReady(system, context));
    }

    void awaitInterfaces(Set<String> systems) {
        awaitingInterface = systems;
    }

    void requestRepair(Holding holding) {
        removed.add(holding);
    }

    /**
     * Runs {@code alive} again for data that something other than flip has removed. No {@code down} comes first,
     * because that would end the connections of clients. Without a lease, and while the cluster is paused, the data are
     * released instead.
     */
    void repair(Moment now, MembershipSnapshot snapshot, boolean active) {
        for (Holding holding : removed) {
            if (holding.state() == HoldingState.ALIVE) {
                repair(now, snapshot, active, holding);
            }
        }
        removed.removeIf(holding -> holding.state() != HoldingState.ALIVE);
    }

    private void repair(Moment now, MembershipSnapshot snapshot, boolean active, Holding holding) {
        ConfiguredDatum datum = holding.configuredDatum();
        if (!active || !snapshot.isLeased(now) || desiredState.isPaused()) {
            holdings.release(now, holding);
        } else if (awaitingInterface.contains(datum.name().system())) {
            // The interface is being reconfigured. If that is quick, waiting keeps the connections. If it lasts, the
            // address is not served, and must no longer count as held.
            if (healthReporter.fitness(datum.name().system()).health().isRouteConfirmedMissing()) {
                holdings.release(now, holding);
            }
        } else if (snapshot.mayHold(now, self)
                && !desiredState.isPlanMissing()
                && desiredState.isAssignedHere(datum.name())
                && !holdings.isSameIdBeingReleased(datum.name())
                && runs.isRoomFor(Verb.ALIVE, datum.spec(), holding.position())) {
            long run = runs.startAlive(
                    datum, holding.position(), snapshot.leaseUntil().since(now), actions);
            holdings.startRepair(holding, run, snapshot.leaseUntil());
        }
    }

    /** Starts the ready groups of a system, in order, up to its limit of parallel runs. */
    private void startReady(String system, Context context) {
        Iterator<PlacedGroup> groups =
                ready.tailMap(new DataGroupName(system, "")).values().iterator();
        while (groups.hasNext()) {
            PlacedGroup placed = groups.next();
            IntPredicate hasRoom = position -> runs.isRoomFor(Verb.ALIVE, placed.spec(), position);
            if (IntStream.range(0, placed.spec().steps().size()).noneMatch(hasRoom)
                    || !holdings.isRoomFor(placed.configurationText())) {
                return;
            }
            if (next(placed).map(it -> hasRoom.test(it.position())).orElse(true)) {
                groups.remove();
                start(placed, context);
            }
        }
    }

    /**
     * Returns the servers that this one must keep pinging. These include a lost server that has time to release a
     * group, because it may come back and say that it has not, and servers without a vote seldom ping each other.
     */
    ImmutableSet<ServerId> awaited() {
        Stream<ServerId> guarded = guards.isAnyOpen()
                ? missing.values().stream().flatMap(it -> guards.awaited(it).stream())
                : Stream.empty();
        return Stream.concat(pendingGroups.awaited().stream(), guarded).collect(ImmutableSet.toImmutableSet());
    }

    /** Returns whether this server held all of its groups at the last check. */
    boolean isDone() {
        return missing.isEmpty();
    }

    int countMissing() {
        return missing.size();
    }

    /** Returns whether a group was missing at the last check, apart from newly added data that have failed. */
    boolean isAnyMissing() {
        return !missingSince.isEmpty();
    }

    /** Groups that have been missing for longer than that, the oldest first. */
    Stream<PlacedGroup> missingFor(Moment now, Duration time) {
        return missingSince.entrySet().stream()
                .takeWhile(it -> it.getValue().plus(time).isBefore(now))
                .map(it -> Objects.requireNonNull(missing.get(it.getKey())));
    }

    boolean isAlive(PlacedGroup placed) {
        return !batches.isUnderWay(placed.name()) && next(placed).isEmpty();
    }

    /**
     * Returns the next step of the group. All its data get their first step before any gets its second, so that no
     * address waits for a script. The retry of a newly added datum that has failed comes last.
     */
    private Optional<NextStep> next(PlacedGroup placed) {
        return nextRequired(placed).or(() -> next(placed, rollbacks::isSkipped));
    }

    private Optional<NextStep> nextRequired(PlacedGroup placed) {
        return next(placed, rollbacks::hasFailedToAdd);
    }

    private Optional<NextStep> next(PlacedGroup placed, Predicate<DatumName> isLeftOut) {
        NextStep next = null;
        for (ConfiguredDatum wanted : placed.configuredData()) {
            if (isLeftOut.test(wanted.name())) {
                continue;
            }
            ConfiguredDatum datum = settings(wanted);
            int position = 0;
            int count = datum.spec().steps().size();
            while (position < count && isAlive(placed, datum, position)) {
                position++;
            }
            if (position == 0) {
                return Optional.of(new NextStep(datum, 0));
            }
            if (position < count) {
                NextStep candidate = new NextStep(datum, position);
                if (next == null || candidate.isBefore(next)) {
                    next = candidate;
                }
            }
        }
        return Optional.ofNullable(next);
    }

    /**
     * Returns the settings for the next step of a datum. If some steps are already held, their settings apply, because
     * all steps must use the same ones. A datum gets new settings only after it is released as a whole.
     */
    private ConfiguredDatum settings(ConfiguredDatum wanted) {
        ConfiguredDatum chosen = rollbacks.choose(wanted);
        return holdings.settings(wanted.name())
                .filter(held -> !held.worksLike(chosen))
                .orElse(chosen);
    }

    private boolean isAlive(PlacedGroup placed, ConfiguredDatum datum, int position) {
        Optional<Holding> step = datum.spec().isGroupJob(position)
                ? holdings.groupJob(placed.name())
                : holdings.find(datum.name(), position);
        return step.isPresent() && step.get().state() == HoldingState.ALIVE;
    }

    /**
     * Facts that are the same for all groups in one check.
     *
     * @param now present moment
     * @param snapshot membership at that moment
     * @param mayHold whether this server may acquire anything
     * @param members what the other members last said
     */
    private record Context(
            Moment now,
            MembershipSnapshot snapshot,
            boolean mayHold,
            ImmutableSortedMap<ServerId, MemberStatus> members) {}

    private boolean mayStart(PlacedGroup placed, Context context) {
        if (!pausedHoldings.allows(
                placed, () -> next(placed).map(it -> it.resourceAgent().step()))) {
            return false;
        }
        // This must be called even if another condition fails, because it also keeps the clock of handover_timeout.
        boolean released = isReleased(placed, context);
        return context.mayHold()
                && released
                && next(placed)
                        .filter(it -> lastWill.allows(it.resourceAgent()))
                        .isPresent()
                && !awaitingInterface.contains(placed.spec().name())
                && fences.allow(placed.spec())
                && (!desiredState.isPaused() || fences.allowDuringPause(placed.spec(), context.snapshot()))
                && guards.awaited(placed).isEmpty()
                && !Leadership.lacksLock(placed.spec(), desiredState.plan().view(), self)
                && hasRole(placed.spec())
                && isReady(placed, context);
    }

    /**
     * Returns whether the local role checks pass. The view is not enough, because it may still show this server as the
     * primary from before a restart.
     */
    private boolean hasRole(SystemSpec spec) {
        return !spec.hasRoleCheck()
                || healthReporter.fitness(spec.name()).health().role() == ServiceRole.PRIMARY;
    }

    /**
     * Returns whether every server that may hold the group has released it, without which it could have two owners
     * (R11, I3). A system with the policy {@code freeze} stops waiting after its {@code handover_timeout}.
     */
    private boolean isReleased(PlacedGroup placed, Context context) {
        ImmutableSortedSet<ServerId> awaited = releaseGate.awaited(placed, desiredState.plan(), context.members());
        ImmutableSortedSet<ServerId> blocking = blocks.awaited(placed);
        if (!blocking.isEmpty()) {
            awaited = ImmutableSortedSet.copyOf(Sets.union(awaited, blocking));
        }
        if (awaited.isEmpty()) {
            pendingGroups.find(placed.name()).ifPresent(PendingGroup::stopWaiting);
            return true;
        }
        PendingGroup pendingGroup = pendingGroups.of(placed);
        pendingGroup.waitFor(context.now(), awaited, context.snapshot().isLeased(context.now()));
        boolean overdue = !pendingGroup.overdueAt().isAfter(context.now());
        if (overdue && pendingGroup.markWarned()) {
            actions.add(new Action.Publish(new Notice.Generic(
                            Notice.Code.HANDOVER_TIMED_OUT,
                            placed
                                    + " is acquired although "
                                    + awaited
                                    + " did not release it within "
                                    + placed.spec().handoverTimeout().toMillis()
                                    + " ms, so two servers may hold it (split brain)")
                    .with("system", placed.spec().name())
                    .with("group", placed.group().name())));
        }
        return overdue;
    }

    /** Returns whether the next step of the group may be acquired now. */
    private boolean isReady(PlacedGroup placed, Context context) {
        NextStep next = next(placed).orElseThrow();
        return pendingGroups.isDue(placed, context.now(), context.snapshot().leaseUntil())
                && placed.configuredData().stream()
                        .flatMap(datum -> holdings.steps(datum.name()).stream())
                        .noneMatch(step -> blocks(step, next))
                && isFree(placed, next);
    }

    /** Returns whether nothing that is still held for the datum of this step is in its way. */
    private boolean isFree(PlacedGroup placed, NextStep next) {
        DatumName name = next.datum().name();
        // After the groups were changed, the job of a former group may still run here, and a group must not get a
        // second one.
        return holdings.find(name, next.position())
                        .map(it -> it.canAcquire(next.datum()))
                        .orElse(true)
                && !(next.datum().spec().isGroupJob(next.position())
                        && holdings.groupJob(placed.name()).isPresent())
                // A datum of another system may have the same id. Its down would undo this alive.
                && !holdings.isSameIdBeingReleased(name);
    }

    /**
     * Returns whether this step keeps the next one from starting. A group runs one {@code alive} or batch at a time,
     * and none during a release. The exception is an address that was lost, which does not wait for a later step that
     * is still starting.
     */
    private static boolean blocks(Holding step, NextStep next) {
        return switch (step.state()) {
            case DOWN, FAILED, ALIVE, LINGERING -> false;
            case ACQUIRING -> step.position() <= next.position();
            case RELEASING, UNKNOWN -> true;
        };
    }

    /**
     * Starts the next step. All conditions are checked again, because the lease may have expired while the group waited
     * for its turn (I4).
     */
    private void start(PlacedGroup placed, Context context) {
        if (mayStart(placed, context)) {
            NextStep next = next(placed).orElseThrow();
            start(placed, next, context);
            if (Batches.isBatched(next.resourceAgent())) {
                startBatch(placed, next.resourceAgent(), context);
            }
        }
    }

    /** Starts the first step of the group's other data that lack it, up to the limit of parallel runs. */
    private void startBatch(PlacedGroup placed, ResourceAgent driver, Context context) {
        for (ConfiguredDatum wanted : placed.configuredData()) {
            NextStep step = new NextStep(settings(wanted), 0);
            if (!runs.isRoomFor(Verb.ALIVE, placed.spec(), 0)) {
                return;
            }
            if (step.resourceAgent().equals(driver)
                    && !rollbacks.hasFailedToAdd(wanted.name())
                    && !isAlive(placed, step.datum(), 0)
                    && isFree(placed, step)) {
                start(placed, step, context);
                batches.add(placed.name(), holdings.find(wanted.name(), 0).orElseThrow());
            }
        }
    }

    private void start(PlacedGroup placed, NextStep step, Context context) {
        Moment leaseUntil = context.snapshot().leaseUntil();
        long run = runs.startAlive(step.datum(), step.position(), leaseUntil.since(context.now()), actions);
        holdings.startAlive(placed.name(), step.datum(), step.position(), run, leaseUntil);
    }
}
