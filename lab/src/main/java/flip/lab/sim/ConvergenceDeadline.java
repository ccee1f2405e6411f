package flip.lab.sim;

import flip.membership.protocol.Timing;
import flip.systems.catalog.SystemSpec;
import java.time.Duration;
import java.util.Comparator;

/**
 * Longest time from the last fault until everything is in its place. It is the sum of these parts, each with the
 * longest timings that were in force:
 *
 * <ul>
 *   <li>A process starts, and its start sweep releases everything. That takes one script limit, and another one for a
 *       script that hung when the faults ended.
 *   <li>The process runs for {@code mature} before it asks to be up.
 *   <li>R6: each voter votes nobody down for L + g after its start. It waits once more after each change of generation,
 *       and there is one for each voter that lost its disk.
 *   <li>The former identity of such a voter is voted down: L without a round trip, g after the last grant, and L
 *       without an answer until the new one is let in.
 *   <li>A server that is cut off is voted down after L + g. A round that has begun sends accept for up to 2 (L + g)
 *       before it gives up (R5). Another round repairs it (R9).
 *   <li>A group whose script failed stays away for {@code failure_timeout}. A release that does not come is waited for
 *       during {@code handover_timeout}.
 *   <li>The pause after a failed {@code down} doubles each time. So it is no longer than the time since the first
 *       failure, plus the first pause.
 *   <li>A dozen round trips.
 * </ul>
 */
final class ConvergenceDeadline {
    /** Pause before the second try of a {@code down}. */
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);

    private ConvergenceDeadline() {}

    /** Bound for that configuration, if so many disks were lost and so many servers are left out. */
    static Duration of(SimConfig simConfig, Duration longestBinding, long lostDisks, int left) {
        Timing timing = simConfig.timing();
        Duration limit =
                longest(simConfig, Comparator.comparing(SystemSpec::timeout)).timeout();
        Duration failure = longest(simConfig, Comparator.comparing(SystemSpec::failureTimeout))
                .failureTimeout();
        Duration handover = longest(simConfig, Comparator.comparing(SystemSpec::handoverTimeout))
                .handoverTimeout();
        Duration start = limit.multipliedBy(2);
        Duration waiting = longestBinding.multipliedBy(2);
        Duration letIn = longestBinding.multipliedBy(4 * lostDisks);
        Duration leftOut = longestBinding.multipliedBy(left == 0 ? 0 : 2);
        Duration repair = longestBinding.multipliedBy(4);
        Duration roundTrips = timing.gossipInterval().multipliedBy(12);
        return start.plus(timing.mature())
                .plus(waiting)
                .plus(letIn)
                .plus(leftOut)
                .plus(repair)
                .plus(failure)
                .plus(handover)
                .plus(roundTrips);
    }

    /** Time until a {@code down} that has failed for so long is tried again. */
    static Duration untilTriedAgain(Duration failing) {
        return failing.isZero() ? Duration.ZERO : failing.plus(FIRST_PAUSE);
    }

    private static SystemSpec longest(SimConfig simConfig, Comparator<SystemSpec> by) {
        return simConfig.systems().stream().max(by).orElseThrow();
    }
}
