package flip.agent.api;

/**
 * Bearer tokens that the agent accepts over TCP. A token is empty while its file cannot be used.
 *
 * @param admin allows reading, and the everyday commands
 * @param read allows reading
 */
public record Tokens(String admin, String read) {
    public static final Tokens NONE = new Tokens("", "");

    /** Tells whether a text can stand in the header {@code Authorization}. */
    public static boolean isWellFormed(String token) {
        return token.matches("\\p{Graph}{1,1024}");
    }

    @Override
    public String toString() {
        return "tokens";
    }
}
