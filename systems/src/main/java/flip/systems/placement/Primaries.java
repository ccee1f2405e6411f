package flip.systems.placement;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import flip.membership.protocol.PrimaryHistory;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServiceRole;
import flip.membership.protocol.View;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.SystemSpec;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * Reads from a view which servers pass the role checks of a system.
 *
 * <p>Just after a role check is configured, the reports are missing. Until a primary is known, a server without a
 * report keeps its data, but acquires none.
 */
public final class Primaries {
    private Primaries() {}

    /** Servers that report the role of a primary; none if the system has no role check. */
    public static List<ServerId> of(SystemSpec spec, View view) {
        return spec.hasRoleCheck()
                ? spec.servers().stream()
                        .filter(it -> view.isUp(it) && !lacksRole(spec, view, it))
                        .toList()
                : List.of();
    }

    /** Returns whether the system needs a primary, and the server is not known to be one. */
    public static boolean lacksRole(SystemSpec spec, View view, ServerId server) {
        return spec.hasRoleCheck() && view.health(server, spec.name()).role() != ServiceRole.PRIMARY;
    }

    /** Servers that get nothing even if they pass the role check, by the rules of {@link StalePrimaries}. */
    public static ImmutableSet<ServerId> stale(SystemSpec spec, View view) {
        return ImmutableSet.copyOf(Placement.servers(spec, history(spec, view).stale()));
    }

    /** Primaries that are neither owners nor stale; none unless the given server is a primary and an owner. */
    public static Set<ServerId> unmarkedBeside(SystemSpec spec, View view, ServerId owner) {
        List<ServerId> primaries = of(spec, view);
        if (!spec.tracksStalePrimaries() || primaries.size() < 2 || !primaries.contains(owner)) {
            return ImmutableSet.of();
        }
        Set<ServerId> owners = Placement.allOwners(spec, view);
        return owners.contains(owner)
                ? Sets.difference(ImmutableSet.copyOf(primaries), Sets.union(owners, stale(spec, view)))
                : ImmutableSet.of();
    }

    /** Servers that have been live replicas since they last were owners. */
    static ImmutableSet<ServerId> replicas(SystemSpec spec, View view) {
        return ImmutableSet.copyOf(Placement.servers(spec, history(spec, view).replicas()));
    }

    /** Servers that last had the data of a system that has no owner, or is paused. */
    public static ImmutableSet<ServerId> lastOwners(SystemSpec spec, View view) {
        return ImmutableSet.copyOf(Placement.servers(spec, history(spec, view).lastOwners()));
    }

    private static PrimaryHistory.Entry history(SystemSpec spec, View view) {
        return PrimaryHistory.in(view).getOrDefault(spec.name(), PrimaryHistory.Entry.NONE);
    }

    /** Returns whether the plan must give the server nothing, because it is no primary. */
    static boolean rulesOut(SystemSpec spec, View view, ServerId server) {
        return lacksRole(spec, view, server)
                && (view.health(server, spec.name()).role() == ServiceRole.STANDBY
                        || !of(spec, view).isEmpty());
    }

    /** Says why a group of a system with a role check is on no server. */
    public static String whyUnowned(SystemSpec spec, View view, DataGroup group) {
        return of(spec, view).stream()
                .min(Comparator.comparing(stale(spec, view)::contains))
                .map(it -> "the primary "
                        + it
                        + " is "
                        + Obstacles.of(spec, view, it, group).orElse("not ready"))
                .orElse("no server that is up passes the role check");
    }
}
