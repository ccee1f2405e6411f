package flip.agent.control;

import com.google.common.base.Ascii;
import com.google.common.collect.ImmutableCollection;
import flip.agent.api.ConfigReport;
import flip.agent.api.StatusReport;
import flip.agent.api.StatusReport.DatumReport;
import flip.agent.api.StatusReport.Disk;
import flip.agent.api.StatusReport.DriverReport;
import flip.agent.api.StatusReport.Health;
import flip.agent.api.StatusReport.LayersReport;
import flip.agent.api.StatusReport.Lease;
import flip.agent.api.StatusReport.OutageReport;
import flip.agent.api.StatusReport.Quorum;
import flip.agent.api.StatusReport.ServerReport;
import flip.agent.api.StatusReport.SystemReport;
import flip.membership.MemberStatus;
import flip.membership.protocol.Exclusion;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.Header;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.ServerConditions;
import flip.membership.protocol.ServerId;
import flip.systems.NodeStatus;
import flip.systems.NodeStatus.Outage;
import flip.systems.catalog.Constraint;
import flip.systems.catalog.SystemSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Builds the status report from the status of the node and what only the agent knows. */
public final class StatusReportBuilder {
    /** Time that a server has to act on an agreement, before that is a problem. */
    private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(2);

    private StatusReportBuilder() {}

    /**
     * What the agent adds to the status of its node.
     *
     * @param agent the process
     * @param counters of events, by name
     * @param drivers by name
     * @param layers protection of each system that this server carries
     * @param diskTrouble why the persistent state cannot be written
     * @param troubles other problems that only the agent sees
     * @param warnings that last, such as those about the configuration
     * @param fileVersion {@code version} of the configuration in force
     * @param orders in force
     * @param systems in force
     */
    public record AgentPart(
            StatusReport.AgentProcess agent,
            Map<String, Long> counters,
            Map<String, DriverReport> drivers,
            Map<String, LayersReport> layers,
            Optional<String> diskTrouble,
            List<String> troubles,
            List<String> warnings,
            long fileVersion,
            List<Constraint> orders,
            Collection<SystemSpec> systems) {}

    /** Builds the report. */
    public static StatusReport report(NodeStatus status, AgentPart agentPart) {
        List<String> problems = new ArrayList<>();
        List<String> warnings = new ArrayList<>(agentPart.warnings());
        for (Constraint order : agentPart.orders()) {
            if (order.kind() == Constraint.Kind.PAUSE) {
                problems.add(
                        "NOTHING FAILS OVER until `flip resume`: " + ConfigReport.sentence(order));
            } else {
                warnings.addAll(ConfigReport.sentences(List.of(order)));
            }
        }
        boolean quorum = addQuorum(status, problems);
        addServers(status, problems);
        status.systems()
                .forEach(
                        (name, system) ->
                                system.groups()
                                        .forEach(
                                                (id, it) ->
                                                        addGroup(status, name, id, it, problems)));
        List<String> troubles = new ArrayList<>(agentPart.troubles());
        for (ServerId server : status.view().conditions().keySet()) {
            ServerConditions conditions = status.view().conditionsOf(server);
            for (String system : conditions.health().keySet()) {
                HealthCondition health = conditions.healthOf(system);
                (health.fitness() == Fitness.WAITING ? warnings : problems)
                        .add(health.sentence(server, system));
                // A warning must not replace a problem: a silent port would look healthy.
                if (server.equals(status.self()) && health.fitness() != Fitness.WAITING) {
                    troubles.remove(health.reason());
                }
            }
            for (String system : conditions.failed()) {
                problems.add(
                        "%s is not given to %s, which cannot hold it now"
                                .formatted(system, server));
            }
        }
        for (Exclusion exclusion : status.view().exclusions()) {
            problems.add(
                    "%s %s is not given to %s, because it failed there"
                            .formatted(exclusion.system(), exclusion.group(), exclusion.server()));
        }
        status.rivals()
                .forEach(
                        (datum, rival) ->
                                problems.add(
                                        datum.system()
                                                + " "
                                                + datum.datum()
                                                + " is also claimed by "
                                                + rival));
        addDrivers(agentPart, problems);
        agentPart.diskTrouble().ifPresent(problems::add);
        problems.addAll(troubles);
        Map<String, Long> counters = new TreeMap<>(agentPart.counters());
        counters.put("contested", status.contested());
        boolean paused =
                agentPart.orders().stream().anyMatch(it -> it.kind() == Constraint.Kind.PAUSE);
        List<OutageReport> outages = outages(status);
        return new StatusReport(
                status.self().value(),
                agentPart.agent(),
                health(quorum && outages.isEmpty(), problems),
                outages,
                problems,
                warnings,
                lower(status.phase()),
                hex(status.incarnation().identity()),
                status.incarnation().number(),
                hex(status.view().clusterId()),
                status.view().generation(),
                status.view().epoch(),
                status.settled(),
                agentPart.fileVersion(),
                new Quorum(status.quorum(), status.reachedVoters(), status.voters()),
                paused ? 0 : Redundancy.failuresTolerated(status, agentPart.systems()),
                new Lease(status.leased(), status.leaseLeft().toMillis()),
                status.waitingFor().orElse(""),
                servers(status),
                systems(status),
                agentPart.drivers(),
                agentPart.layers(),
                counters,
                new Disk(status.persistedBehind(), agentPart.diskTrouble().orElse("")));
    }

