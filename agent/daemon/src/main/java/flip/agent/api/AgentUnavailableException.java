package flip.agent.api;

/** The agent cannot answer now, because its node is starting, ending or stalled. */
public final class AgentUnavailableException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public AgentUnavailableException(String sentence) {
        super(sentence);
    }

    public AgentUnavailableException(String sentence, Throwable cause) {
        super(sentence, cause);
    }
}
