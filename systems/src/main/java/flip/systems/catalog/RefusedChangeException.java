package flip.systems.catalog;

/**
 * A change does not fit the state of the cluster, and nothing has happened. The message is a sentence for the operator.
 * Whoever makes a change catches this type, and no wider one: any other exception is a bug.
 */
public final class RefusedChangeException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    public RefusedChangeException(String sentence) {
        super(sentence);
    }

    public RefusedChangeException(String sentence, Throwable cause) {
        super(sentence, cause);
    }
}
