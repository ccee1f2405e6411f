package flip.agent.cli.status;

import flip.agent.api.ElectionReport;
import flip.agent.api.ElectionReport.LeaderReport;
import flip.agent.api.ElectionReport.LockReport;
import flip.agent.api.ElectionReport.PathReport;
import flip.agent.cli.common.DurationText;
import flip.agent.cli.common.Table;
import flip.agent.cli.common.Terminal;
import flip.agent.cli.common.TextColors;
import java.util.ArrayList;
import java.util.List;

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

    /** A summary, the listed paths with their leaders, and the listed locks of the cluster. */
    List<String> lines(ElectionReport report) {
        List<String> lines = new ArrayList<>();
        lines.add(Terminal.wrapped(summary(report), columns));
        lines.add(textColors.faint(report.socket().isEmpty() ? "  no socket" : "  socket " + report.socket()));
        if (!report.waitReason().isEmpty()) {
            lines.add(textColors.warning("  nobody is elected here: " + waitReason(report)));
        }
        if (report.unknownPermitsMs() > 0) {
            lines.add("  no new leader for " + DurationText.text(report.unknownPermitsMs())
                    + ": earlier permits may still be valid");
        }
        report.awaitedMs().forEach((server, ms) -> {
            if (ms >= MIN_SHOWN_WAIT_MS) {
                lines.add(textColors.warning("  no answer from " + server + " for " + DurationText.text(ms)));
            }
        });
        if (!report.paths().isEmpty()) {
            lines.add("");
            lines.addAll(paths(report).lines(textColors, columns));
        }
        int omitted = report.pathCount() - report.paths().size();
        if (omitted > 0) {
            lines.add(textColors.faint("and " + omitted + " more: `flip status --elections` lists them all"));
        }
        if (!report.clusterLocks().isEmpty()) {
            lines.add("");
            lines.add(textColors.strong("locks of the cluster") + (report.isCutOff() ? " (unconfirmed)" : ""));
            lines.addAll(locks(report).lines(textColors, columns));
        } else if (report.clusterLockCount() > report.locks()) {
            lines.add(textColors.faint(
                    count(report.clusterLockCount(), "lock") + " in the cluster: see `flip status --elections`"));
        }
        return lines;
    }

    private static String waitReason(ElectionReport report) {
        return switch (report.waitReason()) {
            case "not_up" -> "this server is not up, or has no lease";
            case "drained" -> "this server is drained or stopping";
            default -> report.waitReason().replace('_', ' ');
        };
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
                table.add(
                        name,
                        id(leader.id()),
                        report.isCutOff() ? textColors.warning(leader.server() + " (unconfirmed)") : leader.server(),
                        leader.token(),
                        here(path));
            }
        }
        return table;
    }

    private Table locks(ElectionReport report) {
        Table table = new Table("PATH", "LEADER", "ON", "TOKEN", "TTL", "USER", "PID");
        for (LockReport lock : report.clusterLocks()) {
            String reserved = lock.server() + " (reserved for " + DurationText.text(lock.reservedMs()) + ")";
            table.add(
                    textColors.strong(lock.path()),
                    id(lock.id()),
                    lock.held() ? lock.server() : textColors.warning(reserved),
                    lock.token(),
                    DurationText.text(lock.ttlMs()),
                    lock.user().isEmpty() ? "-" : lock.user(),
                    lock.pid() == 0 ? "-" : Long.toString(lock.pid()));
        }
        return table;
    }

    private static String id(String id) {
        return id.isEmpty() ? "(no id)" : id.replace('\t', ' ');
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
