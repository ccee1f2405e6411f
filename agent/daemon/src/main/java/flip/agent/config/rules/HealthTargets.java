package flip.agent.config.rules;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableSet;
import flip.agent.config.json.Problems;
import flip.agent.config.value.WrittenCluster.WrittenCheck;
import flip.agent.config.value.WrittenCluster.WrittenSystem;
import flip.agent.os.IpAddress;
import flip.systems.catalog.HealthCheck;
import flip.systems.catalog.Step;
import flip.systems.catalog.SystemSpec;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds health checks that aim at an address of their own system. Every server would then test the owner. All would
 * fail together, and nothing would move.
 */
final class HealthTargets {
    /** A URL, or a host with a port. The group is the host. */
    private static final Pattern HOST = Pattern.compile("(?:\\w+://)?(\\[[^]]+]|[^:/?#]+)(?::\\d+)?(?:[/?#].*)?");

    private static final String REMEDY =
            "Every server would test the current owner instead of its own service, so point the check"
                    + " at 127.0.0.1. To test the address on its owner, use \"check\".";

    private HealthTargets() {}

    static void check(WrittenSystem system, Problems problems) {
        SystemSpec spec = system.spec();
        if (spec.kind() == SystemSpec.Kind.REPLICATE || spec.firstStep().step() == Step.JOB) {
            return;
        }
        Set<IpAddress> moving = spec.data()
                .flatMap(datum -> IpAddress.ofDatum(datum.id()).stream())
                .collect(ImmutableSet.toImmutableSet());
        for (WrittenCheck written : system.health()) {
            Optional<IpAddress> found = mayNameHosts(written.check()).stream()
                    .flatMap(Splitter.on(' ')::splitToStream)
                    .flatMap(word -> addressIn(word).stream())
                    .filter(moving::contains)
                    .findFirst();
            if (found.isEmpty()) {
                continue;
            }
            String what = "this health check refers to " + found.get() + ", which moves with system " + spec.name();
            if (written.check().kind() == HealthCheck.Kind.COMMAND) {
                // A command may have another use for the address.
                problems.warning(written.target(), what, REMEDY);
            } else {
                problems.error(written.target(), what, REMEDY);
            }
        }
    }

    private static List<String> mayNameHosts(HealthCheck check) {
        return switch (check.kind()) {
            case HTTP, TCP, PING, COMMAND -> check.words();
            case PROCESS, FILE, INTERFACE, PLUGIN -> List.of();
        };
    }

    private static Optional<IpAddress> addressIn(String word) {
        Matcher host = HOST.matcher(word);
        return IpAddress.parse(host.matches() ? host.group(1).replaceAll("[\\[\\]]", "") : word);
    }
}
