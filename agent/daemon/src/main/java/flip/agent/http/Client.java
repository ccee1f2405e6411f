package flip.agent.http;

import com.google.common.base.Ascii;

/**
 * Sender of a request, as the agent knows it.
 *
 * @param name a user of this host, or a token and an address
 */
record Client(String name, Role role, Permission permission) {
    /** Kind of credentials that a client has shown. */
    enum Role {
        ANONYMOUS,
        READER,
        ADMIN;

        /** Name in JSON. */
        String label() {
            return Ascii.toLowerCase(name());
        }
    }

    /** Tells whether the client has neither a valid token nor the socket. */
    boolean isAnonymous() {
        return role == Role.ANONYMOUS;
    }
}
