package flip.systems.diagnosis;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import flip.membership.protocol.ServerId;
import flip.systems.diagnosis.Diagnosis.Entry;
import flip.systems.diagnosis.Finding.Cause;
import flip.systems.diagnosis.Finding.Detail;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Lists each problem below the one that has caused it, so that an operator sees what to repair first.
 *
 * <p>A problem <em>shows</em> some conditions, and may be <em>explained by</em> others. It is an effect of the first
 * problem that shows one of those. For example, {@code server_down} shows that web1 is absent, and an {@code outage} of
 * an address on web1 is explained by that.
 */
final class RootCauses {
    private enum Kind {
        /** This server cannot talk to any other. */
        CUT_OFF,
        NO_QUORUM,
        /** A server is silent. */
        ABSENT,
        /** A server runs, but cannot keep up with the cluster. */
        HINDERED,
        /** A server is unfit for a system. With an empty server name, it means that at least one server is. */
        UNFIT,
        /** A network interface of a server has no carrier. */
        NO_CARRIER,
        /** A server is unhealthy for a certain reason, which may apply to several of its systems. */
        REASON,
        /** A server cannot run the driver or the scripts of a system. */
        NO_TOOL,
        /** A datum has failed on a server. */
        FAILED,
        /** Some server cannot release a certain datum, or a certain server cannot release some datum. */
        UNRELEASED,
        /** A system has a stale primary. */
        STALE
    }

    /** A fact that links a cause with its effects. Its subject is a system, a datum or a reason, or is empty. */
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

    private final List<Finding> findings;
    private final String self;

    /** Index of the first problem that shows each condition. */
    private final Map<Condition, Integer> shownBy = new LinkedHashMap<>();

    private RootCauses(List<Finding> findings, ServerId self) {
        this.findings = findings;
        this.self = self.value();
    }

    /**
     * Returns the problems in groups: a cause, and then its effects.
     *
     * @param findings the worst first. A group has the place of its worst problem
     */
    static ImmutableList<Entry> arrange(List<Finding> findings, ServerId self) {
        return new RootCauses(findings, self).arrange();
    }

    private ImmutableList<Entry> arrange() {
        for (int at = 0; at < findings.size(); at++) {
            for (Condition condition : shows(findings.get(at))) {
                shownBy.putIfAbsent(condition, at);
            }
        }
        Map<Integer, List<Entry>> groups = new LinkedHashMap<>();
        for (int at = 0; at < findings.size(); at++) {
            int root = rootOf(at);
            List<Entry> group = groups.computeIfAbsent(
                    root, it -> Lists.newArrayList(new Entry(findings.get(it), Optional.empty())));
            if (root != at) {
                group.add(new Entry(
                        findings.get(at), Optional.of(findings.get(root).code())));
            }
        }
        return ImmutableList.copyOf(Iterables.concat(groups.values()));
    }

    /** Returns the index of the first cause. The recursion ends, because the tables below have no cycle. */
    private int rootOf(int index) {
        Finding finding = findings.get(index);
        // A placeholder for omitted problems has the same cause as the problem before it, so that it is listed next to
        // the last one of its kind.
        if (finding.detail() instanceof Detail.Omitted && index > 0) {
            int root = rootOf(index - 1);
            return root == index - 1 ? index : root;
        }
        for (Condition condition : explainedBy(finding)) {
            Integer cause = shownBy.get(condition);
            if (cause != null && cause != index) {
                return rootOf(cause);
            }
        }
        return index;
    }

