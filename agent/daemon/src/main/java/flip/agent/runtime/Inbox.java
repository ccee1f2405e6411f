package flip.agent.runtime;

import com.google.common.collect.ImmutableList;
import flip.systems.event.Event;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Events of this host that wait for the node. They keep their order: the node ignores a loss until it knows that the
 * datum's {@code alive} has ended. Only the results of checks go first.
 *
 * <p>Thousands of reports may come at once. A step for each takes too long, and so does one step for all. Both would
 * delay the pings, and the release at the end of a lease (I3). So each turn of the event loop passes one batch, and
 * packets and timers come in between.
 */
final class Inbox {
    /** Size of a full batch. Results of checks do not count. */
    private static final int BATCH_SIZE = 256;

    /** Limit of the reports that a turn leaves waiting. In an endless flood, the batches grow instead. */
    private static final int MAX_WAITING = 16_384;

    /** With more active runs than this, it pays to wait a little for a fuller batch. */
    private static final int MANY_RUNS = 64;

    /**
     * Length of that wait. A fuller batch starts more runs at once, so a driver lists the addresses of the host less
     * often.
     */
    private static final Duration BATCH_DELAY = Duration.ofMillis(5);

    private final EventLoop loop;
    private final Executor pacer;
    private final Consumer<Event> node;

    // Only on the event loop.
    private final Queue<Event> events = new ArrayDeque<>();
    private final List<Event.Report> checks = new ArrayList<>();
    private final List<Runnable> deferred = new ArrayList<>();
    private int waitingDriverEnds;
    private int activeRuns;
    private boolean isScheduled;

    /** {@code pacer} runs each turn on the event loop, at once or after a short pause. */
    Inbox(EventLoop loop, Executor pacer, Consumer<Event> node) {
        this.loop = loop;
        this.pacer = pacer;
        this.node = node;
    }

    /** Notes the start of a run. Only on the event loop. */
    void runBegins() {
        activeRuns++;
    }

    /** Takes an event. Any thread may call this. */
    void add(Event event) {
        if (event instanceof Event.Checked && loop.inEventLoop()) {
            arrived(event); // The very next packet could bring data to an unfit server.
        } else {
            loop.execute(() -> arrived(event));
        }
    }

    /** Passes the waiting results of checks on, as one event. Only on the event loop. */
    void passChecks() {
        pass(takeChecks());
    }

    /** Runs a task as soon as no end of a driver waits for the node. Only on the event loop. */
    void afterDriverEnds(Runnable task) {
        if (waitingDriverEnds == 0) {
            task.run();
        } else {
            deferred.add(task);
        }
    }

    private void arrived(Event event) {
        if (event instanceof Event.DriverEnded) {
            waitingDriverEnds++;
        }
        if (event instanceof Event.Checked || event instanceof Event.Probed) {
            checks.add((Event.Report) event);
        } else {
            events.add(event);
        }
        schedule(activeRuns > MANY_RUNS ? BATCH_DELAY : Duration.ZERO);
    }

    private void schedule(Duration wait) {
        if (!isScheduled) {
            isScheduled = true;
            // A timer, not a task: the loop then reads its sockets first.
            Future<?> _ = loop.schedule(() -> pacer.execute(this::turn), wait.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private void turn() {
        List<Event.Report> batch = takeChecks();
        int size = Math.max(BATCH_SIZE, events.size() - MAX_WAITING);
        for (int i = 0; i < size && events.peek() instanceof Event.Report report; i++) {
            events.remove();
            batch.add(report);
            if (report instanceof Event.RunEnded) {
                activeRuns--;
            }
        }
        pass(batch);
        while (!events.isEmpty() && !(events.peek() instanceof Event.Report)) {
            passChecks();
            Event event = events.remove();
            node.accept(event);
            if (event instanceof Event.DriverEnded && --waitingDriverEnds == 0) {
                deferred.forEach(Runnable::run);
                deferred.clear();
            }
        }
        isScheduled = false;
        if (!events.isEmpty() || !checks.isEmpty()) {
            schedule(Duration.ZERO);
        }
    }

    private List<Event.Report> takeChecks() {
        List<Event.Report> taken = new ArrayList<>(checks);
        checks.clear();
        return taken;
    }

    private void pass(List<Event.Report> batch) {
        if (!batch.isEmpty()) {
            node.accept(new Event.Reported(ImmutableList.copyOf(batch)));
        }
    }
}
