package flip.agent.cli.events;

import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import flip.agent.api.Failover;
import flip.agent.api.IncidentReport;
import flip.agent.cli.common.Table;
import flip.agent.cli.common.TextColors;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Sums up an incident of several failovers: what caused it, what moved where, and how long that took. */
record IncidentText(IncidentReport incident) {
    List<String> lines(int columns) {
        List<String> lines = new ArrayList<>();
        lines.add("Cause: " + incident.cause() + ".");
        lines.add("Affected: " + incident.affected() + ".");
        lines.add("Downtime: " + downtime() + ".");
        lines.add("");
        lines.addAll(table().lines(TextColors.ofOutput(), columns));
        return lines;
    }

    private String downtime() {
        int waiting = incident.countWaiting();
        if (waiting > 0) {
            return "still going on for " + waiting + " of them";
        }
        List<Failover> unmeasured =
                incident.failovers().stream().filter(it -> it.gapMs() == null).toList();
        return incident.slowest()
                .downtimeText()
                .map(it -> it + " for the slowest of them")
                .orElseGet(() -> "unknown, because this server could not measure it for "
                        + IncidentReport.of(unmeasured).affected());
    }

    private Table table() {
        Map<String, Multiset<String>> newOwners = new TreeMap<>();
        incident.shares()
                .forEachEntry((failover, count) -> newOwners
                        .computeIfAbsent(failover.system(), _ -> TreeMultiset.create())
                        .add(failover.to().isEmpty() ? "nobody" : String.join(" ", failover.to()), count));
        Table table = new Table("SYSTEM", "COUNT", "FROM", "TO");
        newOwners.forEach((system, owners) -> table.add(
                system,
                Integer.toString(owners.size()),
                String.join(
                        ", ",
                        IncidentReport.formerOwners(
                                incident.failovers(), it -> it.system().equals(system))),
                owners.entrySet().stream()
                        .map(it -> it.getElement() + " (" + it.getCount() + ")")
                        .collect(Collectors.joining(", "))));
        return table;
    }
}
