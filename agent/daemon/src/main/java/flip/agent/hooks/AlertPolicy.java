package flip.agent.hooks;

import com.google.common.base.Ascii;
import flip.agent.api.Failover;
import flip.agent.api.Problem;
import flip.agent.api.StatusReport;
import flip.agent.api.StatusReport.Health;
import flip.membership.protocol.Moment;
import flip.membership.protocol.RateLimit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides when an alert is due: after an unplanned move to this server, and when a new verdict has lasted. Alerts that
 * the rate limit holds back are sent later, as one. The caller gives the time. Not thread-safe.
 */
final class AlertPolicy {
    /** Time for which a new verdict must last before its alert. */
    static final Duration VERDICT_DELAY = Duration.ofSeconds(30);

    /** Delay while the only fault is a server that was stopped properly. It may be rebooting. */
    static final Duration STOPPED_DELAY = Duration.ofMinutes(10);

    static final int BURST = 10;
    static final Duration INTERVAL = Duration.ofMinutes(6);

    private final RateLimit rate = new RateLimit(INTERVAL, BURST);

    /** Failovers that were counted, as far as the agent still remembers them. */
    private Set<Long> counted;

    private final List<Failover> pendingMoves = new ArrayList<>();
    private Health alertedVerdict = Health.HEALTHY;
    private Health verdict = Health.HEALTHY;
    private Moment verdictSince = Moment.NEVER;

    /** Since when the verdict has had another cause than a proper stop. */
    private Moment faultSince = Moment.NEVER;

    /**
     * Makes a policy.
     *
     * @param earlier failovers from before the start of this agent
     */
    AlertPolicy(List<Failover> earlier) {
        counted = earlier.stream().map(Failover::id).collect(Collectors.toSet());
    }

    /**
     * Takes the present state. Returns the subject of an alert that is due.
     *
     * @param maySend false while the last alert is still being sent
     */
    Optional<String> check(Moment now, StatusReport report, List<Failover> failovers, boolean maySend) {
        countMoves(report.server(), failovers);
        // A verdict that alternates between degraded and critical needs an alert, too.
        if (verdict == alertedVerdict || (report.health() == Health.HEALTHY) != (verdict == Health.HEALTHY)) {
            verdictSince = now;
            faultSince = now;
        }
        verdict = report.health();
        if (isOnlyStopped(report)) {
            faultSince = now;
        }
        boolean isVerdictDue = verdict != alertedVerdict
                && !now.isBefore(Moment.earlier(faultSince.plus(VERDICT_DELAY), verdictSince.plus(STOPPED_DELAY)));
        if (!maySend || (pendingMoves.isEmpty() && !isVerdictDue) || !rate.tryAcquire(now)) {
            return Optional.empty();
        }
        List<String> parts = new ArrayList<>();
        if (isVerdictDue) {
            alertedVerdict = verdict;
            parts.add(Ascii.toLowerCase(verdict.name())
                    + report.problems().stream()
                            .findFirst()
                            .map(it -> ": " + it.message())
                            .orElse(" again"));
        }
        if (!pendingMoves.isEmpty()) {
            parts.add(pendingMoves.get(pendingMoves.size() - 1).summary()
                    + (pendingMoves.size() > 1 ? " (the last of " + pendingMoves.size() + " moves)" : ""));
            pendingMoves.clear();
        }
        return Optional.of("flip on " + report.server() + ": " + String.join("; ", parts));
    }

    private void countMoves(String self, List<Failover> failovers) {
        Set<Long> ended = new HashSet<>();
        for (Failover it : failovers) {
            if (it.endedAt() == null) {
                continue;
            }
            ended.add(it.id());
            if (!counted.contains(it.id())
                    && it.cause().isFailure()
                    && it.to().contains(self)
                    && !it.from().contains(self)) {
                pendingMoves.add(it);
            }
        }
        counted = ended;
    }

    private static boolean isOnlyStopped(StatusReport report) {
        return report.health() == Health.DEGRADED
                && report.problems().stream().allMatch(it -> isAboutStoppedServer(it, report));
    }

    private static boolean isAboutStoppedServer(Problem problem, StatusReport report) {
        return Optional.ofNullable(report.servers().get(problem.fields().getOrDefault("server", "")))
                .filter(StatusReport.ServerReport::isOut)
                .isPresent();
    }
}
