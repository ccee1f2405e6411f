package flip.systems.status;

import com.google.common.collect.ImmutableSet;
import flip.membership.protocol.View;
import flip.systems.catalog.DataGroupName;
import flip.systems.placement.PlacedGroup;
import flip.systems.placement.Plan;
import flip.systems.reconciler.HoldingState;
import flip.systems.reconciler.Reconciler;
import java.util.Set;
import java.util.TreeSet;

/**
 * Groups that have failed on some server, and that no server is known to have held since.
 *
 * <p>If {@code alive} fails everywhere, all exclusions can expire before any owner has lacked the group for
 * {@link Reconciler#OUTAGE_GRACE}. Neither the view nor a header shows the failure then, so without this memory the
 * outage would seem to be over (I22).
 */
final class UnrecoveredGroups {
    private final Reconciler reconciler;
    private final Set<DataGroupName> groups = new TreeSet<>();

    UnrecoveredGroups(Reconciler reconciler) {
        this.reconciler = reconciler;
    }

    /** Remembers the failures of a plan that is about to be replaced. */
    void planEnds(OwnerReports owners) {
        Plan plan = owners.plan();
        View view = plan.view();
        // Most views have no failure, and then a takeover does not wait for a look at each group.
        if (!view.exclusions().isEmpty()
                || view.conditions().values().stream()
                        .anyMatch(it -> !it.failed().isEmpty())) {
            plan.groups().values().stream()
                    .filter(it -> isExcludedSomewhere(view, it))
                    .forEach(it -> groups.add(it.name()));
        }
        forgetRecovered(owners);
    }

    ImmutableSet<DataGroupName> current(OwnerReports owners) {
        forgetRecovered(owners);
        return ImmutableSet.copyOf(groups);
    }

    static boolean isExcludedSomewhere(View view, PlacedGroup placed) {
        return placed.spec().servers().stream()
                .anyMatch(it ->
                        view.isExcluded(it, placed.spec().name(), placed.group().name()));
    }

    private void forgetRecovered(OwnerReports owners) {
        groups.removeIf(name -> {
            PlacedGroup placed = owners.plan().groups().get(name);
            return placed == null || placed.group().isDisabled() || isHeld(placed, owners);
        });
    }

    private boolean isHeld(PlacedGroup placed, OwnerReports owners) {
        return placed.configuredData().stream()
                        .filter(it -> !reconciler.rollbacks().hasFailedToAdd(it.name()))
                        .allMatch(it -> reconciler.holdings().state(it.name()) == HoldingState.ALIVE)
                || placed.owners().stream().anyMatch(it -> owners.about(it, placed) == OwnerReports.Answer.HELD);
    }
}
