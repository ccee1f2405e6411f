package flip.agent.election;

import com.google.common.base.Ascii;
import com.google.common.collect.Lists;
import com.google.common.util.concurrent.AtomicLongMap;
import flip.agent.api.ElectionReport;
import flip.agent.api.ElectionReport.LeaderReport;
import flip.agent.api.ElectionReport.LockReport;
import flip.agent.api.ElectionReport.PathReport;
import flip.membership.protocol.ServerId;
import flip.systems.election.Candidacy;
import flip.systems.election.ElectionStatus;
import flip.systems.election.EndReason;
import flip.systems.election.Leader;
import flip.systems.election.LockRecord;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/** Counts this server's leaders, and turns the elector's status into a report for the API. Thread-safe. */
final class ElectionReporter {
    private final AtomicLong elected = new AtomicLong();
    private final AtomicLongMap<EndReason> deposed = AtomicLongMap.create();

    void countElected() {
        elected.incrementAndGet();
    }

    void countDeposed(EndReason reason) {
        deposed.incrementAndGet(reason);
    }

    /**
     * Makes a report. A lock is converted only when it is read, so a status does not pay for thousands.
     *
     * @param age of the status
     */
    ElectionReport report(String socket, ElectionStatus status, Duration age) {
        Map<String, Long> awaitedMs = new TreeMap<>();
        status.awaited()
                .forEach((server, time) ->
                        awaitedMs.put(server.value(), time.plus(age).toMillis()));
        // Zeros are included, because Prometheus sees no increase in a series that begins with 1.
        Map<String, Long> byReason = new TreeMap<>();
        for (EndReason reason : EndReason.values()) {
            byReason.put(Ascii.toLowerCase(reason.name()), deposed.get(reason));
        }
        List<PathReport> paths =
                status.paths().stream().map(ElectionReporter::path).toList();
        return new ElectionReport(
                socket,
                status.coordinator().map(ServerId::value).orElse(""),
                awaitedMs,
                status.waitReason().map(it -> Ascii.toLowerCase(it.name())).orElse(""),
                status.connections(),
                paths.stream().mapToInt(PathReport::candidates).sum(),
                paths.stream().mapToInt(PathReport::watchers).sum(),
                status.maxRefs(),
                (int) paths.stream().filter(PathReport::locked).count(),
                elected.get(),
                byReason,
                paths.size(),
                paths,
                remainingMs(status.unknownPermitsFor(), age),
                status.locks().size(),
                Lists.transform(status.locks().entrySet().asList(), it -> lock(it.getKey(), it.getValue(), age)));
    }

    /** Leaves out the secret, with which any program could take the lock. */
    private static LockReport lock(String path, LockRecord lock, Duration age) {
        Candidacy leader = lock.candidacy();
        return new LockReport(
                path,
                lock.server().value(),
                leader.id(),
                Long.toString(lock.token()),
                leader.ttl().toMillis(),
                leader.peer().user(),
                leader.peer().pid(),
                lock.held(),
                lock.held() ? 0 : remainingMs(lock.reservedFor(), age));
    }

    private static long remainingMs(Duration time, Duration age) {
        return Math.max(0, time.minus(age).toMillis());
    }

    private static PathReport path(ElectionStatus.PathStatus path) {
        return new PathReport(
                path.path(),
                path.leader().map(ElectionReporter::leader).orElse(null),
                path.locked(),
                path.candidates(),
                path.watchers());
    }

    private static LeaderReport leader(Leader leader) {
        return new LeaderReport(leader.id(), leader.value(), leader.server().value(), Long.toString(leader.token()));
    }
}
