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
 * Passes events to the node, and joins the reports of one turn of the event loop. With a step for
 * each, thousands would delay the pings, and the release at the end of a lease (I3).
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
        if (event instanceof Event.Checked && loop.inEventLoop()) {
            arrived(event); // The very next packet could bring data to an unfit server.
        } else {
            loop.execute(() -> arrived(event));
        }
    }

    private void arrived(Event event) {
        if (event instanceof Event.Report report) {
            if (reports.isEmpty()) {
                // A timer, not a task: the loop then reads its sockets first.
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
            endedRuns.pass(); // Ended runs take the reports with them.
        }
        if (!reports.isEmpty()) {
            node.accept(take());
        }
    }

    /**
     * Joins ended runs and the waiting reports. The runs go first: the node ignores a loss until it
     * knows that the datum's {@code alive} has ended. Only on the event loop.
     */
    Event withReports(Event.RunsEnded runs) {
        if (reports.isEmpty()) {
            return runs;
        }
        reports.add(0, runs);
        return take();
    }

    private Event take() {
        Event all = new Event.Reported(ImmutableList.copyOf(reports));
        reports.clear();
        return all;
    }
}
