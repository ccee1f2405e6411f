package flip.agent.http;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Result of a route: a response now, one later, or a stream. */
sealed interface Reply permits Response, Reply.Deferred, Reply.Events {
    /** An answer that other servers take part in. Its value is sent as JSON. */
    record Deferred(CompletableFuture<?> value) implements Reply {}

    /** Server-sent events after the one with an id, or else from now on. */
    record Events(Client client, Optional<Long> afterId) implements Reply {}
}
