package flip.agent.control.status;

import com.google.common.base.Ascii;
import com.google.common.collect.ImmutableCollection;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;
import flip.agent.api.Assessment;
import flip.agent.api.ElectionReport;
import flip.agent.api.Problem;
import flip.agent.api.Resource;
import flip.agent.api.StatusReport;
import flip.agent.api.StatusReport.CheckReport;
import flip.agent.api.StatusReport.DatumReport;
import flip.agent.api.StatusReport.Disk;
import flip.agent.api.StatusReport.DriverReport;
import flip.agent.api.StatusReport.Health;
import flip.agent.api.StatusReport.HealthCheckReport;
import flip.agent.api.StatusReport.LayersReport;
import flip.agent.api.StatusReport.Lease;
import flip.agent.api.StatusReport.LinkReport;
import flip.agent.api.StatusReport.OrderReport;
import flip.agent.api.StatusReport.OutageReport;
import flip.agent.api.StatusReport.Quorum;
import flip.agent.api.StatusReport.ServerReport;
import flip.agent.api.StatusReport.SystemReport;
import flip.agent.net.NetworkPaths;
import flip.agent.os.IpAddress;
import flip.agent.runtime.NodeSnapshot;
import flip.agent.witness.WitnessTexts;
import flip.membership.StaleState;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.Header;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServiceRole;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Order;
import flip.systems.catalog.SystemSpec;
import flip.systems.diagnosis.Diagnosis;
import flip.systems.diagnosis.Finding;
import flip.systems.diagnosis.LocalFacts;
import flip.systems.diagnosis.ProblemCode;
import flip.systems.diagnosis.ServiceFaults;
import flip.systems.diagnosis.Verdict;
import flip.systems.diagnosis.WitnessHealth;
import flip.systems.placement.Obstacles;
import flip.systems.status.NodeStatus;
import flip.systems.status.NodeStatus.Outage;
import java.net.InetAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Builds the status report from the status of the node and what only the agent knows. */
public final class StatusReportBuilder {

    /** These are no problems of a server. The reports of the witness and of the failovers have what they say. */
    private static final Set<Header.Flag> UNLISTED_FLAGS = Sets.immutableEnumSet(
            Header.Flag.DRIVER_FAILED,
            Header.Flag.CASTING_VOTE,
            Header.Flag.VOTE_UNCONFIRMED,
            Header.Flag.YIELDED,
            Header.Flag.STOPPING,
            Header.Flag.WITNESS_NOT_READY);

    private StatusReportBuilder() {}

    /**
     * What the agent adds to the status of its node.
     *
     * @param agent the process
     * @param counters of events, by name
     * @param drivers by name
     * @param layers protection of each system that this server carries
     * @param diskTrouble why the persistent state cannot be written
     * @param problems of this server that only the agent sees
     * @param probes what this server has found by itself
     * @param servers in force
     * @param time of day of the status
     * @param fileVersion {@code version} of the configuration in force
     * @param orders in force
     * @param systems in force
     * @param elections with all paths and locks
     */
    public record AgentPart(
            StatusReport.AgentProcess agent,
            Map<String, Long> counters,
            Map<String, DriverReport> drivers,
            Map<String, LayersReport> layers,
            Optional<String> diskTrouble,
            List<Problem> problems,
            NodeSnapshot.Probes probes,
            Collection<Server> servers,
            Instant time,
            long fileVersion,
            List<Order> orders,
            Collection<SystemSpec> systems,
            ElectionReport elections) {}

    /** Has the core judge the status, and builds the report. */
    public static Assessment assess(NodeStatus status, AgentPart agentPart) {
        Map<String, Resource> resources = new TreeMap<>();
        agentPart.systems().forEach(spec -> resources.put(spec.name(), Resource.of(spec)));
        HostProblems host = new HostProblems(status.self(), agentPart);
        LocalFacts facts = facts(status.self(), agentPart, host);
        Diagnosis diagnosis = Diagnosis.of(status, facts);
        ProblemTexts texts = new ProblemTexts(status, agentPart, resources, host);
        Map<String, SystemReport> systems = systems(status, agentPart, resources, new ServiceFaults(status, facts));
        return new Assessment(
                report(status, agentPart, diagnosis, texts, systems),
                diagnosis,
                texts::describe,
                status.oldConnections());
    }

    private static LocalFacts facts(ServerId self, AgentPart agentPart, HostProblems host) {
        NodeSnapshot.Probes probes = agentPart.probes();
        return new LocalFacts(
                agentPart.systems(),
                agentPart.orders(),
                !agentPart.servers().isEmpty()
                        && agentPart.servers().stream().noneMatch(it -> it.id().equals(self)),
                probes.failingChecks(),
                probes.hostDefects(),
                probes.withOtherKey(),
                Lists.transform(probes.staleStates(), StaleState::server),
                probes.silences(),
                probes.generationAge(),
                agentPart.time().toEpochMilli(),
                host.findings());
    }

