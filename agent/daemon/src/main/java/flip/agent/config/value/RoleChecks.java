package flip.agent.config.value;

import flip.agent.api.Remedies;
import flip.agent.config.json.Problem;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.HealthCheck;
import flip.systems.catalog.SystemSpec;
import java.util.List;

/**
 * Finds a role check that is not authoritative, and has no ordinary check beside it that can tell a replica from a
 * primary that is stopped or in its crash recovery. flip would take that primary for a live replica, and then trust its
 * old data.
 */
public final class RoleChecks {
    public static final String REMEDY = Remedies.UNSAFE_ROLE_CHECK;

    private RoleChecks() {}

    /** Returns the names of the systems that have such a role check. */
    public static List<String> unsafeSystems(ClusterSpec cluster) {
        return cluster.systems().values().stream()
                .filter(RoleChecks::isUnsafe)
                .map(SystemSpec::name)
                .toList();
    }

    public static boolean isUnsafe(SystemSpec system) {
        return system.tracksStalePrimaries()
                && system.supervision().health().stream().noneMatch(RoleChecks::canShowReadiness);
    }

    /** Says what is wrong, in the same words for a file and for a running cluster. */
    public static String fault(String system) {
        return "the role check of system " + system + " cannot tell a replica from a primary that is stopped or"
                + " starting, so a former primary with old data could get the address";
    }

    /** Returns whether this problem of a file is such a role check. */
    public static boolean isReportedBy(Problem problem) {
        return problem.remedy().equals(REMEDY);
    }

    private static boolean canShowReadiness(HealthCheck check) {
        return !check.role()
                && !check.isAdvisory()
                && switch (check.kind()) {
                    case HTTP, COMMAND, FILE, PLUGIN -> true;
                    case TCP, PROCESS, PING, INTERFACE -> false;
                };
    }
}
