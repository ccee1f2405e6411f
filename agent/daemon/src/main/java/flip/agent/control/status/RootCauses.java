package flip.agent.control.status;

import com.google.common.collect.Maps;
import flip.agent.api.Problem;
import flip.agent.api.StatusReport.LayersReport;
import flip.membership.protocol.ServerId;
import flip.systems.health.HostFacts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Puts each problem that follows from another one below that. So a reader sees one problem for one cause.
 *
 * <p>A problem <em>shows</em> some conditions, and may be <em>explained by</em> others. It is an effect of the first
 * problem that shows one of those.
 */
final class RootCauses {
    /** Field {@code cause} of a path that carries only short messages. */
    static final String LONG_MESSAGES = "long_messages";

    /** Field {@code cause} of an address whose owner has no route for it. */
    static final String NO_ROUTE = "no_route";

    /** Field {@code cause} of an address or job that follows a leader or a primary, while there is none. */
    static final String NO_LEADER = "no_leader";

    /** Field {@code cause} of this server's unfitness, if an interface has no carrier. */
    private static final String NO_CARRIER = "no_carrier";

    /** Field {@code cause} of this server's unfitness, if a driver does not start. */
    private static final String DRIVER_FAILED = "driver_failed";

    private enum Kind {
        /** This server cannot talk to any other. */
        CUT_OFF,
        NO_QUORUM,
        /** A server is silent. */
        ABSENT,
        /** A server runs, but cannot keep up with the cluster. */
        HINDERED,
        /** A server is unfit for a system. Without a server: any is. */
        UNFIT,
        /** A card of a server has no carrier. */
        NO_CARRIER,
        /** A server has some reason not to be fit. */
        REASON,
        /** A server cannot run the driver or the scripts of a system. */
        NO_TOOL,
        /** A datum has failed on a server. */
        FAILED
    }

    /** What holds for a server, with the system, datum or reason that it is about. Either may be empty. */
    private record Condition(Kind kind, String server, String subject) {
        static Condition of(Kind kind) {
            return new Condition(kind, "", "");
        }

        static Condition ofServer(Kind kind, String server) {
            return new Condition(kind, server, "");
        }

        static Condition anyServerIsUnfit(String system) {
            return new Condition(Kind.UNFIT, "", system);
        }
    }

    private final List<Problem> problems;
    private final String self;
    private final Map<String, LayersReport> layers;

    /** Index of the first problem that shows each condition. */
    private final Map<Condition, Integer> shownBy = new HashMap<>();

    private RootCauses(List<Problem> problems, ServerId self, Map<String, LayersReport> layers) {
        this.problems = problems;
        this.self = self.value();
        this.layers = layers;
    }

    /**
     * Returns the problems in groups: a cause, and then its effects with the field {@link Problem#EFFECT_OF}.
     *
     * @param problems the worst first. A group has the place of its worst problem
     * @param layers name the driver of each system here
     */
    static List<Problem> arrange(List<Problem> problems, ServerId self, Map<String, LayersReport> layers) {
        return new RootCauses(problems, self, layers).arrange();
    }

    /** Returns the field {@code cause} for a defect of this host; empty if no other problem depends on it. */
    static Optional<String> causeOf(HostFacts.Kind defect) {
        return switch (defect) {
            case NO_CARRIER -> Optional.of(NO_CARRIER);
            case DRIVER_FAILED -> Optional.of(DRIVER_FAILED);
            default -> Optional.empty();
        };
    }

    private List<Problem> arrange() {
        for (int at = 0; at < problems.size(); at++) {
            for (Condition condition : shows(problems.get(at))) {
                shownBy.putIfAbsent(condition, at);
            }
        }
        Map<Integer, List<Problem>> groups = new LinkedHashMap<>();
        for (int at = 0; at < problems.size(); at++) {
            int root = rootOf(at);
            List<Problem> group = groups.computeIfAbsent(root, it -> new ArrayList<>(List.of(problems.get(it))));
            if (root != at) {
                group.add(problems.get(at)
                        .with(Problem.EFFECT_OF, problems.get(root).code().label()));
            }
        }
        return groups.values().stream().flatMap(List::stream).toList();
    }

    /** Returns the index of the first cause. The recursion ends, because the tables below have no cycle. */
    private int rootOf(int index) {
        Problem problem = problems.get(index);
        if (problem.fields().containsKey("omitted")
                && index > 0) { // A count of omitted problems stays with the last one that is named.
            int root = rootOf(index - 1);
            return root == index - 1 ? index : root;
        }
        for (Condition condition : explainedBy(problem)) {
            Integer cause = shownBy.get(condition);
            if (cause != null && cause != index) {
                return rootOf(cause);
            }
        }
        return index;
    }

