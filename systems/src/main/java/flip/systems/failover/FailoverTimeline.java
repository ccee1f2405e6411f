package flip.systems.failover;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/** The steps of one failover on the monotonic clock, and what follows from them. */
final class FailoverTimeline {
    private record Mark(Moment at, Optional<ServerId> server, boolean estimated) {}

    private final Map<Stage, Mark> marks = new EnumMap<>(Stage.class);
    private final Moment agreed;

    /** Start of the gap by the figure of the new owner. */
    private Optional<Moment> reportedStart = Optional.empty();

    /** The gap begins no later than this. */
    private Moment latestStart = Moment.FOREVER;

    /** When the former owner stopped serving, if it kept the data after the agreement until its successor was ready. */
    private Optional<Moment> servedUntil = Optional.empty();

    FailoverTimeline(Moment agreed) {
        this.agreed = agreed;
        marks.put(Stage.AGREED, new Mark(agreed, Optional.empty(), false));
    }

    FailoverTimeline copy() {
        FailoverTimeline copy = new FailoverTimeline(agreed);
        copy.marks.clear();
        copy.marks.putAll(marks);
        copy.servedUntil = servedUntil;
        return copy;
    }

    void mark(Stage stage, Moment at, ServerId server, boolean estimated) {
        marks.put(stage, new Mark(at, Optional.of(server), estimated));
    }

    /** Ends the gap with the figure of the new owner, so that all servers show the same. */
    void endAsReported(Moment at, ServerId owner, Duration gap) {
        Moment start = at.minus(gap);
        marks.replaceAll((stage, it) ->
                new Mark(Moment.earlier(at, Moment.later(start, it.at())), it.server(), it.estimated()));
        mark(Stage.ACQUIRED, at, owner, false);
        reportedStart = Optional.of(start);
    }

    /** Lets the gap begin at that moment, unless it begins earlier already. */
    void extendBackTo(Moment at) {
        latestStart = at;
    }

    /** Notes that the former owner went on serving after the agreement. The first such moment counts. */
    void servedUntil(Moment at) {
        if (servedUntil.isEmpty() && at.isAfter(agreed) && !has(Stage.RELEASED)) {
            servedUntil = Optional.of(at);
        }
    }

    /** Removes the step of the agreement, because this server heard of it too late to know its time. */
    void missedAgreement() {
        marks.remove(Stage.AGREED);
    }

    boolean has(Stage stage) {
        return marks.containsKey(stage);
    }

    /** The steps, oldest first. */
    ImmutableList<FailoverRecord.Step> steps() {
        return marks.entrySet().stream()
                .sorted(Comparator.comparing(it -> it.getValue().at()))
                .map(it -> step(it.getKey(), it.getValue()))
                .collect(ImmutableList.toImmutableList());
    }

    Duration gap() {
        return at(Stage.ACQUIRED).since(start());
    }

    /** Returns whether the start or the end of the gap is only inferred. */
    boolean isEstimated() {
        return !observedStart().equals(servedUntil.orElse(agreed)) || !isMeasured(Stage.ACQUIRED);
    }

    Moment agreed() {
        return agreed;
    }

    boolean isMeasured(Stage stage) {
        Mark mark = marks.get(stage);
        return mark != null && !mark.estimated();
    }

    /** Returns the moment of a step, or that of the agreement if the step is missing. */
    Moment at(Stage stage) {
        Mark mark = marks.get(stage);
        return mark == null ? agreed : mark.at();
    }

    Moment start() {
        return Moment.earlier(latestStart, observedStart());
    }

    private Moment observedStart() {
        return reportedStart.or(() -> servedUntil).orElseGet(this::firstStep);
    }

    Moment firstStep() {
        return marks.values().stream().map(Mark::at).reduce(agreed, Moment::earlier);
    }

    private FailoverRecord.Step step(Stage stage, Mark mark) {
        return new FailoverRecord.Step(stage, mark.at(), mark.server(), mark.estimated());
    }
}
