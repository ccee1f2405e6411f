package flip.agent.driver;

import flip.membership.protocol.Moment;
import java.time.Duration;
import java.util.regex.Pattern;

/**
 * Picks the line on standard error that says why a process has died. That is the first error of the last burst of
 * lines: later ones mostly follow from it. If no line looks like an error, it is the last one. Not thread-safe.
 */
final class FirstError {
    /** Errors that are further apart belong to different failures. */
    private static final Duration MAX_GAP = Duration.ofSeconds(2);

    private static final Pattern ERROR = Pattern.compile(
            "error|exception|fatal|cannot|could not|invalid|unrecognized|not found|no such|denied",
            Pattern.CASE_INSENSITIVE);

    /** Java names the cause in the next line. */
    private static final String JAVA_HEADING = "Error occurred during initialization of VM";

    private String lastLine = "";
    private String error = "";
    private Moment errorAt = Moment.NEVER;

    void accept(String line, Moment now) {
        // An indented line belongs to the one before, as a stack frame does.
        if (line.isBlank() || Character.isWhitespace(line.charAt(0))) {
            return;
        }
        lastLine = line;
        if (!isRecent(now) && ERROR.matcher(line).find() && !line.equals(JAVA_HEADING)) {
            error = line;
            errorAt = now;
        }
    }

    /** Returns the line for a process that was never ready; empty if it has said nothing. */
    String ofStart() {
        return error.isEmpty() ? lastLine : error;
    }

    /** Returns the line for a process that has worked until now; empty unless it has just reported an error. */
    String ofCrash(Moment now) {
        return isRecent(now) ? error : "";
    }

    private boolean isRecent(Moment now) {
        return errorAt.plus(MAX_GAP).isAfter(now);
    }
}
