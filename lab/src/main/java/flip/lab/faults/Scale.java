package flip.lab.faults;

import flip.lab.e2e.Timings;
import java.time.Duration;

/**
 * Scale of the measurements.
 *
 * @param timings default timings, or short ones
 * @param linkTimings timings of the cells that cut each link in turn, which have many runs
 * @param lossLength length of a run with packet loss
 * @param noticed time in which each program notices that a server is gone. Faults without an end of their own last by
 *     this time, so that they are equal for all programs
 */
record Scale(Timings timings, Timings linkTimings, Duration lossLength, Duration noticed) {
    static final Scale WHOLE = new Scale(Timings.LAN, Timings.SHORT, Duration.ofMinutes(2), Duration.ofSeconds(4));

    /** The default timings in every cell. */
    static final Scale SUMMARY = new Scale(Timings.LAN, Timings.LAN, WHOLE.lossLength(), WHOLE.noticed());

    /** Quick trial of every cell. */
    static final Scale QUICK = new Scale(Timings.SHORT, Timings.SHORT, Duration.ofSeconds(20), Duration.ofMillis(500));

    /** The profile {@code fast}. */
    static final Scale FAST = new Scale(Timings.FAST, Timings.SHORT, QUICK.lossLength(), QUICK.noticed());

    /** L + g, in milliseconds. */
    double detectionMillis() {
        return timings.pingTimeout().plus(timings.guard()).toMillis();
    }
}
