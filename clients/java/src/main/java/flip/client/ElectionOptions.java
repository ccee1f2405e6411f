package flip.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Objects;

/** The immutable settings of an {@link Election}. A value out of bounds throws {@link IllegalArgumentException}. */
public final class ElectionOptions {
    private static final String DEFAULT_SOCKET = "/run/flip-elect/socket";
    private static final int MAX_ID_BYTES = 64;
    private static final int MAX_VALUE_BYTES = 512;
    private static final Duration MIN_TTL = Duration.ofSeconds(2);
    private static final Duration DEFAULT_TTL = Duration.ofSeconds(10);
    private static final Duration MAX_TTL = Duration.ofMinutes(2);
    private static final Duration DEFAULT_GRACE = Duration.ofSeconds(10);
    private static final Duration MAX_GRACE = Duration.ofMinutes(10);
    private static final int MAX_SECRET_BYTES = 64;

    final String id;
    final String value;
    final Duration ttl;
    final Duration grace;
    final boolean exclusive;

    /** Empty if each candidate draws its own. */
    final String secret;

    final Path socket;

    private ElectionOptions(
            String id, String value, Duration ttl, Duration grace, boolean exclusive, String secret, Path socket) {
        this.id = id;
        this.value = value;
        this.ttl = ttl;
        this.grace = grace;
        this.exclusive = exclusive;
        this.secret = secret;
        this.socket = socket;
    }

    /**
     * Returns the options of an exclusive candidate with an empty id and value, and a ttl and grace of 10 s. The socket
     * is {@code FLIP_ELECT_SOCKET} or else {@value #DEFAULT_SOCKET}.
     */
    public static ElectionOptions defaults() {
        String socket = System.getenv().getOrDefault("FLIP_ELECT_SOCKET", "");
        return new ElectionOptions(
                "", "", DEFAULT_TTL, DEFAULT_GRACE, true, "", Path.of(socket.isEmpty() ? DEFAULT_SOCKET : socket));
    }

    /** Returns a copy with this label, of at most 64 bytes in UTF-8. It need not be unique. */
    public ElectionOptions withId(String id) {
        return new ElectionOptions(checkText("id", id, MAX_ID_BYTES), value, ttl, grace, exclusive, secret, socket);
    }

    /** Returns a copy with this value, of at most 512 bytes in UTF-8. All learn the leader's value. */
    public ElectionOptions withValue(String value) {
        return new ElectionOptions(
                id, checkText("value", value, MAX_VALUE_BYTES), ttl, grace, exclusive, secret, socket);
    }

    /**
     * Returns a copy with this ttl, from 2 to 120 s. A leader that hears nothing from its agent is told to stop after
     * two thirds of the ttl. A successor waits the whole ttl for a leader that has vanished. A candidate whose ttl is
     * above the cluster's {@code max_ttl} waits, and its listener is told why.
     */
    public ElectionOptions withTtl(Duration ttl) {
        return new ElectionOptions(
                id, value, checkTime("ttl", ttl, MIN_TTL, MAX_TTL), grace, exclusive, secret, socket);
    }

    /** Returns a copy with this time, from 0 to 600 s, in which a leader that is asked to resign ends its work. */
    public ElectionOptions withGrace(Duration grace) {
        return new ElectionOptions(
                id, value, ttl, checkTime("grace", grace, Duration.ZERO, MAX_GRACE), exclusive, secret, socket);
    }

    /**
     * Returns a copy that says whether only this process does the leader's work. If so, its exit frees the lock at
     * once. Pass false if a child process does the work.
     */
    public ElectionOptions withExclusive(boolean exclusive) {
        return new ElectionOptions(id, value, ttl, grace, exclusive, secret, socket);
    }

    /**
     * Returns a copy with this random secret, of at most 64 bytes in UTF-8. Another process that knows secret and token
     * can free the lock through the socket. By default, each candidate draws its own secret.
     */
    public ElectionOptions withSecret(String secret) {
        return new ElectionOptions(
                id, value, ttl, grace, exclusive, checkText("secret", secret, MAX_SECRET_BYTES), socket);
    }

    /** Returns a copy with this election socket. */
    public ElectionOptions withSocket(Path socket) {
        return new ElectionOptions(id, value, ttl, grace, exclusive, secret, Objects.requireNonNull(socket, "socket"));
    }

    /** Returns the election socket. */
    public Path socket() {
        return socket;
    }

    /** The agent is told whole milliseconds, and a permit must not last longer here than there. */
    private static Duration checkTime(String name, Duration time, Duration min, Duration max) {
        if (Objects.requireNonNull(time, name).compareTo(min) < 0 || time.compareTo(max) > 0) {
            throw new IllegalArgumentException("the %s must be %s to %s s, but is %s s"
                    .formatted(name, min.toSeconds(), max.toSeconds(), time.toSeconds() + time.toNanosPart() / 1e9));
        }
        return time.truncatedTo(ChronoUnit.MILLIS);
    }

    private static String checkText(String name, String text, int maxBytes) {
        int bytes = Objects.requireNonNull(text, name).getBytes(UTF_8).length;
        if (bytes > maxBytes) {
            throw new IllegalArgumentException(
                    "the %s may have at most %s bytes, but has %s".formatted(name, maxBytes, bytes));
        }
        return text;
    }
}