    private List<Condition> shows(Problem problem) {
        String server = field(problem, "server");
        String system = field(problem, "system");
        Condition hindered = Condition.ofServer(Kind.HINDERED, server);
        return switch (problem.code()) {
            case NO_CARRIER, LISTEN_ADDRESS_LOST -> List.of(Condition.of(Kind.CUT_OFF));
            case DATA_DIR_STALE -> List.of(server.equals(self) ? Condition.of(Kind.CUT_OFF) : hindered);
            case NO_QUORUM -> List.of(Condition.of(Kind.NO_QUORUM));
            case SERVER_DOWN, SERVER_SUSPECTED -> List.of(Condition.ofServer(Kind.ABSENT, server));
            case DISK_FAILED -> List.of(hindered);
            case PATH_LOST -> hasCause(problem, LONG_MESSAGES) ? List.of(hindered) : List.of();
            case UNFIT -> {
                List<Condition> shown = new ArrayList<>(List.of(
                        new Condition(Kind.UNFIT, server, system),
                        Condition.anyServerIsUnfit(system),
                        new Condition(Kind.REASON, server, field(problem, "reason"))));
                if (hasCause(problem, NO_CARRIER)) {
                    shown.add(Condition.ofServer(Kind.NO_CARRIER, server));
                }
                yield shown;
            }
            case PROGRAM_MISSING, PRIVILEGE_MISSING -> List.of(new Condition(Kind.NO_TOOL, server, system));
            case DRIVER_NOT_READY ->
                Maps.filterValues(layers, it -> it.driver().equals(field(problem, "driver"))).keySet().stream()
                        .map(it -> new Condition(Kind.NO_TOOL, server, it))
                        .toList();
            case SCRIPT_FAILED -> List.of(new Condition(Kind.FAILED, server, datum(problem)));
            default -> List.of();
        };
    }

    private List<Condition> explainedBy(Problem problem) {
        String server = field(problem, "server");
        String system = field(problem, "system");
        Condition cutOff = Condition.of(Kind.CUT_OFF);
        Condition noQuorum = Condition.of(Kind.NO_QUORUM);
        Condition hindered = Condition.ofServer(Kind.HINDERED, server);
        Condition noTool = new Condition(Kind.NO_TOOL, server, system);
        Condition failed = new Condition(Kind.FAILED, server, datum(problem));
        // With thousands of systems, the view has no room for reasons.
        Condition reason =
                new Condition(Kind.REASON, field(problem, "reason").isEmpty() ? "" : server, field(problem, "reason"));
        return switch (problem.code()) {
            case NO_QUORUM, NO_CLUSTER, PATH_LOST, WITNESS_UNREACHED -> List.of(cutOff);
            case LINK_SILENT -> List.of(cutOff, Condition.ofServer(Kind.NO_CARRIER, server));
            case SERVER_DOWN, NOT_JOINED -> server.equals(self) ? List.of(cutOff, hindered) : List.of(hindered);
            case SERVER_SUSPECTED -> List.of(cutOff, hindered);
            case SERVER_BEHIND, NO_LEASE -> List.of(cutOff, hindered, noQuorum);
            case OUTAGE, NOT_HELD ->
                List.of(cutOff, noQuorum, Condition.ofServer(Kind.ABSENT, server), hindered, noTool, failed);
            case OWNER_UNFIT -> List.of(new Condition(Kind.UNFIT, server, system));
            case NO_ANSWER ->
                hasCause(problem, NO_ROUTE) ? List.of(new Condition(Kind.UNFIT, server, system)) : List.of();
            // Data without a leader or primary have a remedy of their own.
            case NO_ELIGIBLE_SERVER ->
                hasCause(problem, NO_LEADER) ? List.of() : List.of(Condition.anyServerIsUnfit(system));
            case UNFIT -> hasCause(problem, DRIVER_FAILED) ? List.of(noTool, reason) : List.of(reason);
            case SCRIPT_FAILED, KERNEL_LEASE_MISSING -> List.of(noTool);
            case EXCLUDED -> List.of(noTool, failed);
            default -> List.of();
        };
    }

    private static boolean hasCause(Problem problem, String cause) {
        return field(problem, "cause").equals(cause);
    }

    private static String datum(Problem problem) {
        return field(problem, "system") + "/" + field(problem, "datum");
    }

    private static String field(Problem problem, String name) {
        return problem.fields().getOrDefault(name, "");
    }
}
