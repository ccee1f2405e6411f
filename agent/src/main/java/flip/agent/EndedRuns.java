package flip.agent;

import com.google.common.collect.ImmutableSortedMap;
import flip.systems.RunOutcome;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs that have ended, and that the node does not know of yet. It takes all of them at once, after
 * the packets that have come in meanwhile. One after the other, thousands would keep it from
 * answering pings, and end its lease.
 */
final class EndedRuns {
    /** With more active runs than this, it pays to wait a little for more. */
    private static final int MANY = 64;

    /**
     * That wait. A driver carries out together what it reads together, and lists the addresses of
     * the host each time.
     */
    private static final Duration WAIT = Duration.ofMillis(5);

    private final EventLoop loop;
    private final Consumer<ImmutableSortedMap<Long, RunOutcome>> node;
    private final Map<Long, RunOutcome> ended = new ConcurrentSkipListMap<>();

    // Only on the event loop.
    private int active;
    private boolean planned;

    /**
     * Makes an empty collection.
     *
     * @param node takes the runs, on the event loop
     */
    EndedRuns(EventLoop loop, Consumer<ImmutableSortedMap<Long, RunOutcome>> node) {
        this.loop = loop;
        this.node = node;
    }

    /** Notes the start of a run. Only on the event loop. */
    void begins() {
        active++;
    }

    /** Takes the end of a run. Any thread may call this. */
    void ended(long run, RunOutcome runOutcome) {
        ended.put(run, runOutcome);
        loop.execute(this::plan);
    }

    private void plan() {
        if (!planned) {
            planned = true;
            long nanos = active > MANY ? WAIT.toNanos() : 0;
            Future<?> unused = loop.schedule(this::pass, nanos, TimeUnit.NANOSECONDS);
        }
    }

    /** Passes all runs on that have ended. Only on the event loop. */
    void pass() {
        planned = false;
        ImmutableSortedMap<Long, RunOutcome> taken = ImmutableSortedMap.copyOf(ended);
        ended.keySet().removeAll(taken.keySet());
        active -= taken.size();
        if (!taken.isEmpty()) {
            node.accept(taken);
        }
    }
}
