package flip.agent.driver;

import flip.membership.protocol.Moment;
import java.time.Duration;
import java.util.regex.Pattern;

/**
 * Picks the line on standard error that says why a process has died. That is the first error of the last burst of
 * lines: later ones mostly follow from it. If no line looks like an error, it is the last one. Not thread-safe.
 */
final class FirstError {
    /** Lines that are further apart belong to different troubles. */
    private static final Duration MAX_GAP = Duration.ofSeconds(2);

    private static final Pattern ERROR = Pattern.compile(
            "error|exception|fatal|cannot|could not|invalid|unrecognized|not found|no such|denied",
            Pattern.CASE_INSENSITIVE);

    /** Java names the cause in the next line. */
    private static final String JAVA_HEADING = "Error occurred during initialization of VM";

    private String line = "";
    private boolean isError;
    private Moment latest = Moment.NEVER;

    void accept(String next, Moment now) {
        isError &= isRecent(now);
        latest = now;
        // An indented line belongs to the one before, as a stack frame does.
        if (!isError && !next.isBlank() && !Character.isWhitespace(next.charAt(0))) {
            line = next;
            isError = ERROR.matcher(next).find() && !next.equals(JAVA_HEADING);
        }
    }

    /** Returns the line for a process that was never ready; empty if it has said nothing. */
    String ofStart() {
        return line;
    }

    /** Returns the line for a process that has worked until now; empty unless it has just reported an error. */
    String ofCrash(Moment now) {
        return isError && isRecent(now) ? line : "";
    }

    private boolean isRecent(Moment now) {
        return latest.plus(MAX_GAP).isAfter(now);
    }
}
