package flip.lab.sim;

import flip.lab.check.Violation;
import flip.membership.protocol.ServerId;

/** Limits how often a node does a step, and so finds endless loops of messages. */
final class LivelockDetector {
    /** Most steps at one moment. */
    private static final int MAX_STEPS_PER_MOMENT = 5_000;

    /** Most steps within a second. No node has that much to do. */
    private static final int MAX_IN_WINDOW = 20_000;

    private static final long WINDOW_NANOS = 1_000_000_000;

    private long lastNanos;
    private int atOnce;
    private long window;
    private int inWindow;
    private long steps;

    /** Counts a step. */
    void step(long nowNanos, ServerId server, Object event) {
        atOnce = nowNanos == lastNanos ? atOnce + 1 : 0;
        lastNanos = nowNanos;
        inWindow = nowNanos / WINDOW_NANOS == window ? inWindow + 1 : 0;
        window = nowNanos / WINDOW_NANOS;
        steps++;
        if (atOnce > MAX_STEPS_PER_MOMENT || inWindow > MAX_IN_WINDOW) {
            throw new Violation("core", server + " never rests: " + event);
        }
    }

    long steps() {
        return steps;
    }
}
