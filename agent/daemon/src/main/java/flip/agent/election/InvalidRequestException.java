package flip.agent.election;

import java.util.Optional;

/** A line is a JSON object, but no request that is allowed. Its connection stays open. */
final class InvalidRequestException extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient Optional<Long> ref;

    InvalidRequestException(Optional<Long> ref, String message) {
        super(message, null, false, false);
        this.ref = ref;
    }

    /** Empty if the line has no valid ref. */
    Optional<Long> ref() {
        return ref;
    }
}
