package flip.systems.reconciler;

import com.google.common.collect.Lists;
import flip.systems.catalog.AddressTools;
import flip.systems.catalog.ConfiguredDatum;
import flip.systems.catalog.DataGroupName;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Step;
import flip.systems.catalog.Verb;
import flip.systems.placement.PlacedGroup;
import flip.systems.placement.Plan;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds the data that need another {@code alive}, because a user's {@code down} script has run for a part of their
 * group.
 *
 * <p>The data of a group often share one service, which {@code alive} starts and {@code down} stops. When an operator
 * removes one address of a singleton, its {@code down} therefore stops the service that the other addresses still need.
 * So once the last such {@code down} has succeeded, {@code alive} runs again for each remaining datum, one at a time.
 */
final class ShrunkenGroups {
    /** Data that leave a group, and those that stay. */
    private record Departure(List<DatumName> leaving, List<DatumName> staying) {}

    private final DesiredState desiredState;
    private final Holdings holdings;
    private final List<Departure> departures = new ArrayList<>();
    private final Set<DatumName> due = new TreeSet<>();

    ShrunkenGroups(DesiredState desiredState, Holdings holdings) {
        this.desiredState = desiredState;
        this.holdings = holdings;
    }

    /** Takes the plan from before a change of the configuration. */
    void revised(Plan before) {
        for (PlacedGroup former : before.ours()) {
            if (former.group().data().size() == 1) {
                continue; // It stays or leaves as a whole.
            }
            List<DatumName> data = names(former);
            // A datum that has just joined the group stays, too, because its alive may run before the down.
            note(
                    data.stream().filter(it -> !desiredState.isAssignedHere(it)).toList(),
                    data.stream()
                            .filter(desiredState::isAssignedHere)
                            .flatMap(it -> desiredState.plan().find(it).stream())
                            .map(PlacedGroup::name)
                            .distinct()
                            .flatMap(it -> names(Objects.requireNonNull(
                                            desiredState.plan().groups().get(it)))
                                    .stream())
                            .toList());
        }
    }

    /** Notes that a group goes on without a datum that was added to it, and has failed. */
    void skipped(PlacedGroup placed, DatumName name) {
        note(
                List.of(name),
                names(placed).stream().filter(it -> !it.equals(name)).toList());
    }

    private void note(List<DatumName> leaving, List<DatumName> staying) {
        if (!staying.isEmpty() && leaving.stream().anyMatch(this::awaitsDown)) {
            departures.add(new Departure(leaving, staying));
        }
    }

    /** Returns the steps whose {@code alive} should run again now. */
    List<Holding> takeDue() {
        for (Iterator<Departure> all = departures.iterator(); all.hasNext(); ) {
            Departure departure = all.next();
            if (departure.leaving().stream().noneMatch(this::awaitsDown)) {
                due.addAll(departure.staying());
                all.remove();
            }
        }
        List<Holding> next = new ArrayList<>();
        Map<DataGroupName, Boolean> isBusy = new TreeMap<>();
        for (Iterator<DatumName> all = due.iterator(); all.hasNext(); ) {
            DatumName name = all.next();
            Optional<Holding> step = scripts(name).filter(Holding::isAliveOrStarting);
            Optional<PlacedGroup> placed = desiredState.plan().find(name);
            if (step.isEmpty() || placed.isEmpty()) {
                all.remove(); // If it is acquired again, its alive runs anyway.
            } else if (!isBusy.computeIfAbsent(placed.get().name(), _ -> isRunning(placed.get()))) {
                isBusy.put(placed.get().name(), true);
                next.add(step.get());
                all.remove();
            }
        }
        return next;
    }

    private boolean awaitsDown(DatumName name) {
        return scripts(name)
                .filter(it -> !AddressTools.contains(it.resourceAgent().name(Verb.DOWN)))
                .isPresent();
    }

    private boolean isRunning(PlacedGroup placed) {
        return names(placed).stream().flatMap(it -> holdings.steps(it).stream()).anyMatch(Holding::isRunning);
    }

    private Optional<Holding> scripts(DatumName name) {
        return holdings.steps(name).stream()
                .filter(it -> it.isHeld() && it.step() == Step.SCRIPTS)
                .findFirst();
    }

    private static List<DatumName> names(PlacedGroup placed) {
        return Lists.transform(placed.configuredData(), ConfiguredDatum::name);
    }
}
