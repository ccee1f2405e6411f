package flip.agent.config.rules;

import flip.agent.config.json.Problems;
import flip.agent.config.value.WrittenCluster.WrittenCheck;
import flip.agent.config.value.WrittenCluster.WrittenSystem;
import flip.systems.catalog.HealthCheck;
import java.util.List;

/**
 * Finds a role check without an ordinary check that can tell a replica from a primary in its crash recovery. flip would
 * take that primary for a live replica, and then trust its old data.
 */
final class RoleChecks {
    private RoleChecks() {}

    static void check(WrittenSystem system, Problems problems) {
        List<WrittenCheck> checks = system.health();
        if (!system.spec().tracksStalePrimaries() || checks.stream().anyMatch(it -> canShowReadiness(it.check()))) {
            return;
        }
        checks.stream()
                .filter(it -> it.check().role())
                .findFirst()
                .ifPresent(role -> problems.warning(
                        role.target(),
                        "no other check of system " + system.spec().name() + " shows that the service answers requests,"
                                + " so a former primary that starts with old data could get the address",
                        "Add a check that fails while the service is starting, such as a command that runs pg_isready."
                                + " A tcp or process check passes too early."));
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
