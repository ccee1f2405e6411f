package flip.membership.protocol;

import java.time.Duration;

/**
 * Point on the monotonic clock of one server. Moments of two servers are never compared.
 *
 * @param nanos nanoseconds since an arbitrary origin of that clock
 */
public record Moment(long nanos) implements Comparable<Moment> {
    /** Earlier than every moment of a clock. */
    public static final Moment NEVER = new Moment(Long.MIN_VALUE / 2);

    /** Later than every moment of a clock: the wake-up time of a machine that only waits for messages. */
    public static final Moment FOREVER = new Moment(Long.MAX_VALUE / 2);

    public Moment plus(Duration length) {
        return new Moment(nanos + length.toNanos());
    }

    public Moment minus(Duration length) {
        return new Moment(nanos - length.toNanos());
    }

    /** Time from {@code earlier} to this moment; negative when this moment comes first. */
    public Duration since(Moment earlier) {
        return Duration.ofNanos(nanos - earlier.nanos);
    }

    public boolean isAfter(Moment other) {
        return nanos > other.nanos;
    }

    public boolean isBefore(Moment other) {
        return nanos < other.nanos;
    }

    public static Moment later(Moment a, Moment b) {
        return a.nanos >= b.nanos ? a : b;
    }

    public static Moment earlier(Moment a, Moment b) {
        return a.nanos <= b.nanos ? a : b;
    }

    @Override
    public int compareTo(Moment other) {
        return Long.compare(nanos, other.nanos);
    }

    @Override
    public String toString() {
        return String.format("%.6fs", nanos / 1e9);
    }

    // The generated equals and hashCode of a record are too slow for a call on each message.
    @Override
    public boolean equals(Object other) {
        return other instanceof Moment that && nanos == that.nanos;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(nanos);
    }
}
