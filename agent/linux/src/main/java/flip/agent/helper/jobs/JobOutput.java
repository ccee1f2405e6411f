package flip.agent.helper.jobs;

import flip.agent.helper.io.Log;
import flip.agent.process.LineSplitter;
import flip.membership.protocol.Moment;
import flip.membership.protocol.RateLimit;

/**
 * Cuts what a job prints into lines for the log. A client of the job may choose that text, so dropped lines cost
 * little.
 */
final class JobOutput {
    static final int MAX_LINE_BYTES = 900;

    private final Log log;
    private final RateLimit rate;

    // The two trade places, so that no line is copied.
    private LineSplitter current = new LineSplitter(MAX_LINE_BYTES);
    private LineSplitter last = new LineSplitter(MAX_LINE_BYTES);

    /** Makes the output of one job. It logs a line for each permit of the rate, which all jobs share. */
    JobOutput(Log log, RateLimit rate) {
        this.log = log;
        this.rate = rate;
    }

    /** Takes output, or no bytes for its end. */
    void accept(byte[] output, Moment now) {
        byte[] bytes = output.length == 0 ? new byte[] {'\n'} : output;
        boolean logs = true;
        for (int at = 0; at < bytes.length; ) {
            at = current.take(bytes, at, bytes.length);
            if (current.isComplete() && current.length() > 0) {
                logs = logs && rate.tryAcquire(now);
                if (logs) {
                    log.warn(current.text());
                }
                if (!current.isStackFrame()) {
                    LineSplitter spare = last;
                    last = current;
                    current = spare;
                }
            }
        }
    }

    /** Returns the last line that is neither empty nor a stack frame, even if it is unfinished or was dropped. */
    String lastLine() {
        return current.isUnfinished() && !current.isStackFrame() ? current.text() : last.text();
    }
}
