package flip.agent.control.change;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import flip.agent.config.host.HostAddress;
import flip.agent.config.host.HostSubnets;
import flip.agent.config.host.HostSubnets.Mismatch;
import flip.agent.config.host.UnitRequirements;
import flip.agent.config.value.RoleChecks;
import flip.agent.config.value.Settings;
import flip.agent.config.value.WatchedAddresses;
import flip.agent.net.ListenAddress;
import flip.agent.os.Account;
import flip.agent.os.Interfaces;
import flip.agent.os.IpAddress;
import flip.agent.script.ProgramAllowlist;
import flip.agent.script.ScriptResolver.Found;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Witness;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.Program;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.RunAs;
import flip.systems.catalog.SystemSpec;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Checks a new configuration against this host. A mistyped name would make all servers give up their data.
 *
 * @param settings as at the start of the agent
 * @param allowlist programs that this host offers now
 * @param programs looks for the program of a check, job or hook
 * @param witnessTrial tries the witness of a configuration, and returns why it fails. It may block
 */
public record HostValidator(
        Settings settings,
        ProgramAllowlist allowlist,
        Function<Program, Found> programs,
        Function<ClusterSpec, Optional<String>> witnessTrial) {

    public ServerId self() {
        return settings.self();
    }

    /** Reason why this host refuses a configuration, to follow its name; empty if none. */
    public Optional<String> whyNotOffered(ClusterSpec before, ClusterSpec next) {
        Optional<String> unsafe = whyRoleCheckIsUnsafe(before, next);
        if (unsafe.isPresent()) {
            return unsafe;
        }
        List<String> known = ownAddresses(before);
        List<String> foreign = ownAddresses(next).stream()
                .filter(it -> !known.contains(it) && isForeign(it))
                .toList();
        // Behind NAT, a server is not reached at an address of its own.
        if (!foreign.isEmpty() && !known.stream().allMatch(HostValidator::isForeign)) {
            return Optional.of(("is refused, because it gives %s the `ip` %s, which that host does not have: correct"
                            + " it, or first add it there")
                    .formatted(self(), String.join(", ", foreign)));
        }
        Optional<String> taken = whyPortIsTaken(before, next);
        if (taken.isPresent()) {
            return taken;
        }
        Set<String> interfaces = Sets.difference(unknownInterfaces(next), unknownInterfaces(before));
        if (!interfaces.isEmpty()) {
            return Optional.of(("is refused, because it uses the interface %s, which %s does not have. If that server"
                            + " needs a different interface, set it in `servers.%s.config`")
                    .formatted(String.join(", ", interfaces), self(), self()));
        }
        Set<String> unusable = new LinkedHashSet<>(Sets.difference(unusableAddresses(next), unusableAddresses(before)));
        HostSubnets.added(before, next, self()).stream()
                .filter(Mismatch::isMisplaced)
                .findFirst() // Thousands may have the same wrong interface.
                .ifPresent(it -> unusable.add(it.sentence()));
        if (!unusable.isEmpty()) {
            return Optional.of("is refused by " + self() + ", and nothing changes: " + String.join("; ", unusable));
        }
        Set<String> paths = ProgramAllowlist.pathsIn(next);
        paths.removeAll(ProgramAllowlist.pathsIn(before));
        paths.removeIf(allowlist::offers);
        if (!paths.isEmpty()) {
            return Optional.of("uses "
                    + String.join(", ", paths)
                    + ", and is refused by "
                    + self()
                    + ": first allow it by listing it in \"programs\" on every server, and run `flip"
                    + " reload` there");
        }
        Set<String> missing = new LinkedHashSet<>(Sets.difference(missingPrograms(next), missingPrograms(before)));
        Sets.difference(users(next), users(before))
                .forEach(user -> Account.launchError(user.toString()).ifPresent(missing::add));
        missing.addAll(newUnitFaults(before, next));
        return Optional.of("is refused by " + self() + ", and nothing changes: " + String.join("; ", missing))
                .filter(it -> !missing.isEmpty());
    }

    /** Tries a new witness, if this server will use it. Returns a refusal as {@link #whyNotOffered} does. */
    Optional<String> whyWitnessFails(ClusterSpec before, ClusterSpec next) {
        if (!hasNewWitness(before, next)
                || !next.configuration().roster().voters().contains(self())) {
            return Optional.empty();
        }
        return witnessTrial
                .apply(next)
                .map(why -> "is refused, because %s cannot use the witness: %s. See docs/guides/witness.md"
                        .formatted(self(), why));
    }

    static boolean hasNewWitness(ClusterSpec before, ClusterSpec next) {
        Witness witness = next.configuration().witness();
        return !witness.equals(Witness.NONE)
                && !witness.equals(before.configuration().witness());
    }

    /** A system that has such a check already may keep it, so that it blocks no other change. */
    private Optional<String> whyRoleCheckIsUnsafe(ClusterSpec before, ClusterSpec next) {
        List<String> known = RoleChecks.unsafeSystems(before);
        return settings.inForce(next).systemsWithUnsafeRoleCheck().stream()
                .filter(system -> !known.contains(system))
                .findFirst()
                .map(system -> "is refused, because " + RoleChecks.fault(system) + ". " + RoleChecks.REMEDY);
    }

    /** A system whose units and guard stay as they are may keep its fault, so that it blocks no other change. */
    private List<String> newUnitFaults(ClusterSpec before, ClusterSpec next) {
        List<SystemSpec> known = UnitRequirements.systems(before, self());
        List<SystemSpec> changed = UnitRequirements.systems(next, self()).stream()
                .filter(system -> known.stream().noneMatch(it -> coversUnitsOf(it, system)))
                .toList();
        // One copy of the file repairs this for all units, and a refusal has room for only a few sentences.
        return changed.stream()
                .flatMap(system -> allowlist.whyUnitIsNotOffered(system.unit().orElseThrow(), _ -> {}).stream())
                .findFirst()
                .map(List::of)
                .orElseGet(() -> changed.stream()
                        .flatMap(it -> UnitRequirements.fault(it).stream())
                        .toList());
    }

    private static boolean coversUnitsOf(SystemSpec known, SystemSpec next) {
        return known.unit().equals(next.unit())
                && (known.guard().isDefault() || !next.guard().isDefault())
                && (known.hasOneOwner() || !next.hasOneOwner())
                && Set.copyOf(UnitRequirements.units(known)).containsAll(UnitRequirements.units(next));
    }

    private Optional<String> whyPortIsTaken(ClusterSpec before, ClusterSpec next) {
        Optional<Integer> known = before.configuration().roster().find(self()).map(Server::port);
        Optional<Server> moved =
                next.configuration().roster().find(self()).filter(it -> known.isPresent() && it.port() != known.get());
        if (moved.isEmpty()) {
            return Optional.empty();
        }
        InetSocketAddress at = ListenAddress.select(settings.bind(), moved.get(), InetAddress.getLoopbackAddress());
        try (DatagramSocket udp = new DatagramSocket(null);
                ServerSocket tcp = new ServerSocket()) {
            udp.bind(at);
            tcp.bind(at);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of("is refused, because %s cannot open its new `port` %d: %s"
                    .formatted(self(), at.getPort(), e.getMessage()));
        }
    }

    private List<String> ownAddresses(ClusterSpec of) {
        return of.configuration().roster().find(self()).map(Server::hosts).orElse(ImmutableList.of());
    }

    private static boolean isForeign(String host) {
        return IpAddress.parse(host)
                        .filter(it -> !it.inetAddress().isLoopbackAddress())
                        .isPresent()
                && !Interfaces.hasAddress(host);
    }

    private ImmutableSet<String> unusableAddresses(ClusterSpec of) {
        return HostAddress.whyNotUsable(of.systems().values(), self());
    }

    private ImmutableSet<String> unknownInterfaces(ClusterSpec of) {
        return WatchedAddresses.all(of, self()).stream()
                .filter(WatchedAddresses.Watched::ours)
                .map(WatchedAddresses.Watched::interfaceName)
                .distinct()
                .filter(place -> Interfaces.primaryName(place).isEmpty())
                .collect(ImmutableSet.toImmutableSet());
    }

    private ImmutableSet<String> missingPrograms(ClusterSpec of) {
        Stream<Program> ofSystems = of.systems().values().stream()
                .filter(spec -> spec.servers().contains(self()))
                .flatMap(HostValidator::programsOf);
        Stream<Program> ofWitness = of.configuration().witness() instanceof Witness.Store store
                        && of.configuration().roster().voters().contains(self())
                ? Stream.of(new Program(store.program()))
                : Stream.empty();
        return Stream.concat(ofSystems, ofWitness)
                .flatMap(it -> programs.apply(it) instanceof Found.Missing nothing
                        ? Stream.of(nothing.reason())
                        : Stream.empty())
                .collect(ImmutableSet.toImmutableSet());
    }

    private ImmutableSet<RunAs> users(ClusterSpec of) {
        ImmutableSet.Builder<RunAs> users = ImmutableSet.builder();
        for (SystemSpec spec : of.systems().values()) {
            if (spec.servers().contains(self())) {
                spec.supervision().execution().user().ifPresent(users::add);
                spec.supervision().health().forEach(check -> check.user().ifPresent(users::add));
            }
        }
        return users.build();
    }

    private static Stream<Program> programsOf(SystemSpec spec) {
        Stream<Program> scripts = spec.resourceAgentNames().stream()
                .filter(name -> !name.equals(ResourceAgent.JOBS))
                .map(name -> new Program(ImmutableList.of(name)));
        return Stream.concat(scripts, spec.supervision().programs().stream());
    }
}
