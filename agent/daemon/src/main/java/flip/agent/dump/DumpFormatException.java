package flip.agent.dump;

/** Exception: a dump cannot be read. The message is one line. */
public final class DumpFormatException extends Exception {
    private static final long serialVersionUID = 1L;

    DumpFormatException(String sentence, Throwable cause) {
        super(sentence, cause);
    }

    DumpFormatException(String sentence) {
        super(sentence);
    }
}
