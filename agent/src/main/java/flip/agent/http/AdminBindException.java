package flip.agent.http;

import java.io.IOException;

/**
 * Exception: the management socket cannot be opened. The message is one line that says what is
 * wrong, why, and what to do.
 */
public final class AdminBindException extends IOException {
    private static final long serialVersionUID = 1L;

    AdminBindException(String line) {
        super(line);
    }
}
