package flip.agent.config.host;

import com.google.common.collect.ImmutableList;
import flip.agent.config.host.HostFault.Kind;
import flip.agent.config.value.WatchedAddresses;
import flip.agent.os.Interfaces;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Witness;
import flip.systems.catalog.AddressTools;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.HealthCheck;
import flip.systems.catalog.Program;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.RunAs;
import flip.systems.catalog.Supervision;
import flip.systems.catalog.SystemSpec;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Answers whether this host can run a configuration, for {@code flip validate}, {@code flip doctor} and each change. An
 * agent starts despite a fault, and is unhealthy. The methods block, because they read files and run programs.
 */
public final class HostInspector {
    /** The questions that a command and an agent answer differently, because only an agent has its own privileges. */
    public interface Lookup {
        Optional<String> whyNoProgram(Program program);

        /** Finds the file of a program. An agent does not, because a byte order mark blocks no change. */
        default Optional<Path> fileOf(Program program) {
            return Optional.empty();
        }

        /** An agent finds a missing plugin when it tries the new check. */
        default Optional<String> whyNoPlugin(String name) {
            return Optional.empty();
        }

        Optional<String> whyNoUser(RunAs user);

        Optional<String> whyNoUnit(SystemSpec system);
    }

    private final List<ServerId> here;
    private final Optional<ServerId> self;
    private final Lookup lookup;

    /**
     * Makes an inspector.
     *
     * @param here the servers that run on this host. If there is none, as in a pipeline, the programs of all systems
     *     count. The networks count only if there is exactly one, because each server may have its own interface
     */
    public HostInspector(List<ServerId> here, Lookup lookup) {
        this.here = here;
        this.self = only(here);
        this.lookup = lookup;
    }

    /** Returns the server whose own settings apply on a host that has these servers. */
    public static Optional<ServerId> only(List<ServerId> here) {
        return here.size() == 1 ? Optional.of(here.getFirst()) : Optional.empty();
    }

    /** Returns all faults of a configuration, and of the hook {@code alert} beside it. */
    public List<HostFault> faults(ClusterSpec cluster, Program alert) {
        return Stream.of(
                        ofProgram(Kind.ALERT, "", alert, false).toList(),
                        withoutUnits(cluster),
                        ofUnits(systems(cluster)))
                .flatMap(List::stream)
                .toList();
    }

    /** Returns the errors that a change brings. An old fault is left out, so that it blocks no unrelated change. */
    public List<HostFault> newErrors(ClusterSpec before, ClusterSpec next) {
        List<HostFault> errors = new ArrayList<>(
                withoutUnits(next).stream().filter(HostFault::isError).toList());
        if (!errors.isEmpty()) {
            Set<String> old = withoutUnits(before).stream()
                    .filter(HostFault::isError)
                    .map(HostFault::what)
                    .collect(Collectors.toSet());
            errors.removeIf(it -> old.contains(it.what()));
        }
        // Only the first fault of a system's units is known, and an old one could hide that of a new instance.
        List<SystemSpec> known = systems(before);
        errors.addAll(ofUnits(systems(next).stream()
                .filter(system -> known.stream().noneMatch(it -> UnitRequirements.covers(it, system)))
                .toList()));
        return errors;
    }

    /** Returns the systems that this host may have to run. */
    private List<SystemSpec> systems(ClusterSpec cluster) {
        return cluster.systems().values().stream()
                .filter(it -> includesThisHost(it.servers()))
                .toList();
    }

    private boolean includesThisHost(Collection<ServerId> servers) {
        return here.isEmpty() || !Collections.disjoint(here, servers);
    }

    private List<HostFault> withoutUnits(ClusterSpec cluster) {
        List<HostFault> faults = new ArrayList<>();
        if (cluster.configuration().witness() instanceof Witness.Store store
                && includesThisHost(cluster.configuration().roster().voters())) {
            ofProgram(Kind.WITNESS, "", new Program(store.program()), false).forEach(faults::add);
        }
        for (SystemSpec system : systems(cluster)) {
            ofInterfaces(system).forEach(faults::add);
            ofPrograms(system).forEach(faults::add);
            ofChecks(system).forEach(faults::add);
            ofUsers(system).forEach(faults::add);
        }
        self.ifPresent(id -> faults.addAll(ofAddresses(cluster, id)));
        return faults;
    }

    /** A script of the user may make the interface itself, so only the addresses of flip's own tools count. */
    private Stream<HostFault> ofInterfaces(SystemSpec system) {
        if (self.isEmpty() || !WatchedAddresses.isBuiltIn(system)) {
            return Stream.empty();
        }
        return WatchedAddresses.interfaces(system).stream()
                .filter(it -> !WatchedAddresses.isLoopback(it)
                        && Interfaces.primaryName(it).isEmpty())
                .map(it -> new HostFault(
                        Kind.INTERFACE,
                        system.name(),
                        it,
                        true,
                        "the configuration uses the interface %s, which %s does not have".formatted(it, self.get()),
                        "correct `interface`, or set it for that server alone in `servers.%s.config`. Its host has only %s"
                                .formatted(self.get(), String.join(", ", Interfaces.names()))));
    }

