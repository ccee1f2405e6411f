package flip.agent.control.status;

import flip.agent.api.ElectionReport;
import flip.agent.config.value.WatchedAddresses;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.SystemSpec;
import java.util.Collection;

/** Tells whether fencing tokens concern the operator of a cluster. flip's own tools for addresses need none. */
public final class FencingTokens {
    private FencingTokens() {}

    /** Returns whether there are jobs, scripts or elections. A cluster without systems is there for elections. */
    public static boolean mayBeUsed(ClusterSpec clusterSpec, ElectionReport elections) {
        Collection<SystemSpec> systems = clusterSpec.systems().values();
        return systems.isEmpty()
                || systems.stream().anyMatch(FencingTokens::hasOwnPrograms)
                || elections.pathCount() > 0
                || elections.clusterLockCount() > 0
                || elections.elected() > 0;
    }

    private static boolean hasOwnPrograms(SystemSpec spec) {
        return !WatchedAddresses.isBuiltIn(spec)
                || spec.steps().size() > 1
                || spec.isFollower()
                || !spec.supervision().programs().isEmpty();
    }
}
