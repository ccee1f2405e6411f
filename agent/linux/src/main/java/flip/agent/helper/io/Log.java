package flip.agent.helper.io;

import static java.nio.charset.StandardCharsets.UTF_8;

import flip.agent.kernel.ErrnoException;
import flip.agent.kernel.Kernel;
import flip.membership.protocol.Moment;
import java.util.List;

/** Takes sentences for the operator. Must not block. */
public interface Log {
    /** Stands in place of the program in a line that reports a bug. The name of a job has a blank, so it differs. */
    String INTERNAL_ERROR = "flip-internal-error";

    void warn(String sentence);

    /**
     * Returns a log on standard error, whose lines begin with the name of a program. It drops lines while the agent
     * does not read.
     */
    static Log toStandardError(Kernel kernel, String program) {
        int standardError = 2;
        int maxLength = 1000; // A pipe that is ready takes 4,096 bytes without blocking.
        return sentence -> {
            String line = program
                    + ": "
                    + LineChannel.oneLine(sentence.substring(0, Math.min(sentence.length(), maxLength)))
                    + "\n";
            try {
                synchronized (Log.class) {
                    if (!kernel.poll(List.of(), List.of(standardError), Moment.NEVER)
                            .isEmpty()) {
                        kernel.write(standardError, line.getBytes(UTF_8));
                    }
                }
            } catch (ErrnoException e) { // The agent is gone, and nobody else could be told.
            }
        };
    }
}
