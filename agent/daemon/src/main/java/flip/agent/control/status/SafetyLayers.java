package flip.agent.control.status;

import com.google.common.base.Splitter;
import flip.agent.api.StatusReport.DriverReport;
import flip.agent.api.StatusReport.LayersReport;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.Step;
import flip.systems.catalog.SystemSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Protection of each system when the agent is killed or hangs. The driver or the script helper releases the data. The
 * kernel stops the service when the lease ends.
 */
final class SafetyLayers {
    private static final String KERNEL_LEASE = "kernel_lease";
    private static final Splitter WORDS = Splitter.on(' ').omitEmptyStrings();

    private SafetyLayers() {}

    /**
     * Protection of each system that this server carries, as its driver describes it.
     *
     * @param outdated systems with data that are still held here with former settings
     */
    static Map<String, LayersReport> of(
            ClusterSpec clusterSpec, ServerId self, Map<String, DriverReport> drivers, Set<String> outdated) {
        Map<String, LayersReport> layers = new TreeMap<>();
        for (SystemSpec spec : clusterSpec.systems().values()) {
            if (spec.servers().contains(self)) {
                layers.put(spec.name(), of(spec, drivers, outdated.contains(spec.name())));
            }
        }
        return layers;
    }

    private static LayersReport of(SystemSpec spec, Map<String, DriverReport> drivers, boolean outdated) {
        boolean hasHelper = spec.has(Step.SCRIPTS) && spec.policy() == SystemSpec.NoQuorumPolicy.STOP;
        if (!(spec.firstStep() instanceof ResourceAgent.Driver driver)) {
            return new LayersReport("", false, "", hasHelper);
        }
        List<String> words = Optional.ofNullable(drivers.get(driver.named()))
                .map(report -> WORDS.splitToList(report.words()))
                .orElse(List.of());
        String lease = words.stream()
                .filter(word -> word.startsWith(KERNEL_LEASE + "="))
                .map(word -> word.substring(KERNEL_LEASE.length() + 1))
                .findFirst()
                .orElse("");
        return new LayersReport(
                driver.named(),
                words.contains("will") && spec.steps().size() == 1,
                inForce(lease, spec, outdated),
                hasHelper);
    }

    /** Kernel lease that the data have, if their driver offers this one. */
    private static String inForce(String offered, SystemSpec spec, boolean outdated) {
        Set<Boolean> configured = spec.kernelLeases();
        if (!configured.contains(true) || offered.isEmpty()) {
            return "";
        }
        if (offered.equals(LayersReport.NONE)) {
            return offered;
        }
        if (outdated) {
            return LayersReport.UNKNOWN;
        }
        return configured.contains(false) ? LayersReport.PARTLY : offered;
    }
}
