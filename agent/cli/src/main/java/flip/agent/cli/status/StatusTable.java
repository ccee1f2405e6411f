package flip.agent.cli.status;

import com.google.common.base.Ascii;
import com.google.common.collect.Collections2;
import com.google.common.collect.Maps;
import flip.agent.api.Problem;
import flip.agent.api.StatusReport;
import flip.agent.api.StatusReport.DatumReport;
import flip.agent.api.StatusReport.DriverReport;
import flip.agent.api.StatusReport.Health;
import flip.agent.api.StatusReport.LayersReport;
import flip.agent.api.StatusReport.OutageReport;
import flip.agent.api.StatusReport.ServerReport;
import flip.agent.api.WitnessReport;
import flip.agent.cli.common.DurationText;
import flip.agent.cli.common.Table;
import flip.agent.cli.common.Terminal;
import flip.agent.cli.common.TextColors;
import flip.systems.diagnosis.ProblemCode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The status of an agent as text for people. */
public final class StatusTable {
    private static final int MAX_NAMED_OUTAGES = 2;

    private final TextColors textColors;
    private final int columns;

    /** In a pipe the verdict is one line, because Nagios shows only the first. */
    private final int verdictColumns;

    StatusTable(TextColors textColors, int columns) {
        this.textColors = textColors;
        this.columns = Terminal.bounded(columns);
        this.verdictColumns = columns;
    }

    /** The text that a pipe gets. */
    public static String plainText(StatusReport report) {
        return String.join("\n", new StatusTable(new TextColors(false), Terminal.UNBOUNDED).lines(report)) + "\n";
    }

    /** The verdict with its reasons, the data, and the servers. */
    List<String> lines(StatusReport report) {
        return lines(report, false);
    }

    /** Returns the lines with all data, or else in a large cluster only with those that have a problem. */
    List<String> lines(StatusReport report, boolean listsAll) {
        List<String> lines = new ArrayList<>();
        lines.add(Terminal.wrapped(verdict(report), verdictColumns));
        addProblems(lines, report.problems(), textColors::warning);
        addProblems(lines, report.warnings(), textColors::faint);
        addData(lines, report, listsAll);
        add(lines, servers(report));
        Optional.ofNullable(report.witness()).ifPresent(it -> addWitness(lines, it));
        if (usesElections(report)) {
            addElections(lines, report);
        }
        return lines;
    }

    /** The numbers behind the verdict, and what protects the data when the agent is killed. */
    List<String> details(StatusReport report) {
        List<String> lines = new ArrayList<>();
        lines.add("");
        lines.add(Terminal.wrapped(agreement(report), columns));
        add(lines, connections(report));
        add(lines, layers(report));
        if (!usesElections(report)) {
            addElections(lines, report);
        }
        return lines;
    }

    private void addData(List<String> lines, StatusReport report, boolean listsAll) {
        ShareTable shares = new ShareTable(Maps.transformValues(
                report.systems(), it -> Collections2.transform(it.data().values(), DatumReport::intended)));
        DataTable data = new DataTable(textColors, report);
        if (listsAll || !shares.isTooLongToList()) {
            add(lines, data.all());
        } else {
            add(lines, data.withProblems());
            String summary = data.countProblems() == 0
                    ? "None of the %d addresses and jobs has a problem. `flip status --all` lists them."
                            .formatted(shares.size())
                    : "Of %d addresses and jobs, %d have no problem. `flip status --all` lists them too."
                            .formatted(shares.size(), shares.size() - data.countProblems());
            lines.add("");
            lines.add(textColors.faint(Terminal.wrapped(summary, columns)));
        }
        add(lines, shares.table(new TreeSet<>(report.servers().keySet())));
    }

