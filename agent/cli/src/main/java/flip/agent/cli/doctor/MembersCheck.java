package flip.agent.cli.doctor;

import flip.agent.api.StatusReport;
import flip.agent.api.StatusReport.ServerReport;
import flip.agent.cli.common.DurationText;
import flip.agent.config.value.Settings;
import flip.agent.config.value.Tiebreaker;
import flip.agent.net.ListenAddress;
import flip.agent.os.HostNameResolver;
import flip.agent.os.Interfaces;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Witness;
import flip.systems.diagnosis.ProblemCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Checks whether the other servers are reached. Without a running agent it checks only the routes. */
final class MembersCheck {
    /** Lowest port that needs no privilege, with the kernel's default settings. */
    private static final int FIRST_USER_PORT = 1024;

    /** Start of an address in fe80::/10. A parser would refuse an interface that is missing. */
    private static final Pattern LINK_LOCAL = Pattern.compile("(?i)fe[89ab]\\p{XDigit}:");

    private final Settings file;

    /** The settings with the configuration in force, which says where the agents listen. */
    private final Settings settings;

    private final Optional<StatusReport> agent;

    MembersCheck(Settings file, Settings settings, Optional<StatusReport> agent) {
        this.file = file;
        this.settings = settings;
        this.agent = agent;
    }

    List<Finding> findings() {
        List<Finding> findings = new ArrayList<>();
        Server self = settings.server();
        int port = self.port();
        if (agent.isEmpty()) {
            settings.bindHosts().stream()
                    .filter(host -> host.equals(settings.bindHost()) || Interfaces.hasAddress(host))
                    .forEach(host -> findings.add(port(host, port)));
        }
        // The kernel reserves such a port on one interface only.
        if (port >= FIRST_USER_PORT && LINK_LOCAL.matcher(settings.bindHost()).lookingAt()) {
            findings.add(Finding.warn(
                    "port",
                    "any user of this host can intercept the agent's packets, because it listens on a"
                            + " link-local address",
                    "choose a `port` below " + FIRST_USER_PORT));
        }
        for (Server server : settings.clusterSpec().configuration().roster().servers()) {
            if (!server.id().equals(settings.self())) {
                Optional<ServerReport> report = agent.flatMap(
                        it -> Optional.ofNullable(it.servers().get(server.id().value())));
                findings.addAll(report.map(it -> List.of(knownCause(server).orElseGet(() -> ofReport(server, it))))
                        .orElseGet(() -> routes(server)));
                if (!self.isMultihomed()) {
                    server.hosts().forEach(host -> source(self, server, host).ifPresent(findings::add));
                }
            }
        }
        if (self.isMultihomed()) {
            self.hosts().forEach(host -> findings.add(ownAddress(host)));
        }
        agent.stream()
                .flatMap(report -> report.problems().stream())
                .filter(problem -> problem.code() == ProblemCode.PATH_LOST)
                .map(problem -> problem.fields().containsKey("cause")
                        ? Finding.fail("path", problem.message(), problem.remedy())
                        : Finding.warn("path", problem.message(), "check its cables, switch and firewall"))
                .forEach(findings::add);
        agent.stream()
                .flatMap(report -> report.problems().stream())
                .filter(problem -> problem.code() == ProblemCode.NO_ANSWER)
                .forEach(problem -> findings.add(Finding.fail("pings", problem.message(), problem.remedy())));
        agent.flatMap(this::missingVoters).ifPresent(findings::add);
        noFailover().ifPresent(findings::add);
        return findings;
    }

    /** Finds a cluster that needs all its voters. The check of the configuration reports a mistake in the file. */
    private Optional<Finding> noFailover() {
        ClusterConfig configuration = settings.clusterSpec().configuration();
        int voters = configuration.roster().voters().size();
        if (voters == 1
                || voters > configuration.quorum()
                || !configuration.witness().equals(Witness.NONE)
                || Tiebreaker.isMissing(file.clusterSpec().configuration())) {
            return Optional.empty();
        }
        return Optional.of(
                settings.lacksTiebreaker()
                        ? Finding.fail("voters", Tiebreaker.MISSING, "run `flip apply` to make this file active")
                        : Finding.warn(
                                "voters",
                                "nothing can fail over when a voter fails, because the quorum needs all " + voters,
                                voters == 2
                                        ? "for automatic failover, replace `quorum` with a witness or an arbiter"
                                        : "for automatic failover, remove `quorum`"));
    }

