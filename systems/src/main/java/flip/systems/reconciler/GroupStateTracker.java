package flip.systems.reconciler;

import flip.membership.protocol.Fitness;
import flip.membership.protocol.Moment;
import flip.systems.catalog.ConfiguredDatum;
import flip.systems.catalog.DataGroupName;
import flip.systems.catalog.DatumName;
import flip.systems.event.StateChange;
import flip.systems.event.StateChange.State;
import flip.systems.placement.PlacedGroup;
import flip.systems.placement.Plan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Follows the {@link State} of this server for each group of a system with {@code notify}. It needs no quorum, so the
 * hook also runs on a server that is cut off, and no move waits for the hook.
 *
 * <p>The state is per group, and not per system, because a standby for one group may own another.
 */
public final class GroupStateTracker {
    /**
     * Time without a lease after which a standby is reported as unfit. A standby briefly lacks its lease while it asks
     * a witness, and without the delay the hook would stop its service just before the takeover. An owner gets the
     * delay only if its lease may be back in a moment: before it has asked the gateway, or after a jump of its clock.
     */
    public static final Duration CUT_OFF_DELAY = Duration.ofSeconds(10);

    private final DesiredState desiredState;
    private final Holdings holdings;
    private final PendingGroups pendingGroups;
    private final HealthReporter healthReporter;
    private final List<Action> actions;
    private final Map<DataGroupName, Tracked> groups = new TreeMap<>();

    /** Groups that are no longer configured for this server. They are stopped when their data are released. */
    private final List<Tracked> removed = new ArrayList<>();

    /**
     * When this server counts as cut off. It is FOREVER while the server is up with a lease, and before it has ever
     * been.
     */
    private Moment cutOffAt = Moment.FOREVER;

    private boolean wasMember;
    private boolean awaitsGateway;

    /** After a jump of the clock, the lease is expected back by this moment. */
    private Moment regrantDue = Moment.NEVER;

    private static final class Tracked {
        private PlacedGroup placed;
        private List<DatumName> data = List.of();

        /** Empty until the start sweep is over, and the checks have a result. */
        private Optional<State> state = Optional.empty();

        Tracked(PlacedGroup placed) {
            this.placed = placed;
        }
    }

    GroupStateTracker(
            DesiredState desiredState,
            Holdings holdings,
            PendingGroups pendingGroups,
            HealthReporter healthReporter,
            List<Action> actions) {
        this.desiredState = desiredState;
        this.holdings = holdings;
        this.pendingGroups = pendingGroups;
        this.healthReporter = healthReporter;
        this.actions = actions;
    }

    /** Takes the groups of the plan in force. */
    void planned() {
        Plan plan = desiredState.plan();
        List<Tracked> former = new ArrayList<>(removed);
        former.addAll(groups.values());
        groups.clear();
        removed.clear();
        for (Tracked tracked : former) {
            Optional<PlacedGroup> present = successor(plan, tracked);
            if (present.filter(this::isOurs).isEmpty()) {
                removed.add(tracked);
            } else if (hasHook(present.get())) {
                // When two groups are merged, an OWNER state is kept, because its hook must still hear of the end.
                groups.merge(present.get().name(), tracked, (one, other) -> isOwner(other) ? other : one);
            }
        }
        plan.groups().values().stream().filter(it -> hasHook(it) && isOurs(it)).forEach(this::track);
    }

    /**
     * Finds the tracked group in a new plan. A group without an id is named after its first datum, so its name may have
     * changed, and it is then found by its data.
     */
    private static Optional<PlacedGroup> successor(Plan plan, Tracked tracked) {
        return Optional.ofNullable(plan.groups().get(tracked.placed.name()))
                .or(() -> tracked.data.stream()
                        .flatMap(it -> plan.find(it).stream())
                        .findFirst());
    }

    private void track(PlacedGroup placed) {
        Tracked tracked = groups.computeIfAbsent(placed.name(), it -> new Tracked(placed));
        tracked.placed = placed;
        tracked.data =
                placed.configuredData().stream().map(ConfiguredDatum::name).toList();
    }

    /** Notes whether the gateway may still bring the lease back. Returns whether that is news. */
    boolean setAwaitsGateway(boolean awaits) {
        boolean isNews = awaits != awaitsGateway;
        awaitsGateway = awaits;
        return isNews;
    }

