package flip.agent.cli.doctor;

import flip.agent.api.StatusReport;
import flip.agent.config.host.HostSubnets;
import flip.agent.config.host.HostSubnets.Mismatch;
import flip.agent.config.value.Settings;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Checks that each floating IP lies in a subnet of its interface. */
final class SubnetCheck {
    /** Thousands of addresses may have the same wrong interface. */
    private static final int MAX_FINDINGS = 5;

    private SubnetCheck() {}

    /** A misplaced address fails unless a running cluster already has it, because flip refuses only a new one. */
    static List<Finding> findings(Settings settings, Optional<StatusReport> agent) {
        return HostSubnets.mismatches(settings.clusterSpec(), settings.self()).stream()
                .sorted(Comparator.comparing(it -> !it.isMisplaced()))
                .limit(MAX_FINDINGS)
                .map(it -> it.isMisplaced()
                                && agent.filter(report -> has(report, it)).isEmpty()
                        ? Finding.fail("address", it.what(), it.remedy())
                        : Finding.warn("address", it.what(), it.remedy()))
                .toList();
    }

    private static boolean has(StatusReport report, Mismatch address) {
        return report.epoch() > 0
                && report.systems().values().stream().anyMatch(it -> it.data().containsKey(address.datum()));
    }
}