    private static List<HostFault> ofAddresses(ClusterSpec cluster, ServerId self) {
        List<HostFault> faults = new ArrayList<>();
        HostAddress.unusable(cluster.systems().values(), self)
                .forEach((name, why) -> faults.add(error(Kind.ADDRESS, name.system(), name.datum(), why)));
        faults.addAll(HostSubnets.mismatches(cluster, self));
        return faults;
    }

    private Stream<HostFault> ofPrograms(SystemSpec system) {
        Stream<HostFault> scripts = system.resourceAgentNames().stream()
                .filter(it -> !it.equals(ResourceAgent.JOBS))
                .flatMap(it -> ofProgram(Kind.SCRIPT, system.name(), new Program(ImmutableList.of(it)), false));
        return Stream.concat(
                scripts,
                system.supervision().programs().stream()
                        .flatMap(it -> ofProgram(Kind.PROGRAM, system.name(), it, runsAfterOwnScript(system, it))));
    }

    /** Such a script may mount the disk from which the job or its check starts, so a standby need not see that disk. */
    private static boolean runsAfterOwnScript(SystemSpec system, Program program) {
        Supervision supervision = system.supervision();
        return (program.equals(supervision.job().run())
                        || program.equals(supervision.verification().check()))
                && system.resourceAgentNames().stream()
                        .anyMatch(it -> !it.equals(ResourceAgent.JOBS) && !AddressTools.contains(it));
    }

    private Stream<HostFault> ofProgram(Kind kind, String system, Program program, boolean mayAppear) {
        if (!program.isPresent()) {
            return Stream.empty();
        }
        String line = commandLine(program);
        Optional<String> missing = lookup.whyNoProgram(program);
        if (missing.isPresent()) {
            return Stream.of(error(kind, system, line, missing.get()));
        }
        return Stream.concat(
                lookup.fileOf(program).flatMap(Shebang::whyIgnored).stream()
                        .map(why -> error(Kind.BYTE_ORDER_MARK, system, line, why)),
                WrappedProgram.whyNotStartable(program.words(), self).stream()
                        .map(why -> new HostFault(kind, system, line, !mayAppear, why, "")));
    }

    /** Returns the {@link HostFault#subject} of a program. */
    static String commandLine(Program program) {
        return String.join(" ", program.words());
    }

    private List<HostFault> ofChecks(SystemSpec system) {
        List<HostFault> faults = new ArrayList<>();
        Supervision supervision = system.supervision();
        List<HealthCheck> checks = new ArrayList<>(supervision.health());
        supervision.verification().serviceCheck().ifPresent(checks::add);
        for (HealthCheck check : checks) {
            String target = check.target();
            Optional<HostFault> fault = switch (check.kind()) {
                case INTERFACE ->
                    Optional.of("this host has no interface " + target + ": `ip link` lists them")
                            .filter(_ -> Interfaces.primaryName(target).isEmpty())
                            .map(why -> error(Kind.CHECKED_INTERFACE, system.name(), target, why));
                case PLUGIN -> lookup.whyNoPlugin(target).map(why -> error(Kind.PLUGIN, system.name(), target, why));
                case HTTP -> ofCaFile(system.name(), check.http().caFile());
                case COMMAND -> Optional.empty(); // It is among the programs of its system.
                case TCP, PROCESS, PING, FILE -> Optional.empty();
            };
            fault.ifPresent(faults::add);
        }
        return faults;
    }

    private static Optional<HostFault> ofCaFile(String system, String file) {
        return !file.isEmpty() && (Files.notExists(Path.of(file)) || Files.isDirectory(Path.of(file)))
                ? Optional.of(new HostFault(
                        Kind.CA_FILE,
                        system,
                        file,
                        true,
                        "this host has no file " + file,
                        "copy the certificate of the CA there, in PEM format"))
                : Optional.empty();
    }

    private Stream<HostFault> ofUsers(SystemSpec system) {
        return Stream.concat(
                        system.supervision().execution().user().stream(),
                        system.supervision().health().stream().flatMap(it -> it.user().stream()))
                .distinct()
                .flatMap(user ->
                        lookup
                                .whyNoUser(user)
                                .map(why -> error(Kind.USER, system.name(), user.toString(), why))
                                .stream());
    }

    private List<HostFault> ofUnits(List<SystemSpec> systems) {
        List<HostFault> faults = new ArrayList<>();
        for (SystemSpec system : systems) {
            system.unit()
                    .ifPresent(unit -> lookup.whyNoUnit(system)
                            .ifPresent(why -> faults.add(error(Kind.UNIT, system.name(), unit, why))));
        }
        return faults;
    }

    private static HostFault error(Kind kind, String system, String subject, String what) {
        return new HostFault(kind, system, subject, true, what, "");
    }
}
