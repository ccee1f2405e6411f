package flip.agent.cli.events;

import com.google.common.collect.Lists;
import com.google.common.collect.Multimaps;
import flip.agent.api.Failover;
import flip.agent.api.Names;
import flip.agent.cli.common.Table;
import flip.agent.cli.common.TextColors;
import flip.agent.os.IpAddress;
import flip.systems.placement.MoveCause;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Sums up an incident of several failovers: what caused it, what moved where, and how long that took. */
final class IncidentText {
    private static final int MAX_SERVERS = 20;
    private static final int MAX_REASONS = 5;

    /** The number of addresses and jobs whose last move in the incident was this failover. */
    private record Share(Failover failover, int addresses, int jobs) {
        int count() {
            return addresses + jobs;
        }
    }

    private final Incident incident;
    private final List<Share> shares = new ArrayList<>();

    IncidentText(Incident incident) {
        this.incident = incident;
        Set<List<String>> counted = new HashSet<>();
        for (Failover failover : Lists.reverse(incident.failovers())) {
            int addresses = 0;
            int jobs = 0;
            for (int at = 0; at < failover.count(); at++) {
                // A very large failover does not name all its data, so the rest counts as more of the last one's kind.
                boolean isNamed = at < failover.data().size();
                String datum =
                        failover.data().get(isNamed ? at : failover.data().size() - 1);
                if (isNamed && !counted.add(List.of(failover.system(), datum))) {
                    continue;
                }
                if (IpAddress.ofDatum(datum).isPresent()) {
                    addresses++;
                } else {
                    jobs++;
                }
            }
            shares.add(new Share(failover, addresses, jobs));
        }
        shares.sort(Comparator.comparing(it -> it.failover().system()));
    }

    List<String> lines(int columns) {
        List<String> lines = new ArrayList<>();
        lines.add("Cause: " + cause() + ".");
        lines.add("Affected: " + affected() + ".");
        lines.add("Downtime: " + downtime() + ".");
        lines.add("");
        lines.addAll(table().lines(TextColors.ofOutput(), columns));
        return lines;
    }

    /** Names the servers that went down or were drained together, and then each other reason once. */
    String cause() {
        List<String> reasons = new ArrayList<>();
        if (incident.failovers().stream().anyMatch(it -> isDown(it) && it.quorumLost())) {
            reasons.add("the quorum was lost");
        }
        List<String> down = formerOwners(IncidentText::isDown);
        if (!down.isEmpty()) {
            reasons.add(Names.list(down, MAX_SERVERS) + " went down");
        }
        List<String> drained = formerOwners(Failover::drain);
        if (!drained.isEmpty()) {
            reasons.add(Names.list(drained, MAX_SERVERS) + (drained.size() == 1 ? " is" : " are") + " drained");
        }
        incident.failovers().stream()
                .filter(it -> !isDown(it) && !it.drain())
                .map(Failover::reason)
                .distinct()
                .sorted()
                .forEach(reasons::add);
        // A reason may contain commas and the word "and".
        return reasons.stream().limit(MAX_REASONS).collect(Collectors.joining("; "))
                + (reasons.size() > MAX_REASONS ? "; and " + (reasons.size() - MAX_REASONS) + " more" : "");
    }

    private String affected() {
        int addresses = shares.stream().mapToInt(Share::addresses).sum();
        int jobs = shares.stream().mapToInt(Share::jobs).sum();
        List<String> parts = new ArrayList<>();
        if (addresses > 0) {
            parts.add(addresses + (addresses == 1 ? " address" : " addresses"));
        }
        if (jobs > 0) {
            parts.add(jobs + (jobs == 1 ? " job" : " jobs"));
        }
        return String.join(" and ", parts);
    }

    private String downtime() {
        int waiting = shares.stream()
                .filter(it -> it.failover().endedAt() == null)
                .mapToInt(Share::count)
                .sum();
        if (waiting > 0) {
            return "still going on for " + waiting + " of them";
        }
        int moves = incident.failovers().size();
        long unmeasured =
                incident.failovers().stream().filter(it -> it.gapMs() == null).count();
        return incident.slowest()
                .downtimeText()
                .map(it -> it + " in the longest of " + moves + " failovers")
                .orElse("unknown, because this server could not measure " + unmeasured + " of the " + moves
                        + " failovers");
    }

    private Table table() {
        Table table = new Table("SYSTEM", "COUNT", "FROM", "TO");
        Multimaps.index(shares, it -> it.failover().system())
                .asMap()
                .forEach((system, ofSystem) -> table.add(
                        system,
                        Integer.toString(
                                ofSystem.stream().mapToInt(Share::count).sum()),
                        String.join(", ", formerOwners(it -> it.system().equals(system))),
                        newOwners(List.copyOf(ofSystem))));
        return table;
    }

    private List<String> formerOwners(Predicate<Failover> which) {
        return incident.failovers().stream()
                .filter(which)
                .flatMap(it -> it.from().stream())
                .distinct()
                .sorted()
                .toList();
    }

    private static String newOwners(List<Share> shares) {
        Map<String, Integer> counts = new TreeMap<>();
        for (Share share : shares) {
            List<String> to = share.failover().to();
            counts.merge(to.isEmpty() ? "nobody" : String.join(" ", to), share.count(), Integer::sum);
        }
        return counts.entrySet().stream()
                .filter(it -> it.getValue() > 0)
                .map(it -> it.getKey() + " (" + it.getValue() + ")")
                .collect(Collectors.joining(", "));
    }

    private static boolean isDown(Failover failover) {
        return failover.cause() == MoveCause.SERVER_DOWN;
    }
}
