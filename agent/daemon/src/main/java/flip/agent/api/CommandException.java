package flip.agent.api;

/** A command that did not come into force, or of which that is not known. */
public final class CommandException extends RuntimeException {
    /** Nothing has happened. */
    public static final String REFUSED = "refused";

    /** Nothing has happened, because another change came first. */
    public static final String OVERTAKEN = "overtaken";

    /** The quorum was lost on the way. The change may be in force. */
    public static final String UNKNOWN = "unknown";

    private static final long serialVersionUID = 1L;

    private final String code;

    public CommandException(String code, String sentence) {
        super(sentence);
        this.code = code;
    }

    public String code() {
        return code;
    }
}
