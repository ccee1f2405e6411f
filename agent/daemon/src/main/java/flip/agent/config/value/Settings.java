package flip.agent.config.value;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import flip.agent.config.json.Problem;
import flip.agent.os.HostSyntax;
import flip.agent.os.Interfaces;
import flip.agent.os.IpAddress;
import flip.agent.os.SocketFile;
import flip.membership.protocol.Roster;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.Program;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.event.Level;

/**
 * Valid configuration, as it is for one server.
 *
 * @param self id of this server
 * @param keys that seal the packets
 * @param logLevel of the log
 * @param log destination and format of the log
 * @param dataDir folder of the persistent state
 * @param scriptsDirs folders of the scripts
 * @param pluginsDir folder of the plugins; it may be missing
 * @param bind address on which to listen; empty for the {@code ip} of this server
 * @param adminSocket path of the management socket
 * @param http where to serve the API over TCP; empty for nowhere
 * @param elections where programs take part in elections
 * @param alert hook that tells somebody of trouble; {@link Program#NONE} if there is none
 * @param clusterSpec the cluster's part, as the first document of a new cluster
 * @param warnings problems that do not stop the agent
 * @param fileErrors why the file is refused. If there are any, {@code clusterSpec} is not from the file: it is the
 *     configuration that was in force at the start
 * @param programsInFile checks, jobs, hooks and the witness that the file names, even if it is refused
 */
public record Settings(
        ServerId self,
        SharedSecrets keys,
        Level logLevel,
        LogSettings log,
        Path dataDir,
        ScriptsDirs scriptsDirs,
        Path pluginsDir,
        Optional<String> bind,
        Path adminSocket,
        Optional<HttpSettings> http,
        ElectionSettings elections,
        Program alert,
        ClusterSpec clusterSpec,
        ImmutableList<Problem> warnings,
        ImmutableList<Problem> fileErrors,
        ImmutableSet<Program> programsInFile) {
    /** Longest path of a socket. */
    public static final int MAX_SOCKET_BYTES = SocketFile.MAX_PATH_BYTES;

    /** The same settings with the configuration in force, unless this server is not in that. */
    public Settings inForce(ClusterSpec spec) {
        if (spec.configuration().roster().find(self).isEmpty()) {
            return this;
        }
        return new Settings(
                self,
                keys,
                logLevel,
                log,
                dataDir,
                scriptsDirs,
                pluginsDir,
                bind,
                adminSocket,
                http,
                elections,
                alert,
                spec,
                warnings,
                fileErrors,
                programsInFile);
    }

    /** This server, as {@code clusterSpec} has it. */
    public Server server() {
        return clusterSpec.configuration().roster().find(self).orElseThrow();
    }

    /** Addresses on which to listen, or a name of this host. */
    public ImmutableList<String> bindHosts() {
        return bind.map(ImmutableList::of).orElse(server().hosts());
    }

    /** The first of {@link #bindHosts} that this host has now, or else the first. One path is enough for a start. */
    public String bindHost() {
        return bindHosts().stream()
                .filter(Interfaces::hasAddress)
                .findFirst()
                .orElse(bindHosts().get(0));
    }

    /** The cluster's part of the file; empty if the file is refused. */
    public Optional<ClusterSpec> specOfFile() {
        return fileErrors.isEmpty() ? Optional.of(clusterSpec) : Optional.empty();
    }

    /** Problems that open this host to attackers, a line each. No new cluster forms with them. */
    public List<String> unsafe() {
        return warnings.stream()
                .filter(it -> it.isUnsafe() && !Tiebreaker.isReportedBy(it) && !RoleChecks.isReportedBy(it))
                .map(Problem::line)
                .toList();
    }

    /** Returns whether {@code clusterSpec} is a pair without a tiebreaker, which is allowed only on loopback. */
    public boolean lacksTiebreaker() {
        return Tiebreaker.isMissing(clusterSpec.configuration()) && !isTrial();
    }

    /** Systems of {@code clusterSpec} with an unsafe role check, which is allowed only on loopback. */
    public List<String> systemsWithUnsafeRoleCheck() {
        return isTrial() ? List.of() : RoleChecks.unsafeSystems(clusterSpec);
    }

    /** Tells whether the whole cluster is on loopback. Nothing counts as unsafe there. */
    public boolean isTrial() {
        return isTrial(clusterSpec.configuration().roster().servers(), bind);
    }

    /**
     * Tells whether no other server has the address of this one. Only then can the server use the default paths.
     * Otherwise each server gets paths of its own.
     */
    public static boolean isAlone(ClusterSpec clusterSpec, ServerId self) {
        Roster roster = clusterSpec.configuration().roster();
        List<String> own = roster.find(self).stream()
                .flatMap(server -> server.hosts().stream())
                .map(HostSyntax::canonical)
                .toList();
        return roster.servers().stream()
                .filter(server -> !server.id().equals(self))
                .flatMap(server -> server.hosts().stream())
                .map(HostSyntax::canonical)
                .noneMatch(own::contains);
    }

    /** Like {@link #isTrial()}, for a file that has no settings yet. */
    public static boolean isTrial(List<Server> servers, Optional<String> bind) {
        return servers.stream().flatMap(server -> server.hosts().stream()).allMatch(Settings::isLoopback)
                && bind.stream().allMatch(Settings::isLoopback);
    }

    private static boolean isLoopback(String host) {
        return IpAddress.parse(host).filter(IpAddress::isLoopback).isPresent() || host.equals("localhost");
    }
}
