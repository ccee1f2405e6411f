package flip.systems.catalog;

/** Reads the agreed part of a configuration. The same text always gives the same cluster spec. */
@FunctionalInterface
public interface ClusterSpecReader {
    /**
     * Reads a text as it applies to this server.
     *
     * @throws IllegalArgumentException when the text is no valid configuration; the message says what is wrong, where,
     *     and what would be right
     */
    ClusterSpec read(String text);
}
