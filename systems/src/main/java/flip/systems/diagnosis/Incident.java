package flip.systems.diagnosis;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableRangeSet;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import flip.membership.protocol.Moment;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Moves and outages that follow each other without a break, and that alerts, {@code flip why} and the web UI therefore
 * tell as one story. The journal has a move for each system, former owner and new owner, so the loss of one rack leaves
 * dozens of them.
 *
 * <p>Each move has a {@linkplain #period period}, and moves belong together if their periods overlap, directly or
 * through others. All unplanned moves can belong together, whereas planned ones must have the same cause. The incident
 * of an alert also takes in the outages in which nothing moved, as when a service is dead on every server, and all that
 * has happened since the error began.
 *
 * @param moves oldest first
 * @param outages the times in which the status showed that an address or job was not served
 * @param withoutQuorum the times in which this server could not tell
 */
public record Incident(
        Moment begin,
        ImmutableList<Move> moves,
        ImmutableRangeSet<Moment> outages,
        ImmutableRangeSet<Moment> withoutQuorum) {
    /** Time by which a fault may be older than the first check of the status that shows it. */
    static final Duration STATUS_LAG = AlertPolicy.CHECK_PERIOD.multipliedBy(2);

    /** Moves that one view has begun may take no time, and their times come from different readings of the clock. */
    private static final Duration TOLERANCE = Duration.ofMillis(100);

    /**
     * How far before and after its decision a move can be joined by others. Without this limit, an address that has no
     * owner for days would make one incident of all the failures of those days.
     */
    private static final Duration MAX_REACH = Duration.ofSeconds(10);

    /** Longest pause between two steps of a drain, in which it waits for a report and for the next agreement. */
    private static final Duration MAX_STEP_PAUSE = Duration.ofSeconds(10);

    /** Divides a journal into incidents, and returns the moves of each. Those of one kind are in their order. */
    public static List<List<Move>> split(List<Move> journal) {
        return Multimaps.index(journal, it -> it.cause().isUnplanned() ? List.of() : List.of(it.cause(), it.isDrain()))
                .asMap()
                .values()
                .stream()
                .flatMap(alike -> {
                    RangeSet<Moment> periods = ImmutableRangeSet.unionOf(
                            alike.stream().map(Incident::period).toList());
                    return Multimaps.asMap(
                            Multimaps.index(alike, it -> around(period(it).lowerEndpoint(), periods)))
                            .values()
                            .stream();
                })
                .toList();
    }

    /**
     * Returns the incident that has been going on since a moment. If the clients were already without service by then,
     * it begins with that outage, because the failover that ends a long outage may itself take only milliseconds.
     */
    static Incident since(Moment first, List<Move> journal, RangeSet<Moment> outages, RangeSet<Moment> withoutQuorum) {
        List<Move> unplanned =
                journal.stream().filter(it -> it.cause().isUnplanned()).toList();
        List<Range<Moment>> seen = Stream.of(outages, withoutQuorum)
                .flatMap(it -> it.asRanges().stream())
                .toList();
        RangeSet<Moment> periods = TreeRangeSet.create(List.of(Range.atLeast(first.minus(STATUS_LAG))));
        unplanned.forEach(it -> periods.add(period(it)));
        seen.forEach(it -> periods.add(widened(it, STATUS_LAG)));
        Range<Moment> whole = around(first, periods);
        List<Move> moves =
                unplanned.stream().filter(it -> whole.encloses(period(it))).toList();
        Moment begin = Stream.concat(
                        moves.stream().map(Move::startedAt),
                        seen.stream().filter(whole::encloses).map(Range::lowerEndpoint))
                .reduce(first, Moment::earlier);
        return new Incident(
                begin,
                ImmutableList.copyOf(moves),
                ImmutableRangeSet.copyOf(outages.subRangeSet(Range.atLeast(begin))),
                ImmutableRangeSet.copyOf(withoutQuorum.subRangeSet(Range.atLeast(begin))));
    }

    /** Returns for how long some address or job was not served, by the status or by the journal. */
    public Duration downtime(Moment now) {
        return length(unserved(now));
    }

    /** Returns the downtime if nothing was served while this server had no quorum. */
    public Duration worstDowntime(Moment now) {
        return length(unserved(now).union(withoutQuorum));
    }

    /** Returns the time without a quorum that no measured move explains. The others may have served the clients. */
    public Duration uncertainTime() {
        return length(withoutQuorum.difference(measured()));
    }

    /** Returns whether the measured moves account for each outage that the status has shown. */
    public boolean isAllInMoves() {
        return measured().enclosesAll(outages);
    }

    private ImmutableRangeSet<Moment> unserved(Moment now) {
        ImmutableRangeSet<Moment> spans = ImmutableRangeSet.unionOf(
                moves.stream().map(it -> span(it, now)).toList());
        return outages.union(spans.difference(withoutQuorum.difference(measured())));
    }

    /** The times that the measured moves account for, widened by the lag with which the checks have seen them. */
    private RangeSet<Moment> measured() {
        return ImmutableRangeSet.unionOf(moves.stream()
                .filter(it -> it.downtime().isPresent())
                .map(it -> widened(span(it, Moment.FOREVER), AlertPolicy.CHECK_PERIOD))
                .toList());
    }

    /** The time in which the data of a move were not served, as far as this server has seen it. */
    private static Range<Moment> span(Move move, Moment now) {
        Moment end =
                move.downtime().map(move.startedAt()::plus).or(move::endedAt).orElse(now);
        return Range.closed(move.startedAt(), Moment.later(move.startedAt(), end)); // The clock may have been set back.
    }

    /** The time in which other moves can join this one. */
    private static Range<Moment> period(Move move) {
        Moment end = move.endedAt().orElse(Moment.FOREVER);
        Moment decided = move.agreedAt().or(move::endedAt).orElse(move.startedAt());
        if (move.isDrain() && move.isOver()) {
            // The next step waits for this one, however long that takes.
            return Range.encloseAll(List.of(decided, end.plus(MAX_STEP_PAUSE)));
        }
        // In a planned move, the downtime may begin only after the decision, when the successor is ready.
        return Range.encloseAll(List.of(move.startedAt().minus(TOLERANCE), decided.minus(TOLERANCE), decided, end))
                .intersection(widened(Range.singleton(decided), MAX_REACH));
    }

    private static Range<Moment> around(Moment moment, RangeSet<Moment> periods) {
        return Objects.requireNonNull(periods.rangeContaining(moment));
    }

    private static Range<Moment> widened(Range<Moment> range, Duration margin) {
        return Range.closed(
                range.lowerEndpoint().minus(margin), range.upperEndpoint().plus(margin));
    }

    private static Duration length(RangeSet<Moment> times) {
        return times.asRanges().stream()
                .map(it -> it.upperEndpoint().since(it.lowerEndpoint()))
                .reduce(Duration.ZERO, Duration::plus);
    }
}
