package flip.agent.unit;

import flip.agent.os.ShellQuoting;
import flip.agent.process.Cgroup;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Asks systemd how units are defined, to find what would keep flip from running one on exactly one server. It remembers
 * the answers, so make a new inspector for each inspection. Its methods block.
 */
public final class UnitInspector {
    private static final List<String> PULLS_IN = List.of("Requires", "Wants", "BindsTo", "Upholds");
    private static final List<String> PULLED_IN_BY = List.of("RequiredBy", "WantedBy", "BoundBy", "UpheldBy");
    private static final String PROPERTIES = String.join(
            ",",
            "LoadState,UnitFileState,FragmentPath,Type,RemainAfterExit,PAMName,RefuseManualStart,RefuseManualStop",
            "ExecStart,ExecStop,ExecStopPost,TriggeredBy,Before",
            String.join(",", PULLS_IN),
            String.join(",", PULLED_IN_BY));

    private static final Set<String> BOOT_TARGETS = Set.of(
            "sysinit.target",
            "basic.target",
            "local-fs.target",
            "remote-fs.target",
            "multi-user.target",
            "graphical.target",
            "default.target");

    /** flip.service starts after these units, so a shutdown stops them, and what comes before them, after it. */
    private static final Set<String> BEFORE_AGENT =
            Set.of("local-fs.target", "sysinit.target", "basic.target", "network-online.target");

    private static final Pattern CONTAINER_CLIENT =
            Pattern.compile(".*/(docker|docker-compose|podman|podman-compose|nerdctl|ctr|lxc|incus|machinectl|virsh)");
    private static final Pattern CONTAINER_DAEMON = Pattern.compile("(docker|containerd|podman)\\.(service|socket)");

    /** Returns the properties of units, as {@link Systemctl#show(Collection, String)} does. */
    interface Source {
        Map<String, UnitProperties> show(Collection<String> units, String properties) throws IOException;
    }

    private final Source source;
    private final Map<String, UnitProperties> known = new HashMap<>();

    public UnitInspector() {
        this(Systemctl::show);
    }

    UnitInspector(Source source) {
        this.source = source;
    }

    /** Tells why this process could not end a unit by force. This does not block. */
    public static Optional<String> whyHostIsUnfit() {
        if (!Systemctl.isAvailable()) {
            return Optional.of("this host does not run systemd, so write \"run\" in place of \"unit\"");
        }
        Optional<Cgroup> root = UnitCgroups.root();
        if (root.isEmpty()) {
            return Optional.of("flip cannot kill a unit without cgroups of version 2, so boot this host with"
                    + " systemd.unified_cgroup_hierarchy=1");
        }
        if (!root.get().isWritable() || !Files.isWritable(UnitGate.DROP_INS)) {
            return Optional.of(("flip cannot kill a unit, because it may not write to %s and %s: run the agent as root,"
                            + " and without the drop-in hardened.conf")
                    .formatted(root.get().folder(), UnitGate.DROP_INS));
        }
        return Optional.empty();
    }

    static Optional<String> whyNotStartable(String name, UnitProperties unit) {
        if (!unit.get("LoadState").equals("loaded")) {
            String remedy = switch (unit.get("LoadState")) {
                case "not-found" -> "install the unit, or correct its name";
                case "masked" -> "run `systemctl unmask " + ShellQuoting.quoted(name) + "`";
                default -> "correct what `systemctl status " + ShellQuoting.quoted(name) + "` reports";
            };
            return Optional.of("systemd cannot load %s (%s): %s".formatted(name, unit.get("LoadState"), remedy));
        }
        return unit.get("Id").equals(name)
                ? Optional.empty()
                : Optional.of("%s is only an alias: write \"unit\": \"%s\"".formatted(name, unit.get("Id")));
    }

    /** Asks about many units at once, which is faster than one by one. */
    public void load(Collection<String> units) throws IOException {
        known.putAll(
                source.show(units.stream().filter(it -> !known.containsKey(it)).toList(), PROPERTIES));
    }

