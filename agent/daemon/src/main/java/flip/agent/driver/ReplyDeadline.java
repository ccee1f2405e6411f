package flip.agent.driver;

import flip.agent.driver.ResidentProgram.Directive;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * Time limit for the answer to one request. A prompt limit counts missed polls, not time. So a pause of this process,
 * or of the whole host, costs only one poll.
 */
final class ReplyDeadline {
    /** Number of polls for an answer that is due at once. */
    private static final int POLLS = 5;

    /** Time between two looks at a late driver that is still at work. */
    private static final Duration SPARE_PERIOD = Duration.ofMillis(20);

    private final Duration length;
    private final int polls;
    private final boolean atOnce;
    private long nextPollNanos;
    private int misses;
    private boolean isPostponed;
    private OptionalLong sparedUntilNanos = OptionalLong.empty();

    private ReplyDeadline(Duration length, int polls, boolean atOnce, long nowNanos) {
        this.length = length;
        this.polls = polls;
        this.atOnce = atOnce;
        nextPollNanos = nowNanos + pollPeriodNanos();
    }

    /** Limit for a run. */
    static ReplyDeadline ofRun(Duration length, boolean atOnce, long nowNanos) {
        return new ReplyDeadline(length, 1, atOnce, nowNanos);
    }

    /** Limit for an answer that is due at once, unless an earlier run is still carried out. */
    static ReplyDeadline prompt(Duration length, boolean atOnce, long nowNanos) {
        return new ReplyDeadline(length, POLLS, atOnce, nowNanos);
    }

    private long pollPeriodNanos() {
        return length.toNanos() / polls;
    }

    /** Whether the process is killed at once when this limit is over. */
    boolean isAtOnce() {
        return atOnce;
    }

    long nextPollNanos() {
        return nextPollNanos;
    }

    /** Counts a missed poll, if one is due. Returns whether the answer is overdue. */
    boolean isOver(boolean isRunBefore, long nowNanos) {
        if (nowNanos - nextPollNanos < 0) {
            return false;
        }
        nextPollNanos = nowNanos + pollPeriodNanos();
        misses += polls > 1 && isRunBefore ? 0 : 1; // An earlier run has a limit of its own.
        return misses >= polls;
    }

    /** Moves the end of a limit that is over. That works only once, so no renewal can keep a hung process alive. */
    boolean postpone(long untilNanos, long nowNanos) {
        if (isPostponed || untilNanos - nowNanos <= 0) {
            return false;
        }
        isPostponed = true;
        nextPollNanos = untilNanos;
        return true;
    }

    /** Moves the end of a limit that is over by a little, and in all by no more than the grace of the first call. */
    boolean spare(Duration grace, long nowNanos) {
        long until = sparedUntilNanos.orElse(nowNanos + grace.toNanos());
        sparedUntilNanos = OptionalLong.of(until);
        if (until - nowNanos <= 0) {
            return false;
        }
        nextPollNanos = nowNanos + Math.min(until - nowNanos, SPARE_PERIOD.toNanos());
        return true;
    }

    Directive replace() {
        return new Directive.Replace("does not answer within %d ms".formatted(length.toMillis()), atOnce);
    }
}
