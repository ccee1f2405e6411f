package flip.systems;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.primitives.ImmutableLongArray;
import flip.membership.protocol.ServerId;
import flip.systems.NodeStatus.DatumStatus;
import flip.systems.catalog.ConfiguredDatum;
import flip.systems.catalog.DataGroupName;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.SystemSpec;
import flip.systems.placement.PlacedGroup;
import flip.systems.placement.Plan;
import java.util.Objects;
import java.util.Optional;

/**
 * Immutable copy of what the status needs from the {@link Reconciler}. It is valid until the next
 * reconciliation.
 *
 * @param reconciliations how many there had been
 * @param ownedSince epoch in which each group got its owners, by its index in the plan
 * @param holdings data that are held here, or have failed here
 * @param removed held data that the plan does not have any more
 * @param awaited servers that must release a group before this one acquires it
 * @param awaitingFence systems whose data wait for a fence
 */
record ReconcilerSnapshot(
        long reconciliations,
        Plan plan,
        boolean paused,
        ImmutableLongArray ownedSince,
        ImmutableMap<DatumName, DatumStatus> holdings,
        ImmutableList<ConfiguredDatum> removed,
        ImmutableMap<DataGroupName, ImmutableSortedSet<ServerId>> awaited,
        ImmutableSet<String> awaitingFence) {
    private static final DatumStatus NOT_HELD =
            new DatumStatus(NodeStatus.HoldingState.DOWN, 0, Optional.empty(), false);

    static ReconcilerSnapshot of(Reconciler reconciler) {
        DesiredState desired = reconciler.desiredState();
        return of(
                reconciler,
                ImmutableLongArray.copyOf(
                        desired.plan().groups().values().stream()
                                .mapToLong(desired.history()::ownedSince)));
    }

    private static ReconcilerSnapshot of(Reconciler reconciler, ImmutableLongArray ownedSince) {
        DesiredState desired = reconciler.desiredState();
        Plan plan = desired.plan();
        ImmutableMap.Builder<DatumName, DatumStatus> holdings = ImmutableMap.builder();
        ImmutableList.Builder<ConfiguredDatum> removed = ImmutableList.builder();
        for (Holding holding : reconciler.holdings().all()) {
            holdings.put(holding.name(), holding.status(desired, reconciler.rollbacks()));
            if (holding.isHeld() && plan.find(holding.name()).isEmpty()) {
                removed.add(holding.configuredDatum());
            }
        }
        return new ReconcilerSnapshot(
                reconciler.reconciliations(),
                plan,
                desired.isPaused(),
                ownedSince,
                holdings.buildOrThrow(),
                removed.build(),
                reconciler.pendingGroups().awaitedByGroup(),
                plan.systems().values().stream()
                        .filter(spec -> !reconciler.fences().allow(spec))
                        .map(SystemSpec::name)
                        .collect(ImmutableSet.toImmutableSet()));
    }

    /** Returns a copy that is up to date. Only what may have changed is copied again. */
    ReconcilerSnapshot updated(Reconciler reconciler) {
        if (!plan.equals(reconciler.desiredState().plan())) {
            return of(reconciler);
        }
        return reconciliations == reconciler.reconciliations() ? this : of(reconciler, ownedSince);
    }

    DatumStatus statusOf(DatumName name) {
        return Objects.requireNonNullElse(holdings.get(name), NOT_HELD);
    }

    ImmutableSortedSet<ServerId> awaitedFor(PlacedGroup placed) {
        return Objects.requireNonNullElse(awaited.get(placed.name()), ImmutableSortedSet.of());
    }
}
