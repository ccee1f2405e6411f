package flip.client;

import java.lang.System.Logger.Level;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;

/** Reason why an election cannot go on for now. */
public final class WaitReason {
    /** The kind of a reason. */
    public enum Code {
        /** No agent listens on the socket, or it does not answer. */
        NO_AGENT,
        /** This user may not open the socket. */
        NO_PERMISSION,
        /** The connection has ended. */
        DISCONNECTED,
        /** The agent reaches too few voters. */
        NO_QUORUM,
        /** The cluster does not count this server as up. */
        NOT_UP,
        /** An operator has drained this server. */
        DRAINED,
        /** A leader of this process was asked to resign, and still works after its grace. */
        RESIGNED,
        /** The server has too many candidates and watchers. */
        LIMIT,
        /** The agent gave a reason that this client does not know. */
        OTHER;

        static Code parse(String word) {
            return Arrays.stream(values())
                    .filter(code -> code.name().equalsIgnoreCase(word))
                    .findFirst()
                    .orElse(OTHER);
        }
    }

    private final Code code;
    private final String message;
    private final AtomicBoolean logged = new AtomicBoolean();

    WaitReason(Code code, String message) {
        this.code = code;
        this.message = message;
    }

    /** Returns the reason for a program. */
    public Code code() {
        return code;
    }

    /** Returns the reason for a person. */
    public String message() {
        return message;
    }

    @Override
    public String toString() {
        return message;
    }

    /** The elections of a connection share one instance, so a thousand of them log one line. */
    void logOnce() {
        if (!logged.getAndSet(true)) {
            System.getLogger("flip.client").log(Level.WARNING, "Elections wait: " + message);
        }
    }
}
