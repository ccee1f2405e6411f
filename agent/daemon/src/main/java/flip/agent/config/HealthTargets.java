package flip.agent.config;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableSet;
import flip.agent.config.json.Json;
import flip.agent.config.json.Problems;
import flip.agent.os.IpAddress;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.HealthCheck.Kind;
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

    /** Checks a file that is about to be used. The cluster spec was read from it. */
    static void check(JsonFields file, ClusterSpec clusterSpec) {
        Json.ObjectNode systems = file.object().object("cluster").object("system");
        for (SystemSpec spec : clusterSpec.systems().values()) {
            if (spec.kind() != SystemSpec.Kind.REPLICATE && spec.firstStep().step() != Step.JOB) {
                check(systems.object(spec.name()), spec, file.problems());
            }
        }
    }

    private static void check(Json.ObjectNode written, SystemSpec spec, Problems problems) {
        Set<IpAddress> moving = spec.data()
                .flatMap(datum -> IpAddress.ofDatum(datum.id()).stream())
                .collect(ImmutableSet.toImmutableSet());
        for (Kind kind : List.of(Kind.HTTP, Kind.TCP, Kind.PING, Kind.COMMAND)) {
            for (Json target : SupervisionReader.checks(written, kind)) {
                Optional<IpAddress> found = SupervisionReader.program(target).words().stream()
                        .flatMap(Splitter.on(' ')::splitToStream)
                        .flatMap(word -> addressIn(word).stream())
                        .filter(moving::contains)
                        .findFirst();
                if (found.isEmpty()) {
                    continue;
                }
                String what = "this health check refers to " + found.get() + ", which moves with system " + spec.name();
                if (kind == Kind.COMMAND) {
                    // A command may have another use for the address.
                    problems.warning(target.position(), what, REMEDY);
                } else {
                    problems.error(target.position(), what, REMEDY);
                }
            }
        }
    }

    private static Optional<IpAddress> addressIn(String word) {
        Matcher host = HOST.matcher(word);
        return IpAddress.parse(host.matches() ? host.group(1).replaceAll("[\\[\\]]", "") : word);
    }
}
