package flip.agent.driver;

import java.util.List;

/**
 * Protocol of one resident program: what it is told, and what its lines mean. A {@link Supervisor} runs the process,
 * calls this object under its lock, and then does what {@link #due} returns.
 */
public interface ResidentProgram {
    /** Whether a process should run. */
    enum Demand {
        /** A process that runs should end. */
        NONE,
        /** A process that runs may stay, but none is started. */
        OPTIONAL,
        RUN,
        /** Data may wait for their release, so the pause before a start is short. */
        RUN_SOON,
        /** Release is urgent, so a process that is ending gets no more time. */
        RUN_NOW
    }

    /** Something that the supervisor should do with the process. */
    sealed interface Directive {
        /** Writes one line to the process. */
        record Send(String line) implements Directive {}

        /** Notes that the process may be asked for everything. */
        record Ready() implements Directive {}

        /**
         * Replaces the process by another one.
         *
         * @param fault what the process does wrong, such as "does not answer"
         * @param atOnce whether it is killed without time to end by itself
         */
        record Replace(String fault, boolean atOnce) implements Directive {}
    }

    Demand demand();

    /** Names the process that has said hello, before {@link #onHello}. */
    default void onProcess(DriverProcess process) {}

    /** Called when a new process has said hello. The words say what it can do. */
    void onHello(String words, long nowNanos);

    /** Takes in a line from a process that has said hello. Returns whether it was understood. */
    boolean onMessage(DriverMessage message, long nowNanos);

    /**
     * Returns what to do now.
     *
     * @param trouble why no process is ready, for requests that have waited too long
     */
    List<Directive> due(long nowNanos, String trouble);

    /** Returns when {@link #due} has something to do at the latest, on {@link System#nanoTime}. */
    long dueNanos();

    /** Called when the process can say nothing more. That is the first sign of its end. */
    default void onOutputClosed() {}

    /** Called when the process has ended or is about to, or could not be started. */
    void onExit(String reason);
}
