package flip.agent.runtime;

import flip.membership.protocol.Moment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The only clock of the node. It never goes back. It stands still while the host is suspended, or its virtual machine
 * is paused. Only the time of day is corrected afterwards. So this class also watches for jumps of that.
 */
public final class AgentClock {
    /** Longest time between two readings that still tells when the reading between them was. */
    private static final long BRACKET_NANOS = 1_000_000;

    /** Most attempts at a reading. On a very busy host the next check compares a longer time instead. */
    private static final int MAX_READINGS = 5;

    /** Shortest suspension that the uptime can show, because it has only two decimals. */
    private static final long MIN_SLEPT_NANOS = 20_000_000;

    private final LongSupplier nanoTime;
    private final LongSupplier wallNanos;
    private final Path uptime;

    /** Lead of the uptime at its last reading: the time of all suspensions until then. */
    private long sleptNanos;

    // Both clocks at the last check.
    private long monotonicAt;
    private long wallAt;

    public AgentClock() {
        this(System::nanoTime, () -> System.currentTimeMillis() * 1_000_000, Path.of("/proc/uptime"));
    }

    /**
     * Makes a clock of these sources.
     *
     * @param nanoTime a monotonic clock that may stand still while the host is suspended
     * @param wallNanos the time of day
     * @param uptime file with the seconds since the boot, suspensions included
     */
    AgentClock(LongSupplier nanoTime, LongSupplier wallNanos, Path uptime) {
        this.uptime = uptime;
        this.nanoTime = nanoTime;
        this.wallNanos = wallNanos;
        wasSuspended();
        monotonicAt = nanoTime.getAsLong();
        wallAt = wallNanos.getAsLong();
    }

    /** The time now, on the clock of {@link System#nanoTime}. */
    Moment now() {
        return new Moment(nanoTime.getAsLong());
    }

    /** Time of day, less this clock. Only its changes mean something. Any thread may call this. */
    long wallLeadNanos() {
        return wallNanos.getAsLong() - nanoTime.getAsLong();
    }

    /**
     * Tells whether the wall clock has run ahead since the last check: by more than the limit, or because the host was
     * suspended. Called before each use of a lease.
     */
    boolean wallRanAhead(Duration limit) {
        for (int reading = 0; reading < MAX_READINGS; reading++) {
            long before = nanoTime.getAsLong();
            long wall = wallNanos.getAsLong();
            long after = nanoTime.getAsLong();
            if (after - before <= BRACKET_NANOS) {
                long ahead = wall - wallAt - (after - monotonicAt);
                wallAt = wall;
                monotonicAt = before;
                return (ahead > MIN_SLEPT_NANOS && wasSuspended()) || ahead > limit.toNanos();
            }
        }
        return false; // The next check compares from the same point.
    }

    /** Tells whether the host was suspended since the last call. */
    private boolean wasSuspended() {
        try {
            long before = nanoTime.getAsLong();
            long up = (long) (Double.parseDouble(Files.readString(uptime).split(" ", 2)[0]) * 1e9);
            long slept = up - before - sleptNanos;
            sleptNanos = up - nanoTime.getAsLong();
            return slept > MIN_SLEPT_NANOS;
        } catch (IOException | NumberFormatException e) {
            return false; // Only the limit counts then, as in a paused virtual machine.
        }
    }

    /**
     * Returns a function that tells the time left until then, by whichever clock shows the least. Other threads call it
     * right before they act. They may be the first to run after a suspension, before any check.
     */
    Supplier<Duration> left(Moment until) {
        long untilWall = wallAt + until.nanos() - monotonicAt;
        return () ->
                Duration.ofNanos(Math.min(until.nanos() - nanoTime.getAsLong(), untilWall - wallNanos.getAsLong()));
    }
}
