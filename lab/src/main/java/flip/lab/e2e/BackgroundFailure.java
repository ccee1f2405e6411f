package flip.lab.e2e;

import java.util.ArrayDeque;
import java.util.Deque;

/** Failure of a thread of the laboratory, kept until somebody asks for its results. */
public final class BackgroundFailure {
    private final String who;
    private final Deque<Throwable> causes = new ArrayDeque<>();

    /** Creates an empty one for the thread that this phrase names. */
    public BackgroundFailure(String who) {
        this.who = who;
    }

    /** Keeps a failure. Only the first one counts, because the thread ends with it. */
    public synchronized void raise(Throwable cause) {
        causes.add(cause);
    }

    /** Throws if there was a failure. Without the thread, silence would prove nothing. */
    public synchronized void check() {
        if (!causes.isEmpty()) {
            throw new IllegalStateException(who + " failed", causes.getFirst());
        }
    }
}