    private static Health health(boolean works, List<String> problems) {
        if (!works) {
            return Health.CRITICAL;
        }
        return problems.isEmpty() ? Health.HEALTHY : Health.DEGRADED;
    }

    private static List<OutageReport> outages(NodeStatus status) {
        List<OutageReport> outages = new ArrayList<>();
        for (Map.Entry<String, NodeStatus.SystemStatus> system : status.systems().entrySet()) {
            for (NodeStatus.GroupStatus group : system.getValue().groups().values()) {
                if (group.outage() != Outage.NONE) {
                    boolean certain = group.outage() == Outage.CERTAIN;
                    for (String datum : group.data().keySet()) {
                        outages.add(new OutageReport(system.getKey(), datum, certain));
                    }
                }
            }
        }
        return outages;
    }

    private static boolean addQuorum(NodeStatus status, List<String> problems) {
        status.waitingFor().ifPresent(reason -> problems.add("waiting: " + reason));
        if (!status.view().isFormed()) {
            return false; // The reason to wait says which voters are missing.
        }
        boolean reached = status.reachedVoters() >= status.quorum();
        if (!reached) {
            problems.add(
                    "no quorum: %d of %d voters reached, %d needed"
                            .formatted(status.reachedVoters(), status.voters(), status.quorum()));
        } else if (!status.leased() && status.view().isUp(status.self())) {
            problems.add(status.self() + " has no lease");
        }
        return reached;
    }

    private static void addServers(NodeStatus status, List<String> problems) {
        if (!status.view().isFormed()) {
            return; // No server was ever up.
        }
        List<ServerId> behind = status.behind(status.view().epoch());
        if (status.servers().values().stream()
                .filter(it -> !it.inOtherCluster())
                .anyMatch(it -> it.reached() && it.settled() > status.view().epoch())) {
            problems.add(status.self() + " has not heard of the last agreement");
        }
        status.servers()
                .forEach(
                        (id, server) -> {
                            if (server.inOtherCluster()) {
                                problems.add(id + " " + MemberStatus.IN_OTHER_CLUSTER);
                            } else if (!server.state().equals("up")) {
                                problems.add(id + " is " + server.state());
                            } else if (server.suspected()) {
                                problems.add(id + " does not answer " + status.self());
                            } else {
                                // Only an answer from after that time tells.
                                if (behind.contains(id)
                                        && server.behind()
                                                        .minus(server.silent())
                                                        .compareTo(SETTLE_TIMEOUT)
                                                > 0) {
                                    problems.add(id + " has not carried out the last agreement");
                                }
                                if (!id.equals(status.self()) && lacksLease(server)) {
                                    problems.add(id + " has no lease");
                                }
                                server.problems().stream()
                                        .map(problem -> words(problem, id.equals(status.self())))
                                        .filter(words -> !words.isEmpty())
                                        .forEach(words -> problems.add(id + " " + words));
                            }
                        });
    }

    /** Without a lease, a server acquires nothing. One that has just come up gets time for that. */
    private static boolean lacksLease(NodeStatus.ServerStatus server) {
        return server.reached()
                && !server.leased()
                && server.since().minus(server.silent()).compareTo(SETTLE_TIMEOUT) > 0;
    }

