package flip.agent.cli.migrate;

import flip.agent.cli.migrate.Trackers.Check;
import flip.agent.os.ShellQuoting;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Joins the checks of the routers into the one list that a system has. Each router keeps its own checks.
 *
 * <p>A check that differs becomes a shell command that looks at FLIP_SERVER. It passes on the routers that lack it. The
 * config of a server cannot carry the command: whoever has the key could then run anything.
 */
final class MergedChecks {
    /** Checks of several routers that differ at most in their command. */
    private record Variants(Map<String, Object> keys, Map<String, List<String>> commands) {}

    private MergedChecks() {}

    /**
     * Returns the items of {@code health}.
     *
     * @param routers in the same order for each system. Then equal checks get equal words, and share their runs
     */
    static List<Map<String, Object>> of(List<VrrpGroup> routers) {
        List<Map<String, Object>> health = routers.get(0).checks().stream()
                .map(Check::toJson)
                .filter(json -> routers.stream()
                        .allMatch(it -> it.checks().stream().map(Check::toJson).anyMatch(json::equals)))
                .collect(Collectors.toCollection(ArrayList::new));
        Set<Map<String, Object>> common = Set.copyOf(health);
        List<Variants> differing = new ArrayList<>();
        for (VrrpGroup group : routers) {
            group.checks().stream()
                    .filter(it -> !common.contains(it.toJson()))
                    .forEach(it -> add(group.router(), it.asCommand(), differing));
        }
        differing.forEach(it -> health.add(new Check(it.keys(), command(it, routers), 0).toJson()));
        return health;
    }

    private static void add(String router, Check check, List<Variants> differing) {
        for (Variants each : differing) {
            if (each.keys().equals(check.keys()) && each.commands().putIfAbsent(router, check.command()) == null) {
                return;
            }
        }
        differing.add(new Variants(check.keys(), new LinkedHashMap<>(Map.of(router, check.command()))));
    }

    /** A server that is added later does what the first router does. */
    private static List<String> command(Variants variants, List<VrrpGroup> routers) {
        String usual = action(variants, routers.get(0));
        String others = routers.stream()
                .filter(it -> !action(variants, it).equals(usual))
                .map(it -> "%s) %s;; ".formatted(ShellQuoting.quoted(it.router()), action(variants, it)))
                .collect(Collectors.joining());
        return List.of("/bin/sh", "-c", "case $FLIP_SERVER in %s*) %s;; esac".formatted(others, usual));
    }

    private static String action(Variants variants, VrrpGroup group) {
        List<String> command = variants.commands().get(group.router());
        return command == null ? "exit 0" : "exec " + ScriptReader.quote(command);
    }
}