    private void addWitness(List<String> lines, WitnessReport witness) {
        String state = switch (witness.state()) {
            case WitnessReport.READY -> textColors.good("ready");
            case WitnessReport.UNTESTED -> "being tested";
            case WitnessReport.DECIDED ->
                witness.winner().isEmpty()
                        ? "a server has given up the casting vote"
                        : witness.winner() + " has the casting vote";
            case WitnessReport.UNREACHED -> textColors.bad("unreachable");
            case WitnessReport.SPLIT -> textColors.bad("gave the two servers different answers");
            default -> witness.state();
        };
        String name = witness.kind().equals("gateway") ? "gateway " + witness.name() : witness.name();
        lines.add("");
        lines.add(Terminal.wrapped("witness: %s, %s".formatted(name.isEmpty() ? "storage" : name, state), columns));
        if (!witness.risk().isEmpty()) {
            lines.add(textColors.faint(Terminal.wrapped("  " + witness.risk(), columns)));
        }
    }

    /** A cluster without systems has no other use. */
    private static boolean usesElections(StatusReport report) {
        return report.elections().pathCount() > 0 || report.systems().isEmpty();
    }

    private void addElections(List<String> lines, StatusReport report) {
        lines.add("");
        lines.addAll(new ElectionTable(textColors, columns).lines(report.elections()));
    }

    /**
     * Effects stand below their cause, and have no remedy of their own. Problems in a row that have the same remedy
     * share it.
     */
    private void addProblems(List<String> lines, List<Problem> all, UnaryOperator<String> color) {
        List<Problem> problems = all.stream()
                .filter(it -> !it.fields().containsKey(Problem.REPEATED))
                .toList();
        List<Problem> causes = problems.stream().filter(it -> !it.isEffect()).toList();
        int shown = 0;
        for (int at = 0; at < problems.size(); at++) {
            Problem problem = problems.get(at);
            if (problem.isEffect()) {
                String label = problem.fields().containsKey(Problem.OMITTED) ? "    " : "    so ";
                lines.add(Terminal.labeled(label, problem.message(), columns));
            } else {
                lines.add(color.apply(Terminal.wrapped("  " + problem.message(), columns)));
                Optional.ofNullable(problem.fields().get(Problem.SAME_FOR))
                        .ifPresent(it -> lines.add(Terminal.labeled("    ", "the same applies to " + it, columns)));
                shown++;
            }
            Problem cause = causes.get(shown - 1);
            boolean isLastOfGroup =
                    at + 1 == problems.size() || !problems.get(at + 1).isEffect();
            if (isLastOfGroup
                    && (shown == causes.size() || !causes.get(shown).remedy().equals(cause.remedy()))) {
                String code = cause.code() == null ? "" : " [" + cause.code().label() + "]";
                lines.add(Terminal.labeled("    -> ", cause.remedy() + textColors.faint(code), columns));
            }
        }
    }

    private void add(List<String> lines, Table table) {
        if (!table.isEmpty()) {
            lines.add("");
            lines.addAll(table.lines(textColors, columns));
        }
    }

    private String verdict(StatusReport report) {
        if (report.problems().stream().anyMatch(it -> it.code() == ProblemCode.NODE_STALLED)) {
            return textColors.strong(report.server())
                    + ": "
                    + textColors.bad("critical, the agent has stalled, so everything below is out of date");
        }
        String verdict =
                Ascii.toLowerCase(report.health().name()) + outages(report) + unserved(report) + missingQuorum(report);
        int servers = report.servers().size();
        // No server probes itself.
        long reached = report.servers().entrySet().stream()
                .filter(server -> server.getValue().reached() || server.getKey().equals(report.server()))
                .count();
        return textColors.strong(report.server())
                + ": "
                + (report.health() == Health.HEALTHY
                        ? textColors.good(verdict)
                        : report.health() == Health.DEGRADED ? textColors.warning(verdict) : textColors.bad(verdict))
                + (report.isRunning() ? "" : ", " + report.phaseInWords())
                + reach(reached, servers)
                + (report.health() == Health.CRITICAL ? "" : ", tolerates " + failures(report.failuresTolerated()));
    }

    private static String reach(long reached, int servers) {
        if (servers == 1) {
            return ", the only server";
        }
        return (reached == servers ? ", all " : ", " + reached + " of ") + servers + " servers reached";
    }

