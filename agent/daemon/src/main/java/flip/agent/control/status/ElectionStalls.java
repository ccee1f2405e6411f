package flip.agent.control.status;

import flip.agent.api.ElectionReport;
import flip.agent.api.Problem;
import flip.agent.api.ProblemCode;
import flip.membership.protocol.Timing;
import java.time.Duration;
import java.util.List;

/** Finds the servers for which elections wait too long. */
final class ElectionStalls {
    /** Time beyond that of a failover. Until its end, a wait for a crashed server is normal. */
    private static final Duration GRACE = Duration.ofSeconds(5);

    private ElectionStalls() {}

    static List<Problem> find(ElectionReport elections, Timing timing) {
        if (elections.waitReason().equals("no_quorum")) {
            return List.of(); // That is the cause, and a problem of its own.
        }
        long limitMs = timing.longestBinding().plus(GRACE).toMillis();
        return elections.awaitedMs().entrySet().stream()
                .filter(it -> it.getValue() > limitMs)
                .map(it -> problem(it.getKey(), it.getValue()))
                .toList();
    }

    private static Problem problem(String server, long waitedMs) {
        String message = "elections have waited " + waitedMs / 1000 + " s for " + server;
        return Problem.of(ProblemCode.ELECTIONS_STALLED, message).with("server", server);
    }
}
