package flip.agent.os;

import com.google.common.collect.ImmutableList;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/**
 * Histogram of durations since the start of the process. Any thread may record, and never waits.
 *
 * <p>The Prometheus client only exports these counts. Its own histograms would load it at each start, and would make
 * the node's thread share a lock with the scrapes.
 */
public final class Latency {
    /** Inclusive upper bounds of the buckets, in seconds. */
    public static final ImmutableList<Double> BOUNDS = ImmutableList.of(
            0.001,
            0.0025,
            0.005,
            0.01,
            0.025,
            0.05,
            0.1,
            0.25,
            0.5,
            1.0,
            2.5,
            5.0,
            10.0,
            30.0,
            Double.POSITIVE_INFINITY);

    public static final Latency ALIVE = new Latency();
    public static final Latency DOWN = new Latency();
    public static final Latency HOOK = new Latency();
    public static final Latency CHECK = new Latency();
    public static final Latency FSYNC = new Latency();
    public static final Latency LOOP_LAG = new Latency();

    private final AtomicLongArray counts = new AtomicLongArray(BOUNDS.size());
    private final AtomicLong sumNanos = new AtomicLong();

    Latency() {}

    public void record(Duration took) {
        double seconds = took.toNanos() / 1e9;
        int bucket = 0;
        while (seconds > BOUNDS.get(bucket)) {
            bucket++;
        }
        counts.incrementAndGet(bucket);
        sumNanos.addAndGet(took.toNanos());
    }

    /** Records the time since a value of {@link System#nanoTime}. */
    public void recordSince(long startNanos) {
        record(Duration.ofNanos(System.nanoTime() - startNanos));
    }

    /** Count of each bucket, not cumulative. */
    public List<Long> counts() {
        return IntStream.range(0, counts.length()).mapToObj(counts::get).toList();
    }

    public double sumSeconds() {
        return sumNanos.get() / 1e9;
    }
}
