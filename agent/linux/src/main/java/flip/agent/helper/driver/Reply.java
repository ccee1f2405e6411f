package flip.agent.helper.driver;

import com.google.common.base.Ascii;
import java.io.IOException;

/**
 * The answer to a request.
 *
 * @param text what was asked for, or the reason why not
 */
public record Reply(Status status, String text) {
    static final Reply OK = new Reply(Status.OK, "");

    /** The first word of an answer. */
    public enum Status {
        OK,
        FAILED,
        /** Only the lease is missing. */
        UNLEASED
    }

    static Reply failed(String reason) {
        return new Reply(Status.FAILED, reason);
    }

    static Reply failed(Exception cause) {
        return failed(reason(cause));
    }

    static Reply unleased(String reason) {
        return new Reply(Status.UNLEASED, reason);
    }

    /** Returns the sentence of an exception. That of a bug also names its class. */
    static String reason(Exception cause) {
        return cause instanceof IOException || cause instanceof IllegalArgumentException
                ? String.valueOf(cause.getMessage())
                : cause.toString();
    }

    public boolean isOk() {
        return status == Status.OK;
    }

    /** Returns the answer as in a line, without the number of its request. */
    @Override
    public String toString() {
        return Ascii.toLowerCase(status.name()) + (text.isEmpty() ? "" : " " + text);
    }
}