    private static StatusReport report(
            NodeStatus status,
            AgentPart agentPart,
            Diagnosis diagnosis,
            ProblemTexts texts,
            Map<String, SystemReport> systems) {
        Map<String, Long> counters = new TreeMap<>(agentPart.counters());
        counters.put("contested", status.contested());

        return new StatusReport(
                status.self().value(),
                time(agentPart.time().toEpochMilli()),
                0,
                agentPart.agent(),
                health(diagnosis.verdict()),
                outages(status),
                RepeatedProblems.list(diagnosis, texts),
                diagnosis.listWarnings().stream().map(texts::describe).toList(),
                agentPart.orders().stream()
                        .filter(it -> it.kind() != Order.Kind.FAILBACK)
                        .map(StatusReportBuilder::order)
                        .toList(),
                lower(status.phase()),
                hex(status.incarnation().identity()),
                status.incarnation().number(),
                hex(status.view().clusterId()),
                status.view().generation(),
                status.view().epoch(),
                status.settled(),
                agentPart.fileVersion(),
                new Quorum(status.quorum(), status.reachedVoters(), status.voters()),
                diagnosis.failuresTolerated(),
                new Lease(status.leased(), status.leaseLeft().toMillis()),
                status.waitingFor().orElse(""),
                servers(status, agentPart),
                systems,
                agentPart.drivers(),
                Collections.unmodifiableMap(agentPart.layers()),
                Collections.unmodifiableMap(counters),
                new Disk(status.persistedBehind(), agentPart.diskTrouble().orElse("")),
                agentPart.elections().abridged(),
                WitnessHealth.of(status, agentPart.probes().generationAge())
                        .map(it -> WitnessTexts.report(status.witness().orElseThrow(), it.summary()))
                        .orElse(null));
    }

    private static Health health(Verdict verdict) {
        return switch (verdict) {
            case HEALTHY -> Health.HEALTHY;
            case DEGRADED -> Health.DEGRADED;
            case CRITICAL -> Health.CRITICAL;
        };
    }

    private static List<OutageReport> outages(NodeStatus status) {
        List<OutageReport> outages = new ArrayList<>();
        for (Map.Entry<String, NodeStatus.SystemStatus> system :
                status.systems().entrySet()) {
            for (NodeStatus.GroupStatus group : system.getValue().groups().values()) {
                if (group.outage() != Outage.NONE) {
                    boolean certain = group.outage() == Outage.CERTAIN;
                    for (String datum : group.data().keySet()) {
                        outages.add(new OutageReport(system.getKey(), datum, certain));
                    }
                }
            }
        }
        return List.copyOf(outages);
    }

    private static OrderReport order(Order order) {
        Order.Metadata note = order.note();
        return new OrderReport(
                lower(order.kind()),
                order.server(),
                order.system(),
                order.group(),
                note.author(),
                note.reason(),
                time(note.atMillis()),
                note.expires() ? time(note.untilMillis()) : null);
    }

    private static String time(long millis) {
        return Instant.ofEpochMilli(millis).toString();
    }

    private static Map<String, ServerReport> servers(NodeStatus status, AgentPart agentPart) {
        Map<String, ServerReport> servers = new LinkedHashMap<>();
        Map<ServerId, Map<String, CheckReport>> checks = new TreeMap<>();
        for (SystemSpec spec : agentPart.systems()) {
            Obstacles.conditions(spec, status.view()).forEach((id, health) -> {
                boolean isStandby = health.fitness() == Fitness.FIT
                        && status.view().health(id, spec.name()).role() == ServiceRole.STANDBY;
                String role = health.role() == ServiceRole.UNKNOWN ? "" : lower(health.role());
                checks.computeIfAbsent(id, it -> new TreeMap<>())
                        .put(
                                spec.name(),
                                new CheckReport(
                                        isStandby ? "standby" : health.word(),
                                        health.fullReason(),
                                        role,
                                        health.penalty(),
                                        health.isOutOfService()));
            });
        }
        status.servers()
                .forEach((id, server) -> servers.put(
                        id.value(), server(id, server, checks.getOrDefault(id, Map.of()), status, agentPart)));
        return Collections.unmodifiableMap(servers);
    }

    private static List<LinkReport> interfaces(AgentPart agentPart) {
        return agentPart.probes().links().entrySet().stream()
                .map(it -> new LinkReport(it.getKey(), it.getValue()))
                .toList();
    }

