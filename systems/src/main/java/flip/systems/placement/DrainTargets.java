package flip.systems.placement;

import static java.util.Comparator.comparing;

import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.SystemSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Chooses where the groups go when several servers are drained together.
 *
 * <p>{@link StandIns} plans for any servers that may fail, so the stand-ins of a group may be drained too, and a hash
 * would then decide. A drain names its servers in advance, so each group can get the remaining server with the lowest
 * {@link Load} as its first stand-in. The document that ends the drain has the usual stand-ins again.
 */
final class DrainTargets {
    private DrainTargets() {}

    static void assign(ClusterSpec next, Iterable<Slot> slots, PreviousPlacement former, View view) {
        LoadCounter loads = new LoadCounter(next);
        List<Slot> leaving = new ArrayList<>();
        for (Slot slot : slots) {
            former.owner(slot.spec(), slot.group()).ifPresent(owner -> {
                loads.add(slot.spec().name(), owner);
                if (isDrainedWithOthers(slot, owner)) {
                    leaving.add(slot);
                }
            });
        }
        // A rolling drain takes its steps in this order, and must end where its preview has said.
        leaving.sort(comparing((Slot it) -> it.spec().name())
                .thenComparing(it -> it.group().data().get(0).id()));
        Map<String, Candidates> bySystem = new TreeMap<>();
        for (Slot slot : leaving) {
            String system = slot.spec().name();
            Candidates candidates = bySystem.computeIfAbsent(system, it -> new Candidates(slot.spec(), view));
            Set<ServerId> fittest = candidates.fittest(candidates.eligible(slot.group()));
            Optional<ServerId> target =
                    slot.order().stream().filter(fittest::contains).findFirst();
            if (target.isEmpty() && slot.spec().kind() == SystemSpec.Kind.SHARD) {
                target = loads.leastLoaded(system, List.copyOf(fittest));
                target.ifPresent(slot.preferenceList()::add);
            }
            ServerId owner = former.owner(slot.spec(), slot.group()).orElseThrow();
            target.ifPresent(it -> loads.move(system, owner, it));
        }
    }

    /** The stand-ins already spread the groups of a single server, and its drain should do what its failure does. */
    private static boolean isDrainedWithOthers(Slot slot, ServerId owner) {
        return slot.group().blockingOrder(owner).isPresent()
                && slot.spec().servers().stream()
                        .anyMatch(it -> !it.equals(owner)
                                && slot.group().blockingOrder(it).isPresent());
    }
}
