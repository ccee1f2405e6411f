package flip.membership;

import java.time.Duration;

/** Smoothed round-trip time to one member, and its deviation (Jacobson 1988, RFC 6298). */
final class RoundTripTime {
    private long smoothedNanos;
    private long deviationNanos;

    void measured(Duration took) {
        long sample = Math.max(0, took.toNanos());
        if (smoothedNanos == 0) {
            smoothedNanos = Math.max(1, sample);
            deviationNanos = sample / 2;
        } else {
            deviationNanos += (Math.abs(sample - smoothedNanos) - deviationNanos) / 4;
            smoothedNanos += (sample - smoothedNanos) / 8;
        }
    }

    /** Smoothed time; zero before the first measurement. */
    Duration smoothed() {
        return Duration.ofNanos(smoothedNanos);
    }

    /**
     * Time to wait for an answer before the ping is repeated, within bounds that depend on L. It is L/10 until a round
     * trip was measured.
     */
    Duration probeTimeout(Duration pingTimeout) {
        long lowest = Math.max(Duration.ofMillis(5).toNanos(), pingTimeout.toNanos() / 30);
        long highest = pingTimeout.toNanos() / 2;
        long adaptive = smoothedNanos == 0 ? highest / 5 : smoothedNanos + 4 * deviationNanos;
        return Duration.ofNanos(Math.min(Math.max(adaptive, lowest), Math.max(lowest, highest)));
    }
}
