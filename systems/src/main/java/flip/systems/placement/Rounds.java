package flip.systems.placement;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.SystemSpec;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Placement in a cluster that an earlier version of flip formed, until its first change. Its
 * document has no homes, and old and new servers must compute one plan (I3).
 *
 * <p>Round 1 gives each group to the preferred server, or the next in turn. Round 2 deals on the
 * groups of servers that are not up, and round 3 those of servers that are excluded from them.
 */
final class Rounds {
    private final SystemSpec spec;
    private final Map<String, ServerId> owners = new TreeMap<>();

    /** Index of the next server in turn. */
    private int next;

    Rounds(SystemSpec spec, List<ServerId> up, Function<DataGroup, List<ServerId>> eligible) {
        this.spec = spec;
        for (DataGroup group : spec.groups()) {
            group.preferred().stream()
                    .filter(spec.servers()::contains)
                    .findFirst()
                    .ifPresentOrElse(
                            preferred -> owners.put(group.name(), preferred),
                            () -> giveToNext(group, spec.servers()));
        }
        moveTo(group -> up);
        moveTo(eligible);
    }

    ImmutableList<ServerId> owners(DataGroup group) {
        return ImmutableList.of(Objects.requireNonNull(owners.get(group.name())));
    }

    private void moveTo(Function<DataGroup, List<ServerId>> allowed) {
        for (DataGroup group : spec.groups()) {
            List<ServerId> among = allowed.apply(group);
            if (!among.contains(owners.get(group.name()))) {
                giveToNext(group, among);
            }
        }
    }

    /** Gives the group to the next server in turn that is one of {@code among}. */
    private void giveToNext(DataGroup group, List<ServerId> among) {
        ServerId server;
        do {
            server = spec.servers().get(next);
            next = (next + 1) % spec.servers().size();
        } while (!among.contains(server));
        owners.put(group.name(), server);
    }
}
