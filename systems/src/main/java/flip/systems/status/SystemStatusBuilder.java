package flip.systems.status;

import com.google.common.base.Suppliers;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;
import flip.systems.catalog.ConfiguredDatum;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.SystemSpec;
import flip.systems.placement.PlacedGroup;
import flip.systems.placement.Plan;
import flip.systems.status.NodeStatus.DatumStatus;
import flip.systems.status.NodeStatus.GroupStatus;
import flip.systems.status.NodeStatus.Outage;
import flip.systems.status.NodeStatus.SystemStatus;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Builds the systems' part of a {@link NodeStatus}: the plan, and what this server holds. That visits every group, and
 * the status is read each second, so the result is reused for as long as its inputs stay the same.
 */
final class SystemStatusBuilder {

    private final ReconcilerSnapshot snapshot;
    private final OutageDetector.Facts facts;
    private final OwnerReports owners;
    private final Supplier<ImmutableSortedMap<String, SystemStatus>> systems;

    SystemStatusBuilder(ReconcilerSnapshot snapshot, OutageDetector.Facts facts, OwnerReports owners) {
        this.snapshot = snapshot;
        this.facts = facts;
        this.owners = owners;
        systems = Suppliers.memoize(() -> of(snapshot, new OutageDetector(snapshot, facts, owners)));
    }

    /** Returns whether the other builder would build the same. */
    boolean isLike(SystemStatusBuilder other) {
        return snapshot.reconciliations() == other.snapshot.reconciliations()
                && snapshot.plan().equals(other.snapshot.plan())
                && facts.equals(other.facts)
                && owners.answersLike(other.owners);
    }

    /** Any thread may call this. */
    ImmutableSortedMap<String, SystemStatus> build() {
        return systems.get();
    }

    /**
     * Builds the status of all systems in the plan. A held datum that the plan does not have any more is a group of its
     * own, until it is released.
     */
    private static ImmutableSortedMap<String, SystemStatus> of(ReconcilerSnapshot snapshot, OutageDetector outages) {
        Plan plan = snapshot.plan();
        Map<String, SystemSpec> specs = new TreeMap<>(plan.systems());
        Table<String, String, GroupStatus> groups = TreeBasedTable.create();
        for (PlacedGroup placed : plan.groups().values()) {
            groups.put(placed.spec().name(), placed.group().name(), status(placed, snapshot, outages));
        }
        for (ConfiguredDatum removed : snapshot.removed()) {
            DatumName name = removed.name();
            specs.putIfAbsent(name.system(), removed.spec());
            String group = name.datum();
            while (groups.contains(name.system(), group)) {
                group += " (former)";
            }
            groups.put(
                    name.system(),
                    group,
                    new GroupStatus(
                            ImmutableList.of(),
                            ImmutableList.of(),
                            ImmutableList.of(),
                            ImmutableSortedMap.of(name.datum(), outages.statusHere(name)),
                            ImmutableSortedSet.of(),
                            Optional.empty(),
                            Outage.NONE));
        }
        return specs.values().stream()
                .collect(ImmutableSortedMap.toImmutableSortedMap(
                        String::compareTo,
                        SystemSpec::name,
                        spec -> new SystemStatus(
                                spec.kind(),
                                spec.policy(),
                                spec.guard(),
                                snapshot.awaitingFence().contains(spec.name()),
                                ImmutableSortedMap.copyOf(groups.row(spec.name())))));
    }

    private static GroupStatus status(PlacedGroup placed, ReconcilerSnapshot snapshot, OutageDetector outages) {
        ImmutableSortedMap.Builder<String, DatumStatus> data = ImmutableSortedMap.naturalOrder();
        for (ConfiguredDatum datum : placed.configuredData()) {
            data.put(datum.datum().id(), outages.statusHere(datum.name()));
        }
        return new GroupStatus(
                placed.owners(),
                outages.holders(placed),
                outages.releasing(placed),
                data.buildOrThrow(),
                snapshot.awaitedFor(placed),
                Optional.ofNullable(snapshot.guarded().get(placed.name())),
                outages.of(placed));
    }
}
