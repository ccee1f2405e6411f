package flip.systems.placement;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.SystemSpec;
import java.util.List;
import java.util.Optional;

/** Homes and owners before a change. A group is found by its data, because its name may change. */
final class PreviousPlacement {
    private final Plan plan;

    PreviousPlacement(ClusterSpec before, View view) {
        plan = new Plan(before, view, before.configuration().roster().ids().first());
    }

    /** Home and stand-ins; empty for a new group. */
    List<ServerId> preferenceList(SystemSpec spec, DataGroup group) {
        return find(spec, group).map(was -> was.group().preferenceList()).orElse(ImmutableList.of());
    }

    Optional<ServerId> owner(SystemSpec spec, DataGroup group) {
        return find(spec, group)
                .filter(was -> was.spec().kind() != SystemSpec.Kind.REPLICATE)
                .flatMap(was -> was.owners().stream().findFirst());
    }

    Optional<PlacedGroup> find(SystemSpec spec, DataGroup group) {
        return group.data().stream()
                .flatMap(datum -> plan.find(new DatumName(spec.name(), datum.id())).stream())
                .findFirst();
    }
}