    /** An empty data_dir leaves only the voters of the file. */
    private Optional<Finding> missingVoters(StatusReport report) {
        List<String> listed = file.clusterSpec().configuration().roster().voters().stream()
                .map(ServerId::value)
                .toList();
        List<String> missing = report.servers().entrySet().stream()
                .filter(it -> it.getValue().voter() && !listed.contains(it.getKey()))
                .map(Map.Entry::getKey)
                .toList();
        if (missing.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(Finding.warn(
                "voters",
                ("the configuration file does not list these voters: %s. If this server ever starts with"
                                + " an empty data_dir, it may form a second cluster")
                        .formatted(String.join(", ", missing)),
                "run `flip config --save`"));
    }

    /** In a flood, the other server keeps room only for packets from {@code ip}. */
    private Optional<Finding> source(Server self, Server other, String host) {
        try (DatagramSocket socket = new DatagramSocket(null)) {
            List<InetAddress> own = HostNameResolver.SYSTEM.lookUp(self.hosts().get(0));
            InetAddress listening = ListenAddress.of(settings.bindHost());
            InetAddress first = own.stream()
                    .filter(it -> it.getClass() == listening.getClass())
                    .findFirst()
                    .orElse(own.get(0));
            socket.bind(new InetSocketAddress(ListenAddress.source(listening, first), 0));
            List<InetAddress> others = HostNameResolver.SYSTEM.lookUp(host);
            // Java puts IPv4 first on every host. Only the order within one family may differ.
            if (others.stream()
                            .filter(it -> it.getClass() == others.get(0).getClass())
                            .distinct()
                            .count()
                    > 1) {
                return Optional.of(Finding.warn(
                        "source",
                        ("%s has several addresses. Its packets may come from one that flip does not"
                                        + " expect, and may then be dropped during a packet flood")
                                .formatted(host),
                        "write an IP address as the `ip` of server " + other.id()));
            }
            socket.connect(others.get(0), other.port());
            InetAddress source = socket.getLocalAddress();
            // On the host itself, its name may mean loopback. Then only `bind` tells its address.
            boolean onlyBindTells = first.isLoopbackAddress() && !source.isLoopbackAddress();
            if (own.contains(source) || (onlyBindTells && !listening.isAnyLocalAddress())) {
                return Optional.empty();
            }
            return Optional.of(Finding.warn(
                    "source",
                    ("packets to %s leave from %s, not from %s, so they may be dropped during a" + " packet flood")
                            .formatted(other.id(), source.getHostAddress(), first.getHostAddress()),
                    "set `bind` to the address that the other servers know. Behind NAT, let a"
                            + " firewall drop packets from hosts outside the cluster"));
        } catch (IOException | UncheckedIOException | IllegalArgumentException e) {
            return Optional.empty(); // The checks of the port and of the server report that.
        }
    }

    /** Why a server is not reached, if the agent knows that. */
    private Optional<Finding> knownCause(Server server) {
        String id = server.id().value();
        return agent
                .filter(it -> Optional.ofNullable(it.servers().get(id))
                        .filter(ServerReport::reached)
                        .isEmpty())
                .stream()
                .flatMap(it -> it.problems().stream())
                .filter(it -> it.code() == ProblemCode.LISTEN_ADDRESS_LOST
                        || (it.code() == ProblemCode.DATA_DIR_STALE
                                && List.of(id, settings.self().value())
                                        .contains(it.fields().get("server")))
                        || ("key".equals(it.fields().get("cause"))
                                && it.fields().getOrDefault("server", id).equals(id)))
                .findFirst()
                .map(it -> Finding.fail("server " + id, "is unreachable: " + it.message(), it.remedy()));
    }

    private static Finding ofReport(Server server, ServerReport report) {
        String check = "server " + server.id();
        if (report.reached()) {
            return Finding.ok(check, "is reachable: a round trip takes " + report.roundTripUs() / 1000.0 + " ms");
        }
        return Finding.fail(
                check,
                "has been unreachable for " + DurationText.text(report.silentMs()),
                "check that its agent is running, that UDP port "
                        + server.port()
                        + " is open between the two servers, and that both have the same cluster key");
    }

    private static Finding ownAddress(String host) {
        return Interfaces.hasAddress(host)
                ? Finding.ok("path", host + " is an address of this host")
                : Finding.warn(
                        "path",
                        host + " is not an address of this host, so that network path cannot be used",
                        "bring its interface up, or correct `ip`");
    }

    /** A missing route is only a warning while another address of the server has one. */
    private static List<Finding> routes(Server server) {
        List<Finding> all =
                server.hosts().stream().map(host -> route(server, host)).toList();
        if (all.stream().allMatch(it -> it.level() == Finding.Level.FAIL)) {
            return all;
        }
        return all.stream()
                .map(it -> it.level() == Finding.Level.FAIL ? Finding.warn(it.check(), it.found(), it.remedy()) : it)
                .toList();
    }

    private static Finding route(Server server, String host) {
        String check = "server " + server.id();
        String where = host + " port " + server.port();
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(
                    new InetSocketAddress(HostNameResolver.SYSTEM.lookUp(host).get(0), server.port()));
            return Finding.ok(
                    check,
                    "there is a route to " + where + "; only a running agent can tell whether the server answers");
        } catch (IOException | UncheckedIOException | IllegalArgumentException e) {
            return Finding.fail(
                    check,
                    "there is no route to " + where + ": " + e.getMessage(),
                    "correct `ip`, or the routes of this host");
        }
    }

    private Finding port(String host, int port) {
        String where = host + " port " + port;
        try (DatagramSocket socket = new DatagramSocket(null)) {
            socket.bind(new InetSocketAddress(ListenAddress.of(host), port));
            return Finding.ok("port", "is free: " + where);
        } catch (IOException e) {
            return Finding.fail(
                    "port",
                    "cannot listen on " + where + ": " + e.getMessage(),
                    "if this host is not server "
                            + settings.self()
                            + ", correct its name, or set `id`; otherwise set `ip` or `bind` to an"
                            + " address of this host, and `port` to a free one");
        }
    }
}