    /** Words for a problem of a server; empty where the status says more of it. */
    private static String words(Header.Problem problem, boolean own) {
        return switch (problem) {
            case DATA_MISSING -> own ? "" : "does not have all of its data yet";
            case DISK -> own ? "" : "cannot write to its disk: its vote is missing";
            case SLOW_DISK ->
                    "has a slow disk: a write to data_dir takes over 0.5 s, which delays failovers";
            case LEAVING -> "is leaving, and still releases data";
            case OUTDATED_SETTINGS ->
                    own ? "" : "holds data with former settings: `flip status` there says why";
            case DETOUR -> "reaches another server only through a third: a link is cut";
            case OTHER_FILE ->
                    "has a configuration file that is not in force: `flip status` there says why, or `flip config --save` replaces it";
        };
    }

    /**
     * Adds each driver that is needed here and not ready, and each kernel lease that is missing.
     */
    private static void addDrivers(AgentPart agentPart, List<String> problems) {
        agentPart
                .drivers()
                .forEach(
                        (name, driver) -> {
                            boolean needed =
                                    agentPart.layers().values().stream()
                                            .anyMatch(layers -> layers.driver().equals(name));
                            if (needed && !driver.state().equals(DriverReport.READY)) {
                                String why =
                                        driver.trouble().isEmpty() ? "" : ": " + driver.trouble();
                                problems.add("driver " + name + " is " + driver.state() + why);
                            }
                        });
        agentPart
                .layers()
                .forEach(
                        (name, layers) -> {
                            if (layers.kernelLease().equals(LayersReport.NONE)) {
                                problems.add(
                                        "%s should have a kernel lease, but driver %s has none; `flip doctor` says why"
                                                .formatted(name, layers.driver()));
                            }
                        });
    }

    private static void addGroup(
            NodeStatus status,
            String system,
            String id,
            NodeStatus.GroupStatus group,
            List<String> problems) {
        if (group.owners().isEmpty() && status.view().isFormed()) {
            problems.add("nobody can hold " + system + " " + id);
        }
        boolean mine = group.owners().contains(status.self());
        group.data()
                .forEach(
                        (datum, here) -> {
                            String what = system + " " + datum;
                            if (here.failures() > 0) {
                                problems.add(
                                        "the script of %s failed here %d %s%s"
                                                .formatted(
                                                        what,
                                                        here.failures(),
                                                        here.failures() == 1 ? "time" : "times",
                                                        here.lastFailure()
                                                                .map(reason -> ": " + reason)
                                                                .orElse("")));
                            } else if (mine && here.state() != NodeStatus.HoldingState.ALIVE) {
                                problems.add(
                                        status.leased()
                                                ? what
                                                        + " should be alive here and is "
                                                        + lower(here.state())
                                                : what + " is not held here without a lease");
                            } else if (here.outdated()) {
                                problems.add(
                                        what
                                                + " is still held here with its former settings"
                                                + here.lastFailure()
                                                        .map(
                                                                why ->
                                                                        ", because the new ones failed: "
                                                                                + why
                                                                                + ". Correct them, or try again with `flip failback`")
                                                        .orElse(""));
                            }
                        });
    }

    private static Map<String, ServerReport> servers(NodeStatus status) {
        Map<String, ServerReport> servers = new LinkedHashMap<>();
        status.servers().forEach((id, server) -> servers.put(id.value(), server(server)));
        return servers;
    }

    private static ServerReport server(NodeStatus.ServerStatus server) {
        return new ServerReport(
                server.state(),
                server.since().toMillis(),
                server.incarnation(),
                server.voter(),
                server.reached(),
                server.silent().toMillis(),
                server.roundTrip().toNanos() / 1000,
                server.leased(),
                server.problems().stream().map(StatusReportBuilder::lower).toList(),
                server.settled(),
                server.suspected());
    }

    private static Map<String, SystemReport> systems(NodeStatus status) {
        Map<String, SystemReport> systems = new LinkedHashMap<>();
        status.systems().forEach((name, system) -> systems.put(name, system(system)));
        return systems;
    }

    private static SystemReport system(NodeStatus.SystemStatus system) {
        Map<String, DatumReport> data = new LinkedHashMap<>();
        system.groups()
                .forEach(
                        (name, group) ->
                                group.data()
                                        .forEach((id, it) -> data.put(id, datum(name, group, it))));
        return new SystemReport(lower(system.kind()), lower(system.policy()), data);
    }

    private static DatumReport datum(
            String name, NodeStatus.GroupStatus group, NodeStatus.DatumStatus datum) {
        return new DatumReport(
                name,
                names(group.owners()),
                lower(datum.state()),
                datum.failures(),
                datum.lastFailure().orElse(""),
                names(group.blockedBy()));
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
