package flip.agent.helper.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;

import flip.agent.helper.io.Log;

/**
 * Cuts what a job prints into lines for the log. A client of the job may choose that text, so dropped lines cost
 * little.
 */
final class JobOutput {
    static final int MAX_LINE_BYTES = 900;

    private final Log log;
    private final byte[] line = new byte[MAX_LINE_BYTES];
    private int length;

    /** Whether the buffer has a finished line. It stays there until the next one begins. */
    private boolean complete = true;

    JobOutput(Log log) {
        this.log = log;
    }

    /** Takes output, or no bytes for its end. Logs at most so many lines, and returns their number. */
    int accept(byte[] bytes, int maxLines) {
        int logged = 0;
        for (byte each : bytes.length == 0 ? new byte[] {'\n'} : bytes) {
            if (each != '\n') {
                append(each);
            } else if (!complete) {
                complete = true;
                if (logged < maxLines) {
                    log.warn(lastLine());
                    logged++;
                }
            }
        }
        return logged;
    }

    /** Returns the last line that is not empty, even if it is unfinished or was dropped. */
    String lastLine() {
        return new String(line, 0, length, UTF_8);
    }

    private void append(byte next) {
        if (complete) {
            complete = false;
            length = 0;
        }
        if (length < line.length) {
            line[length++] = next;
        }
    }
}
