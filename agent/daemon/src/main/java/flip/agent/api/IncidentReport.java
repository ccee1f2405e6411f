package flip.agent.api;

import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import com.google.common.collect.Multisets;
import flip.agent.os.IpAddress;
import flip.systems.diagnosis.Incident;
import flip.systems.placement.MoveCause;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The failovers of one {@link Incident}, and the words that sum them up.
 *
 * @param cause such as "a1 and a2 went down"
 * @param affected such as "4 addresses and 2 jobs"
 * @param slowestId id of the failover with the longest downtime, or of one whose downtime is not known
 * @param failovers at least one, oldest first
 */
public record IncidentReport(String cause, String affected, long slowestId, List<Failover> failovers) {
    private static final int MAX_SERVERS = 20;
    private static final int MAX_REASONS = 5;

    /** A failover of unknown length may have been the longest, and one that has not ended is still growing. */
    private static final Comparator<Failover> BY_DOWNTIME = Comparator.comparing((Failover it) -> it.endedAt() == null)
            .thenComparing(it -> Objects.requireNonNullElse(it.gapMs(), Long.MAX_VALUE));

    /** Returns the incidents of a journal, in the order of their last failovers. */
    public static List<IncidentReport> all(List<Failover> journal) {
        Map<Long, Failover> byId = Maps.uniqueIndex(journal, Failover::id);
        return Incident.split(
                        journal.stream().map(it -> it.toMove(Instant.EPOCH)).toList())
                .stream()
                .map(moves -> of(Lists.transform(moves, it -> Objects.requireNonNull(byId.get(it.id())))))
                .sorted(Comparator.comparingLong(it -> it.failovers().getLast().id()))
                .toList();
    }

    /** Sums up at least one failover. */
    public static IncidentReport of(List<Failover> failovers) {
        return new IncidentReport(
                cause(failovers),
                count(lastMoves(failovers).values()),
                Collections.max(failovers, BY_DOWNTIME).id(),
                List.copyOf(failovers));
    }

    public Failover slowest() {
        return Collections.max(failovers, BY_DOWNTIME);
    }

    /** Returns each failover once for each address or job whose last move in this incident it is. */
    public Multiset<Failover> shares() {
        return lastMoves(failovers).keys();
    }

    /** Returns the number of the addresses and jobs that have not arrived. */
    public int countWaiting() {
        return Multisets.filter(shares(), it -> it.endedAt() == null).size();
    }

    /** Returns the addresses and jobs by the last failover that has moved them, so that each counts once. */
    private static ImmutableListMultimap<Failover, String> lastMoves(List<Failover> failovers) {
        ImmutableListMultimap.Builder<Failover, String> data = ImmutableListMultimap.builder();
        Set<List<String>> counted = new HashSet<>();
        for (Failover failover : failovers.reversed()) {
            List<String> named = failover.data();
            data.putAll(
                    failover,
                    named.stream()
                            .filter(it -> counted.add(List.of(failover.system(), it)))
                            .toList());
            // A very large failover does not name all its data, so the rest counts as more of the last one's kind.
            data.putAll(failover, Collections.nCopies(Math.max(0, failover.count() - named.size()), named.getLast()));
        }
        return data.build();
    }

    private static String count(Collection<String> data) {
        long addresses =
                data.stream().filter(it -> IpAddress.ofDatum(it).isPresent()).count();
        long jobs = data.size() - addresses;
        List<String> parts = new ArrayList<>();
        if (addresses > 0) {
            parts.add(addresses + (addresses == 1 ? " address" : " addresses"));
        }
        if (jobs > 0) {
            parts.add(jobs + (jobs == 1 ? " job" : " jobs"));
        }
        return String.join(" and ", parts);
    }

    /** Names the servers that went down or were drained together, and then each other reason once. */
    private static String cause(List<Failover> failovers) {
        List<String> reasons = new ArrayList<>();
        if (failovers.stream().anyMatch(it -> isDown(it) && it.quorumLost())) {
            reasons.add("the quorum was lost");
        }
        List<String> down = formerOwners(failovers, IncidentReport::isDown);
        if (!down.isEmpty()) {
            reasons.add(Names.list(down, MAX_SERVERS) + " went down");
        }
        List<String> drained = formerOwners(failovers, Failover::drain);
        if (!drained.isEmpty()) {
            reasons.add(Names.list(drained, MAX_SERVERS) + (drained.size() == 1 ? " is" : " are") + " drained");
        }
        failovers.stream()
                .filter(it -> !isDown(it) && !it.drain())
                .map(Failover::reason)
                .distinct()
                .sorted()
                .forEach(reasons::add);
        // A reason may contain commas and the word "and".
        return reasons.stream().limit(MAX_REASONS).collect(Collectors.joining("; "))
                + (reasons.size() > MAX_REASONS ? "; and " + (reasons.size() - MAX_REASONS) + " more" : "");
    }

    /** Returns the servers that such failovers have left. */
    public static List<String> formerOwners(List<Failover> failovers, Predicate<Failover> which) {
        return failovers.stream()
                .filter(which)
                .flatMap(it -> it.from().stream())
                .distinct()
                .sorted()
                .toList();
    }

    private static boolean isDown(Failover failover) {
        return failover.cause() == MoveCause.SERVER_DOWN;
    }
}
