package flip.agent.runtime;

import flip.agent.os.Latency;
import flip.membership.protocol.Moment;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Wakes the node when something is due, less than a millisecond late. Only on the event loop. */
final class NodeTimer {
    /** A tick that is later than this means that this process, or the host, has paused. */
    private static final Duration PAUSE_THRESHOLD = Duration.ofMillis(20);

    private static final long MILLISECOND_NANOS = 1_000_000;

    private final EventLoop loop;
    private final AgentClock clock;
    private final Runnable tick;
    private final Runnable ended = this::ended;

    private Future<?> timer;
    private Moment dueAt = Moment.FOREVER;

    /** Moment from which the loop is late. Unlike {@code dueAt}, it is never set in the past. */
    private Moment lateFrom = Moment.FOREVER;

    NodeTimer(EventLoop loop, AgentClock clock, Runnable tick) {
        this.loop = loop;
        this.clock = clock;
        this.tick = tick;
        timer = loop.newSucceededFuture(null);
    }

    /** Sets the moment of the next tick, in place of the former one. */
    void set(Moment at) {
        Moment now = clock.now();
        long leftNanos = at.since(now).toNanos();
        if (at.equals(dueAt) && leftNanos < MILLISECOND_NANOS) {
            return; // A stream of events must not put the tick off.
        }
        cancel();
        dueAt = at;
        recordLag(now); // After a pause, a packet may come before the tick.
        lateFrom = Moment.later(at, now);
        // Netty sleeps for whole milliseconds, and spins through a fraction. So the timer starts
        // again after each event, with whole milliseconds.
        long millis = (leftNanos + MILLISECOND_NANOS - 1) / MILLISECOND_NANOS;
        timer = loop.schedule(ended, millis, TimeUnit.MILLISECONDS);
    }

    void cancel() {
        timer.cancel(false);
    }

    /**
     * After a pause, first reads what waits on the sockets, so that no server is suspected too early. The event loop
     * reads between two rounds of tasks.
     */
    private void ended() {
        if (clock.now().since(dueAt).compareTo(PAUSE_THRESHOLD) > 0) {
            timer = loop.schedule(this::tick, 1, TimeUnit.MILLISECONDS);
        } else {
            tick();
        }
    }

    private void tick() {
        recordLag(clock.now());
        dueAt = Moment.FOREVER;
        tick.run();
    }

    private void recordLag(Moment now) {
        if (now.isAfter(lateFrom)) {
            Latency.LOOP_LAG.record(now.since(lateFrom));
        }
        lateFrom = Moment.FOREVER;
    }
}
