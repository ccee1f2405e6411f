package flip.systems.failover;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.RateLimit;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.catalog.DataGroupName;
import flip.systems.placement.MoveCause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The reports that the servers exchange about a failover, because none of them sees it from beginning to end.
 *
 * <p>The former owner knows when it last served, and tells the others. The new owner sees the end, and sends the
 * downtime that it measured, so that all servers show the same figure. Both reports contain durations rather than
 * times, so the clocks need not agree.
 */
final class DowntimeReports {
    /** How long a report is kept, because it may arrive before the view that opens its failover here. */
    private static final Duration RETENTION = Duration.ofSeconds(2);

    record Received<R extends Message.Report>(ServerId from, R report, Moment at) {}

    private final ServerId self;
    private final FailoverTracker.Listener listener;
    private final List<Received<Message.LastServed>> starts = new ArrayList<>();
    private final List<Received<Message.Acquired>> ends = new ArrayList<>();

    /** Limits the reports. A thousand systems may move at once, and their reports must not delay the move itself. */
    private final RateLimit sends = new RateLimit(Duration.ofMillis(10), 128);

    DowntimeReports(ServerId self, FailoverTracker.Listener listener) {
        this.self = self;
        this.listener = listener;
    }

    void broadcast(Moment now, View view, Message.Report report) {
        ImmutableList<ServerId> others = view.serverStates().keySet().stream()
                .filter(it -> !it.equals(self) && view.isUp(it))
                .collect(ImmutableList.toImmutableList());
        if (!sends.readyAt().isAfter(now)) {
            others.forEach(_ -> sends.acquire(now));
            listener.send(others, report);
        }
    }

    void received(Moment now, ServerId from, Message.Report report) {
        if (report instanceof Message.LastServed served) {
            starts.add(new Received<>(from, served, now));
        } else if (report instanceof Message.Acquired acquired) {
            ends.add(new Received<>(from, acquired, now));
        }
    }

    void expire(Moment now) {
        starts.removeIf(it -> it.at().plus(RETENTION).isBefore(now));
        ends.removeIf(it -> it.at().plus(RETENTION).isBefore(now));
    }

    /** Drops the reports with which these servers ended earlier failovers, because data are now leaving them. */
    void forgetEnds(List<ServerId> servers, String system) {
        ends.removeIf(it -> it.report().system().equals(system) && servers.contains(it.from()));
    }

    /**
     * Returns the moments at which a server says that it last served a system. A report of "just now" belongs to a
     * planned move, perhaps of another group, and does not tell when a health check last passed.
     */
    List<Moment> lastServed(ServerId server, String system, MoveCause cause) {
        return starts.stream()
                .filter(it -> it.from().equals(server) && it.report().system().equals(system))
                .filter(it -> !cause.isFailure() || !it.report().ago().isZero())
                .map(it -> it.at().minus(it.report().ago()))
                .toList();
    }

    /** Finds the report with which one of these servers has ended the failover of these groups. */
    Optional<Received<Message.Acquired>> end(List<ServerId> owners, Set<DataGroupName> groups) {
        return ends.stream()
                .filter(it -> owners.contains(it.from())
                        && groups.contains(new DataGroupName(
                                it.report().system(), it.report().group())))
                .findFirst();
    }
}
