package flip.systems.failover;

import com.google.common.collect.EvictingQueue;
import flip.membership.protocol.Moment;
import flip.membership.protocol.Timing;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.stream.Stream;

/** What has lately happened to this server itself, as far as it explains a downtime or limits what the server knows. */
final class LocalHistory {
    /** Enough for a network that flaps during one outage. */
    private static final int MAX_PERIODS = 32;

    private record Period(Moment start, Moment end) {}

    /** The latest periods in which too few voters answered this server for it to have a lease or a quorum. */
    private final Queue<Period> withoutQuorum = EvictingQueue.create(MAX_PERIODS);

    private Optional<Moment> quorumLostAt = Optional.empty();
    private boolean leased;
    private Moment leaseUntil = Moment.NEVER;
    private Moment unleasedAt = Moment.NEVER;
    private Moment witnessDecidedAt = Moment.NEVER;
    private Moment clockJumpedAt = Moment.NEVER;
    private Moment absentAt = Moment.NEVER;

    /** The last stall of this process that may have cost it its lease. */
    private Period stall = new Period(Moment.NEVER, Moment.NEVER);

    /** Takes the lease and the quorum as they are after a step. */
    void update(Moment now, Moment until, boolean reachesQuorum, boolean isUp) {
        leased = until.isAfter(now);
        if (!leased) {
            unleasedAt = now;
        }
        // Exactly half of the voters can still grant leases, so a lease does not prove a quorum. And an agent that has
        // just started, or that does not count as up, has no lease to lose or to regain.
        if (!reachesQuorum) {
            quorumLost(now);
        } else if (leased || !isUp || leaseUntil.equals(Moment.NEVER)) {
            quorumLostAt.ifPresent(start -> withoutQuorum.add(new Period(start, now)));
            quorumLostAt = Optional.empty();
        }
        leaseUntil = Moment.later(leaseUntil, until);
    }

    void quorumLost(Moment now) {
        quorumLostAt = quorumLostAt.or(() -> Optional.of(now));
    }

    void stalled(Moment now, Duration length, Timing timing) {
        if (length.compareTo(timing.pingTimeout().dividedBy(2)) >= 0) {
            stall = new Period(now.minus(length), now);
        }
    }

    void witnessDecided(Moment now) {
        witnessDecidedAt = now;
    }

    void clockJumped(Moment now) {
        clockJumpedAt = now;
    }

    void absent(Moment now) {
        absentAt = now;
    }

    boolean isLeased() {
        return leased;
    }

    /** Returns the end of the latest lease, or {@link Moment#NEVER} if this agent has not had one. */
    Moment leaseUntil() {
        return leaseUntil;
    }

    /** Returns the latest moment at which this server had no lease. */
    Moment unleasedAt() {
        return unleasedAt;
    }

    /** Returns the latest moment at which a server has got the casting vote. */
    Moment witnessDecidedAt() {
        return witnessDecidedAt;
    }

    /** Returns the latest moment at which this host may have slept, for a time that its clock does not show. */
    Moment clockJumpedAt() {
        return clockJumpedAt;
    }

    /** Returns the latest moment at which the others may have gone on without this server. */
    Moment absentAt() {
        return absentAt;
    }

    /** Returns the length of the last stall, unless it had ended before that moment. */
    Optional<Duration> stallSince(Moment start) {
        return stall.end().isBefore(start)
                ? Optional.empty()
                : Optional.of(stall.end().since(stall.start()));
    }

    /** Returns for how much of the time from {@code start} until now this server had no quorum. */
    Duration withoutQuorumSince(Moment start, Moment now) {
        return Stream.concat(withoutQuorum.stream(), quorumLostAt.map(it -> new Period(it, now)).stream())
                .filter(it -> it.end().isAfter(start))
                .map(it -> it.end().since(Moment.later(start, it.start())))
                .reduce(Duration.ZERO, Duration::plus);
    }
}
