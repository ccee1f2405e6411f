package flip.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;

/** The immutable settings of an {@link Election}. A value out of bounds throws {@link IllegalArgumentException}. */
public final class ElectionOptions {
    private static final String DEFAULT_SOCKET = "/run/flip-elect/socket";
    private static final int MAX_ID_BYTES = 64;
    private static final int MAX_VALUE_BYTES = 512;
    private static final Duration MIN_TTL = Duration.ofSeconds(2);
    private static final Duration DEFAULT_TTL = Duration.ofSeconds(10);
    private static final Duration MAX_TTL = Duration.ofHours(1);

    final String id;
    final String value;
    final Duration ttl;
    final Path socket;

    private ElectionOptions(String id, String value, Duration ttl, Path socket) {
        this.id = id;
        this.value = value;
        this.ttl = ttl;
        this.socket = socket;
    }

    /**
     * Returns an empty id and value, a ttl of 10 s, and the socket in {@code FLIP_ELECT_SOCKET} or else
     * {@value #DEFAULT_SOCKET}.
     */
    public static ElectionOptions defaults() {
        String socket = System.getenv().getOrDefault("FLIP_ELECT_SOCKET", "");
        return new ElectionOptions("", "", DEFAULT_TTL, Path.of(socket.isEmpty() ? DEFAULT_SOCKET : socket));
    }

    /** Returns a copy with this label, of at most 64 bytes in UTF-8. It need not be unique. */
    public ElectionOptions withId(String id) {
        return new ElectionOptions(checkText("id", id, MAX_ID_BYTES), value, ttl, socket);
    }

    /** Returns a copy with this value, of at most 512 bytes in UTF-8. All learn the leader's value. */
    public ElectionOptions withValue(String value) {
        return new ElectionOptions(id, checkText("value", value, MAX_VALUE_BYTES), ttl, socket);
    }

    /** Returns a copy with this time, from 2 to 3600 s, for which a paused process keeps its lock. */
    public ElectionOptions withTtl(Duration ttl) {
        if (ttl.compareTo(MIN_TTL) < 0 || ttl.compareTo(MAX_TTL) > 0) {
            throw new IllegalArgumentException("the ttl must be %s to %s s, but is %s s"
                    .formatted(MIN_TTL.toSeconds(), MAX_TTL.toSeconds(), ttl.toSeconds() + ttl.toNanosPart() / 1e9));
        }
        return new ElectionOptions(id, value, ttl, socket);
    }

    /** Returns a copy with this election socket. */
    public ElectionOptions withSocket(Path socket) {
        return new ElectionOptions(id, value, ttl, Objects.requireNonNull(socket, "socket"));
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
