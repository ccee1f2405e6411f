package flip.agent.control.change;

import static java.util.stream.Collectors.joining;

import com.google.common.collect.ImmutableList;
import flip.agent.config.host.HostFault;
import flip.agent.config.host.HostInspector;
import flip.agent.config.host.UnitRequirements;
import flip.agent.config.value.RoleChecks;
import flip.agent.config.value.Settings;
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
import flip.systems.catalog.RunAs;
import flip.systems.catalog.SystemSpec;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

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
        Function<ClusterSpec, Optional<String>> witnessTrial)
        implements HostInspector.Lookup {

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
        List<HostFault> errors = new HostInspector(List.of(self()), this)
                .newErrors(before, next).stream()
                        .filter(it -> it.kind().blocksChange())
                        .toList();
        // The faults of units mostly share one remedy, and a refusal has room for only a few sentences.
        List<HostFault> furtherUnits = errors.stream()
                .filter(it -> it.kind() == HostFault.Kind.UNIT)
                .skip(1)
                .toList();
        return errors.isEmpty()
                ? Optional.empty()
                : Optional.of(HostFault.abridged(errors).stream()
                        .filter(it -> !furtherUnits.contains(it))
                        .map(HostFault::sentence)
                        .distinct()
                        .collect(joining("; ", "is refused by " + self() + ", and nothing changes: ", "")));
    }

    @Override
    public Optional<String> whyNoProgram(Program program) {
        return programs.apply(program).whyMissing();
    }

    @Override
    public Optional<String> whyNoUser(RunAs user) {
        return Account.launchError(user.toString());
    }

    @Override
    public Optional<String> whyNoUnit(SystemSpec system) {
        return allowlist
                .whyUnitIsNotOffered(system.unit().orElseThrow(), _ -> {})
                .or(() -> UnitRequirements.fault(system));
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
}
