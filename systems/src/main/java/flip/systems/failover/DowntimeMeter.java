package flip.systems.failover;

import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import flip.systems.placement.MoveCause;
import flip.systems.placement.Plan;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * Measures the downtime of one failover.
 *
 * <p>The steps of the timeline show where the time went, but they cannot prove when the outage began. An upper bound
 * therefore counts from the last {@link ServiceEvidence}, and a server that has none reports no downtime.
 */
final class DowntimeMeter {
    /** How much longer one report may have been on its way than another. */
    private static final Duration REPORT_JITTER = Duration.ofMillis(100);

    /**
     * A shorter move from a server that works gets an estimate, because an upper bound would be several times as long.
     */
    private static final Duration MAX_ESTIMATE = Duration.ofSeconds(1);

    private final ServerId self;
    private final ServerId from;
    private final MoveCause cause;
    private FailoverTimeline timeline;

    /** The evidence that the data were held, as it was when the failover began. */
    private Optional<Moment> lastHeld;

    /** When an unhealthy former owner last passed its health check, once that is known. */
    private Optional<Moment> lastServed = Optional.empty();

    /** Whether the former owner's service has failed, so that the outage began while it still held the data. */
    private boolean hasServiceFailed;

    /** Whether the former owner kept the data through a pause, of which its headers give no evidence. */
    private boolean wasKeptInPause;

    private boolean hasBegunMuchEarlier;
    private Optional<Downtime> downtime = Optional.empty();

    DowntimeMeter(ServerId self, ServerId from, MoveCause cause, FailoverTimeline timeline, Optional<Moment> lastHeld) {
        this.self = self;
        this.from = from;
        this.cause = cause;
        this.timeline = timeline;
        this.lastHeld = lastHeld;
    }

    DowntimeMeter copy() {
        DowntimeMeter copy = new DowntimeMeter(self, from, cause, timeline.copy(), lastHeld);
        copy.lastServed = lastServed;
        copy.hasServiceFailed = hasServiceFailed;
        copy.wasKeptInPause = wasKeptInPause;
        return copy;
    }

    /** Notes that there is no figure without {@link #lastServed}. */
    void serviceFailed() {
        hasServiceFailed = true;
    }

    /** Takes the former owner's word on when it last served. Returns whether that begins the outage anew. */
    boolean lastServed(Moment at) {
        if (!cause.isFailure()) {
            timeline.servedUntil(at);
        } else if (cause == MoveCause.UNHEALTHY && lastServed.isEmpty()) {
            lastServed = Optional.of(at);
            timeline.mark(Stage.LAST_SERVED, at, from, !from.equals(self));
            return true;
        }
        return false;
    }

    /** Begins again at the end of a pause through which the former owner has kept the data. */
    void restart(Moment now, FailoverTimeline next) {
        timeline = next;
        lastServed.ifPresent(at -> timeline.mark(Stage.LAST_SERVED, at, from, !from.equals(self)));
        lastHeld = lastHeld.map(_ -> now);
        wasKeptInPause = true;
    }

    /** Discards the evidence, because this server's clock may have stood still since. */
    void invalidate() {
        lastHeld = Optional.empty();
    }

    /**
     * Ends the outage with the new owner's figure, if that agrees with what this server knows. The new owner may have
     * missed the last good health check, and then its figure is too short.
     *
     * @param isServerDown whether the former owner has fallen silent, which it may have done after the move began
     */
    void endAsReported(Moment at, ServerId owner, Duration gap, Plan plan, boolean isServerDown) {
        Optional<Moment> latestStart =
                lastHeld.map(it -> Moment.earlier(it, timeline.firstStep()).plus(maxEvidenceAge(plan)));
        Moment start = at.minus(gap);
        if (latestStart.filter(it -> !it.isBefore(start)).isPresent()
                && lastServed
                        .filter(it -> it.plus(REPORT_JITTER).isBefore(start))
                        .isEmpty()
                && watchesFormerOwner(owner, plan)) {
            timeline.endAsReported(at, owner, gap);
            downtime = Optional.of(new Downtime(gap, gap.compareTo(MAX_ESTIMATE) >= 0 && canBeBounded()));
        } else {
            end(at, owner, plan, isServerDown);
        }
    }

    /** Ends the outage, and works out its length from what this server has seen itself. */
    void end(Moment at, ServerId owner, Plan plan, boolean isServerDown) {
        timeline.mark(Stage.ACQUIRED, at, owner, !owner.equals(self));
        if (lastHeld.isEmpty() || (hasServiceFailed && lastServed.isEmpty())) {
            return;
        }
        Moment held = lastHeld.get();
        Duration unexplained = timeline.firstStep().since(held);
        boolean isRecent = unexplained.compareTo(maxEvidenceAge(plan)) <= 0;
        boolean isQuick = timeline.gap().compareTo(MAX_ESTIMATE) < 0
                && !isServerDown
                && (owner.equals(self) || cause.isAnnouncedLate());
        if (isRecent && (isQuick || !watchesFormerOwner(self, plan))) {
            downtime = Optional.of(new Downtime(timeline.gap(), false));
            return;
        }
        if (!isRecent && !timeline.has(Stage.LAST_SERVED)) {
            hasBegunMuchEarlier = unexplained.compareTo(timeline.gap()) > 0 && cause != MoveCause.DATUM_FAILED;
            timeline.mark(Stage.LAST_SERVED, held, from, true);
        }
        timeline.extendBackTo(held);
        downtime = Optional.of(new Downtime(timeline.gap(), canBeBounded()));
    }

    /**
     * Returns the figure that the new owner sends. Its own may be a mere estimate, because it seldom hears the former
     * owner. But a server that has missed a view has another former owner in mind, and takes the figure for a bound.
     */
    Duration gapToReport(Plan plan) {
        return watchesFormerOwner(self, plan)
                ? timeline.gap()
                : timeline.at(Stage.ACQUIRED).since(earliestStart());
    }

    MoveCause cause() {
        return cause;
    }

    FailoverTimeline timeline() {
        return timeline;
    }

    boolean hasServiceFailed() {
        return hasServiceFailed;
    }

    /** Returns the downtime. It is empty until the end, and if this server cannot tell when the outage began. */
    Optional<Downtime> downtime() {
        return downtime;
    }

    /** Returns whether most of the downtime passed before the first step of the failover. */
    boolean hasBegunMuchEarlier() {
        return hasBegunMuchEarlier;
    }

    /** Returns the earliest moment at which the outage may have begun. */
    Moment earliestStart() {
        return Moment.earlier(timeline.start(), lastHeld.orElse(Moment.FOREVER));
    }

    /** A periodic {@code check} finds a failed datum only some time after the failure, while it counts as held. */
    private boolean canBeBounded() {
        return cause != MoveCause.DATUM_FAILED && !wasKeptInPause;
    }

    /** Returns whether a server hears the former owner in every period. Two non-voters ping each other in turns. */
    private boolean watchesFormerOwner(ServerId server, Plan plan) {
        Set<ServerId> voters = plan.view().voters();
        return server.equals(from) || voters.contains(server) || voters.contains(from);
    }

    /** Returns the longest time for which this server may hear nothing from the former owner while that is healthy. */
    private Duration maxEvidenceAge(Plan plan) {
        Timing timing = plan.timing();
        int turns = watchesFormerOwner(self, plan)
                ? 0
                : plan.view().serverStates().size() / Math.max(1, timing.pingPerInterval());
        return timing.gossipInterval().multipliedBy(2L + turns);
    }
}
