package flip.systems.election;

import java.time.Duration;

/**
 * Line that a program sends. The {@link Elector} checks its bounds. A {@code ref} names one candidate or watcher, and
 * must grow on each connection.
 */
public sealed interface ClientRequest {
    /**
     * Enters a candidate, which also watches the path.
     *
     * @param ttl longest silence of the connection
     */
    record Join(long ref, String path, String id, String value, Duration ttl) implements ClientRequest {}

    /** Asks for the present leader of a path, and for later ones. */
    record Watch(long ref, String path) implements ClientRequest {}

    /** Ends a candidate or watcher. A lock is free at once, so the program must have stopped its work. */
    record Leave(long ref) implements ClientRequest {}

    /** Asks for a permit. Of several pings that wait, only the last one is answered. */
    record Ping(long n) implements ClientRequest {}
}
