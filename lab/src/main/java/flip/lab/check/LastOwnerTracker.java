package flip.lab.check;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Order;
import flip.systems.catalog.Step;
import flip.systems.catalog.SystemSpec;
import flip.systems.placement.Move;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Works out for one chosen view which servers may hold each group while they are unhealthy (I13). It follows the owners
 * from view to view, and never reads flip's own record of them.
 */
final class LastOwnerTracker {
    /**
     * The exceptions of one group.
     *
     * @param mayBeUnhealthy servers that can hold it even if they are unhealthy
     * @param named the server that a new move names, which may even take it from an unhealthy owner
     */
    record Exemptions(Set<ServerId> mayBeUnhealthy, Set<ServerId> named) {}

    private final ClusterSpec former;
    private final ClusterSpec document;
    private final Set<ServerId> reinstalled;
    private final Map<DatumName, List<ServerId>> before;
    private final Map<DatumName, List<ServerId>> after = new TreeMap<>();

    /**
     * Begins with what the tracker of the view before has found, if there was one.
     *
     * @param reinstalled servers that have another identity than in the view before
     */
    LastOwnerTracker(
            Optional<LastOwnerTracker> previous, ClusterSpec former, ClusterSpec document, Set<ServerId> reinstalled) {
        this.reinstalled = reinstalled;
        this.former = former;
        this.document = document;
        before = previous.map(it -> it.after).orElse(ImmutableMap.of());
    }

    /**
     * Takes the new owners of a group.
     *
     * @param was one of its data in the view before, with its owners there; empty if the group is new
     */
    Exemptions follow(SystemSpec spec, DataGroup group, Optional<Move> was, List<ServerId> owners) {
        Optional<List<ServerId>> last = was.map(it -> before.get(it.datum()))
                .or(() -> was.<List<ServerId>>map(Move::to).filter(it -> !it.isEmpty()))
                .map(all -> all.stream()
                        .filter(it -> spec.servers().size() == 1 || !reinstalled.contains(it))
                        .toList());
        if (last.isEmpty() || !hasOwnAlive(spec)) {
            return new Exemptions(ImmutableSet.copyOf(spec.servers()), ImmutableSet.of());
        }
        Set<ServerId> named = named(spec, group, was.orElseThrow().datum());
        boolean hasMoved = !owners.isEmpty()
                && owners.stream().noneMatch(reinstalled::contains)
                && (!document.revision().isPaused() || named.containsAll(owners));
        List<ServerId> remembered = hasMoved
                ? owners
                : last.get().stream().filter(spec.servers()::contains).toList();
        group.data().forEach(it -> after.put(new DatumName(spec.name(), it.id()), remembered));
        return new Exemptions(
                ImmutableSet.<ServerId>builder()
                        .addAll(last.get())
                        .addAll(named)
                        .build(),
                named);
    }

    private Set<ServerId> named(SystemSpec spec, DataGroup group, DatumName datum) {
        List<Order> known = Objects.requireNonNull(former.systems().get(spec.name()))
                .groupOf(datum.datum())
                .orElseThrow()
                .orders();
        return group.move().stream()
                .filter(move -> move.kind() == Order.Kind.MOVE)
                .filter(move -> known.stream()
                        .noneMatch(it ->
                                it.note().equals(move.note()) && it.server().equals(move.server())))
                .map(it -> new ServerId(it.server()))
                .collect(ImmutableSet.toImmutableSet());
    }

    /** Returns whether {@code "when_all_fail": "keep"} bars a takeover. No simulated script is one of flip's own. */
    private static boolean hasOwnAlive(SystemSpec spec) {
        return spec.has(Step.SCRIPTS)
                && spec.kind() != SystemSpec.Kind.REPLICATE
                && !spec.supervision().ownership().releasesWhenAllFail();
    }
}
