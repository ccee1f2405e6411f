package flip.lab.check;

import flip.systems.catalog.DataGroupName;
import flip.systems.catalog.DatumName;
import flip.systems.status.NodeStatus;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A group, as the plan of one server has it. */
record PlannedGroup(DataGroupName name, Set<String> data) {
    /** Finds the group of a datum; empty if the plan lacks the datum. */
    static Optional<PlannedGroup> of(NodeStatus status, DatumName datum) {
        return Stream.ofNullable(status.systems().get(datum.system()))
                .flatMap(system -> system.groups().entrySet().stream())
                .map(it -> new PlannedGroup(
                        new DataGroupName(datum.system(), it.getKey()),
                        it.getValue().data().keySet()))
                .filter(group -> group.contains(datum))
                .findFirst();
    }

    /** Matches a datum, and the other data of its group. */
    static Predicate<DatumName> movesWith(NodeStatus status, DatumName datum) {
        Optional<PlannedGroup> group = of(status, datum);
        return group.isPresent() ? group.get()::contains : datum::equals;
    }

    private boolean contains(DatumName datum) {
        return datum.system().equals(name.system()) && data.contains(datum.datum());
    }
}
