package flip.agent.api;

/** A request with a field that is missing, unknown or wrong. Nothing has happened. */
public final class BadRequestException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    private final String field;

    public BadRequestException(String field, String message) {
        super(message);
        this.field = field;
    }

    public static BadRequestException missing(String field) {
        return new BadRequestException(field, "the field " + field + " is missing");
    }

    /** A body that is wrong as a whole. */
    static BadRequestException ofBody(String message) {
        return new BadRequestException("", message);
    }

    /** Name of the JSON field or query parameter; empty if the whole body is wrong. */
    public String field() {
        return field;
    }
}
