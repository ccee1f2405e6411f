package flip.lab.sim;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Ordered queue between two threads or processes of one host. It buffers while its reader pauses. */
final class Pipe {
    /** Each pipe polls by itself, so a reader finds its pipes in any order after a pause. */
    private static final long POLL_NANOS = 20_000_000;

    private final Simulation simulation;
    private final LongSupplier delayNanos;
    private final BooleanSupplier isReaderPaused;
    private final Queue<Runnable> arrived = new ArrayDeque<>();
    private long lastArrivalNanos;

    Pipe(Simulation simulation, LongSupplier delayNanos, BooleanSupplier isReaderPaused) {
        this.simulation = simulation;
        this.delayNanos = delayNanos;
        this.isReaderPaused = isReaderPaused;
    }

    /** Has the reader run that, after a delay and after all that was sent before. */
    void send(Runnable action) {
        lastArrivalNanos = Math.max(lastArrivalNanos, simulation.nowNanos() + delayNanos.getAsLong());
        simulation.at(lastArrivalNanos, () -> arrive(action));
    }

    private void arrive(Runnable action) {
        arrived.add(action);
        if (arrived.size() == 1) {
            poll();
        }
    }

    private void poll() {
        if (isReaderPaused.getAsBoolean()) {
            simulation.after(POLL_NANOS + delayNanos.getAsLong(), this::poll);
            return;
        }
        while (!arrived.isEmpty()) {
            arrived.remove().run();
        }
    }
}
