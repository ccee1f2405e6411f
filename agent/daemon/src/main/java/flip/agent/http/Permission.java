package flip.agent.http;

/** Level of access that a route requires, or that a client has. Each permission includes those before it. */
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
