package flip.systems;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;
import flip.systems.NodeStatus.DatumStatus;
import flip.systems.NodeStatus.GroupStatus;
import flip.systems.NodeStatus.HoldingState;
import flip.systems.NodeStatus.Outage;
import flip.systems.NodeStatus.SystemStatus;
import flip.systems.catalog.ConfiguredDatum;
import flip.systems.catalog.SystemSpec;
import flip.systems.placement.PlacedGroup;
import flip.systems.placement.Plan;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Builds the systems' part of a {@link NodeStatus}: the plan, and what this server holds. */
final class SystemStatusBuilder {
    private static final DatumStatus NOT_HELD =
            new DatumStatus(HoldingState.DOWN, 0, Optional.empty(), false);

    private SystemStatusBuilder() {}

    /**
     * Builds the status of all systems in the plan. A held datum that the plan does not have any
     * more is a group of its own, until it is released.
     */
    static ImmutableSortedMap<String, SystemStatus> of(
            Reconciler reconciler, OutageDetector outages) {
        Plan plan = reconciler.desiredState().plan();
        Map<String, SystemSpec> specs = new TreeMap<>(plan.systems());
        Table<String, String, GroupStatus> groups = TreeBasedTable.create();
        for (PlacedGroup placed : plan.groups().values()) {
            groups.put(
                    placed.spec().name(),
                    placed.group().name(),
                    status(placed, reconciler, outages.of(placed)));
        }
        for (Holding holding : reconciler.holdings().all()) {
            if (holding.isHeld() && plan.find(holding.name()).isEmpty()) {
                String system = holding.name().system();
                specs.putIfAbsent(system, holding.configuredDatum().spec());
                String group = holding.name().datum();
                while (groups.contains(system, group)) {
                    group += " (former)";
                }
                groups.put(
                        system,
                        group,
                        new GroupStatus(
                                ImmutableList.of(),
                                ImmutableSortedMap.of(
                                        holding.name().datum(),
                                        holding.status(
                                                reconciler.desiredState(), reconciler.rollbacks())),
                                ImmutableSortedSet.of(),
                                Outage.NONE));
            }
        }
        return specs.values().stream()
                .collect(
                        ImmutableSortedMap.toImmutableSortedMap(
                                String::compareTo,
                                SystemSpec::name,
                                spec ->
                                        new SystemStatus(
                                                spec.kind(),
                                                spec.policy(),
                                                ImmutableSortedMap.copyOf(
                                                        groups.row(spec.name())))));
    }

    private static GroupStatus status(PlacedGroup placed, Reconciler reconciler, Outage outage) {
        ImmutableSortedMap.Builder<String, DatumStatus> data = ImmutableSortedMap.naturalOrder();
        for (ConfiguredDatum datum : placed.configuredData()) {
            data.put(
                    datum.datum().id(),
                    reconciler
                            .holdings()
                            .find(datum.name())
                            .map(it -> it.status(reconciler.desiredState(), reconciler.rollbacks()))
                            .orElse(NOT_HELD));
        }
        return new GroupStatus(
                placed.owners(),
                data.buildOrThrow(),
                reconciler
                        .pendingGroups()
                        .find(placed.name())
                        .map(PendingGroup::awaited)
                        .orElse(ImmutableSortedSet.of()),
                outage);
    }
}