    private static List<LinkReport> paths(ServerId id, NodeStatus.ServerStatus server, AgentPart agentPart) {
        // Two servers without a vote seldom talk, so silence alone means nothing.
        boolean answers = server.reached() || (server.isUp() && !server.suspected());
        List<InetAddress> lost = agentPart.probes().lostPaths().stream()
                .filter(it -> it.server().equals(id))
                .map(NetworkPaths.LostPath::from)
                .toList();
        return agentPart.servers().stream()
                .filter(it -> it.id().equals(id))
                .flatMap(it -> it.hosts().stream())
                .map(host -> new LinkReport(host, answers && !isAmong(host, lost)))
                .toList();
    }

    private static boolean isAmong(String host, List<InetAddress> addresses) {
        return IpAddress.ofDatum(host)
                .filter(it -> addresses.contains(it.inetAddress()))
                .isPresent();
    }

    private static ServerReport server(
            ServerId id,
            NodeStatus.ServerStatus server,
            Map<String, CheckReport> checks,
            NodeStatus status,
            AgentPart agentPart) {
        return new ServerReport(
                lower(server.state()),
                server.since().toMillis(),
                server.sinceExact(),
                server.incarnation(),
                server.voter(),
                server.reached(),
                server.silent().toMillis(),
                server.roundTrip().toNanos() / 1000,
                server.leased(),
                server.flags().stream()
                        .filter(it -> !UNLISTED_FLAGS.contains(it))
                        .map(StatusReportBuilder::lower)
                        .toList(),
                server.settled(),
                server.suspected(),
                server.voter() && checks.isEmpty() && !agentPart.systems().isEmpty(),
                Collections.unmodifiableMap(checks),
                id.equals(status.self()) ? interfaces(agentPart) : paths(id, server, agentPart),
                id.equals(status.self())
                        ? agentPart.agent().version()
                        : agentPart.probes().versions().getOrDefault(id, ""));
    }

    private static Map<String, SystemReport> systems(
            NodeStatus status, AgentPart agentPart, Map<String, Resource> resources, ServiceFaults faults) {
        Map<String, List<HealthCheckReport>> checks = new TreeMap<>();
        agentPart.systems().forEach(spec -> checks.put(spec.name(), healthChecks(spec)));
        Table<DatumName, String, Long> lingering = TreeBasedTable.create();
        status.lingering().forEach(it -> lingering.put(it.name(), it.server().value(), it.connections()));
        Map<String, SystemReport> systems = new LinkedHashMap<>();
        status.systems()
                .forEach((name, system) -> systems.put(
                        name,
                        system(
                                name,
                                system,
                                resources.getOrDefault(name, Resource.DATUM),
                                checks.getOrDefault(name, List.of()),
                                faults,
                                lingering)));
        return Collections.unmodifiableMap(systems);
    }

    /** The status needs no token on loopback, so it has neither the query of a URL nor the arguments of a command. */
    private static List<HealthCheckReport> healthChecks(SystemSpec spec) {
        return spec.supervision().health().stream()
                .map(it -> new HealthCheckReport(it.kind().key(), it.maskedTarget()))
                .toList();
    }

    private static SystemReport system(
            String systemName,
            NodeStatus.SystemStatus system,
            Resource resource,
            List<HealthCheckReport> checks,
            ServiceFaults faults,
            Table<DatumName, String, Long> lingering) {
        Map<String, DatumReport> data = new LinkedHashMap<>();
        system.groups()
                .forEach((name, group) -> group.data().forEach((id, it) -> {
                    DatumName datum = new DatumName(systemName, id);
                    data.put(id, datum(name, group, it, fault(faults.find(datum, group)), lingering.row(datum)));
                }));
        return new SystemReport(
                lower(system.kind()), resource, lower(system.policy()), Collections.unmodifiableMap(data), checks);
    }

    private static String fault(Optional<Finding> finding) {
        return finding.map(it -> it.code() == ProblemCode.OWNER_UNFIT ? DatumReport.UNFIT : DatumReport.NO_ANSWER)
                .orElse("");
    }

    private static DatumReport datum(
            String name,
            NodeStatus.GroupStatus group,
            NodeStatus.DatumStatus datum,
            String fault,
            Map<String, Long> lingering) {
        Map<String, String> steps = new LinkedHashMap<>();
        datum.steps().forEach((step, state) -> steps.put(lower(step), lower(state)));
        return new DatumReport(
                name,
                names(group.owners()),
                names(group.holders()),
                lower(datum.state()),
                datum.failures(),
                datum.lastFailure().orElse(""),
                names(group.blockedBy()),
                Collections.unmodifiableMap(steps),
                fault,
                ImmutableMap.copyOf(lingering));
    }

    private static List<String> names(ImmutableCollection<ServerId> ids) {
        return ids.stream().map(ServerId::value).toList();
    }

    private static String lower(Enum<?> value) {
        return Ascii.toLowerCase(value.name());
    }

    private static String hex(long value) {
        return String.format("%016x", value);
    }
}