    /** Notes that the lease has ended only because the time of day jumped. It usually returns after one round trip. */
    void clockJumped(Moment now) {
        regrantDue = now.plus(desiredState.plan().timing().pingTimeout().dividedBy(2));
    }

    /**
     * Reports each state that has changed. Returns when that is due again.
     *
     * @param isMember whether this server is up, and has a lease
     * @param isSwept whether the start sweep is over
     */
    Moment update(Moment now, boolean isMember, boolean isSwept, boolean isLeaving) {
        if (isMember) {
            cutOffAt = Moment.FOREVER;
        } else if (wasMember) {
            cutOffAt = now.plus(CUT_OFF_DELAY);
        }
        wasMember = isMember;

        for (Tracked tracked : List.copyOf(removed)) {
            if (!isHeld(tracked)) {
                removed.remove(tracked);
                stop(tracked);
            }
        }
        for (Tracked tracked : groups.values()) {
            if (isLeaving && !isHeld(tracked)) {
                stop(tracked);
            } else if (isSwept && !isLeaving) {
                next(now, tracked, isMember).ifPresent(state -> report(tracked, state));
            } else if (isOwner(tracked) && isLingering(tracked)) {
                // As in a drain, the hook must now make the service close its keep-alive connections.
                report(tracked, State.STANDBY);
            }
        }
        Moment due = regrantDue.isAfter(now) ? Moment.earlier(regrantDue, cutOffAt) : cutOffAt;
        return groups.isEmpty() || !due.isAfter(now) ? Moment.FOREVER : due;
    }

    /** Returns the present state; empty if the last reported one should stand. */
    private Optional<State> next(Moment now, Tracked tracked, boolean isMember) {
        if (tracked.data.stream().allMatch(it -> holdings.state(it) == HoldingState.ALIVE)) {
            return Optional.of(State.OWNER);
        }
        boolean isExcluded = pendingGroups.isExcluded(now, tracked.placed);
        Fitness fitness =
                healthReporter.fitness(tracked.placed.spec().name()).health().fitness();
        if (isOwner(tracked)) {
            // New settings or a failed check release a datum only to acquire it again, which is no loss of ownership.
            boolean returns = isMember && !isExcluded && tracked.placed.owners().contains(desiredState.self());
            // The lease may be back in a moment: after a jump of the clock, or because this is the server of a pair
            // that asks the gateway only once its lease has ended.
            boolean mayReturn = (awaitsGateway || (!isMember && regrantDue.isAfter(now))) && cutOffAt.isAfter(now);
            if (returns || mayReturn || tracked.data.stream().anyMatch(holdings::isOwned)) {
                return Optional.empty();
            }
            boolean isFit = isMember && !isExcluded && fitness != Fitness.UNFIT && fitness != Fitness.RISING;
            return Optional.of(isFit ? State.STANDBY : State.UNFIT);
        }
        if (desiredState.isPaused()) {
            return Optional.empty();
        }
        if (fitness == Fitness.UNFIT || isExcluded || !cutOffAt.isAfter(now)) {
            return Optional.of(State.UNFIT);
        }
        boolean hasLostLease = !cutOffAt.equals(Moment.FOREVER);
        return fitness.isDecided() && !hasLostLease ? Optional.of(State.STANDBY) : Optional.empty();
    }

    private void stop(Tracked tracked) {
        if (tracked.state.isPresent()) {
            report(tracked, State.STOPPED);
        }
    }

    private void report(Tracked tracked, State state) {
        if (!tracked.state.equals(Optional.of(state))) {
            tracked.state = Optional.of(state);
            actions.add(new Action.Notify(
                    new StateChange(tracked.placed, state, desiredState.plan().epoch())));
        }
    }

    private static boolean isOwner(Tracked tracked) {
        return tracked.state.equals(Optional.of(State.OWNER));
    }

    private boolean isHeld(Tracked tracked) {
        return tracked.data.stream().anyMatch(holdings::isHeld);
    }

    private boolean isLingering(Tracked tracked) {
        return tracked.data.stream().noneMatch(holdings::isOwned) && isHeld(tracked);
    }

    private boolean isOurs(PlacedGroup placed) {
        return placed.spec().servers().contains(desiredState.self());
    }

    private static boolean hasHook(PlacedGroup placed) {
        return placed.spec().supervision().hooks().notifyHook().isPresent();
    }
}