    /** Tells why flip cannot decide where a unit runs, and what to do about that. */
    public Optional<String> whyNotManageable(String name) throws IOException {
        UnitProperties unit = get(name);
        Optional<String> missing = whyNotStartable(name, unit);
        if (missing.isPresent()) {
            return missing;
        }
        if (unit.get("UnitFileState").startsWith("enabled")) {
            return Optional.of("%s is enabled, so every server would start it at boot: run `systemctl disable %s`"
                    .formatted(name, ShellQuoting.quoted(name)));
        }
        if (isStartedAtBoot(name)) {
            return Optional.of("%s would start at boot on every server, because of %s: remove that dependency"
                    .formatted(name, String.join(", ", unit.units(PULLED_IN_BY))));
        }
        if (unit.get("RefuseManualStart").equals("yes")
                || unit.get("RefuseManualStop").equals("yes")) {
            return Optional.of(
                    name + " refuses to be started or stopped: remove RefuseManualStart= and RefuseManualStop=");
        }
        return Optional.empty();
    }

    /** Tells why killing the processes of a unit may not release it, in words that follow "because". */
    public Optional<String> whyKillIsNotEnough(String name) throws IOException {
        UnitProperties unit = get(name);
        if (!UnitNames.isService(name)
                || unit.get("Type").equals("oneshot")
                || unit.get("RemainAfterExit").equals("yes")) {
            return Optional.of("it is not a service with a main process");
        }
        for (String setting : List.of("ExecStop", "ExecStopPost", "PAMName")) {
            if (!unit.get(setting).isEmpty()) {
                return Optional.of("it has " + setting + "=");
            }
        }
        if (unit.programs("ExecStart").stream().anyMatch(CONTAINER_CLIENT.asMatchPredicate())
                || unit.units(PULLS_IN).stream().anyMatch(CONTAINER_DAEMON.asMatchPredicate())) {
            return Optional.of("it seems to run a container");
        }
        return ownMounts(name).stream().findFirst().map(mount -> "it pulls in " + mount);
    }

    /** Returns the mounts that a unit pulls in, directly or not, and that the host does not start by itself. */
    public List<String> ownMounts(String name) throws IOException {
        Set<String> mounts = new LinkedHashSet<>();
        for (String each : reachable(name, PULLS_IN, it -> !it.endsWith(".slice") && !it.endsWith(".device"))) {
            // A mount without a file was not made by systemd, which could not mount it again.
            if (each.endsWith(".mount")
                    && !each.equals(name)
                    && !each.equals("-.mount")
                    && !get(each).get("FragmentPath").isEmpty()
                    && get(each).get("TriggeredBy").isEmpty()
                    && !isStartedAtBoot(each)) {
                mounts.add(each);
            }
        }
        return List.copyOf(mounts);
    }

    /** Returns whether a shutdown would stop any of these units only after the agent has ended. */
    boolean isAnyOrderedBeforeAgent(List<String> names) throws IOException {
        for (String name : names) {
            if (reachable(name, List.of("Before"), _ -> true).stream().anyMatch(BEFORE_AGENT::contains)) {
                return true;
            }
        }
        return false;
    }

    private boolean isStartedAtBoot(String name) throws IOException {
        return reachable(name, PULLED_IN_BY, _ -> true).stream().anyMatch(BOOT_TARGETS::contains);
    }

    /** Follows dependencies, but not beyond the targets of the boot, which lead to every unit of the host. */
    private Set<String> reachable(String from, List<String> dependencies, Predicate<String> isRelevant)
            throws IOException {
        Set<String> found = new LinkedHashSet<>(List.of(from));
        for (List<String> next = List.of(from); !next.isEmpty(); ) {
            load(next);
            List<String> beyond = next.stream()
                    .flatMap(it -> Stream.ofNullable(known.get(it)))
                    .flatMap(it -> it.units(dependencies).stream())
                    .filter(it -> isRelevant.test(it) && !found.contains(it))
                    .distinct()
                    .toList();
            found.addAll(beyond);
            next = beyond.stream().filter(it -> !BOOT_TARGETS.contains(it)).toList();
        }
        return found;
    }

    private UnitProperties get(String name) throws IOException {
        load(List.of(name));
        return Objects.requireNonNull(known.get(name));
    }
}
