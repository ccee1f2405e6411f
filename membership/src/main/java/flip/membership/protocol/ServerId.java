package flip.membership.protocol;

/**
 * Name of a configured server, the same on all servers of the cluster.
 *
 * @param value 1 to 64 bytes of visible characters
 */
public record ServerId(String value) implements Comparable<ServerId> {
    /** Longest id, in bytes of UTF-8. A relayed ping with such ids fits one datagram. */
    public static final int MAX_BYTES = 64;

    public ServerId {
        int bytes = 0;
        for (int at = 0; at < value.length(); at++) {
            char c = value.charAt(at);
            if (c <= ' ' || c == 0x7f || Character.isSurrogate(c)) {
                throw new IllegalArgumentException(
                        "a server's id has no blanks or control characters, unlike \"" + value + "\"");
            }
            bytes += c < 0x80 ? 1 : c < 0x800 ? 2 : 3;
        }
        if (bytes < 1 || bytes > MAX_BYTES) {
            throw new IllegalArgumentException("a server's id has 1 to " + MAX_BYTES + " bytes, not " + bytes);
        }
    }

    @Override
    public int compareTo(ServerId other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }

    // The generated equals and hashCode of a record are too slow for a call on each message.
    @Override
    public boolean equals(Object other) {
        return other instanceof ServerId that && value.equals(that.value);
    }

    @Override
    public int hashCode() {
        return value.hashCode();
    }
}
