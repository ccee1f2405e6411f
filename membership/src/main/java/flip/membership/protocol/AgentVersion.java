package flip.membership.protocol;

/**
 * The version of flip that a server runs. Every header carries it, so that a new feature of the protocol can wait until
 * all servers support it. HashiCorp's memberlist does the same.
 *
 * @param level highest {@link ViewExtensions#level} that the agent can act on; 0 if it is not known
 * @param name version of flip, for people; cut to {@link #MAX_NAME_BYTES}
 */
public record AgentVersion(long level, String name) {
    /**
     * Protocol level of this code. It rises with each addition to the view or the document that affects owners or
     * quorums.
     */
    public static final long LEVEL = 3;

    /** Longest name, in bytes of UTF-8. */
    public static final int MAX_NAME_BYTES = 32;

    /** Version of a server that has not been heard. */
    public static final AgentVersion UNKNOWN = new AgentVersion(0, "");

    public AgentVersion {
        name = HealthCondition.truncate(name, MAX_NAME_BYTES);
    }
}
