package flip.lab.faults.twin;

import com.google.common.collect.ImmutableRangeSet;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import java.time.Duration;
import java.util.Collection;
import java.util.Locale;

/** Sums, text and waits for the times of a step. */
final class Times {
    private Times() {}

    static Duration length(Range<Duration> span) {
        return span.upperEndpoint().minus(span.lowerEndpoint());
    }

    static Duration total(RangeSet<Duration> spans) {
        return spans.asRanges().stream().map(Times::length).reduce(Duration.ZERO, Duration::plus);
    }

    static ImmutableRangeSet<Duration> union(Collection<ImmutableRangeSet<Duration>> sets) {
        return sets.stream().reduce(ImmutableRangeSet.of(), ImmutableRangeSet::union);
    }

    /** Returns the time since a moment of {@link System#nanoTime}. */
    static Duration since(long moment) {
        return Duration.ofNanos(System.nanoTime() - moment);
    }

    static String seconds(Duration time) {
        return String.format(Locale.ROOT, "%.1f s", time.toMillis() / 1000.0);
    }

    /** Lets time pass, as the length of a fault or between two polls. Throws if the thread is interrupted. */
    static void pass(Duration time) {
        try {
            Thread.sleep(time.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted during a step", e);
        }
    }
}
