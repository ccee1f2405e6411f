package flip.agent.cli.elect;

import com.google.gson.JsonObject;
import flip.client.ElectionOptions;
import java.time.Duration;

/** The fields with which {@code flip elect} joins. Its driver says the same to free the lock after a kill. */
record CandidateSettings(String path, String id, String value, Duration ttl, Duration grace, String secret) {
    /**
     * Returns the options of the client.
     *
     * @throws IllegalArgumentException if a value is out of bounds
     */
    ElectionOptions options() {
        return ElectionOptions.defaults()
                .withId(id)
                .withValue(value)
                .withTtl(ttl)
                .withGrace(grace)
                .withSecret(secret)
                .withExclusive(false); // E1: the command may outlive this process.
    }

    /** Returns the socket, and the request that resumes the lock with this token. */
    JsonObject lock(long token) {
        JsonObject join = new JsonObject();
        join.addProperty("op", "join");
        join.addProperty("path", path);
        join.addProperty("id", id);
        join.addProperty("value", value);
        join.addProperty("ttl", ttl.toMillis() / 1000.0);
        join.addProperty("secret", secret);
        join.addProperty("token", String.valueOf(token));
        JsonObject lock = new JsonObject();
        lock.addProperty("socket", options().socket().toString());
        lock.add("join", join);
        return lock;
    }
}
