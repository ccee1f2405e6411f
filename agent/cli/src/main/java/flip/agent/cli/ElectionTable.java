package flip.agent.cli;

import flip.agent.api.ElectionReport;
import flip.agent.api.ElectionReport.LeaderReport;
import flip.agent.api.ElectionReport.PathReport;
import flip.agent.cli.common.DurationText;
import flip.agent.cli.common.Table;
import flip.agent.cli.common.Terminal;
import flip.agent.cli.common.TextColors;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The elections of one server as text for people. */
final class ElectionTable {
    /** Shorter waits are packets on their way. */
    private static final long MIN_SHOWN_WAIT_MS = 500;

    private final TextColors textColors;
    private final int columns;

    ElectionTable(TextColors textColors, int columns) {
        this.textColors = textColors;
        this.columns = Terminal.bounded(columns);
    }

    /** A summary, and the listed paths with their leaders. */
    List<String> lines(ElectionReport report) {
        List<String> lines = new ArrayList<>();
        lines.add(Terminal.wrapped(summary(report), columns));
        lines.add(textColors.faint(report.socket().isEmpty() ? "  no socket" : "  socket " + report.socket()));
        if (!report.waitReason().isEmpty()) {
            lines.add(textColors.warning(
                    "  nobody is elected here: " + report.waitReason().replace('_', ' ')));
        }
        report.awaitedMs().forEach((server, ms) -> {
            if (ms >= MIN_SHOWN_WAIT_MS) {
                lines.add(textColors.warning("  " + server + " is awaited for " + DurationText.text(ms)));
            }
        });
        if (!report.paths().isEmpty()) {
            lines.add("");
            lines.addAll(paths(report).lines(textColors, columns));
        }
        int omitted = report.pathCount() - report.paths().size();
        if (omitted > 0) {
            lines.add(textColors.faint("and " + omitted + " more: `flip status --elections` lists all"));
        }
        return lines;
    }

    private String summary(ElectionReport report) {
        return "%s: %s; %s, %s and %s here"
                .formatted(
                        textColors.strong("elections"),
                        report.coordinator().isEmpty() ? "no coordinator" : "coordinator " + report.coordinator(),
                        count(report.locks(), "lock"),
                        count(report.candidates(), "candidate"),
                        count(report.watchers(), "watcher"));
    }

    private Table paths(ElectionReport report) {
        Table table = new Table("PATH", "LEADER", "ON", "TOKEN", "HERE");
        for (PathReport path : report.paths()) {
            String name = textColors.strong(path.path());
            LeaderReport leader = path.leader();
            if (leader == null) {
                table.add(name, textColors.warning("none known"), "-", "-", here(path));
            } else {
                String id = leader.id().isEmpty() ? "(no id)" : leader.id().replace('\t', ' ');
                boolean isCutOff = Set.of("no_quorum", "not_up").contains(report.waitReason());
                table.add(
                        name,
                        id,
                        isCutOff ? textColors.warning(leader.server() + " (unconfirmed)") : leader.server(),
                        leader.token(),
                        here(path));
            }
        }
        return table;
    }

    private String here(PathReport path) {
        if (path.locked()) {
            return textColors.good("lock");
        }
        return path.candidates() > 0 ? "waits" : "watches";
    }

    private static String count(int number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }
}