    private List<Condition> shows(Finding finding) {
        String server = finding.id().server();
        String system = finding.system();
        Condition hindered = Condition.ofServer(Kind.HINDERED, server);
        return switch (finding.code()) {
            case NO_CARRIER, LISTEN_ADDRESS_LOST -> List.of(Condition.of(Kind.CUT_OFF));
            case DATA_DIR_STALE -> List.of(server.equals(self) ? Condition.of(Kind.CUT_OFF) : hindered);
            case NO_QUORUM -> List.of(Condition.of(Kind.NO_QUORUM));
            case SERVER_DOWN, SERVER_SUSPECTED -> List.of(Condition.ofServer(Kind.ABSENT, server));
            case DISK_FAILED -> List.of(hindered);
            case PATH_LOST -> finding.cause() == Cause.LARGE_MESSAGES ? List.of(hindered) : List.of();
            case UNFIT -> {
                List<Condition> shown = new ArrayList<>(List.of(
                        new Condition(Kind.UNFIT, server, system),
                        Condition.anyServerIsUnfit(system),
                        new Condition(Kind.REASON, server, finding.health().reason())));
                if (finding.cause() == Cause.NO_CARRIER) {
                    shown.add(Condition.ofServer(Kind.NO_CARRIER, server));
                }
                yield shown;
            }
            case PROGRAM_MISSING, PRIVILEGE_MISSING -> List.of(new Condition(Kind.NO_TOOL, server, system));
            case DRIVER_NOT_READY ->
                (finding.detail() instanceof Detail.OfHost host ? host.systems().stream() : Stream.<String>empty())
                        .map(it -> new Condition(Kind.NO_TOOL, server, it))
                        .toList();
            case SCRIPT_FAILED -> List.of(new Condition(Kind.FAILED, server, datum(finding)));
            case RELEASE_FAILED, TWO_OWNERS ->
                List.of(
                        new Condition(Kind.UNRELEASED, "", datum(finding)),
                        Condition.ofServer(Kind.UNRELEASED, server),
                        new Condition(Kind.FAILED, server, datum(finding)));
            case STALE_PRIMARY -> List.of(new Condition(Kind.STALE, "", system));
            default -> List.of();
        };
    }

    private List<Condition> explainedBy(Finding finding) {
        String server = finding.id().server();
        String system = finding.system();
        Condition cutOff = Condition.of(Kind.CUT_OFF);
        Condition noQuorum = Condition.of(Kind.NO_QUORUM);
        Condition hindered = Condition.ofServer(Kind.HINDERED, server);
        Condition noTool = new Condition(Kind.NO_TOOL, server, system);
        Condition failed = new Condition(Kind.FAILED, server, datum(finding));
        // One defect gives several systems the same reason, so they are grouped by it. An empty reason groups nothing,
        // because it only means that the view had no room for the reasons of thousands of systems.
        Condition reason = new Condition(
                Kind.REASON,
                finding.health().reason().isEmpty() ? "" : server,
                finding.health().reason());
        return switch (finding.code()) {
            case NO_QUORUM, NO_CLUSTER, PATH_LOST, WITNESS_UNREACHED -> List.of(cutOff);
            case LINK_SILENT -> List.of(cutOff, Condition.ofServer(Kind.NO_CARRIER, server));
            case SERVER_DOWN, NOT_JOINED -> server.equals(self) ? List.of(cutOff, hindered) : List.of(hindered);
            case SERVER_SUSPECTED -> List.of(cutOff, hindered);
            case SERVER_BEHIND -> List.of(cutOff, hindered, noQuorum, Condition.ofServer(Kind.UNRELEASED, server));
            case NO_LEASE -> List.of(cutOff, hindered, noQuorum);
            case OUTAGE, NOT_HELD ->
                List.of(
                        cutOff,
                        noQuorum,
                        Condition.ofServer(Kind.ABSENT, server),
                        hindered,
                        new Condition(Kind.UNRELEASED, "", datum(finding)),
                        noTool,
                        failed);
            case OWNER_UNFIT -> List.of(new Condition(Kind.UNFIT, server, system));
            case NO_ANSWER ->
                finding.cause() == Cause.NO_ROUTE ? List.of(new Condition(Kind.UNFIT, server, system)) : List.of();
            // A missing leader or primary stays a cause of its own, because repairing an unfit server may not end it.
            // So does a missing last owner, because the status shows no remedy for an effect.
            case NO_ELIGIBLE_SERVER ->
                finding.cause() == Cause.NONE ? List.of(Condition.anyServerIsUnfit(system)) : List.of();
            case UNFIT -> finding.cause() == Cause.DRIVER_FAILED ? List.of(noTool, reason) : List.of(reason);
            case SCRIPT_FAILED -> List.of(noTool, failed);
            case KERNEL_LEASE_MISSING -> List.of(noTool);
            case MULTIPLE_PRIMARIES -> List.of(new Condition(Kind.STALE, "", system));
            case EXCLUDED -> List.of(noTool, failed);
            default -> List.of();
        };
    }

    private static String datum(Finding finding) {
        return finding.system() + "/" + finding.datum();
    }
}
