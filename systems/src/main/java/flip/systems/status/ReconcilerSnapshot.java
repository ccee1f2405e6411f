package flip.systems.status;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedSet;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ConfiguredDatum;
import flip.systems.catalog.DataGroupName;
import flip.systems.catalog.SystemSpec;
import flip.systems.placement.PlacedGroup;
import flip.systems.placement.Plan;
import flip.systems.reconciler.DesiredState;
import flip.systems.reconciler.Guards;
import flip.systems.reconciler.Holdings;
import flip.systems.reconciler.Reconciler;
import flip.systems.status.NodeStatus.DatumStatus;
import java.util.List;
import java.util.Objects;

/**
 * Immutable copy of what the status needs from the {@link Reconciler}. It is valid until the next reconciliation.
 *
 * @param reconciliations number of reconciliations before this copy
 * @param holdings data that are held here, or have failed here
 * @param awaited servers that must release a group before this one acquires it
 * @param awaitingFence systems whose data wait for a fence
 * @param guarded for each group that waits for its system's guard, the lost server that may still be releasing it
 */
record ReconcilerSnapshot(
        long reconciliations,
        Plan plan,
        boolean paused,
        ImmutableList<Holdings.Entry> holdings,
        ImmutableMap<DataGroupName, ImmutableSortedSet<ServerId>> awaited,
        ImmutableSet<String> awaitingFence,
        ImmutableMap<DataGroupName, ServerId> guarded) {
    static DatumStatus status(Holdings.Entry entry, Plan plan) {
        return new DatumStatus(
                entry.state(),
                entry.failures(),
                entry.lastFailure(),
                entry.aliveOrStarting() && plan.isOutdated(entry.datum()),
                entry.steps(),
                entry.failedRelease());
    }

    /** Copies the state. It looks up no datum in the plan, because thousands of look-ups would delay the node. */
    static ReconcilerSnapshot of(Reconciler reconciler) {
        DesiredState desired = reconciler.desiredState();
        Plan plan = desired.plan();
        return new ReconcilerSnapshot(
                reconciler.reconciliations(),
                plan,
                desired.isPaused(),
                reconciler.holdings().copy(reconciler.rollbacks()),
                reconciler.pendingGroups().awaitedByGroup(),
                plan.systems().values().stream()
                        .filter(spec -> !reconciler.fences().allow(spec))
                        .map(SystemSpec::name)
                        .collect(ImmutableSet.toImmutableSet()),
                guarded(reconciler.guards(), plan));
    }

    private static ImmutableMap<DataGroupName, ServerId> guarded(Guards guards, Plan plan) {
        ImmutableMap.Builder<DataGroupName, ServerId> guarded = ImmutableMap.builder();
        if (guards.isAnyOpen()) {
            plan.groups().forEach((name, placed) -> guards.awaited(placed).ifPresent(it -> guarded.put(name, it)));
        }
        return guarded.buildOrThrow();
    }

    /** Returns this copy if it is up to date, or else a new one. */
    ReconcilerSnapshot updated(Reconciler reconciler) {
        boolean isCurrent = reconciliations == reconciler.reconciliations()
                && plan.equals(reconciler.desiredState().plan());
        return isCurrent ? this : of(reconciler);
    }

    /** Held data that the plan does not have any more. */
    List<ConfiguredDatum> removed() {
        return holdings.stream()
                .filter(Holdings.Entry::held)
                .map(Holdings.Entry::datum)
                .filter(it -> plan.find(it.name()).isEmpty())
                .toList();
    }

    ImmutableSortedSet<ServerId> awaitedFor(PlacedGroup placed) {
        return Objects.requireNonNullElse(awaited.get(placed.name()), ImmutableSortedSet.of());
    }
}
