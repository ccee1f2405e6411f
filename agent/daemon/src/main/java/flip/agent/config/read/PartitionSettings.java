package flip.agent.config.read;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import flip.agent.config.value.WatchedAddresses;
import flip.agent.os.IpAddress;
import flip.systems.catalog.AddressTools;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.Guard;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.Step;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.SystemSpec.NoQuorumPolicy;
import flip.systems.catalog.Verb;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Reads the two settings of a system that decide what happens when its owner is cut off: {@code no_quorum_policy} and
 * {@code guard}. Their defaults depend on the text of the configuration alone, and never on a host, because all servers
 * must arrive at the same values.
 */
final class PartitionSettings {
    private static final ImmutableMap<String, NoQuorumPolicy> POLICIES =
            ImmutableMap.of("freeze", NoQuorumPolicy.FREEZE, "stop", NoQuorumPolicy.STOP);

    /** What flip's own messages suggest for a {@code down} that has nothing to do. */
    private static final ImmutableSet<String> NO_OP_SCRIPTS = ImmutableSet.of("/bin/true", "/usr/bin/true");

    private PartitionSettings() {}

    static NoQuorumPolicy policy(
            JsonFields system,
            SystemSpec.Kind kind,
            List<ResourceAgent> steps,
            SystemSpec.Conflict conflict,
            List<DataGroup> groups) {
        boolean hasOnlyScripts = steps.stream().allMatch(it -> it.step() == Step.SCRIPTS) && !system.has("follow");
        // A replicated system has no single owner to protect. The other case is the original flip, which documents
        // that nothing changes in a total partition, and in which an owner that is cut off yields to its successor.
        boolean freezes = hasOnlyScripts
                && (kind == SystemSpec.Kind.REPLICATE
                        || (WatchedAddresses.isYieldedByWatch(conflict, steps.get(0)) && holdsOnlyAddresses(groups)));
        return system.choice("no_quorum_policy", POLICIES)
                .orElse(freezes ? NoQuorumPolicy.FREEZE : NoQuorumPolicy.STOP);
    }

    private static boolean holdsOnlyAddresses(List<DataGroup> groups) {
        return groups.stream()
                .flatMap(group -> group.data().stream())
                .allMatch(datum -> IpAddress.ofDatum(datum.id()).isPresent());
    }

    /**
     * Reads the guard of a system whose other settings are known. A user's own {@code down} may take as long as its
     * time limit allows, so that is the default. The cluster's guard counts only if it is longer, because a short one
     * was probably written for the addresses.
     */
    static Guard guard(JsonFields system, SystemSpec spec) {
        Optional<Guard> written = system.duration("guard", Duration.ofMillis(1)).map(it -> new Guard(it, false));
        if (written.isPresent()) {
            if (spec.with(written.get()).ownGuard().isZero()) {
                system.problems()
                        .warning(
                                system.object().find("guard").orElseThrow().position(),
                                "the \"guard\" of system " + spec.name() + " has no effect",
                                spec.kind() == SystemSpec.Kind.REPLICATE
                                        ? "Remove it, because a replicated system runs on all its servers anyway."
                                        : "Write \"no_quorum_policy\": \"stop\", or a server that is cut off releases nothing.");
            }
            return written.get();
        }
        return hasOwnDown(spec) ? new Guard(spec.timeout(Step.SCRIPTS), true) : Guard.NONE;
    }

    private static boolean hasOwnDown(SystemSpec spec) {
        return spec.steps().stream()
                .filter(it -> it.step() == Step.SCRIPTS)
                .map(it -> it.name(Verb.DOWN))
                .anyMatch(down -> !AddressTools.contains(down) && !NO_OP_SCRIPTS.contains(down));
    }
}
