package flip.agent.host;

import com.google.common.collect.Maps;
import flip.agent.api.Problem;
import flip.agent.api.ProblemCode;
import flip.agent.os.NetworkCapability;
import flip.membership.protocol.Fitness;
import flip.systems.Event;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The capabilities that this agent lacks, and the systems that need them. */
record MissingPrivileges(List<NetworkCapability> capabilities, Set<String> systems) {
    List<Problem> problems() {
        if (systems.isEmpty()) {
            return List.of();
        }
        return capabilities.stream()
                .map(it -> Problem.of(ProblemCode.PRIVILEGE_MISSING, reason(it)))
                .toList();
    }

    /**
     * Lets this host come last. That counts at the second look, so nothing moves if all servers are alike.
     *
     * @param known systems that had a finding at the last look
     */
    Map<String, Event.Checked> findings(Set<String> known) {
        if (capabilities.isEmpty()) {
            return Map.of();
        }
        String reason = reason(capabilities.get(0));
        return Maps.toMap(
                systems, it -> new Event.Checked(it, known.contains(it) ? Fitness.AVOIDED : Fitness.FALLING, reason));
    }

    private static String reason(NetworkCapability capability) {
        return "this host cannot " + capability.purpose() + ": its agent lacks " + capability;
    }
}
