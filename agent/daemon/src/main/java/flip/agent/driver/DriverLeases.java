package flip.agent.driver;

import flip.agent.os.PercentEncoding;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Ends of the leases of one driver, on the driver's own clock. Each answer to {@code clock} shows a lower bound of that
 * clock. So a lease never ends later in the driver than in the agent.
 */
final class DriverLeases {
    /** Reason for a refusal. */
    static final String NONE = "the lease of the system is over, or not known to it";

    private static final double NANOS_IN_A_MILLISECOND = 1e6;

    private final Map<String, Long> untilNanos = new TreeMap<>();

    /** Leases that this process was told of. */
    private final Map<String, Long> toldNanos = new TreeMap<>();

    private boolean known;
    private double itsMillis;
    private long oursNanos;

    /** Begins with a new process, which knows no lease and may have another clock. */
    void begin() {
        known = false;
        toldNanos.clear();
    }

    /** Takes an answer to {@code clock}, which was sent before this moment. Returns whether it can be a clock. */
    boolean clockTold(String millis, long nanoTime) {
        try {
            double told = Double.parseDouble(millis);
            known = told >= 0 && told < Long.MAX_VALUE / NANOS_IN_A_MILLISECOND;
            itsMillis = told;
            oursNanos = nanoTime;
        } catch (NumberFormatException e) {
            known = false;
        }
        return known;
    }

    /** Returns the line that renews a lease. Empty while the driver's clock is not known. */
    Optional<String> renewed(String system, long until) {
        untilNanos.put(system, until);
        return known ? Optional.of(line(system, until)) : Optional.empty();
    }

    /** Returns the lines for all leases that have not ended. */
    List<String> all(long nanoTime) {
        if (!known) {
            return List.of();
        }
        return untilNanos.entrySet().stream()
                .filter(entry -> entry.getValue() - nanoTime > 0)
                .map(entry -> line(entry.getKey(), entry.getValue()))
                .toList();
    }

    /** Returns whether a request needs no lease, or has one that this process knows of. */
    boolean allow(DriverRequest request, long nanoTime) {
        return request.leased()
                .map(toldNanos::get)
                .map(until -> until - nanoTime > 0)
                .orElse(request.leased().isEmpty());
    }

    private String line(String system, long until) {
        toldNanos.put(system, until);
        double its = itsMillis + (until - oursNanos) / NANOS_IN_A_MILLISECOND;
        return "renew " + PercentEncoding.encode(system) + " " + Math.max(0, (long) Math.floor(its));
    }
}
