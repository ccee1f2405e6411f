package flip.agent.driver;

import flip.agent.driver.ResidentProgram.Directive;
import java.time.Duration;

/**
 * Time limit for the answer to one request. A limit of several looks counts looks, not time. So a pause of this
 * process, or of the whole host, costs one look only.
 */
final class ReplyDeadline {
    /** Number of looks for an answer that is due at once. */
    private static final int POLLS = 5;

    private final Duration length;
    private final int looks;
    private final boolean atOnce;
    private long lookNanos;
    private int misses;
    private boolean isPostponed;

    private ReplyDeadline(Duration length, int looks, boolean atOnce, long nowNanos) {
        this.length = length;
        this.looks = looks;
        this.atOnce = atOnce;
        lookNanos = nowNanos + pauseNanos();
    }

    /** Limit for a run. */
    static ReplyDeadline ofRun(Duration length, boolean atOnce, long nowNanos) {
        return new ReplyDeadline(length, 1, atOnce, nowNanos);
    }

    /** Limit for an answer that is due at once, unless an earlier run is still carried out. */
    static ReplyDeadline prompt(Duration length, boolean atOnce, long nowNanos) {
        return new ReplyDeadline(length, POLLS, atOnce, nowNanos);
    }

    private long pauseNanos() {
        return length.toNanos() / looks;
    }

    /** Whether the process is killed at once when this limit is over. */
    boolean isAtOnce() {
        return atOnce;
    }

    long lookNanos() {
        return lookNanos;
    }

    /** Looks for the answer if it is time. Returns whether the answer is overdue. */
    boolean isOver(boolean isRunBefore, long nowNanos) {
        if (nowNanos - lookNanos < 0) {
            return false;
        }
        lookNanos = nowNanos + pauseNanos();
        misses += looks > 1 && isRunBefore ? 0 : 1; // A run before has a limit of its own.
        return misses >= looks;
    }

    /** Moves the end of a limit that is over. That works only once, so no renewal can keep a hung process alive. */
    boolean postpone(long untilNanos, long nowNanos) {
        if (isPostponed || untilNanos - nowNanos <= 0) {
            return false;
        }
        isPostponed = true;
        lookNanos = untilNanos;
        return true;
    }

    Directive replace() {
        return new Directive.Replace("does not answer within %d ms".formatted(length.toMillis()), atOnce);
    }
}
