package flip.systems.reconciler;

import flip.systems.catalog.ConfiguredDatum;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Verb;
import flip.systems.event.Run;
import flip.systems.event.RunOutcome;
import flip.systems.placement.PlacedGroup;
import flip.systems.placement.Plan;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Tracks the units of systemd that may have been running here before flip took charge of them. The owner adopts such a
 * copy when it starts the unit. Every other server has to stop its copy before it settles, or the owner would start a
 * second one (I3). That includes a server which loses the datum before it has started the unit, because releasing what
 * it has acquired would leave the copy running.
 */
final class ForeignUnits {
    private final DesiredState desiredState;
    private final Holdings holdings;

    /** Data whose unit this server has neither started nor begun to stop. */
    private final Set<DatumName> unclaimed = new TreeSet<>();

    ForeignUnits(DesiredState desiredState, Holdings holdings) {
        this.desiredState = desiredState;
        this.holdings = holdings;
    }

    /** Takes the plan from before the one that has just come into force. */
    void planned(Plan before) {
        Plan plan = desiredState.plan();
        Set<DatumName> earlier = new TreeSet<>(unclaimed);
        unclaimed.clear();
        plan.groups().values().stream()
                .filter(placed -> placed.spec().unit().isPresent())
                .filter(placed -> placed.spec().servers().contains(desiredState.self()))
                .flatMap(placed -> placed.configuredData().stream())
                .filter(datum -> earlier.contains(datum.name()) || isNew(datum, before))
                .forEach(datum -> {
                    if (desiredState.isOwnedElsewhere(datum.name())) {
                        holdings.sweepForeignUnit(datum);
                    } else {
                        unclaimed.add(datum.name());
                    }
                });
    }

    private boolean isNew(ConfiguredDatum datum, Plan before) {
        boolean foreign = holdings.isForeignPossible();
        Optional<String> formerUnit =
                before.find(datum.name()).flatMap(it -> it.spec().unit());
        return (foreign && before.owners(datum.name()).isEmpty())
                || (before.view().isFormed() && !formerUnit.equals(datum.spec().unit()));
    }

    /** Notes that a start has adopted the unit for its whole group, so that the ordinary release will stop it. */
    void runEnded(Run run, RunOutcome outcome) {
        if (run.verb() == Verb.ALIVE && run.unit().isPresent() && outcome.mayHaveBegun()) {
            desiredState
                    .plan()
                    .find(new DatumName(run.system(), run.datum()))
                    .filter(placed -> placed.spec().unit().equals(run.unit()))
                    .map(PlacedGroup::configuredData)
                    .ifPresent(data -> data.forEach(datum -> unclaimed.remove(datum.name())));
        }
    }
}
