package flip.systems.failover;

import flip.membership.protocol.Moment;
import flip.membership.protocol.Timing;
import flip.systems.catalog.SystemSpec;
import flip.systems.placement.MoveCause;
import java.time.Duration;
import java.util.Optional;

/**
 * Names the wait that accounts for most of the downtime of one failover. A lost quorum comes first, then the system's
 * own guard, then a wait that was noted while it happened. If there is none, the longest phase of the timeline is
 * blamed.
 */
final class LongestWait {
    /** A shorter wait is not worth advice. */
    private static final Duration NOTABLE = Duration.ofMillis(500);

    /** How long the recovery from a stall, or from a wait for the witness, may take. */
    private static final Duration AFTERMATH = Duration.ofSeconds(5);

    private final LocalHistory history;
    private Optional<Delay> noted = Optional.empty();
    private Duration stall = Duration.ZERO;

    /** How long the data have waited for their system's own guard. */
    private Duration guardWait = Duration.ZERO;

    /** The moment up to which {@link #guardWait} counts, while that wait goes on. */
    private Optional<Moment> guardedAt = Optional.empty();

    LongestWait(LocalHistory history) {
        this.history = history;
    }

    LongestWait copy() {
        LongestWait copy = new LongestWait(history);
        copy.noted = noted;
        copy.stall = stall;
        copy.guardWait = guardWait;
        copy.guardedAt = guardedAt;
        return copy;
    }

    void note(Delay delay) {
        noted = Optional.of(delay);
    }

    void noteUnlessExplained(Delay delay) {
        noted = noted.or(() -> Optional.of(delay));
    }

    /** Notes what has held up the vote on a server that was last heard at that moment, if anything has. */
    void noteLateVote(Moment heard, Timing timing) {
        Moment due = heard.plus(timing.longestBinding());
        if (history.witnessDecidedAt().isAfter(due)) {
            note(Delay.WITNESS);
        } else if (history.unleasedAt().isAfter(due)) {
            note(Delay.QUORUM);
        }
    }

    /** Explains the gap by a stall of this agent, if it has just had one. */
    void noteRecentStall(Moment now, Timing timing) {
        history.stallSince(now.minus(timing.longestBinding()).minus(AFTERMATH)).ifPresent(length -> {
            note(Delay.STALL);
            stall = length;
        });
    }

    /** Notes whether the data are waiting for their system's guard. Returns whether that wait has begun or ended. */
    boolean trackGuard(Moment now, boolean isGuarded) {
        boolean wasGuarded = guardedAt.isPresent();
        guardedAt.ifPresent(at -> guardWait = guardWait.plus(now.since(at)));
        guardedAt = isGuarded ? Optional.of(now) : Optional.empty();
        return isGuarded != wasGuarded;
    }

    Duration stall() {
        return stall;
    }

    /**
     * Names the wait of a failover that goes on.
     *
     * @param start the earliest moment at which the outage may have begun; empty if this server was away since then
     */
    Delay whileOpen(Moment now, Optional<Moment> start) {
        if (hasWaitedForQuorum(now, start)) {
            return Delay.QUORUM;
        }
        return guardedAt.isPresent() ? Delay.GUARD : noted.orElse(Delay.NONE);
    }

    /** Names the wait of a failover of which this server has lost sight. */
    Delay whenAbandoned(boolean hasSuccessor) {
        return noted.filter(it -> it != Delay.NO_SUCCESSOR || !hasSuccessor).orElse(Delay.NONE);
    }

    /** Names the wait of a failover that has ended. */
    Delay atEnd(Moment now, Optional<Moment> start, DowntimeMeter meter, SystemSpec spec, Timing timing) {
        if (hasWaitedForQuorum(now, start)) {
            return Delay.QUORUM;
        }
        if (guardWait.multipliedBy(2).compareTo(meter.timeline().gap()) > 0) {
            return Delay.GUARD;
        }
        if (noted.isPresent() || meter.downtime().isEmpty()) {
            return noted.orElse(Delay.NONE);
        }
        return meter.hasBegunMuchEarlier()
                ? Delay.EARLIER_OUTAGE
                : longestPhase(meter.timeline(), meter.cause(), spec, timing);
    }

    /** Returns whether the lack of a quorum accounts for most of the time since the outage began. */
    private boolean hasWaitedForQuorum(Moment now, Optional<Moment> outageStart) {
        if (outageStart.isEmpty()) {
            return false;
        }
        Moment start = outageStart.get();
        Duration lacked = history.withoutQuorumSince(start, now);
        // A stall or a slow witness costs the lease too, and is then the more useful explanation.
        Duration explained =
                !stall.isZero() || history.witnessDecidedAt().isAfter(start) ? stall.plus(AFTERMATH) : NOTABLE;
        return lacked.compareTo(explained) > 0 && lacked.multipliedBy(2).compareTo(now.since(start)) > 0;
    }

    private static Delay longestPhase(FailoverTimeline timeline, MoveCause cause, SystemSpec spec, Timing timing) {
        Moment agreed = timeline.agreed();
        Moment free = Moment.later(agreed, timeline.at(Stage.RELEASED));
        Duration detection = agreed.since(timeline.start());
        Duration release = free.since(Moment.later(agreed, timeline.start()));
        // If the end is known only from a ping, up to a gossip interval of this phase was just the wait for that ping.
        Duration acquisition = timeline.at(Stage.ACQUIRED)
                .since(free)
                .minus(timeline.isMeasured(Stage.ACQUIRED) ? Duration.ZERO : timing.gossipInterval());
        if (cause == MoveCause.SERVER_DOWN && detection.compareTo(acquisition) >= 0) {
            return detection.compareTo(timing.longestBinding().multipliedBy(2).plus(NOTABLE)) > 0
                    ? Delay.AGREEMENT
                    : Delay.DETECTION;
        }
        if (cause == MoveCause.UNHEALTHY
                && timeline.has(Stage.LAST_SERVED)
                && detection.compareTo(NOTABLE) > 0
                && detection.compareTo(release.plus(acquisition)) >= 0) {
            return Delay.HEALTH_CHECK;
        }
        if (release.compareTo(NOTABLE) > 0 && release.compareTo(acquisition) >= 0) {
            return Delay.RELEASE;
        }
        if (acquisition.compareTo(NOTABLE) > 0) {
            return cause == MoveCause.SERVER_DOWN && spec.supervision().fence().isPresent()
                    ? Delay.FENCE
                    : Delay.ACQUISITION;
        }
        return cause == MoveCause.DATUM_FAILED ? Delay.RETRIES : Delay.NONE;
    }
}
