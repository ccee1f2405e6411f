package flip.agent.helper.watch;

import flip.agent.helper.io.LineChannel;
import flip.membership.protocol.Moment;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Limits the reports of rivals, because each costs the agent a step. Beyond the limits, the latest claim of each
 * address waits. If it were dropped, the clients would stay with the rival.
 */
final class RivalReporter {
    /** The limits count within this time. Each rival of an address is reported once in it. */
    private static final Duration WINDOW = Duration.ofSeconds(1);

    private static final int MAX_PER_ADDRESS = 8;
    private static final int MAX_REPORTS = 1000;

    private final LineChannel channel;

    /** The reports within the window, the oldest first. */
    private final Deque<Report> recent = new ArrayDeque<>();

    /** The MACs in those reports, by name. */
    private final Map<String, Set<String>> recentMacs = new HashMap<>();

    private final Map<String, String> deferred = new LinkedHashMap<>();
    private Moment retryAt = Moment.FOREVER;

    private record Report(String name, String mac, Moment expiry) {}

    RivalReporter(LineChannel channel) {
        this.channel = channel;
    }

    void report(Moment now, String name, String mac) {
        expire(now);
        Set<String> macs = recentMacs.getOrDefault(name, Set.of());
        if (macs.contains(mac)
                || macs.size() >= MAX_PER_ADDRESS
                || recent.size() >= MAX_REPORTS
                || channel.isCongested()) {
            deferred.put(name, mac);
            retryAt = Moment.earlier(retryAt, now.plus(WINDOW));
            return;
        }
        deferred.remove(name);
        recent.add(new Report(name, mac, now.plus(WINDOW)));
        recentMacs.computeIfAbsent(name, _ -> new HashSet<>()).add(mac);
        channel.send("rival", name, mac);
    }

    void forget(String name) {
        deferred.remove(name);
        recentMacs.remove(name);
    }

    Moment nextDue() {
        return retryAt;
    }

    void runDue(Moment now) {
        if (!retryAt.isAfter(now)) {
            retryAt = Moment.FOREVER;
            new LinkedHashMap<>(deferred).forEach((name, mac) -> report(now, name, mac));
        }
    }

    private void expire(Moment now) {
        while (!recent.isEmpty() && !recent.getFirst().expiry().isAfter(now)) {
            Report report = recent.removeFirst();
            Set<String> macs = recentMacs.get(report.name());
            if (macs != null && macs.remove(report.mac()) && macs.isEmpty()) {
                recentMacs.remove(report.name());
            }
        }
    }
}
