package flip.lab.sim;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Processor of one host. It does one thing after the other, and needs time for each event and each message that it
 * sends. So a host can have more to do than it gets done.
 */
final class Processor {
    /** Most events that wait. The kernel drops further messages. */
    private static final int MAX_WAITING = 512;

    private final Simulation simulation;
    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private long costNanos;

    /** Messages that were sent since the last event. Each takes as long as an event. */
    private long sent;

    private boolean busy;

    Processor(Simulation simulation) {
        this.simulation = simulation;
    }

    /** Sets the time for one event or message; 0 for a processor that is never busy. */
    void cost(long nanos) {
        costNanos = nanos;
    }

    /** Does that when everything before it is done. */
    void run(Runnable work) {
        if (costNanos == 0 && !busy) {
            work.run();
            return;
        }
        waiting.add(work);
        if (!busy) {
            next();
        }
    }

    private void next() {
        Runnable work = waiting.poll();
        busy = work != null;
        if (work != null) {
            simulation.after(costNanos * (1 + sent), () -> {
                sent = 0;
                work.run();
                next();
            });
        }
    }

    /** Notes that so many messages were sent. */
    void sent(long messages) {
        sent += costNanos == 0 ? 0 : messages;
    }

    /** Returns whether a further message would get lost. */
    boolean isFull() {
        return waiting.size() >= MAX_WAITING;
    }
}
