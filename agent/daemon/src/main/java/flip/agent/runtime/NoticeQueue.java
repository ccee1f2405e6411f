package flip.agent.runtime;

import flip.agent.os.Threads;
import flip.agent.telemetry.EventJournal;
import flip.membership.Notice;
import flip.membership.protocol.ConfigVersion;
import flip.membership.protocol.ServerId;
import flip.systems.Node;
import flip.systems.event.Event;
import flip.systems.failover.FailoverTracker;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Notices of the node that wait for the end of a task, because a log line takes longer than what it reports. Only on
 * the event loop.
 */
final class NoticeQueue {
    private final Node node;
    private final TimeSlicedExecutor output;
    private final FailoverTracker failovers;
    private final NoticePublisher publisher = new NoticePublisher();
    private final List<Notice> waiting = new ArrayList<>();
    private final Map<ConfigVersion, CompletableFuture<Notice.ProposalEnded>> proposals = new HashMap<>();

    NoticeQueue(
            ServerId self,
            Node node,
            AgentClock clock,
            EventJournal journal,
            Consumer<Event> events,
            TimeSlicedExecutor output) {
        this.node = node;
        this.output = output;
        failovers = new FailoverTracker(
                self, node, journal.abandonFailovers(), new FailoverPublisher(self, clock, journal, events, output));
    }

    void add(Notice notice) {
        waiting.add(notice);
    }

    /** Drops the waiting notices of this kind. */
    void drop(Class<? extends Notice> kind) {
        waiting.removeIf(kind::isInstance);
    }

    /** Registers a future that the end of that proposal completes. */
    void expectProposal(ConfigVersion proposed, CompletableFuture<Notice.ProposalEnded> ended) {
        proposals.values().removeIf(CompletableFuture::isDone);
        proposals.put(proposed, ended);
    }

    /** Passes the notices to the log, to the commands that wait, and to the record of failovers. */
    void flush() {
        List<Notice> due = List.copyOf(waiting);
        waiting.clear();
        for (Notice notice : due) {
            if (notice instanceof Notice.ScriptRan run && !run.failed()) {
                output.executeMinor(() -> publisher.publish(notice));
            } else if (!(notice instanceof Notice.ReportHeard)) {
                output.execute(() -> publisher.publish(notice));
            }
            if (notice instanceof Notice.ProposalEnded ended) {
                Optional.ofNullable(proposals.remove(ended.proposed())).ifPresent(it -> it.complete(ended));
            }
        }
        try {
            failovers.update(node.lastStep(), due);
        } catch (RuntimeException e) { // The record of a failover must not stop the failover.
            Threads.report(e);
            failovers.clear();
        }
    }
}
