package flip.agent;

import com.google.common.collect.ImmutableList;
import flip.systems.Event;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Passes events to the node in their order, and joins the reports of one turn of the event loop.
 * With a step for each, thousands would delay the pings, and the release at the end of a lease
 * (I3).
 */
final class Inbox {
    private final EventLoop loop;
    private final EndedRuns endedRuns;
    private final Consumer<Event> node;

    /** Only on the event loop. */
    private final List<Event.Report> reports = new ArrayList<>();

    Inbox(EventLoop loop, EndedRuns endedRuns, Consumer<Event> node) {
        this.loop = loop;
        this.endedRuns = endedRuns;
        this.node = node;
    }

    /** Takes an event. Any thread may call this. */
    void add(Event event) {
        loop.execute(() -> arrived(event));
    }

    private void arrived(Event event) {
        if (event instanceof Event.Report report) {
            if (reports.isEmpty()) {
                // The loop reads its sockets before it runs a timer.
                Future<?> unused = loop.schedule(this::passReports, 0, TimeUnit.NANOSECONDS);
            }
            reports.add(report);
        } else {
            passReports();
            node.accept(event);
        }
    }

    /** Passes the waiting reports on, as one event. Only on the event loop. */
    void passReports() {
        if (!reports.isEmpty()) {
            Event all = new Event.Reported(ImmutableList.copyOf(reports));
            reports.clear();
            // The node ignores the loss of a datum whose `alive` has not ended.
            endedRuns.pass();
            node.accept(all);
        }
    }
}
