package flip.agent.http;

/**
 * Sender of a request, as the agent knows it.
 *
 * @param name a user of this host, or a token and an address
 * @param role {@code anonymous}, {@code reader} or {@code admin}
 */
record Client(String name, String role, Permission permission) {
    static final String ANONYMOUS = "anonymous";

    /** Tells whether the client has neither a valid token nor the socket. */
    boolean isAnonymous() {
        return role.equals(ANONYMOUS);
    }
}