    /**
     * Names the first addresses and jobs without an owner, as a part of the first line. An alert often shows no other
     * line.
     */
    private static String outages(StatusReport report) {
        List<OutageReport> all = report.outages();
        if (all.isEmpty()) {
            return "";
        }
        List<OutageReport> named = all.stream()
                .sorted(Comparator.comparing(it -> !it.certain()))
                .limit(MAX_NAMED_OUTAGES)
                .toList();
        List<String> data = named.stream().map(OutageReport::datum).toList();
        String subject = subject(data, all.size());
        boolean isOne = all.size() == 1;
        if (report.problems().stream()
                .map(it -> it.fields())
                .anyMatch(it -> it.containsKey("partial") && data.contains(it.get("datum")))) {
            return ", %s %s not fully held".formatted(subject, isOne ? "is" : "are");
        }
        String verb = isOne ? "has" : "have";
        return ", %s %s no owner"
                .formatted(subject, named.stream().allMatch(OutageReport::certain) ? verb : "may have");
    }

    /** Names the addresses and jobs that are held but serve no client, as a part of the first line. */
    private static String unserved(StatusReport report) {
        List<String> all = report.systems().values().stream()
                .flatMap(it ->
                        Maps.filterValues(it.data(), datum -> !datum.fault().isEmpty()).keySet().stream())
                .toList();
        if (all.isEmpty()) {
            return "";
        }
        return ", %s %s not served"
                .formatted(
                        subject(all.stream().limit(MAX_NAMED_OUTAGES).toList(), all.size()),
                        all.size() == 1 ? "is" : "are");
    }

    private static String subject(List<String> named, int count) {
        return count > named.size() ? String.join(", ", named) + " and more" : String.join(" and ", named);
    }

    private static String missingQuorum(StatusReport report) {
        if (report.epoch() == 0) {
            return ", no cluster yet";
        }
        return report.quorum().have() < report.quorum().need() ? ", no quorum" : "";
    }

    private static String failures(int count) {
        return switch (count) {
            case 0 -> "no more failures";
            case 1 -> "1 more failure";
            default -> count + " more failures";
        };
    }

    private static String agreement(StatusReport report) {
        StatusReport.Quorum quorum = report.quorum();
        return "quorum "
                + quorum.have()
                + " of "
                + quorum.voters()
                + " voters reached, "
                + quorum.need()
                + " needed · "
                + (report.lease().held()
                        ? "lease for " + DurationText.text(report.lease().leftMs())
                        : "no lease")
                + " · epoch "
                + report.epoch()
                + " · configuration "
                + report.configurationVersion()
                + " · snapshot "
                + report.ageMs()
                + " ms old";
    }

    private Table servers(StatusReport report) {
        Table table = new Table("SERVER", "STATE", "SINCE", "");
        report.servers()
                .forEach((id, server) -> table.add(
                        textColors.strong(id),
                        state(id, server, report),
                        report.epoch() == 0 ? "-" : since(server),
                        note(id, server, report)));
        return table;
    }

    private static String since(ServerReport server) {
        if (server.isUp() && server.suspected()) {
            return DurationText.text(server.silentMs());
        }
        return (server.sinceExact() ? "" : "at least ") + DurationText.text(server.sinceMs());
    }

    private Table connections(StatusReport report) {
        Table table = new Table("SERVER", "AGREED", "INCARNATION", "VOTER", "LEASE", "ROUND TRIP");
        report.servers()
                .forEach((id, server) -> table.add(
                        textColors.strong(id),
                        agreed(id, server, report),
                        Long.toString(server.incarnation()),
                        server.voter() ? "yes" : "no",
                        server.leased() ? "yes" : "no",
                        roundTrip(server)));
        return table;
    }

    /** Returns up, drained, joining, unreachable or down. The page uses the same words. */
    private String state(String id, ServerReport server, StatusReport report) {
        if (!server.isUp()) {
            boolean runs = id.equals(report.server()) || (server.reached() && !server.isDown());
            return runs ? textColors.warning("joining") : textColors.bad(server.isUnknown() ? "unreachable" : "down");
        }
        if (server.suspected()) {
            return textColors.warning("unreachable");
        }
        boolean isDrained = report.orders().stream()
                .anyMatch(it -> it.isWholeDrain() && it.server().equals(id));
        return isDrained ? textColors.faint("drained") : textColors.good("up");
    }

