package flip.membership.wire;

/**
 * Signals bytes that are no valid message. The text is one sentence: what is wrong, at which byte, and what would be
 * right. The exception is checked, so that no caller forgets it.
 */
public final class WireException extends Exception {
    private static final long serialVersionUID = 1L;

    WireException(String sentence) {
        super(sentence);
    }
}
