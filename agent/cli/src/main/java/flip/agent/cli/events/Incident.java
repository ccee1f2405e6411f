package flip.agent.cli.events;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Range;
import flip.agent.api.Failover;
import flip.systems.failover.Stage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/**
 * Failovers that {@code flip why} tells as one story. The journal has a failover for each system, former owner and new
 * owner, so the loss of one rack leaves dozens of them.
 *
 * @param failovers at least one, oldest first
 */
record Incident(List<Failover> failovers) {
    /** Moves that one view has begun may take no time, and their times come from different readings of the clock. */
    private static final Duration TOLERANCE = Duration.ofMillis(100);

    /**
     * How far before and after its decision a failover can be joined by others. Without this limit, an address that has
     * no owner for days would make one incident of all the failures of those days.
     */
    private static final Duration MAX_REACH = Duration.ofSeconds(10);

    /** Longest pause between two steps of a drain, in which it waits for a report and for the next agreement. */
    private static final Duration MAX_STEP_PAUSE = Duration.ofSeconds(10);

    /** A failover of unknown length may have been the longest, and one that has not ended is still growing. */
    private static final Comparator<Failover> BY_DOWNTIME = Comparator.comparing((Failover it) -> it.endedAt() == null)
            .thenComparing(it -> Objects.requireNonNullElse(it.gapMs(), Long.MAX_VALUE));

    Incident {
        if (failovers.isEmpty()) {
            throw new IllegalArgumentException("an incident needs at least one failover");
        }
        failovers = List.copyOf(failovers);
    }

    /**
     * Collects the failovers of a journal whose times overlap with those of the given one, directly or through others.
     * All unplanned moves can belong together, whereas planned ones must have the same cause. The moves of a drain need
     * only follow each other closely.
     */
    static Incident around(Failover failover, List<Failover> journal) {
        List<Failover> members = new ArrayList<>(List.of(failover));
        List<Failover> others = new ArrayList<>(journal);
        others.removeIf(it -> it.id() == failover.id() || !areAlike(it, failover));
        for (int next = 0; next < members.size(); next++) {
            Range<Instant> period = period(members.get(next));
            List<Failover> overlapping =
                    others.stream().filter(it -> period(it).isConnected(period)).toList();
            members.addAll(overlapping);
            others.removeAll(overlapping);
        }
        return new Incident(ImmutableList.sortedCopyOf(Comparator.comparingLong(Failover::id), members));
    }

    /** Returns the failover with the longest downtime, or one whose downtime is not known. */
    Failover slowest() {
        return Collections.max(failovers, BY_DOWNTIME);
    }

    private static boolean areAlike(Failover one, Failover other) {
        return (one.cause() == other.cause() && one.drain() == other.drain())
                || (one.cause().isUnplanned() && other.cause().isUnplanned());
    }

    private static Range<Instant> period(Failover failover) {
        Instant start = Instant.parse(failover.startedAt());
        Instant end = failover.endedAt() == null ? Instant.MAX : Instant.parse(failover.endedAt());
        Instant decided = failover.steps().stream()
                .filter(it -> it.step() == Stage.AGREED)
                .map(it -> Instant.parse(it.time()))
                .findFirst()
                .orElse(failover.endedAt() == null ? start : end);
        if (failover.drain() && failover.endedAt() != null) {
            // The next step waits for this one, however long that takes.
            return Range.encloseAll(List.of(decided, end.plus(MAX_STEP_PAUSE)));
        }
        // In a planned move, the downtime may begin only after the decision, when the successor is ready.
        Range<Instant> whole =
                Range.encloseAll(List.of(start.minus(TOLERANCE), decided.minus(TOLERANCE), decided, end));
        return whole.intersection(Range.closed(decided.minus(MAX_REACH), decided.plus(MAX_REACH)));
    }
}
