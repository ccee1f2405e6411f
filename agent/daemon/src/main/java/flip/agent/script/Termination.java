package flip.agent.script;

import flip.agent.process.ProcessTree;
import java.time.Duration;
import java.util.concurrent.Future;

/**
 * Ends the processes of one run early. They are asked to end (TERM), and killed after a grace (KILL). Processes that
 * survive KILL are given up.
 */
final class Termination {
    /** Longest wait after a KILL. A process in a blocked kernel call may never end. */
    private static final Duration KILL_MARGIN = Duration.ofSeconds(1);

    private final ProcessTree tree;
    private final ProcessThreads threads;
    private final Runnable survived;

    // The fields below are guarded by this.
    private boolean begun;
    private boolean over;

    /** Whether a KILL was sent. */
    private volatile boolean killed;

    /**
     * Termination of processes of which none was asked to end yet.
     *
     * @param threads threads that kill them after the grace
     * @param survived called when a KILL does not end them in time
     */
    Termination(ProcessTree tree, ProcessThreads threads, Runnable survived) {
        this.tree = tree;
        this.threads = threads;
        this.survived = survived;
    }

    /** Asks the processes to end, and kills them after the grace. The shortest grace counts. */
    void begin(Duration grace) {
        synchronized (this) {
            if (over) {
                return;
            }
            if (!begun) {
                begun = true;
                tree.terminate();
            }
        }
        // The lock is not held here: while the agent ends, the kill runs at once, and calls back.
        Future<?> _ = threads.schedule(grace, this::kill);
    }

    /** Kills all processes at once. */
    void kill() {
        synchronized (this) {
            if (over) {
                return;
            }
            killed = true;
            tree.kill();
        }
        var _ = threads.schedule(KILL_MARGIN, survived);
    }

    /**
     * Waits for processes that outlive their script, because they may still change the host. They are killed after the
     * grace.
     */
    void awaitRest(Duration grace) {
        if (!tree.isGoneWithin(grace)) {
            kill();
            tree.isGoneWithin(KILL_MARGIN);
        }
    }

    /** Returns whether a process is still there after its KILL. This may search the processes of the host. */
    boolean hasSurvivors() {
        return killed && !tree.isGoneWithin(Duration.ZERO);
    }

    /** Marks the run as over. No signal is sent after this. */
    synchronized void finish() {
        over = true;
    }
}
