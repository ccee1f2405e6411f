package flip.agent.http;

/** What a route requires, or a client has. Each permission includes those before it. */
enum Permission {
    /** Everybody has it. */
    PUBLIC,
    /** A client on loopback has it, or one with the read token. */
    READ,
    /** A client with the admin token has it. */
    WRITE,
    /** A client of the management socket has it. */
    SOCKET;

    boolean includes(Permission other) {
        return compareTo(other) >= 0;
    }
}
