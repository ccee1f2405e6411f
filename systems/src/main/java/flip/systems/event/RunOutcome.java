package flip.systems.event;

import java.time.Duration;

/** End of a run. In every case, all of its processes that could be found are gone. */
public sealed interface RunOutcome {
    /** Duration of the run. */
    Duration took();

    /** Reason why the run did not succeed, as one line; empty if it did. */
    String reason();

    /** Returns whether the script may have started, and so may have changed the host. */
    default boolean mayHaveBegun() {
        return !(this instanceof NotStarted || (this instanceof Unleased && took().isZero()));
    }

    /** The run succeeded: exit code 0. */
    record Succeeded(Duration took) implements RunOutcome {
        @Override
        public String reason() {
            return "";
        }
    }

    /**
     * The run failed.
     *
     * @param reason one line, such as the exit code, a time-out, or a missing file
     */
    record Failed(Duration took, String reason) implements RunOutcome {}

    /**
     * {@code alive} did not start, or was ended early, because the lease that it needs had ended. That is no failure of
     * the script.
     *
     * @param took zero if it did not start
     * @param reason one line that says who noticed the end of the lease
     */
    record Unleased(Duration took, String reason) implements RunOutcome {}

    /**
     * Nothing was started: a script is missing, or a driver is not there. So {@code alive} has acquired nothing.
     *
     * @param reason one line that says what is missing
     */
    record NotStarted(String reason) implements RunOutcome {
        @Override
        public Duration took() {
            return Duration.ZERO;
        }
    }

    /** {@code World.cancel} ended the run. */
    record Cancelled(Duration took) implements RunOutcome {
        @Override
        public String reason() {
            return "ended early";
        }
    }
}