    private static String agreed(String id, ServerReport server, StatusReport report) {
        return server.state() + (isReleasing(server, report, id.equals(report.server())) ? ", may still release" : "");
    }

    /** Names the systems in which a server is a primary or a replica. A service that is down is no replica. */
    private static Stream<String> roles(ServerReport server) {
        return server.checks().entrySet().stream()
                .filter(it -> !it.getValue().role().isEmpty())
                .filter(it -> it.getValue().isPrimary() || !it.getValue().outOfService())
                .map(it -> (it.getValue().isPrimary() ? "primary" : "replica") + " of " + it.getKey());
    }

    private static String roundTrip(ServerReport server) {
        return server.roundTripUs() == 0
                ? "-"
                : server.roundTripUs() / 1000 + "." + server.roundTripUs() % 1000 / 100 + " ms";
    }

    private String note(String id, ServerReport server, StatusReport report) {
        List<String> notes = new ArrayList<>();
        if (id.equals(report.server())) {
            notes.add(textColors.faint("this server"));
        } else if (!server.reached()) {
            notes.add(textColors.warning("no answer for " + DurationText.text(server.silentMs())));
        }
        roles(server).forEach(notes::add);
        report.systems().values().stream()
                .flatMap(it -> it.data().values().stream())
                .flatMap(it -> Stream.ofNullable(it.lingering().get(id)))
                .reduce(Long::sum)
                .ifPresent(count -> notes.add("finishing " + StatusReport.connections(count)));
        boolean showsVersion = id.equals(report.server())
                ? report.servers().values().stream().anyMatch(it -> hasOtherVersion(it, report))
                : hasOtherVersion(server, report);
        if (showsVersion) {
            notes.add("runs flip " + server.version());
        }
        return String.join(", ", notes);
    }

    private static boolean hasOtherVersion(ServerReport server, StatusReport report) {
        return !server.version().isEmpty()
                && !server.version().equals(report.agent().version());
    }

    /** Whether a server may still hold data of others: it has not yet settled the present view. */
    private static boolean isReleasing(ServerReport server, StatusReport report, boolean here) {
        long settled = here ? report.settled() : server.settled();
        return server.isUp() && (here || server.reached()) && settled < report.epoch();
    }

    /** The tools that hold each system here, and what remains when the agent is killed. */
    private Table layers(StatusReport report) {
        Table table = new Table("SYSTEM", "HELD BY", "STATE", "LAST WILL", "KERNEL LEASE", "WHEN KILLED");
        report.layers().forEach((name, layers) -> {
            boolean scripts = layers.driver().isEmpty();
            @Nullable DriverReport driver = report.drivers().get(layers.driver());
            table.add(
                    name,
                    scripts ? "scripts" : "driver " + layers.driver(),
                    state(driver),
                    driver != null && driver.hasLastWill() ? "handed over" : "-",
                    lease(layers),
                    whenKilled(layers));
        });
        return table;
    }

    private String whenKilled(LayersReport layers) {
        if (!layers.driver().isEmpty()) {
            return "released by the driver";
        }
        return layers.scriptHelper()
                ? "released by the script helper"
                : textColors.warning("stays until `flip release`");
    }

    private String state(@Nullable DriverReport driver) {
        if (driver == null) {
            return "-";
        }
        String since = driver.sinceMs() == 0 ? "" : " for " + DurationText.text(driver.sinceMs());
        return driver.state().equals(DriverReport.READY)
                ? textColors.good(driver.state() + since)
                : textColors.bad(driver.state() + since);
    }

    private String lease(LayersReport layers) {
        if (layers.kernelLease().equals(LayersReport.NONE)) {
            return textColors.bad(LayersReport.NONE);
        }
        return layers.kernelLease().isEmpty() ? "-" : layers.kernelLease();
    }
}
